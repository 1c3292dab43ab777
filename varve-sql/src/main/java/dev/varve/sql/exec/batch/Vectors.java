package dev.varve.sql.exec.batch;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Copies, compares and hashes the values of vectors that have the same layout. The target of a
/// copy must not hold codes.
public final class Vectors {
  /// The first batches of a stream can be too short to be unboxed.
  private static final int LEADING_ROWS = 256;

  private static final int SHARED_TEXTS = 64;
  private static final int SHARED_CHARS_MAX = 64;

  private Vectors() {}

  /// Returns a vector with another capacity and the same first values.
  public static ColumnVector resized(ColumnVector column, int size, int capacity) {
    ColumnVector other = new ColumnVector(column.type, capacity);
    adopt(column, other, 0);
    copy(column, 0, other, 0, size);
    return other;
  }

  /// Prepares a vector of `size` rows for appending values of `from`, so that unboxed decimals stay
  /// unboxed.
  public static void adopt(ColumnVector from, ColumnVector to, int size) {
    if (from.unboxedScale >= 0 && to.unboxedScale < 0 && size <= LEADING_ROWS) {
      @Nullable Object[] leading = Arrays.copyOf(to.objects, size);
      var _ = to.unbox(from.unboxedScale);
      for (int row = 0; row < size; row++) {
        to.set(row, to.nulls[row] ? null : leading[row]);
      }
    }
  }

  private static boolean shareLongs(ColumnVector a, ColumnVector b) {
    return a.layout == SqlType.Layout.LONG
        || (a.unboxedScale >= 0 && a.unboxedScale == b.unboxedScale);
  }

  /// Copies consecutive values.
  public static void copy(ColumnVector from, int start, ColumnVector to, int at, int count) {
    if (shareLongs(to, from)) {
      System.arraycopy(from.longs, start, to.longs, at, count);
      if (from.mixedScales) {
        System.arraycopy(from.mixScales(), start, to.mixScales(), at, count);
      } else {
        fillScales(to, at, count);
      }
    } else if (to.layout == SqlType.Layout.DOUBLE) {
      System.arraycopy(from.doubles, start, to.doubles, at, count);
    } else if (from.isEncoded() || to.isEncoded()) {
      copyEach(from, start, to, at, count);
    } else {
      System.arraycopy(from.objects, start, to.objects, at, count);
    }
    if (from.hasNulls || to.hasNulls) {
      System.arraycopy(from.nulls, start, to.nulls, at, count);
      to.hasNulls = true;
    }
  }

  private static void copyEach(ColumnVector from, int start, ColumnVector to, int at, int count) {
    for (int i = 0; i < count; i++) {
      copyObject(from, start + i, to, at + i);
    }
  }

  private static void fillScales(ColumnVector to, int at, int count) {
    if (to.mixedScales) {
      Arrays.fill(to.mixScales(), at, at + count, (byte) to.unboxedScale);
    }
  }

  /// Copies the values at the given rows to consecutive rows.
  public static void gather(
      ColumnVector from, int[] rows, int start, int count, ColumnVector to, int at) {
    if (shareLongs(to, from)) {
      pick(from.longs, rows, start, count, to.longs, at);
      if (from.mixedScales) {
        pick(from.mixScales(), rows, start, count, to.mixScales(), at);
      } else {
        fillScales(to, at, count);
      }
    } else if (to.layout == SqlType.Layout.DOUBLE) {
      pick(from.doubles, rows, start, count, to.doubles, at);
    } else {
      pick(from, rows, start, count, to, at);
    }
    if (from.hasNulls || to.hasNulls) {
      to.hasNulls |= pick(from.nulls, rows, start, count, to.nulls, at);
    }
  }

  private static void pick(long[] from, int[] rows, int start, int count, long[] to, int at) {
    for (int i = 0; i < count; i++) {
      to[at + i] = from[rows[start + i]];
    }
  }

  private static void pick(double[] from, int[] rows, int start, int count, double[] to, int at) {
    for (int i = 0; i < count; i++) {
      to[at + i] = from[rows[start + i]];
    }
  }

  /// Stores the elements at some positions. `to` may be `rows`, or `from` if the positions ascend.
  public static void pick(int[] from, int[] rows, int start, int count, int[] to, int at) {
    for (int i = 0; i < count; i++) {
      to[at + i] = from[rows[start + i]];
    }
  }

  private static void pick(byte[] from, int[] rows, int start, int count, byte[] to, int at) {
    for (int i = 0; i < count; i++) {
      to[at + i] = from[rows[start + i]];
    }
  }

  /// Returns whether any of the values is true.
  private static boolean pick(
      boolean[] from, int[] rows, int start, int count, boolean[] to, int at) {
    boolean any = false;
    for (int i = 0; i < count; i++) {
      to[at + i] = from[rows[start + i]];
      any |= to[at + i];
    }
    return any;
  }

  private static void pick(
      ColumnVector from, int[] rows, int start, int count, ColumnVector to, int at) {
    if (from.isEncoded() || to.isEncoded()) {
      for (int i = 0; i < count; i++) {
        copyObject(from, rows[start + i], to, at + i);
      }
    } else {
      for (int i = 0; i < count; i++) {
        to.objects[at + i] = from.objects[rows[start + i]];
      }
    }
  }

  /// Replaces the contents of `to` by the values at the given rows, and keeps their encoding.
  public static void select(ColumnVector from, int[] rows, int count, ColumnVector to) {
    select(from, rows, 0, count, to);
  }

  /// Likewise for the row numbers from index `start` on.
  public static void select(ColumnVector from, int[] rows, int start, int count, ColumnVector to) {
    to.clear();
    if (from.dictionary == null) {
      adopt(from, to, 0);
      gather(from, rows, start, count, to, 0);
    } else {
      pick(from.codes, rows, start, count, to.encode(from.dictionary), 0);
      to.hasNulls = from.hasNulls && pick(from.nulls, rows, start, count, to.nulls, 0);
    }
  }

  private static void copyObject(ColumnVector from, int row, ColumnVector to, int at) {
    if (to.unboxedScale < 0) {
      to.objects[at] = from.get(row);
    } else if (from.unboxedScale >= 0 && !from.nulls[row]) {
      to.setDecimal(at, from.longs[row], from.unboxedScale, from.scaleAt(row));
    } else {
      to.set(at, from.get(row));
    }
  }

  /// Copies one value.
  public static void copyValue(ColumnVector from, int row, ColumnVector to, int at) {
    if (to.layout == SqlType.Layout.LONG) {
      to.longs[at] = from.longs[row];
    } else if (to.layout == SqlType.Layout.DOUBLE) {
      to.doubles[at] = from.doubles[row];
    } else {
      copyObject(from, row, to, at);
    }
    to.nulls[at] = from.nulls[row];
    to.hasNulls |= from.nulls[row];
  }

  /// Sets consecutive values to null.
  public static void fillNulls(ColumnVector vector, int at, int count) {
    Arrays.fill(vector.nulls, at, at + count, true);
    vector.hasNulls = true;
  }

  /// Sets some values to null, also in a vector of codes.
  public static void setNulls(ColumnVector vector, int[] rows, int count) {
    for (int i = 0; i < count; i++) {
      if (vector.dictionary == null) {
        vector.set(rows[i], null);
      } else {
        vector.nulls[rows[i]] = true;
        vector.hasNulls = true;
      }
    }
  }

  /// Estimates the heap that values occupy in a growing batch, including its spare capacity.
  public static long bytes(ColumnVector column, int start, int end) {
    long bytes = 14L * (end - start);
    if (column.unboxedScale >= 0) {
      // An unboxed decimal counts with the size that it has if it has to be boxed.
      return bytes + (long) Decimals.SHORT_BYTES * (end - start);
    }
    Dictionary entries = column.dictionary;
    if (entries != null && entries.hashes() != null && entries.longest() <= SHARED_CHARS_MAX) {
      return bytes + (40L + entries.longest()) * (end - start);
    }
    if (entries != null && entries.utf8() != null) {
      for (int row = start; row < end; row++) {
        int code = column.codes[row];
        bytes +=
            column.nulls[row] ? 0 : 40 + 2L * (entries.offset(code + 1) - entries.offset(code));
      }
      return bytes;
    }
    for (int row = start; column.layout == SqlType.Layout.OBJECT && row < end; row++) {
      Object value = column.get(row);
      bytes += value instanceof String text ? 40 + 2L * text.length() : Values.memoryBytes(value);
    }
    return bytes;
  }

  /// Returns how much of [#bytes] is for short texts that an earlier row refers to as well, as rows
  /// from a dictionary do. It may miss some.
  static long sharedBytes(ColumnVector column, int start, int end) {
    if (column.type.kind() != SqlType.Kind.TEXT
        || column.isEncoded()
        || end - start < SHARED_TEXTS) {
      return 0;
    }
    @Nullable String[] seen = new String[SHARED_TEXTS];
    long bytes = 0;
    for (int row = start; row < end && (bytes > 0 || row - start < SHARED_TEXTS); row++) {
      if (column.get(row) instanceof String text && text.length() <= SHARED_CHARS_MAX) {
        int slot = text.hashCode() & (SHARED_TEXTS - 1);
        if (seen[slot] == text) {
          bytes += 40 + 2L * text.length();
        } else {
          seen[slot] = text;
        }
      }
    }
    return bytes;
  }

  /// Compares two values that are not null.
  public static int compare(ColumnVector a, int i, ColumnVector b, int j) {
    if (a.layout == SqlType.Layout.LONG) {
      return Long.compare(a.longs[i], b.longs[j]);
    }
    if (a.unboxedScale >= 0 && b.unboxedScale >= 0) {
      return ScaledLongs.compare(a.longs[i], a.unboxedScale, b.longs[j], b.unboxedScale);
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
    // Rows from a join share their objects, which are then not loaded from memory.
    if (holdsObjects(a) && holdsObjects(b) && a.object(i) == b.object(j)) {
      return true;
    }
    if (b.layout == SqlType.Layout.OBJECT
        && b.unboxedScale < 0
        && b.object(j) instanceof String text) {
      return a.dictionary != null
          ? a.dictionary.isText(a.codes[i], text)
          : text.equals(a.object(i));
    }
    return compare(a, i, b, j) == 0;
  }

  private static boolean holdsObjects(ColumnVector column) {
    return column.layout == SqlType.Layout.OBJECT
        && column.unboxedScale < 0
        && (column.dictionary == null || column.dictionary.stored() == null);
  }

  /// Hashes the first `width` columns of each row. Different seeds give independent hashes.
  public static void hash(Batch batch, int width, int seed, int[] hashes) {
    int size = batch.size;
    Arrays.fill(hashes, 0, size, seed);
    for (int c = 0; c < width; c++) {
      ColumnVector column = batch.columns[c];
      if (column.layout == SqlType.Layout.LONG) {
        hashLongs(column, size, hashes);
      } else if (column.dictionary != null && column.dictionary.utf8() != null) {
        hashTexts(column, column.dictionary, size, hashes);
      } else if (column.dictionary != null && column.dictionary.hashes() != null) {
        hashCodes(column, column.dictionary.hashes(), size, hashes);
      } else {
        hashOthers(column, size, hashes);
      }
    }
  }

  private static void hashLongs(ColumnVector column, int size, int[] hashes) {
    for (int i = 0; i < size; i++) {
      hashes[i] = mix(hashes[i], column.hasNulls && column.nulls[i] ? -1 : column.longs[i]);
    }
  }

  private static void hashTexts(ColumnVector column, Dictionary entries, int size, int[] hashes) {
    for (int i = 0; i < size; i++) {
      hashes[i] = mix(hashes[i], column.nulls[i] ? -1 : entries.textHash(column.codes[i]));
    }
  }

  private static void hashCodes(ColumnVector column, int[] known, int size, int[] hashes) {
    for (int i = 0; i < size; i++) {
      hashes[i] = mix(hashes[i], column.nulls[i] ? -1 : known[column.codes[i]]);
    }
  }

  private static void hashOthers(ColumnVector column, int size, int[] hashes) {
    for (int i = 0; i < size; i++) {
      hashes[i] = mix(hashes[i], column.nulls[i] ? -1 : bits(column, i));
    }
  }

  private static long bits(ColumnVector column, int row) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return Double.doubleToLongBits(column.doubles[row] + 0.0);
    }
    if (column.unboxedScale >= 0) {
      return bits(column.longs[row], column.unboxedScale);
    }
    Object value = column.object(row);
    if (value instanceof String text) {
      return text.hashCode();
    }
    return value instanceof BigDecimal number ? bits(number) : Values.hashKey(value).hashCode();
  }

  /// Equal decimals have equal bits, whatever their scale and form.
  private static long bits(BigDecimal number) {
    if (ScaledLongs.fits(number)) {
      return bits(ScaledLongs.digits(number), number.scale());
    }
    BigDecimal trimmed = Decimals.trim(number);
    return trimmed.unscaledValue().bitLength() < Long.SIZE
        ? bits(trimmed.unscaledValue().longValue(), trimmed.scale())
        : trimmed.hashCode();
  }

  private static long bits(long digits, int scale) {
    long rest = digits;
    int places = scale;
    for (; places > 0 && rest % 10 == 0; places--) {
      rest /= 10;
    }
    return 31 * rest + places;
  }

  private static int mix(int hash, long bits) {
    long mixed = (bits + hash * 0xD1B54A32D192ED03L) * 0x9E3779B97F4A7C15L;
    return (int) (((mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L) >>> 32);
  }
}
