package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.plan.SetCall;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The state of one aggregate function for any number of groups. This class itself is `count`.
public class Accumulator {
  /// The positions of the arguments in the input.
  final int[] args;

  /// The number of values that each group has received.
  long[] counts = {};

  /// The heap used by values that the groups refer to.
  long valueBytes;

  Accumulator(int[] args) {
    this.args = args;
  }

  /// Creates the accumulator for a call whose arguments are at the given positions.
  public static Accumulator of(SetCall call, int[] args, Workspace workspace) {
    return call.distinct()
            || !call.order().isEmpty()
            || call.function().method() instanceof AggregateFunction.Reduction
            || (call.function().method() instanceof AggregateFunction.Fold fold && fold.grows())
        ? new SortingAccumulator(call, args, workspace)
        : streaming(call, args);
  }

  /// Creates an accumulator that keeps its groups in memory and can merge them.
  public static Accumulator streaming(SetCall call, int[] args) {
    if (call.function().method() instanceof AggregateFunction.Fold fold) {
      return new Accumulators.Folding(args, call.firstPassed(), fold);
    }
    Intrinsic function = (Intrinsic) call.function().method();
    return switch (function) {
      case COUNT -> new Accumulator(args);
      case SUM, AVG ->
          new Accumulators.Sum(
              args, call.args().getFirst().type(), call.result().type(), function == Intrinsic.AVG);
      case MIN -> new Accumulators.Extreme(args, call.result().type(), -1);
      case MAX -> new Accumulators.Extreme(args, call.result().type(), 1);
      case VAR_SAMP, VAR_POP, STDDEV_SAMP, STDDEV_POP -> new Accumulators.Variance(args, function);

      default -> throw new IllegalArgumentException(function.toString());
    };
  }

  /// Makes space for groups with numbers below `groups`.
  public final void reserve(int groups) {
    if (groups > counts.length) {
      counts = Arrays.copyOf(counts, Math.max(groups, counts.length + counts.length / 2));
      grow(counts.length);
    }
  }

  /// Estimates the heap in use.
  public final long bytes() {
    return 24L * counts.length + valueBytes;
  }

  /// Adds each row to its group, unless the group is negative.
  public void addAll(Batch batch, int[] groups) {
    for (int row = 0; row < batch.size; row++) {
      if (groups[row] >= 0) {
        add(batch, row, groups[row]);
      }
    }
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
    if (counts[from] > 0) {
      combine(into, from);
      counts[into] += counts[from];
    }
  }

  /// Empties a group.
  public void clear(int group) {
    counts[group] = 0;
  }

  /// Returns a group's result. With `DISTINCT` or an order, read each group once, in ascending
  /// order.
  public @Nullable Object result(int group) {
    return counts[group];
  }

  /// Releases memory and files.
  public void close() {}

  void grow(int groups) {}

  /// Takes a value that is not null, before it is counted.
  void accept(Batch batch, int row, int group) {}

  /// Takes a group that is not empty, before it is counted.
  void combine(int into, int from) {}
}
