package dev.varve.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The values of one column for a batch of rows. Only the array of the type's layout is allocated.
public final class ColumnVector {
  private static final long[] NO_LONGS = {};
  private static final double[] NO_DOUBLES = {};
  private static final Object[] NO_OBJECTS = {};

  public final SqlType type;
  public final SqlType.Layout layout;
  public final long[] longs;
  public final double[] doubles;
  public final @Nullable Object[] objects;

  /// Marks the null rows, in every layout.
  public final boolean[] nulls;

  /// False only if no element of [#nulls] is set.
  public boolean hasNulls;

  /// Allocates a vector for `capacity` rows.
  public ColumnVector(SqlType type, int capacity) {
    this.type = type;
    layout = type.layout();
    longs = layout == SqlType.Layout.LONG ? new long[capacity] : NO_LONGS;
    doubles = layout == SqlType.Layout.DOUBLE ? new double[capacity] : NO_DOUBLES;
    objects = layout == SqlType.Layout.OBJECT ? new Object[capacity] : NO_OBJECTS;
    nulls = new boolean[capacity];
  }

  /// Returns the number of rows that fit.
  public int capacity() {
    return nulls.length;
  }

  /// Returns a row's value, boxed.
  public @Nullable Object get(int row) {
    if (nulls[row]) {
      return null;
    }
    return switch (layout) {
      case LONG -> type.fromLong(longs[row]);
      case DOUBLE -> doubles[row];
      case OBJECT -> objects[row];
    };
  }

  /// Stores a value of this vector's type.
  public void set(int row, @Nullable Object value) {
    nulls[row] = value == null;
    hasNulls |= value == null;
    switch (layout) {
      case LONG -> longs[row] = value == null ? 0 : type.toLong(value);
      case DOUBLE -> doubles[row] = value == null ? 0 : (Double) value;
      case OBJECT -> objects[row] = value;
    }
  }

  /// Marks every row as not null.
  public void clearNulls() {
    if (hasNulls) {
      Arrays.fill(nulls, false);
      hasNulls = false;
    }
  }
}
