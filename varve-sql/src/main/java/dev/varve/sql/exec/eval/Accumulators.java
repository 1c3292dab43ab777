package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The aggregate functions that take their input in any order.
final class Accumulators {
  private Accumulators() {}

  /// `sum` and `avg`. An exact sum stays in a `long` and carries its overflow into a decimal.
  static final class Sum extends Accumulator {
    private final SqlType input;
    private final SqlType output;
    private final boolean average;
    private long[] longs = {};
    private double[] doubles = {};
    private @Nullable Object[] boxed = {};

    Sum(int[] args, SqlType input, SqlType output, boolean average) {
      super(args);
      this.input = input;
      this.output = output;
      this.average = average;
    }

    @Override
    void grow(int groups) {
      if (input.isFloat()) {
        doubles = Arrays.copyOf(doubles, groups);
      } else {
        longs = Arrays.copyOf(longs, groups);
        boxed = Arrays.copyOf(boxed, groups);
        valueBytes = input.layout() == SqlType.Layout.OBJECT ? 40L * groups : 0;
      }
    }

    @Override
    public void addAll(Batch batch, int[] groups) {
      ColumnVector column = batch.columns[args[0]];
      for (int row = 0; row < batch.size; row++) {
        if (groups[row] >= 0 && !column.nulls[row]) {
          addValue(column, row, groups[row]);
          counts[groups[row]]++;
        }
      }
    }

    @Override
    void accept(Batch batch, int row, int group) {
      addValue(batch.columns[args[0]], row, group);
    }

    private void addValue(ColumnVector column, int row, int group) {
      if (column.layout == SqlType.Layout.LONG) {
        if (column.longs[row] == Decimals.UNBOXED_NAN && !input.isInteger()) {
          addBoxed(group, Decimals.NAN);
        } else {
          addLong(group, column.longs[row]);
        }
      } else if (column.layout == SqlType.Layout.DOUBLE) {
        doubles[group] = Arithmetic.doubles('+', doubles[group], column.doubles[row]);
      } else {
        addBoxed(group, column.object(row));
      }
    }

    private void addLong(int group, long value) {
      long sum = longs[group] + value;
      if (((longs[group] ^ sum) & (value ^ sum)) < 0) {
        addBoxed(group, BigDecimal.valueOf(longs[group], input.scale()));
        sum = value;
      }
      longs[group] = sum;
    }

    private void addBoxed(int group, @Nullable Object value) {
      Object sum = boxed[group];
      if (value != null) {
        boxed[group] =
            sum == null
                ? value
                : sum instanceof BigDecimal decimal
                    ? Decimals.apply('+', decimal, (BigDecimal) value)
                    : Arithmetic.apply('+', sum, value, output);
      }
    }

    @Override
    void combine(int into, int from) {
      if (input.isFloat()) {
        doubles[into] = Arithmetic.doubles('+', doubles[into], doubles[from]);
      } else {
        addLong(into, longs[from]);
        addBoxed(into, boxed[from]);
      }
    }

    @Override
    public void clear(int group) {
      super.clear(group);
      if (input.isFloat()) {
        doubles[group] = 0;
      } else {
        longs[group] = 0;
        boxed[group] = null;
      }
    }

    @Override
    public @Nullable Object result(int group) {
      if (counts[group] == 0) {
        return null;
      }
      return average ? Arithmetic.apply('/', total(group), counts[group], output) : total(group);
    }

    private Object total(int group) {
      if (input.isFloat()) {
        return doubles[group];
      }
      Object carried = boxed[group];
      if (carried == null) {
        return output.isInteger()
            ? (Object) longs[group]
            : BigDecimal.valueOf(longs[group], input.scale());
      }
      return carried instanceof BigDecimal decimal
          ? Casts.convert(
              Decimals.apply(
                  '+',
                  decimal,
                  BigDecimal.valueOf(
                      longs[group], input.layout() == SqlType.Layout.LONG ? input.scale() : 0)),
              output)
          : carried;
    }
  }

  /// `min` and `max`.
  static final class Extreme extends Accumulator {
    private final int sign;
    private ColumnVector best;

    Extreme(int[] args, SqlType type, int sign) {
      super(args);
      this.sign = sign;
      best = new ColumnVector(type, 0);
    }

    @Override
    void grow(int groups) {
      ColumnVector larger = new ColumnVector(best.type, groups);
      Vectors.copy(best, 0, larger, 0, best.capacity());
      best = larger;
    }

    /// Rejects most floats with one comparison, which NaN never passes. Rejected values are not
    /// counted, because only whether a group is empty matters here.
    @Override
    public void addAll(Batch batch, int[] groups) {
      ColumnVector column = batch.columns[args[0]];
      if (column.layout != SqlType.Layout.DOUBLE || column.hasNulls) {
        super.addAll(batch, groups);
        return;
      }
      double direction = sign;
      for (int row = 0; row < batch.size; row++) {
        int group = groups[row];
        if (group >= 0
            && !(counts[group] > 0
                && direction * column.doubles[row] <= direction * best.doubles[group])) {
          add(batch, row, group);
        }
      }
    }

    @Override
    void accept(Batch batch, int row, int group) {
      offer(batch.columns[args[0]], row, group);
    }

    @Override
    void combine(int into, int from) {
      offer(best, from, into);
    }

    private void offer(ColumnVector column, int row, int group) {
      if (counts[group] == 0 || sign * Vectors.compare(column, row, best, group) > 0) {
        if (best.layout == SqlType.Layout.OBJECT) {
          valueBytes +=
              Values.memoryBytes(column.object(row)) - Values.memoryBytes(best.objects[group]);
        }
        Vectors.copyValue(column, row, best, group);
      }
    }

    @Override
    public @Nullable Object result(int group) {
      return counts[group] == 0 ? null : best.get(group);
    }
  }

  /// Variance and standard deviation by the method of Youngs and Cramer, which stays accurate for
  /// large means.
  static final class Variance extends Accumulator {
    private final Intrinsic function;
    private double[] sums = {};
    private double[] squares = {};

    Variance(int[] args, Intrinsic function) {
      super(args);
      this.function = function;
    }

    @Override
    void grow(int groups) {
      sums = Arrays.copyOf(sums, groups);
      squares = Arrays.copyOf(squares, groups);
    }

    @Override
    void accept(Batch batch, int row, int group) {
      double value = batch.columns[args[0]].doubles[row];
      long before = counts[group];
      sums[group] += value;
      // For the first value this is 0, or NaN if the value is not finite.
      double delta = value * (before + 1) - sums[group];
      squares[group] += delta * delta / Math.max(1, (double) before * (before + 1));
    }

    @Override
    void combine(int into, int from) {
      if (counts[into] > 0) {
        double delta = sums[into] / counts[into] - sums[from] / counts[from];
        squares[into] +=
            (double) counts[into] * counts[from] * delta * delta / (counts[into] + counts[from]);
      }
      sums[into] += sums[from];
      squares[into] += squares[from];
    }

    @Override
    public void clear(int group) {
      super.clear(group);
      sums[group] = 0;
      squares[group] = 0;
    }

    @Override
    public @Nullable Object result(int group) {
      long divisor =
          counts[group]
              - (function == Intrinsic.VAR_SAMP || function == Intrinsic.STDDEV_SAMP ? 1 : 0);
      if (divisor <= 0) {
        return null;
      }
      double variance = squares[group] / divisor;
      return function == Intrinsic.VAR_SAMP || function == Intrinsic.VAR_POP
          ? variance
          : Math.sqrt(variance);
    }
  }

  /// A function that keeps an object for each group.
  static final class Folding extends Accumulator {
    private final int first;
    private final AggregateFunction.Fold fold;
    private AggregateFunction.@Nullable State[] states = {};

    Folding(int[] args, int first, AggregateFunction.Fold fold) {
      super(args);
      this.first = first;
      this.fold = fold;
    }

    @Override
    void grow(int groups) {
      states = Arrays.copyOf(states, groups);
    }

    @Override
    void accept(Batch batch, int row, int group) {
      AggregateFunction.State state = take(group);
      state.add(Reductions.arguments(batch, row, args, first));
      valueBytes += state.bytes();
    }

    @Override
    void combine(int into, int from) {
      AggregateFunction.State state = take(into);
      state.merge(requireNonNull(states[from]));
      valueBytes += state.bytes();
    }

    /// Returns a group's state, whose size the caller counts again after changing it.
    private AggregateFunction.State take(int group) {
      AggregateFunction.State state = states[group];
      if (state == null) {
        state = fold.start();
        states[group] = state;
      } else {
        valueBytes -= state.bytes();
      }
      return state;
    }

    @Override
    public void clear(int group) {
      super.clear(group);
      valueBytes -= states[group] == null ? 0 : states[group].bytes();
      states[group] = null;
    }

    @Override
    public @Nullable Object result(int group) {
      return states[group] == null ? null : states[group].result();
    }
  }
}
