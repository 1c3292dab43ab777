package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs an [Access.Combined]. It returns a superset of the wanted rows, which the plan filters.
final class CombinedScan extends Operator {
  private final Environment environment;
  private final Table table;
  private final int[] columns;
  private final IndexFilters filters;
  private final Operator fallback;

  private final Batch out;
  private @Nullable RowCursor cursor;

  CombinedScan(Environment environment, OperatorBuilder builder, Rel.Scan scan, List<Var> layout) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    Access.Combined access = (Access.Combined) scan.access();
    table = scan.table();
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    out = new Batch(types);
    filters = new IndexFilters(builder, scan, access.filters());
    fallback = builder.select(scan.through(access.fallback()), layout);
  }

  @Override
  public void open(long expectedRows) {
    StatementContext statement = environment.statement();
    List<byte[]> keys = filters.intersect(statement).keys();
    if (keys == null) {
      fallback.open(expectedRows);
    } else {
      keys.sort(Arrays::compareUnsigned);
      cursor = statement.reads().fetch(table, keys, columns);
    }
  }

  @Override
  public @Nullable Batch next() {
    if (cursor == null) {
      return fallback.next();
    }
    out.clear();
    long bytes = 0;
    while (out.size < Batch.MAX_ROWS && bytes < Batch.TARGET_BYTES && cursor.next()) {
      bytes += out.appendValues(cursor.row()).bytes(out.size - 1, out.size);
    }
    return environment.produced(out);
  }

  @Override
  public void close() {
    fallback.close();
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
