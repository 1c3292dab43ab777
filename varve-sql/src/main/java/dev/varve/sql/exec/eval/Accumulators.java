package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The aggregate functions that take their input in any order.
final class Accumulators {
  private static final int DECIMAL_BYTES = Decimals.SHORT_BYTES;

  private Accumulators() {}

  /// `count`.
  static final class Count extends Accumulator {
    Count(int[] args) {
      super(args);
    }

    @Override
    int groupBytes() {
      return Long.BYTES;
    }

    @Override
    public void addAll(Batch batch, int[] groups) {
      long[] own = counts;
      if (args.length == 0 || !batch.columns[args[0]].hasNulls) {
        for (int row = 0; row < batch.size; row++) {
          own[groups[row]]++;
        }
      } else {
        int count = findPresent(batch.columns[args[0]], batch.size);
        for (int i = 0; i < count; i++) {
          own[groups[present[i]]]++;
        }
      }
    }

    @Override
    public boolean takesRuns(Batch batch) {
      return args.length == 0 || !batch.columns[args[0]].hasNulls;
    }

    @Override
    public void addRun(Batch batch, int from, int to, int group) {
      counts[group] += to - from;
    }

    @Override
    public void addToFirst(Batch batch, int[] zeros) {
      counts[0] += args.length == 0 ? batch.size : findPresent(batch.columns[args[0]], batch.size);
    }

    @Override
    public Object result(int group) {
      return counts[group];
    }

    @Override
    public void results(int first, int count, ColumnVector into) {
      System.arraycopy(counts, first, into.longs, 0, count);
    }

    @Override
    public void store(int group, ColumnVector into, int at) {
      into.longs[at] = counts[group];
    }
  }

  /// `min` and `max`.
  static final class Extreme extends Accumulator {
    private final int sign;
    private final boolean decimals;
    private ColumnVector best;

    Extreme(int[] args, SqlType type, int sign) {
      super(args);
      this.sign = sign;
      best = new ColumnVector(type, 0);
      decimals = type.equals(SqlType.DECIMAL);
      if (decimals) {
        var _ = best.unbox(0);
      }
    }

    /// Includes the box that a decimal may come to need.
    @Override
    int groupBytes() {
      return super.groupBytes() + (decimals ? DECIMAL_BYTES : 0);
    }

    @Override
    void grow(int groups) {
      best = Vectors.resized(best, best.capacity(), groups);
    }

    /// Rejects most numbers with one comparison, which NaN never passes. Rejected values are not
    /// counted, because only whether a group is empty matters here.
    @Override
    public void addAll(Batch batch, int[] groups) {
      ColumnVector column = batch.columns[args[0]];
      int count = findPresent(column, batch.size);
      int[] rows = present;
      if (column.layout == SqlType.Layout.DOUBLE) {
        double direction = sign;
        for (int i = 0; i < count; i++) {
          int group = groups[rows[i]];
          if (!(counts[group] > 0
              && direction * column.doubles[rows[i]] <= direction * best.doubles[group])) {
            add(batch, rows[i], group);
          }
        }
      } else if (column.layout == SqlType.Layout.LONG) {
        long flip = sign >> 1;
        for (int i = 0; i < count; i++) {
          int group = groups[rows[i]];
          if (counts[group] == 0 || (column.longs[rows[i]] ^ flip) > (best.longs[group] ^ flip)) {
            best.longs[group] = column.longs[rows[i]];
            counts[group] = 1;
          }
        }
      } else {
        super.addAll(batch, groups);
      }
    }

    @Override
    public boolean takesRuns(Batch batch) {
      ColumnVector column = batch.columns[args[0]];
      return !column.hasNulls && column.layout != SqlType.Layout.OBJECT;
    }

    @Override
    public void addRun(Batch batch, int from, int to, int group) {
      ColumnVector column = batch.columns[args[0]];
      int row =
          column.layout == SqlType.Layout.LONG
              ? bestRow(column.longs, from, to)
              : bestRow(column.doubles, from, to);
      if (row < 0) {
        super.addRun(batch, from, to, group);
      } else {
        add(batch, row, group);
      }
    }

    private int bestRow(long[] values, int from, int to) {
      long flip = sign >> 1;
      long most = values[from] ^ flip;
      int found = from;
      for (int row = from + 1; row < to; row++) {
        if ((values[row] ^ flip) > most) {
          most = values[row] ^ flip;
          found = row;
        }
      }
      return found;
    }

    /// Returns -1 if there is a NaN.
    private int bestRow(double[] values, int from, int to) {
      double direction = sign;
      double most = Double.NEGATIVE_INFINITY;
      int found = from;
      for (int row = from; row < to; row++) {
        double value = direction * values[row];
        if (!(value <= most)) {
          if (Double.isNaN(value)) {
            return -1;
          }
          most = value;
          found = row;
        }
      }
      return found;
    }

    @Override
    public void addToFirst(Batch batch, int[] zeros) {
      ColumnVector column = batch.columns[args[0]];
      if (column.layout != SqlType.Layout.LONG || column.hasNulls) {
        addAll(batch, zeros);
        return;
      }
      long value =
          sign > 0 ? Numbers.max(column.longs, batch.size) : Numbers.min(column.longs, batch.size);
      if (counts[0] == 0 || (sign > 0 ? value > best.longs[0] : value < best.longs[0])) {
        best.longs[0] = value;
        counts[0] = 1;
      }
    }

    @Override
    public void results(int first, int count, ColumnVector into) {
      Vectors.adopt(best, into, 0);
      Vectors.copy(best, first, into, 0, count);
      for (int i = 0; i < count; i++) {
        if (counts[first + i] == 0) {
          into.set(i, null);
        }
      }
    }

    @Override
    void accept(Batch batch, int row, int group) {
      offer(batch.columns[args[0]], row, group);
    }

    @Override
    void combine(int into, Accumulator other, int from) {
      offer(((Extreme) other).best, from, into);
    }

    private void offer(ColumnVector column, int row, int group) {
      if (counts[group] == 0 || sign * Vectors.compare(column, row, best, group) > 0) {
        if (decimals) {
          valueBytes +=
              (column.unboxedScale < 0 ? Values.memoryBytes(column.object(row)) - DECIMAL_BYTES : 0)
                  - Math.max(0, Values.memoryBytes(best.objects[group]) - DECIMAL_BYTES);
        } else if (best.layout == SqlType.Layout.OBJECT) {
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
    void combine(int into, Accumulator other, int from) {
      Variance later = (Variance) other;
      long count = later.counts[from];
      if (counts[into] > 0) {
        double delta = sums[into] / counts[into] - later.sums[from] / count;
        squares[into] += (double) counts[into] * count * delta * delta / (counts[into] + count);
      }
      sums[into] += later.sums[from];
      squares[into] += later.squares[from];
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
      if (squares[group] == Double.POSITIVE_INFINITY) {
        throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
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
    private final boolean unboxed;
    private final ColumnVector[] passed;
    private AggregateFunction.@Nullable State[] states = {};

    Folding(int[] args, int first, AggregateFunction.Fold fold, boolean unboxed) {
      super(args);
      this.first = first;
      this.fold = fold;
      this.unboxed = unboxed;
      passed = new ColumnVector[args.length - first];
    }

    @Override
    void grow(int groups) {
      states = Arrays.copyOf(states, groups);
    }

    @Override
    public void addAll(Batch batch, int[] groups) {
      if (args.length == 0) {
        super.addAll(batch, groups);
        return;
      }
      select(batch);
      int count = findPresent(batch.columns[args[0]], batch.size);
      for (int i = 0; i < count; i++) {
        fold(present[i], groups[present[i]]);
        counts[groups[present[i]]]++;
      }
    }

    @Override
    void accept(Batch batch, int row, int group) {
      select(batch);
      fold(row, group);
    }

    private void select(Batch batch) {
      for (int i = 0; i < passed.length; i++) {
        passed[i] = batch.columns[args[first + i]];
      }
    }

    private void fold(int row, int group) {
      AggregateFunction.State state = take(group);
      if (unboxed) {
        state.add(passed, row);
      } else {
        state.add(Arrays.stream(passed).map(column -> column.get(row)).toArray());
      }
      valueBytes += state.bytes();
    }

    @Override
    void combine(int into, Accumulator other, int from) {
      AggregateFunction.State state = take(into);
      state.merge(requireNonNull(((Folding) other).states[from]));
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
