package dev.varve.sql.storage.column;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.ColumnVector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects rows by column, in the order of their keys, for a [SegmentEncoder].
///
/// @threads one at a time while it changes
public final class SegmentWriter implements SortedRows {
  public final Table table;

  /// Has null for the time column and for dropped ones.
  final @Nullable ColumnBuffer[] slots;

  final int timeSlot;
  long[] times = {};
  public long[] ids = {};
  private final SegmentLimits limits;
  private final WordBuffer[] dictionaries;
  private int rows;

  /// The row in which each column has its value for rows that are older than it.
  private byte @Nullable [] missing;

  public SegmentWriter(Table table, SegmentLimits limits) {
    this.table = table;
    this.limits = limits;
    List<Column> columns = table.columns();
    slots = new ColumnBuffer[columns.isEmpty() ? 0 : columns.getLast().slot() + 1];
    timeSlot = table.series() == null ? -1 : table.series().slot();
    for (Column column : columns) {
      slots[column.slot()] = column.slot() == timeSlot ? null : new ColumnBuffer(column.type());
    }
    dictionaries =
        Arrays.stream(slots)
            .<WordBuffer>mapMulti((buffer, found) -> {
              if (buffer != null && buffer.words != null) {
                found.accept(buffer.words);
              }
            })
            .toArray(WordBuffer[]::new);
  }

  /// Returns a writer for any number of rows, which keeps long values in its dictionaries.
  public static SegmentWriter withoutLargeValues(Table table) {
    SegmentWriter writer =
        new SegmentWriter(table, new SegmentLimits(SegmentHeader.ROWS_MAX, Long.MAX_VALUE));
    for (WordBuffer words : writer.dictionaries) {
      words.largeFrom = Integer.MAX_VALUE;
    }
    return writer;
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public long time(int row) {
    return times[row];
  }

  @Override
  public long id(int row) {
    return ids[row];
  }

  /// Returns the memory that the rows take.
  public long weight() {
    long weight = (long) rows * rowWeight();
    for (WordBuffer words : dictionaries) {
      weight += words.weight();
    }
    return weight;
  }

  private int rowWeight() {
    return Long.BYTES * (2 + table.columns().size());
  }

  /// Returns how many more rows fit, if their values are short.
  public int free() {
    return Math.clamp(
        Math.ceilDiv(limits.bytes() - weight(), rowWeight()), 0, limits.rows() - rows);
  }

  /// Makes space for more rows.
  public void reserve(int more) {
    if (rows + more > ids.length) {
      int capacity = Math.max(rows + more, Math.min(4 * rows + 16, rows + free()));
      times = Arrays.copyOf(times, capacity);
      ids = Arrays.copyOf(ids, capacity);
      for (ColumnBuffer buffer : slots) {
        if (buffer != null) {
          buffer.grow(capacity);
        }
      }
    }
  }

  /// Adds a row in the form of [RowCodec].
  public void add(SeriesKey key, ByteSlice row) {
    reserve(1);
    byte[] bytes = row.array();
    int end = row.offset() + row.length();
    int slot = 0;
    for (int at = RowCodec.firstField(bytes, row.offset()); slot < slots.length && at < end; ) {
      ColumnBuffer buffer = slots[slot++];
      if (buffer != null) {
        buffer.set(rows, bytes, at);
      }
      at = RowCodec.skip(bytes, at);
    }
    addMissing(slot, 1);
    times[rows] = key.time();
    ids[rows++] = key.id();
  }

  /// Adds consecutive rows of a segment.
  public void add(Segment source, int from, int count) {
    reserve(count);
    for (int slot = 0; slot < Math.min(slots.length, source.slots()); slot++) {
      ColumnBuffer buffer = slots[slot];
      if (buffer != null) {
        buffer.set(rows, source.slot(slot), from, count);
      }
    }
    addMissing(source.slots(), count);
    source.readKeys(from, count, times, ids, rows);
    rows += count;
  }

  /// Adds rows from a vector for each column, with consecutive ids.
  public void add(ColumnVector[] columns, int from, int count, long firstId) {
    reserve(count);
    Arrays.fill(times, rows, rows + count, 0);
    try {
      for (int i = 0; i < columns.length; i++) {
        ColumnBuffer buffer = slots[table.columns().get(i).slot()];
        if (buffer != null) {
          buffer.set(rows, columns[i], from, count);
        } else {
          System.arraycopy(columns[i].longs, from, times, rows, count);
        }
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      truncate(rows);
      throw e;
    }
    number(count, firstId);
    rows += count;
  }

  private void number(int count, long firstId) {
    for (int i = 0; i < count; i++) {
      ids[rows + i] = firstId + i;
    }
  }

  private void addMissing(int firstSlot, int count) {
    if (firstSlot >= slots.length) {
      return;
    }
    if (missing == null) {
      missing = RowCodec.missing(table);
    }
    for (int slot = 0, at = 1; slot < slots.length; slot++, at = RowCodec.skip(missing, at)) {
      ColumnBuffer buffer = slots[slot];
      for (int i = 0; buffer != null && slot >= firstSlot && i < count; i++) {
        buffer.set(rows + i, missing, at);
      }
    }
  }

  /// Keeps only the first rows.
  public void truncate(int kept) {
    rows = kept;
    for (ColumnBuffer buffer : slots) {
      if (buffer != null) {
        buffer.truncate(kept);
      }
    }
  }

  @Override
  public byte[] row(int row) {
    RowCodec out = new RowCodec();
    out.start();
    for (int slot = 0; slot < slots.length; slot++) {
      ColumnBuffer buffer = slots[slot];
      if (buffer != null) {
        buffer.appendTo(out, row);
      } else if (slot == timeSlot) {
        out.appendNumber(times[row], false);
      } else {
        out.appendNull();
      }
    }
    return out.finish();
  }
}
