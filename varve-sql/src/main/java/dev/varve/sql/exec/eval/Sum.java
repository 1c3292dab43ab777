package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg`. An exact sum of unboxed values stays in a `long`, and carries its overflow into
/// a decimal.
final class Sum extends Accumulator {
  /// The sum of a batch of values with this many bits cannot overflow.
  private static final int BITS_MAX = 52;

  private final SqlType input;
  private final SqlType output;
  private final boolean average;

  /// The groups whose result is null after an overflow, or null if an overflow is an error.
  private final @Nullable BitSet overflowed;

  private long[] longs = {};
  private double[] doubles = {};

  /// The scale of [#longs], or -1 before the first unboxed value.
  private int scale;

  /// The sum of the other values, and their number. Both are empty until there is one.
  private @Nullable Object[] boxed = {};

  private long[] boxedCounts = {};

  Sum(int[] args, SqlType input, SqlType output, Intrinsic function) {
    super(args);
    this.input = input;
    this.output = output;
    average = function == Intrinsic.AVG || function == Intrinsic.AVG_OR_NULL;
    overflowed = function == Intrinsic.SUM || function == Intrinsic.AVG ? null : new BitSet(0);
    scale = input.layout() == SqlType.Layout.LONG ? input.scale() : -1;
  }

  @Override
  int groupBytes() {
    return boxed.length == 0 ? 16 : 72;
  }

  @Override
  void grow(int groups) {
    if (input.isFloat()) {
      doubles = Arrays.copyOf(doubles, groups);
    } else {
      longs = Arrays.copyOf(longs, groups);
    }
    if (boxed.length > 0) {
      boxed = Arrays.copyOf(boxed, groups);
      boxedCounts = Arrays.copyOf(boxedCounts, groups);
    }
  }

  /// Returns whether a vector's `longs` can be added to the own.
  private boolean fitsLongs(ColumnVector column) {
    scale = scale < 0 ? column.unboxedScale : scale;
    return column.layout == SqlType.Layout.LONG || (scale >= 0 && column.unboxedScale == scale);
  }

  @Override
  public void addAll(Batch batch, int[] groups) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      int count = findPresent(column, batch.size);
      addDoubles(column.doubles, present, count, groups);
    } else if (fitsLongs(column)) {
      int count = findPresent(column, batch.size);
      addLongs(column.longs, present, count, groups);
    } else {
      super.addAll(batch, groups);
    }
  }

  private void addDoubles(double[] values, int[] rows, int count, int[] groups) {
    double[] sums = doubles;
    long[] own = counts;
    for (int i = 0; i < count; i++) {
      int group = groups[rows[i]];
      double value = values[rows[i]];
      double sum = sums[group] + value;
      if (Math.abs(sum) <= Double.MAX_VALUE) {
        sums[group] = sum;
      } else {
        addDouble(group, value);
      }
      own[group]++;
    }
  }

  private void addDouble(int group, double value) {
    try {
      doubles[group] = Arithmetic.doubles('+', doubles[group], value);
    } catch (SqlException e) {
      overflow(group, e);
      // Later values then add without another exception.
      doubles[group] = Double.NaN;
    }
  }

  private void overflow(int group, SqlException error) {
    if (overflowed == null || !Evaluator.isDataError(error)) {
      throw error;
    }
    overflowed.set(group);
  }

  private boolean hasOverflowed(int group) {
    return overflowed != null && overflowed.get(group);
  }

  private void addLongs(long[] values, int[] rows, int count, int[] groups) {
    long[] sums = longs;
    long[] own = counts;
    for (int i = 0; i < count; i++) {
      int group = groups[rows[i]];
      long value = values[rows[i]];
      long sum = sums[group] + value;
      if (((sums[group] ^ sum) & (value ^ sum)) < 0 || value == Decimals.UNBOXED_NAN) {
        addUnboxed(group, value);
      } else {
        sums[group] = sum;
      }
      own[group]++;
    }
  }

  @Override
  public boolean takesRuns(Batch batch) {
    ColumnVector column = batch.columns[args[0]];
    return !column.hasNulls
        && (column.layout == SqlType.Layout.DOUBLE
            || (fitsLongs(column) && Numbers.bits(column.longs, batch.size) <= BITS_MAX));
  }

  @Override
  public void addRun(Batch batch, int from, int to, int group) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      double sum = doubles[group];
      for (int row = from; row < to; row++) {
        sum += column.doubles[row];
      }
      if (!Double.isFinite(sum)) {
        super.addRun(batch, from, to, group);
        return;
      }
      doubles[group] = sum;
    } else {
      long sum = 0;
      for (int row = from; row < to; row++) {
        sum += column.longs[row];
      }
      addLong(group, sum);
    }
    counts[group] += to - from;
  }

  @Override
  public void addToFirst(Batch batch, int[] zeros) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      int count = findPresent(column, batch.size);
      double sum = doubles[0];
      for (int i = 0; i < count; i++) {
        sum += column.doubles[present[i]];
      }
      if (Double.isFinite(sum)) {
        doubles[0] = sum;
        counts[0] += count;
        return;
      }
    } else if (fitsLongs(column)
        && !column.hasNulls
        && Numbers.bits(column.longs, batch.size) <= BITS_MAX) {
      addLong(0, Numbers.sum(column.longs, batch.size));
      counts[0] += batch.size;
      return;
    }
    addAll(batch, zeros);
  }

  @Override
  void accept(Batch batch, int row, int group) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      addDouble(group, column.doubles[row]);
    } else if (fitsLongs(column)) {
      addUnboxed(group, column.longs[row]);
    } else {
      addBoxed(group, column.object(row), 1);
    }
  }

  private void addUnboxed(int group, long value) {
    if (value == Decimals.UNBOXED_NAN && !input.isInteger()) {
      addBoxed(group, Decimals.NAN, 0);
    } else {
      addLong(group, value);
    }
  }

  private void addLong(int group, long value) {
    long sum = longs[group] + value;
    if (((longs[group] ^ sum) & (value ^ sum)) < 0) {
      addBoxed(group, BigDecimal.valueOf(longs[group], scale), 0);
      sum = value;
    }
    longs[group] = sum;
  }

  private void addBoxed(int group, Object value, long rows) {
    if (boxed.length == 0) {
      boxed = new Object[counts.length];
      boxedCounts = new long[counts.length];
    }
    Object sum = boxed[group];
    try {
      boxed[group] =
          sum == null || hasOverflowed(group)
              ? value
              : sum instanceof BigDecimal decimal
                  ? Decimals.apply('+', decimal, (BigDecimal) value)
                  : Arithmetic.apply('+', sum, value, output);
    } catch (SqlException e) {
      overflow(group, e);
    }
    boxedCounts[group] += rows;
  }

  private @Nullable Object carried(int group) {
    return boxed.length == 0 ? null : boxed[group];
  }

  /// Returns how many values went into a group's `long`. Without any, its scale must not show.
  private long unboxedCount(int group) {
    return counts[group] - (boxed.length == 0 ? 0 : boxedCounts[group]);
  }

  @Override
  void combine(int into, Accumulator other, int from) {
    Sum later = (Sum) other;
    if (overflowed != null && later.hasOverflowed(from)) {
      overflowed.set(into);
    }
    if (input.isFloat()) {
      addDouble(into, later.doubles[from]);
      return;
    }
    long unboxed = later.unboxedCount(from);
    scale = scale < 0 ? later.scale : scale;
    if (unboxed > 0 && scale == later.scale) {
      addLong(into, later.longs[from]);
    } else if (unboxed > 0) {
      addBoxed(into, BigDecimal.valueOf(later.longs[from], later.scale), unboxed);
    }
    Object carried = later.carried(from);
    if (carried != null) {
      addBoxed(into, carried, later.boxedCounts[from]);
    }
  }

  @Override
  public void clear(int group) {
    super.clear(group);
    if (overflowed != null) {
      overflowed.clear(group);
    }
    if (input.isFloat()) {
      doubles[group] = 0;
    } else {
      longs[group] = 0;
    }
    if (boxed.length > 0) {
      boxed[group] = null;
      boxedCounts[group] = 0;
    }
  }

  @Override
  public @Nullable Object result(int group) {
    if (counts[group] == 0 || hasOverflowed(group)) {
      return null;
    }
    try {
      return average ? Arithmetic.apply('/', total(group), counts[group], output) : total(group);
    } catch (SqlException e) {
      overflow(group, e);
      return null;
    }
  }

  @Override
  public void results(int first, int count, ColumnVector into) {
    boolean plain = !average && !input.isFloat() && boxed.length == 0 && scale >= 0;
    for (int i = 0; plain && i < count; i++) {
      plain = counts[first + i] > 0 && longs[first + i] != Decimals.UNBOXED_NAN;
    }
    if (plain && (output.isInteger() || output.equals(SqlType.DECIMAL))) {
      System.arraycopy(longs, first, output.isInteger() ? into.longs : into.unbox(scale), 0, count);
    } else {
      super.results(first, count, into);
    }
  }

  private Object total(int group) {
    if (input.isFloat()) {
      return doubles[group];
    }
    Object carried = carried(group);
    if (carried == null) {
      return output.isInteger() ? (Object) longs[group] : BigDecimal.valueOf(longs[group], scale);
    }
    if (!(carried instanceof BigDecimal decimal)) {
      return carried;
    }
    BigDecimal rest = BigDecimal.valueOf(longs[group], unboxedCount(group) > 0 ? scale : 0);
    return Casts.convert(Decimals.apply('+', decimal, rest), output);
  }
}
