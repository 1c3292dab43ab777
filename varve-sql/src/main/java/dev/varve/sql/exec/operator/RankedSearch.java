package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the best rows that pass a filter, widening an index search until it has enough.
final class RankedSearch {
  private static final int HITS_MAX = 1 << 15;

  /// A search may always return this many hits, however small the table is.
  private static final int HITS_MIN = 256;

  /// A hit costs about as much as scanning this many rows.
  private static final int HIT_COST = 4;

  /// The weight that earlier executions keep when another one starts.
  private static final double MEMORY = 0.75;

  private final Environment environment;
  private final Table table;
  private final Access.Ranking ranking;
  private final Evaluator query;
  private final Evaluator[] limits;
  private final Evaluator condition;
  private final int[] columns;
  private final Batch row;

  /// The hits that recent executions tested, and those that passed. Starting as wide as they
  /// suggest saves a repeated query the searches that would be too narrow.
  private double tested = 1;

  private double passed = 1;

  RankedSearch(
      Environment environment, OperatorBuilder builder, Rel.Scan scan, Access.Ranking ranking) {
    this.environment = environment;
    this.ranking = ranking;
    table = scan.table();
    query = builder.compiler(List.of()).compile(ranking.query());
    limits = builder.constants(List.of(ranking.count(), ranking.offset()));
    List<Var> layout = new ArrayList<>(scan.columns());
    layout.retainAll(Scalars.columns(List.of(ranking.condition())));
    condition = builder.compiler(layout).compile(ranking.condition());
    columns = layout.stream().mapToInt(Var::ordinal).toArray();
    row = new Batch(layout.stream().map(Var::type).toList());
  }

  /// Returns whether every hit passes a filter, because the filter is the same search.
  boolean implies(Access filter, Evaluator[] operands) {
    return filter instanceof Access.Search search
        && search.index().id() == ranking.index().id()
        && operands.length == 1
        && Objects.equals(operands[0].value(), query.value());
  }

  /// Returns the keys of the candidates, or null if sorting all allowed rows is cheaper or
  /// necessary.
  @Nullable List<byte[]> find(KeyIntersection allowed) {
    Object value = query.value();
    long wanted = limit(limits[0], HITS_MAX) + limit(limits[1], 0);
    StatementContext statement = environment.statement();
    long rows = Math.max(1, statement.rowCount(table));
    List<byte[]> keys = allowed.keys();
    long hitsMax =
        Math.min(HITS_MAX, keys == null ? Math.max(HITS_MIN, rows / HIT_COST) : keys.size());
    double hitsPerRow = keys == null ? 1 : Math.max(1, 1.5 * rows / Math.max(1, keys.size()));
    if (value == null || wanted * hitsPerRow >= hitsMax) {
      return null;
    }
    statement.countScan(table, ranking.index());
    DerivedIndex.Reader reader = statement.derived(table, ranking.index());
    int needed = reader.candidates((int) wanted);
    long width = (long) (needed * hitsPerRow) + 1;
    // The margin is about one and a half standard deviations of the number that passes.
    double margin = 1.5 * Math.sqrt(needed * (1 - passed / tested));
    long usual =
        Math.min((long) ((needed + margin) * tested / passed), Math.min(HITS_MIN, hitsMax));
    tested = 1 + (tested - 1) * MEMORY;
    passed = 1 + (passed - 1) * MEMORY;
    return widen(reader, value, needed, Math.max(width, usual), hitsMax, allowed);
  }

  private @Nullable List<byte[]> widen(
      DerivedIndex.Reader reader,
      Object value,
      int needed,
      long firstWidth,
      long hitsMax,
      KeyIntersection allowed) {
    boolean keepsTies = ranking.keepsTies() || !reader.scoresAreExact();
    for (long width = firstWidth; width <= hitsMax; ) {
      List<DerivedIndex.Hit> hits = reader.best(value, (int) width);
      List<byte[]> found = new ArrayList<>();
      float last = Float.NaN;
      for (DerivedIndex.Hit hit : hits) {
        if (found.size() >= needed && !(keepsTies && hit.score() == last)) {
          return found;
        }
        tested++;
        if (allowed.mayContain(hit.rowKey()) && passes(hit.rowKey())) {
          passed++;
          found.add(hit.rowKey());
          last = hit.score();
        }
      }
      if (hits.size() < width) {
        return found.size() >= needed && reader.scoresAreExact() ? found : null;
      }
      width *= found.size() >= needed ? 4 : Math.clamp(2L * needed / (found.size() + 1), 2, 16);
    }
    return null;
  }

  private static long limit(Evaluator limit, long absent) {
    return limit.value() instanceof Number number
        ? Math.clamp(number.longValue(), 0, HITS_MAX)
        : absent;
  }

  private boolean passes(byte[] key) {
    if (ranking.condition() == Scalars.TRUE) {
      return true;
    }
    try (RowCursor cursor = environment.statement().fetch(table, List.of(key), columns)) {
      return cursor.next()
          && condition.value(row.clear().appendValues(cursor.row()), 0) instanceof Boolean holds
          && holds;
    }
  }
}
