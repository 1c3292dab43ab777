package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.storage.StatementContext;
import java.util.ArrayList;
import java.util.List;

/// The scans of several indexes of one table, each of which finds the keys of all wanted rows.
final class IndexFilters {
  private static final int KEYS_MAX = 1 << 16;

  /// A filter that keeps more than one in this many rows is cheaper to apply to the rows.
  private static final int SHARE = 8;

  private final Table table;
  private final List<Operator> scans = new ArrayList<>();

  IndexFilters(OperatorBuilder builder, Rel.Scan scan, List<Access> filters) {
    table = scan.table();
    for (Access filter : filters) {
      scans.add(builder.select(scan.through(filter), List.of(scan.columns().getLast())));
    }
  }

  KeyIntersection intersect(StatementContext statement) {
    long share = statement.rowCount(table) * scans.size() / SHARE;
    return new KeyIntersection(
        scans,
        Math.clamp(share, Batch.MAX_ROWS, KEYS_MAX),
        statement.store().options().memory().bytes() / 32);
  }
}
