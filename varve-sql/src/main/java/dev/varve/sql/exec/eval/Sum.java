package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.ScaledLongs;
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

  /// A boxed value of a larger scale, such as a quotient, would leave too few digits for a sum.
  private static final int UNBOXED_SCALE_MAX = 8;

  private final SqlType input;
  private final SqlType output;
  private final boolean average;
  private final Tuning tuning;

  /// The groups whose result is null after an overflow, or null if an overflow is an error.
  private final @Nullable BitSet overflowed;

  /// The groups before this one have a value.
  private int filled;

  private long[] longs = {};
  private double[] doubles = {};

  /// The scale of [#longs], or -1 before the first unboxed value.
  private int scale;

  /// The sum of the other values. It is empty until there is one.
  private @Nullable Object[] boxed = {};

  /// The largest scale among the values in each group's `long`. It is null while all values have
  /// had [#scale].
  private byte @Nullable [] shown;

  Sum(int[] args, SqlType input, SqlType output, Intrinsic function, Tuning tuning) {
    super(args);
    this.tuning = tuning;
    this.input = input;
    this.output = output;
    average = function == Intrinsic.AVG || function == Intrinsic.AVG_OR_NULL;
    overflowed = function == Intrinsic.SUM || function == Intrinsic.AVG ? null : new BitSet(0);
    scale = input.layout() == SqlType.Layout.LONG ? input.scale() : -1;
  }

  @Override
  int groupBytes() {
    return boxed.length == 0 ? 17 : 65;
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
    }
    if (shown != null) {
      shown = Arrays.copyOf(shown, groups);
    }
  }

  /// Returns whether a vector's `longs` can be added to the own.
  private boolean fitsLongs(ColumnVector column) {
    raiseScale(column.unboxedScale);
    return column.layout == SqlType.Layout.LONG || (scale >= 0 && column.unboxedScale == scale);
  }

  private boolean tracksScales(ColumnVector column) {
    return shown != null || column.mixedScales;
  }

  private void raiseScale(int least) {
    if (scale >= 0 && least > scale) {
      var _ = shown();
      for (int group = 0; group < longs.length; group++) {
        if (!ScaledLongs.canShift(longs[group], least - scale)) {
          carry(group);
        }
        longs[group] *= ScaledLongs.power(least - scale);
      }
    }
    scale = Math.max(scale, least);
  }

  private byte[] shown() {
    if (shown == null) {
      shown = new byte[counts.length];
      for (int group = 0; group < counts.length; group++) {
        shown[group] = (byte) (counts[group] > 0 ? Math.max(0, scale) : 0);
      }
    }
    return shown;
  }

  private int shown(int group) {
    return shown == null ? scale : shown[group];
  }

  private void showScales(ColumnVector column, int count, int[] groups) {
    byte[] own = shown();
    for (int i = 0; i < count; i++) {
      int group = groups[present[i]];
      own[group] = (byte) Math.max(own[group], column.scaleAt(present[i]));
    }
  }

  @Override
  public void addAll(Batch batch, int[] groups) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      int count = findPresent(column, batch.size);
      addDoubles(column.doubles, present, count, groups);
      count(present, count, groups);
    } else if (fitsLongs(column)) {
      int count = findPresent(column, batch.size);
      if (tracksScales(column)) {
        showScales(column, count, groups);
      }
      addLongs(column.longs, present, count, groups);
      count(present, count, groups);
    } else {
      super.addAll(batch, groups);
    }
  }

  /// A sum only needs to know whether a group has a value. With many groups, each count is a cache
  /// miss.
  private void count(int[] rows, int count, int[] groups) {
    while (filled < groupCount && counts[filled] > 0) {
      filled++;
    }
    if (average || filled < groupCount || !tuning.allows(Shortcut.UNCOUNTED_SUMS)) {
      increment(counts, rows, count, groups);
    }
  }

  private static void increment(long[] counts, int[] rows, int count, int[] groups) {
    for (int i = 0; i < count; i++) {
      counts[groups[rows[i]]]++;
    }
  }

  private void addDoubles(double[] values, int[] rows, int count, int[] groups) {
    double[] sums = doubles;
    for (int i = 0; i < count; i++) {
      int group = groups[rows[i]];
      double value = values[rows[i]];
      double sum = sums[group] + value;
      if (Math.abs(sum) <= Double.MAX_VALUE) {
        sums[group] = sum;
      } else {
        addDouble(group, value);
      }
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
    for (int i = 0; i < count; i++) {
      int group = groups[rows[i]];
      long value = values[rows[i]];
      long sum = sums[group] + value;
      if (((sums[group] ^ sum) & (value ^ sum)) < 0 || value == Decimals.UNBOXED_NAN) {
        addUnboxed(group, value);
      } else {
        sums[group] = sum;
      }
    }
  }

  @Override
  public boolean takesRuns(Batch batch) {
    ColumnVector column = batch.columns[args[0]];
    return !column.hasNulls
        && (column.layout == SqlType.Layout.DOUBLE
            || (fitsLongs(column)
                && !tracksScales(column)
                && Numbers.bits(column.longs, batch.size) <= BITS_MAX));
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
      double sum = add(doubles[0], column.doubles, present, count);
      if (Double.isFinite(sum)) {
        doubles[0] = sum;
        counts[0] += count;
        return;
      }
    } else if (fitsLongs(column)
        && !column.hasNulls
        && !tracksScales(column)
        && Numbers.bits(column.longs, batch.size) <= BITS_MAX) {
      addLong(0, Numbers.sum(column.longs, batch.size));
      counts[0] += batch.size;
      return;
    }
    addAll(batch, zeros);
  }

  private static double add(double start, double[] values, int[] rows, int count) {
    double sum = start;
    for (int i = 0; i < count; i++) {
      sum += values[rows[i]];
    }
    return sum;
  }

  @Override
  void accept(Batch batch, int row, int group) {
    ColumnVector column = batch.columns[args[0]];
    if (column.layout == SqlType.Layout.DOUBLE) {
      addDouble(group, column.doubles[row]);
    } else if (column.layout == SqlType.Layout.LONG) {
      addUnboxed(group, column.longs[row]);
    } else if (column.unboxedScale >= 0) {
      addDecimal(group, column.longs[row], column.unboxedScale, column.scaleAt(row));
    } else if (column.object(row) instanceof BigDecimal number
        && number.scale() <= UNBOXED_SCALE_MAX
        && ScaledLongs.fits(number)) {
      addDecimal(group, ScaledLongs.digits(number), number.scale(), number.scale());
    } else {
      var _ = shown();
      addBoxed(group, column.object(row));
    }
  }

  private void addDecimal(int group, long digits, int digitsScale, int shownScale) {
    raiseScale(digitsScale);
    if (shown != null || shownScale != scale) {
      byte[] own = shown();
      own[group] = (byte) Math.max(own[group], shownScale);
    }
    if (ScaledLongs.canShift(digits, scale - digitsScale)) {
      addLong(group, digits * ScaledLongs.power(scale - digitsScale));
    } else {
      addBoxed(group, ScaledLongs.box(digits, digitsScale, shownScale));
    }
  }

  private BigDecimal unboxedPart(int group) {
    return scale < 0 ? BigDecimal.ZERO : ScaledLongs.box(longs[group], scale, shown(group));
  }

  private void carry(int group) {
    addBoxed(group, unboxedPart(group));
    longs[group] = 0;
  }

  private void addUnboxed(int group, long value) {
    if (value == Decimals.UNBOXED_NAN && !input.isInteger()) {
      addBoxed(group, Decimals.NAN);
    } else {
      addLong(group, value);
    }
  }

  private void addLong(int group, long value) {
    long sum = longs[group] + value;
    if (((longs[group] ^ sum) & (value ^ sum)) < 0) {
      carry(group);
      sum = value;
    }
    longs[group] = sum;
  }

  private void addBoxed(int group, Object value) {
    if (boxed.length == 0) {
      boxed = new Object[counts.length];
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
  }

  private @Nullable Object carried(int group) {
    return boxed.length == 0 ? null : boxed[group];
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
    if (later.scale >= 0) {
      addDecimal(into, later.longs[from], later.scale, later.shown(from));
    } else {
      var _ = shown();
    }
    Object carried = later.carried(from);
    if (carried != null) {
      addBoxed(into, carried);
    }
  }

  @Override
  public void clear(int group) {
    super.clear(group);
    filled = Math.min(filled, group);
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
    }
    if (shown != null) {
      shown[group] = 0;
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
      if (overflowed == null || !Evaluator.isDataError(e)) {
        throw e;
      }
      return null;
    }
  }

  @Override
  public void store(int group, ColumnVector into, int at) {
    boolean decimals = !average && scale >= 0 && into.layout == SqlType.Layout.OBJECT;
    if (at == 0 && decimals && boxed.length == 0) {
      var _ = into.unbox(scale);
    }
    boolean plain = counts[group] > 0 && carried(group) == null && !hasOverflowed(group);
    if (plain && decimals) {
      into.setDecimal(at, longs[group], scale, shown(group));
    } else if (plain && !average && output.isInteger()) {
      into.longs[at] = longs[group];
    } else if (plain && input.isFloat() && output.kind() == SqlType.Kind.DOUBLE) {
      into.doubles[at] = average ? doubles[group] / counts[group] : doubles[group];
    } else {
      super.store(group, into, at);
    }
  }

  private Object total(int group) {
    if (input.isFloat()) {
      return doubles[group];
    }
    Object carried = carried(group);
    if (carried == null) {
      return output.isInteger() ? (Object) longs[group] : unboxedPart(group);
    }
    if (!(carried instanceof BigDecimal decimal)) {
      return carried;
    }

    return Casts.convert(Decimals.apply('+', decimal, unboxedPart(group)), output);
  }
}
