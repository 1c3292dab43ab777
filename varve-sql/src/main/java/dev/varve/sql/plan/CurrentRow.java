package dev.varve.sql.plan;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import java.util.ArrayList;
import java.util.List;

/// The condition `WHERE CURRENT OF cursor`. The plan compares the table's primary key, or else its
/// row key, with further parameters that the session supplies after the statement's own.
public record CurrentRow(String cursor, Table table) {
  /// Returns the comparisons for a scan of the table.
  public List<Scalar> conditions(Rel.Scan scan, int firstParameter) {
    Index primary = table.primaryKey();
    List<Var> key =
        primary == null
            ? List.of(scan.columns().getLast())
            : primary.columns().stream().map(scan.columns()::get).toList();
    List<Scalar> conditions = new ArrayList<>();
    for (Var column : key) {
      Scalar value = new Scalar.Parameter(firstParameter + conditions.size(), column.type());
      conditions.add(Scalars.test(Op.EQ, column, value));
    }
    return conditions;
  }

  /// Returns the scans whose rows a cursor over this plan can name: those that it locks, or the one
  /// that it reads without a join or grouping.
  public static List<Rel.Scan> sources(Rel plan) {
    return switch (plan) {
      case Rel.Scan scan ->
          scan.table().isVirtual() || scan.table().spansTables() ? List.of() : List.of(scan);
      case Rel.Lock lock ->
          lock.targets().stream()
              .map(Rel.LockTarget::scan)
              .filter(scan -> !scan.table().spansTables())
              .toList();
      case Rel.Filter _, Rel.Compute _, Rel.Sort _, Rel.Limit _, Rel.Barrier _ ->
          sources(((Rel.Unary) plan).input());
      default -> List.of();
    };
  }
}
