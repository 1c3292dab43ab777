package dev.varve.sql.exec.batch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.Arrays;

/// Copies, compares and hashes the values of vectors that have the same layout.
public final class Vectors {
  private Vectors() {}

  /// Copies consecutive values.
  public static void copy(ColumnVector from, int start, ColumnVector to, int at, int count) {
    switch (to.layout) {
      case LONG -> System.arraycopy(from.longs, start, to.longs, at, count);
      case DOUBLE -> System.arraycopy(from.doubles, start, to.doubles, at, count);
      case OBJECT -> System.arraycopy(from.objects, start, to.objects, at, count);
    }
    if (from.hasNulls || to.hasNulls) {
      System.arraycopy(from.nulls, start, to.nulls, at, count);
      to.hasNulls = true;
    }
  }

  /// Copies the values at the given rows to consecutive rows.
  public static void gather(
      ColumnVector from, int[] rows, int start, int count, ColumnVector to, int at) {
    switch (to.layout) {
      case LONG -> {
        for (int i = 0; i < count; i++) {
          to.longs[at + i] = from.longs[rows[start + i]];
        }
      }
      case DOUBLE -> {
        for (int i = 0; i < count; i++) {
          to.doubles[at + i] = from.doubles[rows[start + i]];
        }
      }
      case OBJECT -> {
        for (int i = 0; i < count; i++) {
          to.objects[at + i] = from.objects[rows[start + i]];
        }
      }
    }
    if (from.hasNulls || to.hasNulls) {
      for (int i = 0; i < count; i++) {
        to.nulls[at + i] = from.nulls[rows[start + i]];
      }
      to.hasNulls = true;
    }
  }

  /// Copies one value.
  public static void copyValue(ColumnVector from, int row, ColumnVector to, int at) {
    if (to.layout == SqlType.Layout.LONG) {
      to.longs[at] = from.longs[row];
    } else if (to.layout == SqlType.Layout.DOUBLE) {
      to.doubles[at] = from.doubles[row];
    } else {
      to.objects[at] = from.objects[row];
    }
    to.nulls[at] = from.nulls[row];
    to.hasNulls |= from.nulls[row];
  }

  /// Sets consecutive values to null.
  public static void fillNulls(ColumnVector vector, int at, int count) {
    Arrays.fill(vector.nulls, at, at + count, true);
    vector.hasNulls = true;
  }

  /// Compares two values that are not null.
  public static int compare(ColumnVector a, int i, ColumnVector b, int j) {
    if (a.layout == SqlType.Layout.LONG) {
      return Long.compare(a.longs[i], b.longs[j]);
    }
    return a.layout == SqlType.Layout.DOUBLE
        ? Values.compareDoubles(a.doubles[i], b.doubles[j])
        : Values.compare(requireNonNull(a.objects[i]), requireNonNull(b.objects[j]));
  }

  /// Returns whether two values are equal or both null.
  public static boolean same(ColumnVector a, int i, ColumnVector b, int j) {
    if ((a.hasNulls && a.nulls[i]) || (b.hasNulls && b.nulls[j])) {
      return a.nulls[i] == b.nulls[j];
    }
    return (a.layout == SqlType.Layout.OBJECT && a.objects[i] instanceof String text)
        ? text.equals(b.objects[j])
        : compare(a, i, b, j) == 0;
  }

  /// Hashes the first `width` columns of each row. Different seeds give independent hashes.
  static void hash(Batch batch, int width, int seed, int[] hashes) {
    int size = batch.size;
    Arrays.fill(hashes, 0, size, seed);
    for (int c = 0; c < width; c++) {
      ColumnVector column = batch.columns[c];
      if (column.layout == SqlType.Layout.LONG && !column.hasNulls) {
        for (int i = 0; i < size; i++) {
          hashes[i] = mix(hashes[i], column.longs[i]);
        }
      } else {
        for (int i = 0; i < size; i++) {
          hashes[i] = mix(hashes[i], column.nulls[i] ? -1 : bits(column, i));
        }
      }
    }
  }

  private static long bits(ColumnVector column, int row) {
    if (column.layout == SqlType.Layout.OBJECT) {
      Object value = requireNonNull(column.objects[row]);
      return value instanceof String text ? text.hashCode() : Values.hashKey(value).hashCode();
    }
    return column.layout == SqlType.Layout.LONG
        ? column.longs[row]
        : Double.doubleToLongBits(column.doubles[row] + 0.0);
  }

  private static int mix(int hash, long bits) {
    long mixed = (bits + hash * 0xD1B54A32D192ED03L) * 0x9E3779B97F4A7C15L;
    return (int) (((mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L) >>> 32);
  }
}
