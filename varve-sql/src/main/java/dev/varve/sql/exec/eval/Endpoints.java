package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.function.aggregate.Endpoint;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// `first` and `last` by an unboxed time. A further argument numbers the rows and decides ties, so
/// the rows may arrive in any order.
public final class Endpoints extends Accumulator {
  /// Makes the wanted time the greatest.
  private final long flip;

  private final int firstPassed;
  private ColumnVector values;
  private long[] times = {};
  private long[] numbers = {};

  Endpoints(SetCall call, int[] args) {
    super(args);
    flip = call.function().method() == Endpoint.FIRST ? -1 : 0;
    firstPassed = call.firstPassed();
    values = new ColumnVector(call.args().get(firstPassed).type(), 0);
  }

  /// Returns whether this class computes a call in a grouping, which must then pass the numbers.
  public static boolean computes(SetCall call) {
    return call.function().method() instanceof Endpoint
        && !call.distinct()
        && call.order().isEmpty()
        && call.args().getLast().type().layout() == SqlType.Layout.LONG;
  }

  @Override
  int groupBytes() {
    return 34;
  }

  @Override
  void grow(int groups) {
    ColumnVector larger = new ColumnVector(values.type, groups);
    Vectors.copy(values, 0, larger, 0, values.capacity());
    values = larger;
    times = Arrays.copyOf(times, groups);
    numbers = Arrays.copyOf(numbers, groups);
  }

  @Override
  public void addAll(Batch batch, int[] groups) {
    ColumnVector value = batch.columns[args[firstPassed]];
    ColumnVector time = batch.columns[args[firstPassed + 1]];
    long[] number = batch.columns[args[firstPassed + 2]].longs;
    int count = findPresent(batch.columns[args[0]], batch.size);
    // Times usually ascend, so the winner is met first from this end.
    for (int i = 0; i < count; i++) {
      int row = present[flip == 0 ? count - 1 - i : i];
      if (!time.nulls[row]) {
        offer(groups[row], time.longs[row] ^ flip, number[row], value, row);
      }
    }
  }

  @Override
  void combine(int into, Accumulator other, int from) {
    Endpoints later = (Endpoints) other;
    offer(into, later.times[from], later.numbers[from], later.values, from);
  }

  private void offer(int group, long time, long number, ColumnVector from, int row) {
    if (counts[group] == 0
        || time > times[group]
        || (time == times[group] && number < numbers[group])) {
      if (values.layout == SqlType.Layout.OBJECT) {
        valueBytes += Values.memoryBytes(from.get(row)) - Values.memoryBytes(values.objects[group]);
      }
      Vectors.copyValue(from, row, values, group);
      times[group] = time;
      numbers[group] = number;
      counts[group] = 1;
    }
  }

  @Override
  public @Nullable Object result(int group) {
    return counts[group] == 0 ? null : values.get(group);
  }
}
