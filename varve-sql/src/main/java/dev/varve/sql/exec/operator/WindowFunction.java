package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.PagedRows;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.exec.eval.Accumulator;
import dev.varve.sql.exec.eval.Reductions;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Computes one window function for each row in turn.
final class WindowFunction {
  private static final long NO_ROW = -1;

  private final SetCall call;
  private final Workspace workspace;
  private final @Nullable Intrinsic function;
  private final Reductions reductions;
  private final int[] args;
  private final WindowFrame frame;
  private final Workspace.Account memory;
  private final @Nullable SlidingAggregate aggregate;

  /// The next row that a reduction reads.
  private long next;

  /// The last frame that was read whole, and its result.
  private long lastStart = -1;

  private long lastEnd;
  private @Nullable Object lastResult;

  WindowFunction(SetCall call, int[] args, WindowFrame frame, Workspace workspace) {
    this.call = call;
    this.workspace = workspace;
    function =
        call.function().form() == AggregateFunction.Form.WINDOW
            ? (Intrinsic) call.function().method()
            : null;
    this.args = args;
    this.frame = frame;
    memory = workspace.account();
    aggregate =
        function != null || call.function().method() instanceof AggregateFunction.Reduction
            ? null
            : new SlidingAggregate(
                Accumulator.streaming(call, args, workspace.tuning), frame, memory);
    reductions = new Reductions(call, workspace, memory);
  }

  /// Returns the first row that later calls can read.
  long oldestNeeded() {
    return switch (function) {
      case ROW_NUMBER, RANK, DENSE_RANK, PERCENT_RANK, CUME_DIST, NTILE -> frame.current;
      case LAG, LEAD -> frame.partitionStart;
      case null, default ->
          aggregate != null && frame.startsAtPartition() && !frame.hasExclusion()
              ? frame.end()
              : Math.min(frame.start(), frame.end());
    };
  }

  /// Stores the current row's result after those of the earlier rows of its batch.
  void store(ColumnVector into, int at) {
    if (aggregate != null) {
      aggregate.store(into, at);
    } else if (function == null) {
      into.set(at, reduce());
    } else {
      switch (function) {
        case ROW_NUMBER -> into.longs[at] = frame.current - frame.partitionStart + 1;
        case RANK -> into.longs[at] = frame.peersStart - frame.partitionStart + 1;
        case DENSE_RANK -> into.longs[at] = frame.denseRank;
        case PERCENT_RANK ->
            into.doubles[at] =
                (double) (frame.peersStart - frame.partitionStart)
                    / Math.max(1, frame.partitionSize() - 1);
        case CUME_DIST ->
            into.doubles[at] =
                (double) (frame.peersEnd() - frame.partitionStart) / frame.partitionSize();
        case NTILE ->
            into.set(at, argument(0) instanceof Long tiles ? tile(positive(tiles)) : null);
        case LAG, LEAD -> neighbour(into, at);
        case FIRST_VALUE -> copy(nth(1), into, at);
        case LAST_VALUE -> copy(last(), into, at);
        case NTH_VALUE -> copy(argument(1) instanceof Long n ? nth(positive(n)) : NO_ROW, into, at);
        default -> throw new IllegalStateException(function.toString());
      }
    }
  }

  private void copy(long row, ColumnVector into, int at) {
    if (row == NO_ROW) {
      into.set(at, null);
    } else {
      frame.rows.copy(row, args[0], into, at);
    }
  }

  private @Nullable Object argument(int index) {
    return frame.rows.value(frame.current, args[index]);
  }

  private long positive(long value) {
    if (value <= 0) {
      throw new SqlException(
          function == Intrinsic.NTILE
              ? SqlState.INVALID_ARGUMENT_FOR_NTILE_FUNCTION
              : SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE_FUNCTION,
          "the argument of "
              + String.valueOf(function).toLowerCase(Locale.ROOT)
              + " must be positive");
    }
    return Math.min(value, WindowFrame.FAR);
  }

  private long tile(long tiles) {
    long row = frame.current - frame.partitionStart;
    long size = frame.partitionSize() / tiles;
    long larger = frame.partitionSize() % tiles;
    return 1 + (row < larger * (size + 1) ? row / (size + 1) : (row - larger) / size);
  }

  private void neighbour(ColumnVector into, int at) {
    if (!((args.length < 2 ? (Object) 1L : argument(1)) instanceof Long wanted)) {
      into.set(at, null);
      return;
    }
    long distance = Math.clamp(wanted, -WindowFrame.FAR, WindowFrame.FAR);
    long row = frame.current + (function == Intrinsic.LAG ? -distance : distance);
    if (row >= frame.partitionStart && frame.rows.has(row)) {
      copy(row, into, at);
    } else {
      into.set(at, args.length < 3 ? null : argument(2));
    }
  }

  private long nth(long n) {
    long end = frame.end();
    long row = frame.hasExclusion() ? frame.included(frame.start()) : frame.start() + n - 1;
    for (long i = 1; frame.hasExclusion() && i < n && row < end; i++) {
      row = frame.included(row + 1);
    }
    return row < end ? row : NO_ROW;
  }

  private long last() {
    long start = frame.start();
    long row = frame.end() - 1;
    while (row >= start && frame.included(row) != row) {
      row--;
    }
    return row >= start ? row : NO_ROW;
  }

  private @Nullable Object reduce() {
    long start = frame.start();
    long end = frame.end();
    if (start == lastStart && end == lastEnd && !frame.hasExclusion()) {
      return lastResult;
    }
    workspace.checkCancelled();
    lastStart = start;
    lastEnd = end;
    next = start;
    lastResult = reductions.apply(-1, this::nextArguments);
    return lastResult;
  }

  private @Nullable Object @Nullable [] nextArguments() {
    for (long row = frame.included(next); row < lastEnd; row = frame.included(row + 1)) {
      PagedRows.Page page = frame.rows.pages().page(row);
      if (!page.rows().columns[args[0]].nulls[page.index(row)]) {
        next = row + 1;
        return Reductions.arguments(page.rows(), page.index(row), args, call.firstPassed());
      }
    }
    return null;
  }

  void close() {
    memory.release();
  }
}
