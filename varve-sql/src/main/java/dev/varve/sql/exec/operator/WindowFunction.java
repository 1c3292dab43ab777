package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Accumulator;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SetFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// Computes one window function for each row in turn.
///
/// A sliding aggregate takes constant amortized time for any frame. The frame is split at `middle`:
/// each row before it has the aggregate from itself to `middle`, and one running aggregate covers
/// the rest.
final class WindowFunction {
  private static final int TAIL = 0;
  private static final int RESULT = 1;

  private final SetFunction function;
  private final int[] args;
  private final WindowFrame frame;
  private final Workspace.Account memory;
  private final @Nullable Accumulator aggregate;

  /// The first row in [#TAIL], and the row after its last.
  private long middle;

  private long added;

  WindowFunction(SetCall call, int[] args, WindowFrame frame, Workspace workspace) {
    function = call.function();
    this.args = args;
    this.frame = frame;
    memory = workspace.account();
    aggregate = function.needsWindow() ? null : Accumulator.streaming(call, args);
  }

  /// Returns the first row that later calls can read.
  long oldestNeeded() {
    return switch (function) {
      case ROW_NUMBER, RANK, DENSE_RANK, PERCENT_RANK, CUME_DIST, NTILE -> frame.current;
      case LAG, LEAD -> frame.partitionStart;
      default ->
          aggregate != null && frame.startsAtPartition()
              ? frame.end()
              : Math.min(frame.start(), frame.end());
    };
  }

  @Nullable Object value() {
    if (aggregate != null) {
      return slide(aggregate, frame.start(), frame.end());
    }
    long before = frame.peersStart - frame.partitionStart;
    return switch (function) {
      case ROW_NUMBER -> frame.current - frame.partitionStart + 1;
      case RANK -> before + 1;
      case DENSE_RANK -> frame.denseRank;
      case PERCENT_RANK -> (double) before / Math.max(1, frame.partitionSize() - 1);
      case CUME_DIST -> (double) (frame.peersEnd() - frame.partitionStart) / frame.partitionSize();
      case NTILE -> argument(0) instanceof Long tiles ? tile(positive(tiles)) : null;
      case LAG, LEAD ->
          argument(1) instanceof Long distance
              ? neighbour(Math.clamp(distance, -WindowFrame.FAR, WindowFrame.FAR))
              : null;
      case FIRST_VALUE -> inFrame(frame.start());
      case LAST_VALUE -> inFrame(frame.end() - 1);
      case NTH_VALUE ->
          argument(1) instanceof Long n ? inFrame(frame.start() + positive(n) - 1) : null;
      default -> throw new IllegalStateException(function.toString());
    };
  }

  private @Nullable Object argument(int index) {
    return frame.rows.value(frame.current, args[index]);
  }

  private long positive(long value) {
    if (value <= 0) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "the argument of " + function + " must be positive");
    }
    return Math.min(value, WindowFrame.FAR);
  }

  private long tile(long tiles) {
    long row = frame.current - frame.partitionStart;
    long size = frame.partitionSize() / tiles;
    long larger = frame.partitionSize() % tiles;
    return 1 + (row < larger * (size + 1) ? row / (size + 1) : (row - larger) / size);
  }

  private @Nullable Object neighbour(long distance) {
    long row = frame.current + (function == SetFunction.LAG ? -distance : distance);
    return row >= frame.partitionStart && frame.rows.has(row)
        ? frame.rows.value(row, args[0])
        : argument(2);
  }

  private @Nullable Object inFrame(long row) {
    return row >= frame.start() && row < frame.end() ? frame.rows.value(row, args[0]) : null;
  }

  private @Nullable Object slide(Accumulator state, long start, long end) {
    state.reserve(RESULT + 1);
    if (start > middle) {
      split(state, start);
    }
    for (; added < end; added++) {
      add(state, added, TAIL);
    }
    if (start == middle) {
      return state.result(TAIL);
    }
    state.clear(RESULT);
    state.merge(RESULT, suffix(start));
    state.merge(RESULT, TAIL);
    return state.result(RESULT);
  }

  private void split(Accumulator state, long start) {
    added = Math.max(added, start);
    middle = added;
    state.clear(TAIL);
    for (long row = middle - 1; row >= start; row--) {
      state.reserve(suffix(row) + 1);
      state.clear(suffix(row));
      add(state, row, suffix(row));
      if (row + 1 < middle) {
        state.merge(suffix(row), suffix(row + 1));
      }
    }
  }

  private int suffix(long row) {
    return RESULT + (int) (middle - row);
  }

  private void add(Accumulator state, long row, int group) {
    PagedRows.Page page = frame.rows.pages().page(row);
    state.add(page.rows(), page.index(row), group);
    memory.require(state.bytes(), "a sliding window frame");
  }

  void close() {
    memory.release();
  }
}
