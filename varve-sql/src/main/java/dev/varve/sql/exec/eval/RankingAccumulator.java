package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An aggregate such as a percentile, over values that fit a `long` or `double`. It keeps only
/// those values, since the other arguments are constant in a group. When memory runs out, it passes
/// everything to a [SortingAccumulator].
final class RankingAccumulator extends Accumulator {
  private static final int GROUP_BYTES = 128;

  /// @param inputs those of the group's first row
  private record Group(@Nullable Object[] inputs, RankedLongs values) {}

  private final SetCall call;
  private final Workspace workspace;
  private final Workspace.Account memory;
  private final Reductions reductions;

  /// The inputs that hold the sort value.
  private final int[] sortInputs;

  private final ColumnVector single;
  private final long flip;
  private @Nullable Group[] groups = {};
  private long heldBytes;
  private @Nullable SortingAccumulator sorting;

  RankingAccumulator(SetCall call, int[] inputs, Workspace workspace) {
    super(inputs);
    this.call = call;
    this.workspace = workspace;
    memory = workspace.account();
    reductions = new Reductions(call, workspace, memory);
    SortKey key = call.order().getFirst();
    sortInputs =
        IntStream.range(0, inputs.length)
            .filter(i -> call.inputs().get(i).equals(key.column()))
            .toArray();
    single = new ColumnVector(key.column().type(), 1);
    flip = key.descending() ? -1 : 0;
  }

  static boolean computes(SetCall call, Tuning tuning) {
    return call.function().form() == AggregateFunction.Form.ORDERED_SET
        && call.function().method() instanceof AggregateFunction.Reduction
        && call.order().getFirst().column().type().layout() != SqlType.Layout.OBJECT
        && tuning.allows(Shortcut.RANK_SELECTION);
  }

  @Override
  void grow(int capacity) {
    groups = Arrays.copyOf(groups, capacity);
  }

  @Override
  public void addAll(Batch batch, int[] numbers) {
    if (sorting != null) {
      sorting.reserve(groups.length);
      sorting.addAll(batch.view(args), numbers);
      return;
    }
    ColumnVector column = batch.columns[args[sortInputs[0]]];
    int count = findPresent(batch.columns[args[0]], batch.size);
    for (int i = 0; i < count; i++) {
      int row = present[i];
      if (!column.nulls[row]) {
        Group group = group(numbers[row], batch, row);
        heldBytes += group.values.add(encode(column, row));
      }
    }
    // The second half lets an array grow, and the sort begin.
    if (!memory.resize(2 * heldBytes)) {
      sortInstead();
    }
  }

  private Group group(int number, Batch batch, int row) {
    Group group = groups[number];
    if (group == null) {
      group = new Group(Reductions.arguments(batch, row, args, 0), new RankedLongs());
      groups[number] = group;
      heldBytes += GROUP_BYTES + Values.sizeOfAll(group.inputs);
    }
    return group;
  }

  private long encode(ColumnVector column, int row) {
    return flip
        ^ (column.layout == SqlType.Layout.LONG
            ? column.longs[row]
            : reorder(Double.doubleToLongBits(column.doubles[row])));
  }

  /// Converts the bits of a float to a `long` with the same order, or back.
  private static long reorder(long bits) {
    return bits ^ ((bits >> 63) >>> 1);
  }

  /// Returns the inputs of a row, which are valid until the next call.
  private @Nullable Object[] decode(Group group, long code) {
    if (single.layout == SqlType.Layout.LONG) {
      single.longs[0] = code ^ flip;
    } else {
      single.doubles[0] = Double.longBitsToDouble(reorder(code ^ flip));
    }
    for (int input : sortInputs) {
      group.inputs[input] = single.get(0);
    }
    return group.inputs;
  }

  private void sortInstead() {
    memory.release();
    var _ = memory.resize(heldBytes);
    SortingAccumulator target =
        new SortingAccumulator(call, IntStream.range(0, args.length).toArray(), workspace);
    sorting = target;
    target.reserve(groups.length);
    Batch rows = new Batch(call.inputs().stream().map(Var::type).toList());
    int[] numbers = new int[Batch.MAX_ROWS];
    for (int number = 0; number < groups.length; number++) {
      Group group = groups[number];
      groups[number] = null;
      for (int i = 0; group != null && i < group.values.size(); i++) {
        if (rows.size == numbers.length) {
          workspace.checkCancelled();
          target.addAll(rows, numbers);
          rows.clear();
        }
        numbers[rows.size] = number;
        rows.appendValues(decode(group, group.values.unsorted(i)));
      }
    }
    target.addAll(rows, numbers);
    memory.release();
  }

  @Override
  public @Nullable Object result(int number) {
    if (sorting != null) {
      return sorting.result(number);
    }
    Group group = groups[number];
    groups[number] = null;
    return group == null
        ? reductions.apply(0, () -> null)
        : reductions.apply(group.values.size(), new GroupRows(group));
  }

  private final class GroupRows implements Reductions.Input {
    private final Group group;
    private int rank;

    GroupRows(Group group) {
      this.group = group;
    }

    @Override
    public @Nullable Object @Nullable [] get() {
      if (rank % Batch.MAX_ROWS == Batch.MAX_ROWS - 1) {
        workspace.checkCancelled();
      }
      return rank >= group.values.size()
          ? null
          : Arrays.copyOfRange(
              decode(group, group.values.at(rank++)), call.firstPassed(), call.args().size());
    }

    @Override
    public void skip(long rows) {
      rank += (int) rows;
    }
  }

  @Override
  public void close() {
    memory.release();
    if (sorting != null) {
      sorting.close();
    }
  }
}
