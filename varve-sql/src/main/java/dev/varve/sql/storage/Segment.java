package dev.varve.sql.storage;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Consecutive rows of a time series, stored by column. A column is decoded when it is first read.
/// `docs/format/sql-space-time.md` describes the bytes.
///
/// @threads one at a time
final class Segment {
  static final byte VERSION = 1;
  static final byte NULLS = 0;
  static final byte TIME = 1;
  static final byte LONGS = 2;
  static final byte DOUBLES = 3;
  static final byte DICTIONARY = 4;

  /// The directory entry before those of the slots.
  static final int ROW_IDS = -1;

  final SeriesKey last;
  final int rows;
  private final byte[] bytes;
  private final ByteBuffer in;
  private final @Nullable SegmentColumn[] columns;
  private final RowCodec codec = new RowCodec();
  private long @Nullable [] times;
  private long @Nullable [] ids;

  Segment(SeriesKey last, byte[] bytes) {
    this.last = last;
    this.bytes = bytes;
    in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (in.get() != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "expected segment format " + VERSION + ", found " + bytes[0]);
    }
    rows = in.getInt();
    columns = new SegmentColumn[in.getInt()];
  }

  /// Returns where the offset of a slot's column is stored.
  static int directory(int slot) {
    return 1 + Integer.BYTES * (3 + slot);
  }

  byte[] bytes() {
    return bytes;
  }

  private long[] times() {
    if (times == null) {
      times = PackedLongs.read(in.position(directory(columns.length)), rows);
    }
    return times;
  }

  long[] ids() {
    if (ids == null) {
      ids = PackedLongs.read(in.position(in.getInt(directory(ROW_IDS))), rows);
    }
    return ids;
  }

  SeriesKey key(int row) {
    return new SeriesKey(times()[row], ids()[row]);
  }

  int compare(int row, SeriesKey key) {
    int order = Long.compare(times()[row], key.time());
    return order != 0 ? order : Long.compare(ids()[row], key.id());
  }

  /// Returns the number of rows before a key.
  int rank(SeriesKey key) {
    if (key.time() > last.time()) {
      return rows;
    }
    int low = 0;
    for (int high = key.time() == Long.MIN_VALUE ? 0 : rows; low < high; ) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Moves to a slot's column and returns its encoding.
  private byte open(int slot) {
    int offset = in.getInt(directory(slot));
    return offset == 0 ? NULLS : in.position(offset).get();
  }

  private SegmentColumn column(int slot) {
    SegmentColumn column = columns[slot];
    if (column == null) {
      byte encoding = open(slot);
      in.position(in.position() + (encoding == LONGS || encoding == DOUBLES ? 2 * Long.BYTES : 0));
      column =
          encoding == TIME ? new SegmentColumn(times()) : new SegmentColumn(encoding, in, rows);
      columns[slot] = column;
    }
    return column;
  }

  /// Returns whether the zone map shows that no row satisfies the bound.
  boolean excludes(Column column, ZoneBound bound) {
    if (column.slot() >= columns.length) {
      return false;
    }
    byte encoding = open(column.slot());
    if (encoding != LONGS && encoding != DOUBLES) {
      return encoding == NULLS;
    }
    long extreme = in.getLong(in.position() + (bound.upper() ? 0 : Long.BYTES));
    int order = Values.compare(SegmentColumn.number(column.type(), extreme), bound.value());
    return bound.upper() ? order > 0 : order < 0;
  }

  @Nullable Object get(Column column, int row) {
    return column.slot() < columns.length
        ? column(column.slot()).get(column.type(), row)
        : Casts.assign(column.missing(), column.type());
  }

  void copy(Column column, int from, int count, ColumnVector into, int at) {
    if (column.slot() < columns.length) {
      column(column.slot()).copy(from, count, into, at);
    } else {
      Object missing = get(column, from);
      for (int i = 0; i < count; i++) {
        into.set(at + i, missing);
      }
    }
  }

  /// Returns a row in the form of [RowCodec].
  byte[] row(int row) {
    codec.start();
    for (int slot = 0; slot < columns.length; slot++) {
      column(slot).appendTo(codec, row);
    }
    return codec.finish();
  }
}
