package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs an [Access.Combined]. It returns a superset of the wanted rows, which the plan filters and
/// sorts.
final class CombinedScan extends Operator {
  private static final int FILTER_KEYS_MAX = 1 << 16;

  /// A filter that keeps more than one in this many rows is cheaper to apply to the rows.
  private static final int FILTER_SHARE = 8;

  private record Filter(Access access, Evaluator[] operands, Operator keys) {}

  private final Environment environment;
  private final Table table;
  private final int[] columns;
  private final List<Filter> filters = new ArrayList<>();
  private final Operator fallback;
  private final @Nullable RankedSearch ranking;
  private final Batch out;
  private @Nullable RowCursor cursor;

  CombinedScan(Environment environment, OperatorBuilder builder, Rel.Scan scan, List<Var> layout) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    Access.Combined access = (Access.Combined) scan.access();
    table = scan.table();
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    out = new Batch(types);
    for (Access filter : access.filters()) {
      filters.add(
          new Filter(
              filter,
              builder.constants(filter.operands()),
              builder.select(through(scan, filter), List.of(scan.columns().getLast()))));
    }
    fallback = builder.select(through(scan, access.fallback()), layout);
    ranking =
        access.ranking() == null
            ? null
            : new RankedSearch(environment, builder, scan, access.ranking());
  }

  private static Rel.Scan through(Rel.Scan scan, Access access) {
    return new Rel.Scan(scan.table(), scan.alias(), scan.columns(), access);
  }

  @Override
  public void open(long expectedRows) {
    StatementContext statement = environment.statement();
    List<Operator> scans = new ArrayList<>();
    for (Filter filter : filters) {
      if (ranking == null || !ranking.implies(filter.access(), filter.operands())) {
        scans.add(filter.keys());
      }
    }
    long share = statement.rowCount(table) * scans.size() / FILTER_SHARE;
    KeyIntersection allowed =
        new KeyIntersection(
            scans,
            Math.clamp(share, Batch.MAX_ROWS, FILTER_KEYS_MAX),
            statement.store().options().memory().bytes() / 32);
    List<byte[]> keys = ranking == null ? null : ranking.find(allowed);
    keys = keys == null ? allowed.keys() : keys;
    if (keys == null) {
      fallback.open(expectedRows);
    } else {
      keys.sort(Arrays::compareUnsigned);
      cursor = statement.fetch(table, keys, columns);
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
