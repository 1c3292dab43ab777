package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.eval.Selections;
import dev.varve.sql.plan.Op;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Drops rows whose first sort key rules them out of a top-k sort, before their other columns are
/// fetched. Each thread keeps the best keys that it has seen, and all share the tightest bound that
/// follows. Ties pass and the order stays, so the sort returns the same rows as without it.
final class TopCandidates extends Operator.Pipe {
  /// The largest limit for which the keys are kept.
  private static final int LIMIT_MAX = 4096;

  /// Larger keys are not kept, because this operator charges no memory.
  private static final int KEY_BYTES_MAX = 256;

  private final RowOrder.Key key;
  private final AtomicReference<@Nullable Object> shared;
  private final Tuning tuning;
  private final Selections selections;
  private final boolean[] others;
  private final Batch out;
  private int limit;

  /// A heap with the worst key first.
  private final Batch best;

  private @Nullable Object bound;
  private boolean started;
  private boolean inputDefers;
  private int[] selected = {};

  TopCandidates(Tuning tuning, Operator input, RowOrder.Key key) {
    this(tuning, input, key, new AtomicReference<>());
  }

  private TopCandidates(
      Tuning tuning, Operator input, RowOrder.Key key, AtomicReference<@Nullable Object> shared) {
    super(input, input.types);
    this.tuning = tuning;
    selections = new Selections(() -> tuning);
    this.key = key;
    this.shared = shared;
    out = new Batch(types);
    best = new Batch(types.subList(key.column(), key.column() + 1));
    others = new boolean[types.size()];
    Arrays.fill(others, true);
    others[key.column()] = false;
  }

  /// Starts a run for the first `rows` rows.
  void reset(long rows) {
    limit = rows > LIMIT_MAX ? 0 : (int) rows;
    shared.set(null);
    best.clear();
  }

  /// Starts from a bound that the opened input knows in advance.
  void seed() {
    if (limit > 0) {
      shared.compareAndSet(null, input.reached(key.column(), key.descending(), limit));
    }
  }

  @Override
  public void open(long expectedRows) {
    super.open(expectedRows);
    started = false;
    bound = null;
  }

  @Override
  @Nullable Division divide() {
    return limit == 0
        ? null
        : Division.above(
            input.divide(),
            (_, rows) -> {
              TopCandidates copy = new TopCandidates(tuning, rows, key, shared);
              copy.limit = limit;
              return copy;
            });
  }

  @Override
  public @Nullable Batch next() {
    if (limit == 0) {
      return input.next();
    }
    if (!started) {
      started = true;
      inputDefers = input.defer(others);
    }
    adoptBound();
    for (Batch batch = input.next(); batch != null; batch = input.next()) {
      ColumnVector keys = batch.columns[key.column()];
      selected = Batch.fit(selected, batch.size);
      int count = within(keys, Batch.allRows(), batch.size);
      offer(keys, count);
      if (adoptBound() && count > 0) {
        count = within(keys, selected, count);
      }
      if (count > 0) {
        return fetch(batch, count);
      }
    }
    return null;
  }

  private Batch fetch(Batch batch, int count) {
    out.clear().reserve(count);
    for (int c = 0; c < others.length; c++) {
      if (inputDefers && others[c]) {
        input.fill(c, selected, count, out.columns[c]);
      } else {
        Vectors.select(batch.columns[c], selected, count, out.columns[c]);
      }
    }
    out.size = count;
    return out;
  }

  /// Takes the shared bound, and returns whether it has changed.
  private boolean adoptBound() {
    Object latest = shared.get();
    if (latest == null || latest == bound) {
      return false;
    }
    bound = latest;
    input.narrow(key.column(), new RowBound(!key.descending(), latest, key.nullsFirst()));
    return true;
  }

  private int within(ColumnVector keys, int[] rows, int count) {
    if (bound == null) {
      System.arraycopy(rows, 0, selected, 0, count);
      return count;
    }
    Op op = key.descending() ? Op.GE : Op.LE;
    return key.nullsFirst() && keys.hasNulls
        ? selections.compareOrNull(keys, op, bound, rows, count, selected)
        : selections.compare(keys, op, bound, rows, count, selected);
  }

  /// Starts at the better end of the batch, so that input in either order changes the heap little.
  private void offer(ColumnVector keys, int count) {
    boolean backwards =
        count > 1
            && !keys.nulls[selected[0]]
            && !keys.nulls[selected[count - 1]]
            && isBetter(keys, selected[count - 1], keys, selected[0]);
    boolean changed = false;
    for (int i = 0; i < count; i++) {
      int row = selected[backwards ? count - 1 - i : i];
      if (!keys.nulls[row]
          && (best.size < limit || isBetter(keys, row, best.columns[0], 0))
          && (keys.layout != SqlType.Layout.OBJECT
              || Values.memoryBytes(keys.object(row)) <= KEY_BYTES_MAX)) {
        insert(keys, row);
        changed = true;
      }
    }
    Object worst = changed && best.size == limit ? best.columns[0].get(0) : null;
    if (worst != null) {
      shared.updateAndGet(
          known ->
              known == null || Values.compare(worst, known) * (key.descending() ? -1 : 1) < 0
                  ? worst
                  : known);
    }
  }

  private void insert(ColumnVector keys, int row) {
    int at = 0;
    if (best.size < limit) {
      best.reserve(1);
      ColumnVector heap = best.columns[0];
      for (at = best.size++; at > 0 && isBetter(heap, (at - 1) / 2, keys, row); at = (at - 1) / 2) {
        Vectors.copyValue(heap, (at - 1) / 2, heap, at);
      }
    } else {
      ColumnVector heap = best.columns[0];
      for (int child = 1; child < limit; child = 2 * at + 1) {
        child += child + 1 < limit && isBetter(heap, child, heap, child + 1) ? 1 : 0;
        if (!isBetter(keys, row, heap, child)) {
          break;
        }
        Vectors.copyValue(heap, child, heap, at);
        at = child;
      }
    }
    Vectors.copyValue(keys, row, best.columns[0], at);
  }

  private boolean isBetter(ColumnVector a, int i, ColumnVector b, int j) {
    int order = Vectors.compare(a, i, b, j);
    return key.descending() ? order > 0 : order < 0;
  }
}
