package dev.varve.sql.exec.batch;

import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// An order of rows, and a stable sort by it.
///
/// Large ranges are radix-sorted one key at a time by a 64-bit prefix; ties go on to the next
/// prefix.
public final class RowOrder {
  private static final int CHARS_PER_PREFIX = 4;
  private static final int MAX_PREFIX_CHARS = 64;
  private static final int MAX_RADIX_KEYS = 8;

  /// A column by its position in the batch.
  public record Key(int column, boolean descending, boolean nullsFirst) {}

  private final Key[] keys;

  public RowOrder(List<Key> keys) {
    this.keys = keys.toArray(Key[]::new);
  }

  /// Returns the order of the keys for batches with these columns.
  public static RowOrder of(List<SortKey> keys, List<Var> layout) {
    return new RowOrder(
        keys.stream()
            .map(key -> new Key(layout.indexOf(key.column()), key.descending(), key.nullsFirst()))
            .toList());
  }

  /// Returns the ascending order of the leading columns.
  public static RowOrder ofLeading(int count) {
    return new RowOrder(IntStream.range(0, count).mapToObj(i -> new Key(i, false, false)).toList());
  }

  /// Returns the first key.
  public Key first() {
    return keys[0];
  }

  /// Compares two rows.
  public int compare(Batch a, int i, Batch b, int j) {
    for (Key key : keys) {
      ColumnVector x = a.columns[key.column];
      ColumnVector y = b.columns[key.column];
      boolean anyNull = (x.hasNulls && x.nulls[i]) || (y.hasNulls && y.nulls[j]);
      int order = anyNull ? Boolean.compare(x.nulls[i], y.nulls[j]) : Vectors.compare(x, i, y, j);
      if (order != 0) {
        return (anyNull ? key.nullsFirst : key.descending) ? -order : order;
      }
    }
    return 0;
  }

  /// Returns the row numbers in sorted order.
  int[] sort(Batch batch, Tuning tuning) {
    Sorting sorting = new Sorting(batch, tuning);
    sorting.sort(0, batch.size, 0, 0);
    return sorting.rows;
  }

  /// Returns bits whose unsigned order never contradicts the order of the values.
  private static long prefix(ColumnVector column, int row, int offset) {
    if (column.layout == SqlType.Layout.LONG) {
      return column.longs[row] ^ Long.MIN_VALUE;
    }
    if (column.layout == SqlType.Layout.DOUBLE) {
      return floatPrefix(column.doubles[row]);
    }
    if (column.object(row) instanceof String text) {
      long bits = 0;
      for (int i = offset; i < offset + CHARS_PER_PREFIX; i++) {
        int c = i < text.length() ? text.charAt(i) : 0;
        // Surrogates move above all other characters, which gives code point order.
        bits =
            (bits << 16)
                | (c < Character.MIN_SURROGATE
                    ? c
                    : c <= Character.MAX_SURROGATE ? c + 0x2000 : c - 0x800);
      }
      return bits;
    }
    return column.object(row) instanceof BigDecimal decimal
        ? floatPrefix(decimal.doubleValue())
        : 0;
  }

  private static long floatPrefix(double value) {
    return orderedBits(value) ^ Long.MIN_VALUE;
  }

  /// Returns a `long` that compares like the float does in SQL.
  public static long orderedBits(double value) {
    long bits = Double.doubleToLongBits(value + 0.0);
    return bits ^ ((bits >> 63) >>> 1);
  }

  private final class Sorting {
    final int[] rows;
    private final Batch batch;
    private final Tuning tuning;
    private final int[] spareRows;
    private final long[] prefixes;
    private final long[] sparePrefixes;

    Sorting(Batch batch, Tuning tuning) {
      this.tuning = tuning;
      this.batch = batch;
      rows = new int[batch.size];
      Arrays.setAll(rows, row -> row);
      spareRows = new int[batch.size];
      prefixes = new long[batch.size];
      sparePrefixes = new long[batch.size];
    }

    void sort(int from, int to, int keyIndex, int offset) {
      if (keyIndex == keys.length) {
        return;
      }
      if (offset >= MAX_PREFIX_CHARS
          || keyIndex == MAX_RADIX_KEYS
          || !tuning.reaches(Threshold.RADIX_SORT_ROWS, to - from)) {
        mergeSort(from, to);
        return;
      }
      ColumnVector column = batch.columns[keys[keyIndex].column];
      radixSort(from, to, keys[keyIndex], offset);
      for (int start = from, end; start < to; start = end) {
        boolean equal = true;
        for (end = start + 1; end < to && prefixes[end] == prefixes[start]; end++) {
          equal = equal && Vectors.same(column, rows[start], column, rows[end]);
        }
        if (!equal) {
          sort(
              start,
              end,
              keyIndex,
              column.type.kind() == SqlType.Kind.TEXT
                  ? offset + CHARS_PER_PREFIX
                  : MAX_PREFIX_CHARS);
        } else if (end - start > 1) {
          sort(start, end, keyIndex + 1, 0);
        }
      }
    }

    private void radixSort(int from, int to, Key key, int offset) {
      ColumnVector column = batch.columns[key.column];
      long varying = 0;
      for (int i = from; i < to; i++) {
        prefixes[i] =
            column.nulls[rows[i]]
                ? (key.nullsFirst ? 0 : -1)
                : prefix(column, rows[i], offset) ^ (key.descending ? -1 : 0);
        varying |= prefixes[i] ^ prefixes[from];
      }
      for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
        if (((varying >>> shift) & 0xFF) != 0) {
          distribute(from, to, shift);
        }
      }
    }

    private void distribute(int from, int to, int shift) {
      int[] starts = new int[257];
      starts[0] = from;
      for (int i = from; i < to; i++) {
        starts[((int) (prefixes[i] >>> shift) & 0xFF) + 1]++;
      }
      for (int digit = 1; digit < starts.length; digit++) {
        starts[digit] += starts[digit - 1];
      }
      for (int i = from; i < to; i++) {
        int at = starts[(int) (prefixes[i] >>> shift) & 0xFF]++;
        sparePrefixes[at] = prefixes[i];
        spareRows[at] = rows[i];
      }
      System.arraycopy(sparePrefixes, from, prefixes, from, to - from);
      System.arraycopy(spareRows, from, rows, from, to - from);
    }

    private void mergeSort(int from, int to) {
      if (to - from < 2) {
        return;
      }
      int middle = (from + to) >>> 1;
      mergeSort(from, middle);
      mergeSort(middle, to);
      System.arraycopy(rows, from, spareRows, from, middle - from);
      for (int left = from, right = middle, at = from; left < middle; at++) {
        rows[at] =
            right < to && compare(batch, rows[right], batch, spareRows[left]) < 0
                ? rows[right++]
                : spareRows[left++];
      }
    }
  }
}
