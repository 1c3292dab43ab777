package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.table.FileFormat;
import dev.varve.sql.table.FileRows;
import java.util.ArrayList;
import java.util.List;

/// Tells a file's reader which rows a query cannot want. The filters still test the others.
final class FileHints {
  private FileHints() {}

  /// Returns the scan with a hint for each condition that compares a column with fixed values.
  static Rel.FileScan pushed(Rel.FileScan scan, List<Scalar> filters) {
    List<FileRows.Condition> conditions = new ArrayList<>();
    List<Scalar> operands = new ArrayList<>();
    for (Scalar filter : filters) {
      for (Restriction r :
          filter.is(Op.OR)
              ? KeyLists.implied(filter, scan.columns())
              : Restriction.of(filter, scan.columns())) {
        if (r.op() != Op.NOT
            && Scalars.columns(r.values()).isEmpty()
            && r.values().stream().noneMatch(v -> v.is(Op.ELEMENTS) || v.is(Op.PREFIX_END))) {
          int column = scan.positions().get(scan.columns().indexOf(r.column()));
          conditions.add(new FileRows.Condition(column, test(r.op()), r.values().size()));
          operands.addAll(r.values());
        }
      }
    }
    FileRows source = new FileRows(scan.source().files(), scan.source().layout(), conditions);
    return new Rel.FileScan(scan.title(), source, scan.columns(), scan.positions(), operands);
  }

  private static FileFormat.Test test(Op op) {
    return switch (op) {
      case IS_NULL -> FileFormat.Test.IS_NULL;
      case EQ -> FileFormat.Test.EQUALS_ANY;
      case GT, GE -> FileFormat.Test.AT_LEAST;
      default -> FileFormat.Test.AT_MOST;
    };
  }
}
