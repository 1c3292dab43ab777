package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.Arrays;

/// Copies, compares and hashes the values of vectors that have the same layout. The target of a
/// copy must not be encoded.
public final class Vectors {
  /// The size that an unboxed decimal has once it is copied.
  private static final long UNBOXED_DECIMAL_BYTES = Values.memoryBytes(BigDecimal.ONE);

  private Vectors() {}

  /// Copies consecutive values.
  public static void copy(ColumnVector from, int start, ColumnVector to, int at, int count) {
    switch (to.layout) {
      case LONG -> System.arraycopy(from.longs, start, to.longs, at, count);
      case DOUBLE -> System.arraycopy(from.doubles, start, to.doubles, at, count);
      case OBJECT -> {
        if (from.isEncoded()) {
          for (int i = 0; i < count; i++) {
            to.objects[at + i] = from.get(start + i);
          }
        } else {
          System.arraycopy(from.objects, start, to.objects, at, count);
        }
      }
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
        boolean encoded = from.isEncoded();
        for (int i = 0; i < count; i++) {
          to.objects[at + i] = encoded ? from.get(rows[start + i]) : from.objects[rows[start + i]];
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

  /// Replaces the contents of `to` by the values at the given rows, and keeps their encoding.
  public static void select(ColumnVector from, int[] rows, int count, ColumnVector to) {
    to.clear();
    if (from.dictionary != null) {
      int[] codes = to.encode(from.dictionary);
      for (int i = 0; i < count; i++) {
        codes[i] = from.codes[rows[i]];
      }
    } else if (from.unboxedScale >= 0) {
      long[] digits = to.unbox(from.unboxedScale);
      for (int i = 0; i < count; i++) {
        digits[i] = from.longs[rows[i]];
      }
    } else {
      gather(from, rows, 0, count, to, 0);
      return;
    }
    for (int i = 0; from.hasNulls && i < count; i++) {
      to.nulls[i] = from.nulls[rows[i]];
    }
    to.hasNulls = from.hasNulls;
  }

  /// Copies one value.
  public static void copyValue(ColumnVector from, int row, ColumnVector to, int at) {
    if (to.layout == SqlType.Layout.LONG) {
      to.longs[at] = from.longs[row];
    } else if (to.layout == SqlType.Layout.DOUBLE) {
      to.doubles[at] = from.doubles[row];
    } else {
      to.objects[at] = from.get(row);
    }
    to.nulls[at] = from.nulls[row];
    to.hasNulls |= from.nulls[row];
  }

  /// Sets consecutive values to null.
  public static void fillNulls(ColumnVector vector, int at, int count) {
    Arrays.fill(vector.nulls, at, at + count, true);
    vector.hasNulls = true;
  }

  /// Estimates the heap that values occupy in a growing batch, including its spare capacity.
  public static long bytes(ColumnVector column, int start, int end) {
    long bytes = 14L * (end - start);
    if (column.unboxedScale >= 0) {
      return bytes + UNBOXED_DECIMAL_BYTES * (end - start);
    }
    for (int row = start; column.layout == SqlType.Layout.OBJECT && row < end; row++) {
      Object value = column.get(row);
      bytes += value instanceof String text ? 40 + 2L * text.length() : Values.memoryBytes(value);
    }
    return bytes;
  }

  /// Compares two values that are not null.
  public static int compare(ColumnVector a, int i, ColumnVector b, int j) {
    if (a.layout == SqlType.Layout.LONG) {
      return Long.compare(a.longs[i], b.longs[j]);
    }
    return a.layout == SqlType.Layout.DOUBLE
        ? Values.compareDoubles(a.doubles[i], b.doubles[j])
        : Values.compare(a.object(i), b.object(j));
  }

  /// Returns whether two values are equal or both null.
  public static boolean same(ColumnVector a, int i, ColumnVector b, int j) {
    if ((a.hasNulls && a.nulls[i]) || (b.hasNulls && b.nulls[j])) {
      return a.nulls[i] == b.nulls[j];
    }
    return (a.layout == SqlType.Layout.OBJECT && a.object(i) instanceof String text)
        ? text.equals(b.object(j))
        : compare(a, i, b, j) == 0;
  }

  /// Hashes the first `width` columns of each row. Different seeds give independent hashes.
  public static void hash(Batch batch, int width, int seed, int[] hashes) {
    int size = batch.size;
    Arrays.fill(hashes, 0, size, seed);
    for (int c = 0; c < width; c++) {
      ColumnVector column = batch.columns[c];
      if (column.layout == SqlType.Layout.LONG && !column.hasNulls) {
        for (int i = 0; i < size; i++) {
          hashes[i] = mix(hashes[i], column.longs[i]);
        }
      } else if (column.dictionary != null && column.dictionary.utf8() != null) {
        for (int i = 0; i < size; i++) {
          hashes[i] =
              mix(hashes[i], column.nulls[i] ? -1 : column.dictionary.textHash(column.codes[i]));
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
      Object value = column.object(row);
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
