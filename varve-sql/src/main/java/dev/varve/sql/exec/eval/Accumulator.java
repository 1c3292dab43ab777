package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The state of one aggregate function for any number of groups.
public abstract class Accumulator {
  /// The positions of the arguments in the input.
  final int[] args;

  /// The number of values that each group has received. `sum` may stop counting above 0.
  long[] counts = {};

  /// The most groups that [#reserve] was called for.
  int groupCount;

  /// The heap used by values that the groups refer to.
  long valueBytes;

  int[] present = {};
  private int[] notNull = {};

  Accumulator(int[] args) {
    this.args = args;
  }

  /// Creates the accumulator for a call whose arguments are at the given positions.
  public static Accumulator of(SetCall call, int[] args, Workspace workspace) {
    if (args.length > call.args().size() + call.order().size() && Endpoints.computes(call)) {
      return new Endpoints(call, args);
    }
    if (RankingAccumulator.computes(call, workspace.tuning)) {
      return new RankingAccumulator(call, args, workspace);
    }
    return call.distinct()
            || !call.order().isEmpty()
            || call.function().method() instanceof AggregateFunction.Reduction
            || (call.function().method() instanceof AggregateFunction.Fold fold && fold.grows())
        ? new SortingAccumulator(call, args, workspace)
        : streaming(call, args, workspace.tuning);
  }

  /// Creates an accumulator that keeps its groups in memory and can merge them.
  public static Accumulator streaming(SetCall call, int[] args, Tuning tuning) {
    if (call.function().method() instanceof AggregateFunction.Fold fold) {
      return new Accumulators.Folding(
          args, call.firstPassed(), fold, tuning.allows(Shortcut.UNBOXED_FOLDS));
    }
    Intrinsic function = (Intrinsic) call.function().method();
    return switch (function) {
      case COUNT -> new Accumulators.Count(args);
      case SUM, AVG, SUM_OR_NULL, AVG_OR_NULL ->
          new Sum(args, call.args().getFirst().type(), call.result().type(), function, tuning);
      case MIN -> new Accumulators.Extreme(args, call.result().type(), -1);
      case MAX -> new Accumulators.Extreme(args, call.result().type(), 1);
      case VAR_SAMP, VAR_POP, STDDEV_SAMP, STDDEV_POP -> new Accumulators.Variance(args, function);

      default -> throw new IllegalArgumentException(function.toString());
    };
  }

  /// Makes space for groups with numbers below `groups`.
  public final void reserve(int groups) {
    groupCount = Math.max(groupCount, groups);
    if (groups > counts.length) {
      counts = Arrays.copyOf(counts, Math.max(groups, counts.length + counts.length / 2));
      grow(counts.length);
    }
  }

  /// Estimates the heap in use.
  public final long bytes() {
    return (long) groupBytes() * counts.length + valueBytes;
  }

  /// Returns the size of the arrays' elements for one group.
  int groupBytes() {
    return 24;
  }

  /// Adds each row to its group.
  public void addAll(Batch batch, int[] groups) {
    for (int row = 0; row < batch.size; row++) {
      add(batch, row, groups[row]);
    }
  }

  /// Returns whether [#addRun] is faster than [#addAll] for a batch.
  public boolean takesRuns(Batch batch) {
    return false;
  }

  /// Adds consecutive rows of a batch that passes [#takesRuns] to one group.
  public void addRun(Batch batch, int from, int to, int group) {
    for (int row = from; row < to; row++) {
      add(batch, row, group);
    }
  }

  /// Adds all rows to group 0, of which `zeros` has one for each.
  public void addToFirst(Batch batch, int[] zeros) {
    addAll(batch, zeros);
  }

  /// Finds the rows that are not null, and returns their number. [#present] then lists them.
  final int findPresent(ColumnVector column, int size) {
    if (!column.hasNulls) {
      present = Batch.allRows();
      return size;
    }
    notNull = Batch.fit(notNull, size);
    present = notNull;
    return Selections.byNull(column, false, Batch.allRows(), size, notNull);
  }

  /// Adds one row.
  public final void add(Batch batch, int row, int group) {
    if (args.length > 0) {
      if (batch.columns[args[0]].nulls[row]) {
        return;
      }
      accept(batch, row, group);
    }
    counts[group]++;
  }

  /// Adds the values of group `from` after those of group `into`.
  public final void merge(int into, int from) {
    merge(into, this, from);
  }

  /// Likewise adds a group of another accumulator for the same call.
  public final void merge(int into, Accumulator other, int from) {
    if (other.counts[from] > 0) {
      combine(into, other, from);
      counts[into] += other.counts[from];
    }
  }

  /// Empties a group.
  public void clear(int group) {
    counts[group] = 0;
  }

  /// Returns a group's result. With `DISTINCT` or an order, read each group once, in ascending
  /// order.
  public abstract @Nullable Object result(int group);

  /// Stores the results of consecutive groups at the start of a cleared vector.
  public void results(int first, int count, ColumnVector into) {
    for (int i = 0; i < count; i++) {
      store(first + i, into, i);
    }
  }

  /// Stores a group's result in a cleared vector that is filled from its start.
  public void store(int group, ColumnVector into, int at) {
    into.set(at, result(group));
  }

  /// Releases memory and files.
  public void close() {}

  void grow(int groups) {}

  /// Takes a value that is not null, before it is counted.
  void accept(Batch batch, int row, int group) {}

  /// Takes a group that is not empty, before it is counted.
  void combine(int into, Accumulator other, int from) {}
}
