package dev.varve.sql.exec.operator;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.RankedRows.Row;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.DerivedIndex;
import dev.varve.sql.storage.StatementContext;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs an [Access.Ranked]. The sequence of its rows does not depend on how many are read, so the
/// pages of a query neither overlap nor leave gaps.
///
/// An index yields hits in nearly the right order, each with a least distance. A row waits in a
/// buffer until that of the next hit exceeds its own, which makes the order exact. A row that is
/// found only after worse ones were returned is *late*, and comes after all others. The plan sorts
/// or drops it; see [Rel.Reorder]. Once hits have cost as much as a sort would, the remaining rows
/// come from a sort.
final class RankedScan extends Operator {
  private static final int HITS_MAX = 1 << 15;

  /// A search may always test this many hits, however small the table is.
  private static final int HITS_MIN = 256;

  /// A hit costs about as much as scanning this many rows.
  private static final int HIT_COST = 4;

  /// The choice between the index and the filters' rows assumes a reader of this many rows.
  private static final int USUAL_ROWS = 16;

  /// Further rows in the buffer keep only their keys.
  private static final int BUFFERED_ROWS_MAX = 16;

  private record Waiting(Row row, double distance) {}

  private final Environment environment;
  private final Table table;
  private final Access.Ranking ranking;
  private final boolean complete;
  private final Evaluator[] operands;
  private final IndexFilters filters;
  private final RankedRows rows;
  private final Batch out;
  private @Nullable Run run;
  private long expected;
  private long returned;

  RankedScan(Environment environment, OperatorBuilder builder, Rel.Scan scan, List<Var> layout) {
    super(layout.stream().map(Var::type).toList());
    this.environment = environment;
    Access.Ranked access = (Access.Ranked) scan.access();
    table = scan.table();
    ranking = access.ranking();
    complete = access.complete();
    operands = builder.constants(ranking.operands());
    filters = new IndexFilters(builder, scan, access.filters());
    rows = new RankedRows(environment, builder, scan, layout);
    out = new Batch(types);
  }

  @Override
  public void open(long expectedRows) {
    expected = expectedRows > HITS_MAX ? 0 : expectedRows;
    returned = 0;
    run = new Run();
  }

  /// Each row is costly, so batches grow slowly beyond the expected rows.
  @Override
  public @Nullable Batch next() {
    long size =
        Math.clamp(returned < expected ? expected - returned : returned / 4, 1, Batch.MAX_ROWS);
    out.clear();
    long bytes = 0;
    for (Row row;
        out.size < size
            && bytes < Batch.TARGET_BYTES
            && run != null
            && (row = run.next()) != null; ) {
      bytes +=
          out.appendValues(Arrays.copyOf(rows.columns(row), types.size()))
              .bytes(out.size - 1, out.size);
    }
    returned += out.size;
    return environment.produced(out);
  }

  @Override
  public void close() {
    run = null;
    rows.close();
  }

  /// One execution. It passes through stages, each of which yields rows and then null.
  private final class Run {
    private final StatementContext statement = environment.statement();
    private final KeyIntersection allowed = filters.intersect(statement);
    private final Deque<Supplier<@Nullable Row>> stages = new ArrayDeque<>();
    private final Queue<Waiting> buffer =
        new PriorityQueue<>(Comparator.comparing(Waiting::row, rows.total));
    private final Queue<Row> late = new ArrayDeque<>();

    /// The rows that were returned or found late, which a sort must pass over.
    private final Set<ByteBuffer> taken = new HashSet<>();

    private long hitsLeft;
    private DerivedIndex.@Nullable Hit ahead;
    private @Nullable Row last;

    /// The least distance of a hit beyond the bound.
    private double beyond = Double.POSITIVE_INFINITY;

    Run() {
      long stored = Math.max(1, statement.rowCount(table));
      List<byte[]> keys = allowed.keys();
      hitsLeft =
          Math.min(HITS_MAX, keys == null ? Math.max(HITS_MIN, stored / HIT_COST) : keys.size());
      DerivedIndex.Ranking hits =
          keys != null && 1.5 * USUAL_ROWS * stored / Math.max(1, keys.size()) >= hitsLeft
              ? null
              : search();
      if (hits == null) {
        sortRest();
        return;
      }
      ahead = hits.next();
      if (hits.isExact()) {
        stages.add(() -> nextExact(hits));
        return;
      }
      // Nulls and NaNs are at the ends of the order, and nulls are further out.
      SortKey order = ranking.order();
      addUnranked(hits, true, ranking.mayBeNull() && order.nullsFirst());
      addUnranked(hits, false, order.descending());
      stages.add(() -> nextBuffered(hits));
      addUnranked(hits, false, !order.descending());
      addUnranked(hits, true, ranking.mayBeNull() && !order.nullsFirst());
      stages.add(late::poll);
    }

    private DerivedIndex.@Nullable Ranking search() {
      @Nullable Object[] values = Arrays.stream(operands).map(Evaluator::value).toArray();
      if (values[0] == null) {
        return null;
      }
      statement.reads().countScan(table, ranking.index());
      return statement.derived(table, ranking.index()).rank(values, (int) expected, complete);
    }

    @Nullable Row next() {
      while (!stages.isEmpty()) {
        Supplier<@Nullable Row> stage = stages.getFirst();
        Row row = stage.get();
        if (row != null) {
          return row;
        }
        stages.remove(stage);
      }
      return null;
    }

    /// Replaces the remaining stages by a sort, and returns null to end the current one.
    private @Nullable Row sortRest() {
      Supplier<@Nullable Row> all = rows.all(allowed.keys());
      stages.clear();
      stages.add(() -> {
        Row row = all.get();
        while (row != null && (taken.contains(ByteBuffer.wrap(row.key())) || isLate(row))) {
          row = all.get();
        }
        return row;
      });
      stages.add(late::poll);
      return null;
    }

    private boolean isLate(Row row) {
      return last != null && rows.byValue.compare(row, last) < 0 && late.add(row.withoutColumns());
    }

    private Row take(Row row) {
      taken.add(ByteBuffer.wrap(row.key()));
      return row;
    }

    private boolean read(byte[] key) {
      hitsLeft--;
      return allowed.mayContain(key) && rows.read(key);
    }

    /// Exact hits need no buffer. They end where the rows that do not match begin.
    private @Nullable Row nextExact(DerivedIndex.Ranking hits) {
      while (ahead != null && hitsLeft > 0) {
        boolean passes = read(ahead.rowKey()) && rows.passes();
        ahead = hits.next();
        if (passes) {
          return take(rows.row(false));
        }
      }
      return ahead == null && ranking.implied() != Scalars.TRUE ? null : sortRest();
    }

    private @Nullable Row nextBuffered(DerivedIndex.Ranking hits) {
      while (true) {
        Waiting first = buffer.peek();
        if (first != null && (ahead == null || -ahead.score() > first.distance())) {
          Row row = take(buffer.remove().row());
          if (!isLate(row)) {
            last = row;
            return row;
          }
        } else if (ahead == null) {
          return null;
        } else if (hitsLeft <= 0) {
          return sortRest();
        } else {
          offer(ahead);
          ahead = hits.next();
          ahead = ahead != null && -ahead.score() > beyond ? null : ahead;
        }
      }
    }

    private void offer(DerivedIndex.Hit hit) {
      if (!read(hit.rowKey())) {
        return;
      }
      if (!rows.isWithinBound()) {
        double distance = rows.distance(rows.row(true));
        beyond = distance < beyond ? distance : beyond;
      } else if (rows.passes()) {
        Row row = rows.row(true);
        if (row.value() == null || row.value().isNaN()) {
          // The distance has underflowed, so it says nothing about the hits that follow.
          late.add(take(row.withoutColumns()));
        } else {
          buffer.add(
              new Waiting(
                  buffer.size() < BUFFERED_ROWS_MAX ? row : row.withoutColumns(),
                  rows.distance(row)));
        }
      }
    }

    /// Adds a stage for the rows whose value is null, or else NaN.
    private void addUnranked(DerivedIndex.Ranking hits, boolean nulls, boolean wanted) {
      if (!wanted) {
        return;
      }
      stages.add(
          new Supplier<>() {
            private @Nullable Iterator<byte[]> keys;

            @Override
            public @Nullable Row get() {
              keys = keys == null ? hits.unranked(nulls) : keys;
              while (keys.hasNext() && hitsLeft > 0) {
                if (read(keys.next()) && rows.isWithinBound() && rows.passes()) {
                  return take(rows.row(false));
                }
              }
              return keys.hasNext() ? sortRest() : null;
            }
          });
    }
  }
}
