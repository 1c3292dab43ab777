package dev.varve.sql.exec.batch;

import dev.varve.sql.table.RowSource;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rows stored by column. Operators exchange small batches, and keep their state in growing ones.
public final class Batch {
  /// The most rows that operators exchange at a time.
  public static final int MAX_ROWS = 1024;

  /// The size at which a batch of wide rows ends early.
  public static final int TARGET_BYTES = RowSource.Rows.TARGET_BYTES;

  private static final int[] ALL = IntStream.range(0, MAX_ROWS).toArray();

  public final ColumnVector[] columns;
  public int size;
  private int capacity = 1;

  /// Creates an empty batch.
  public Batch(List<SqlType> types) {
    columns = new ColumnVector[types.size()];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = new ColumnVector(types.get(i), capacity);
    }
  }

  /// Creates a view whose creator fills in vectors that others own.
  public Batch(int width) {
    columns = new ColumnVector[width];
  }

  /// Returns the row numbers 0, 1, 2 and so on. The caller must not change them.
  public static int[] allRows() {
    return ALL;
  }

  /// Returns how many of some rows go into one batch.
  public static int limit(Tuning tuning, int rows) {
    return Math.min(
        MAX_ROWS,
        tuning.reaches(Threshold.BATCH_ROWS, rows) ? tuning.get(Threshold.BATCH_ROWS) : rows);
  }

  /// Returns whether the first `count` row numbers ascend and are below `size`.
  public static boolean isSelection(int[] rows, int count, int size) {
    for (int i = 0; i < count; i++) {
      if (rows[i] <= (i == 0 ? -1 : rows[i - 1]) || rows[i] >= size) {
        return false;
      }
    }
    return true;
  }

  /// Returns `array` if it has `length` elements, or else a new array.
  public static int[] fit(int[] array, int length) {
    return array.length >= length
        ? array
        : new int[Math.max(length, Math.min(MAX_ROWS, 2 * length))];
  }

  /// Removes all rows.
  public Batch clear() {
    size = 0;
    for (ColumnVector column : columns) {
      column.clear();
    }
    return this;
  }

  /// Removes all rows, and replaces the vectors by the smallest ones.
  public void shrink() {
    size = 0;
    capacity = 1;
    Arrays.setAll(columns, i -> new ColumnVector(columns[i].type, capacity));
  }

  /// Makes a view forget the vectors of others.
  public void detach() {
    size = 0;
    Arrays.fill(columns, null);
  }

  /// Grows the vectors so that `more` rows can be appended.
  public void reserve(int more) {
    if (size + more > capacity) {
      capacity = Math.max(size + more, capacity + capacity / 2);
      for (int i = 0; i < columns.length; i++) {
        columns[i] = Vectors.resized(columns[i], size, capacity);
      }
    }
  }

  /// Appends consecutive rows. Here and below, the source may have extra columns at its end.
  public Batch append(Batch from, int start, int count) {
    reserve(count);
    for (int i = 0; i < columns.length; i++) {
      Vectors.adopt(from.columns[i], columns[i], size);
      Vectors.copy(from.columns[i], start, columns[i], size, count);
    }
    size += count;
    return this;
  }

  /// Appends the rows whose numbers are in `rows`, from index `start` on.
  public Batch gather(Batch from, int[] rows, int start, int count) {
    reserve(count);
    for (int i = 0; i < columns.length; i++) {
      Vectors.adopt(from.columns[i], columns[i], size);
      Vectors.gather(from.columns[i], rows, start, count, columns[i], size);
    }
    size += count;
    return this;
  }

  /// Replaces the rows by some of another batch. Encoded columns stay encoded, so nothing may be
  /// appended before [#clear].
  public Batch select(Batch from, int[] rows, int count) {
    return select(from, rows, 0, count);
  }

  /// Likewise for the row numbers from index `start` on.
  public Batch select(Batch from, int[] rows, int start, int count) {
    size = 0;
    reserve(count);
    for (int i = 0; i < columns.length; i++) {
      Vectors.select(from.columns[i], rows, start, count, columns[i]);
    }
    size = count;
    return this;
  }

  /// Appends one row.
  public void appendRow(Batch from, int row) {
    reserve(1);
    for (int i = 0; i < columns.length; i++) {
      Vectors.copyValue(from.columns[i], row, columns[i], size);
    }
    size++;
  }

  /// Appends one row of boxed values.
  public Batch appendValues(@Nullable Object[] values) {
    reserve(1);
    for (int i = 0; i < columns.length; i++) {
      columns[i].set(size, values[i]);
    }
    size++;
    return this;
  }

  /// Returns a view of some columns, which is valid until this batch changes.
  public Batch view(int[] positions) {
    Batch view = new Batch(positions.length);
    for (int i = 0; i < positions.length; i++) {
      view.columns[i] = columns[positions[i]];
    }
    view.size = size;
    return view;
  }

  /// Returns whether any value of a row is null.
  public boolean hasNull(int row) {
    for (ColumnVector column : columns) {
      if (column.nulls[row]) {
        return true;
      }
    }
    return false;
  }

  /// Estimates the heap that rows occupy in a growing batch, including its spare capacity.
  public long bytes(int start, int end) {
    long bytes = (long) end - start;
    for (ColumnVector column : columns) {
      bytes += Vectors.bytes(column, start, end);
    }
    return bytes;
  }

  /// Returns a stream of copies of the rows.
  public Source read() {
    return read(0, Integer.MAX_VALUE);
  }

  /// Returns a stream of copies of the rows from `start` up to `end`, or to the last.
  public Source read(int start, int end) {
    Batch out = new Batch(Arrays.stream(columns).map(column -> column.type).toList());
    return new Source() {
      private int at = start;

      @Override
      public @Nullable Batch next() {
        int count = Math.min(MAX_ROWS, Math.min(size, end) - at);
        at += count;
        return count == 0 ? null : out.clear().append(Batch.this, at - count, count);
      }
    };
  }
}
