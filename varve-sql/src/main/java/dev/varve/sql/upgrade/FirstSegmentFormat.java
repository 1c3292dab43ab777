package dev.varve.sql.upgrade;

import static dev.varve.sql.storage.column.ByteInput.require;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.column.ByteInput;
import dev.varve.sql.storage.column.ColumnChunk;
import dev.varve.sql.storage.column.SegmentEncoder;
import dev.varve.sql.storage.column.SegmentHeader;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// Converts the segments that releases 0.1.0 and 0.1.1 wrote. One entry holds all columns, before
/// and after. `docs/format/sql-space-time.md` describes the bytes.
final class FirstSegmentFormat {
  static final byte VERSION = 1;

  // The kinds of column.
  private static final int NULLS = 0;
  private static final int TIME = 1;
  private static final int LONGS = 2;
  private static final int DOUBLES = 3;
  private static final int WORDS = 4;

  /// The offset of the directory, which locates the row ids and then each slot.
  private static final int DIRECTORY = 1 + 2 * Integer.BYTES;

  private static final int ZONE_MAP_BYTES = 2 * Long.BYTES;

  private final byte[] bytes;
  private final ByteBuffer in;
  private final int rows;
  private final List<Column> columns = new ArrayList<>();

  /// For each slot, what appends its field of a row.
  private final List<ObjIntConsumer<RowCodec>> fields = new ArrayList<>();

  private int timeSlot = -1;

  private FirstSegmentFormat(byte[] bytes) {
    this.bytes = bytes;
    in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    rows = in.getInt(1);
    require(rows > 0 && rows <= SegmentHeader.ROWS_MAX);
  }

  /// Returns the header of a segment with the same rows, in today's format.
  static byte[] convert(byte[] segment) {
    require(segment.length > 0);
    if (segment[0] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED,
          "expected segment format 1 or 2, found " + (segment[0] & 0xff) + "; upgrade Varve");
    }
    try {
      return new FirstSegmentFormat(segment).encode();
    } catch (IndexOutOfBoundsException | IllegalArgumentException | BufferUnderflowException _) {
      throw ByteInput.corrupt();
    }
  }

  private byte[] encode() {
    int slots = in.getInt(1 + Integer.BYTES);
    require(slots >= 0 && slots < bytes.length / Integer.BYTES);
    long[] times = PackedNumbers.longs(in.position(DIRECTORY + Integer.BYTES * (1 + slots)), rows);
    long[] ids = PackedNumbers.longs(in.position(in.getInt(DIRECTORY)), rows);
    for (int slot = 0; slot < slots; slot++) {
      readColumn(slot, in.getInt(DIRECTORY + Integer.BYTES * (1 + slot)));
    }
    SegmentWriter writer = SegmentWriter.withoutLargeValues(table(slots));
    RowCodec out = new RowCodec();
    ByteSlice slice = new ByteSlice();
    for (int row = 0; row < rows; row++) {
      out.start();
      for (ObjIntConsumer<RowCodec> field : fields) {
        field.accept(out, row);
      }
      writer.add(new SeriesKey(times[row], ids[row]), slice.wrap(out.finish()));
    }
    return SegmentEncoder.encodeWhole(writer);
  }

  /// Stands in for the table, whose columns may have changed. Its size limit has the encoder
  /// compress the dictionaries, as this format does.
  private Table table(int slots) {
    return new Table(
        0,
        "",
        new Space(0, TableEngine.BTREE, true),
        columns,
        slots,
        List.of(),
        List.of(),
        List.of(),
        new TimeSeries(timeSlot, 0, Long.MAX_VALUE));
  }

  private void readColumn(int slot, int offset) {
    int kind = offset == 0 ? NULLS : in.position(offset).get();
    require(kind >= NULLS && kind <= WORDS);
    SqlType type = kind == DOUBLES ? SqlType.DOUBLE : kind == WORDS ? SqlType.TEXT : SqlType.BIGINT;
    columns.add(new Column("c" + slot, type, slot));
    timeSlot = kind == TIME ? slot : timeSlot;
    // The writer takes the time from the row's key.
    fields.add(kind <= TIME ? (out, _) -> out.appendNull() : readValues(kind));
  }

  private ObjIntConsumer<RowCodec> readValues(int kind) {
    in.position(in.position() + (kind == WORDS ? 0 : ZONE_MAP_BYTES));
    long count = PackedNumbers.number(in);
    require(count > 0 && count <= rows);
    int present = (int) count;
    long[] absent = present < rows ? PackedNumbers.longs(in, rows) : new long[rows];
    long[] dense =
        kind == DOUBLES ? PackedNumbers.doubles(in, present) : PackedNumbers.longs(in, present);
    long[] values = new long[rows];
    for (int row = 0, at = 0; row < rows; row++) {
      values[row] = absent[row] != 0 ? 0 : dense[at++];
    }
    ObjIntConsumer<RowCodec> field =
        kind == WORDS
            ? readWords(values)
            : (out, row) -> out.appendNumber(values[row], kind != LONGS);
    return (out, row) -> {
      if (absent[row] != 0) {
        out.appendNull();
      } else {
        field.accept(out, row);
      }
    };
  }

  /// The dictionary holds the fields of a row, and is compressed if that has made it shorter.
  private ObjIntConsumer<RowCodec> readWords(long[] codes) {
    int count = in.getInt();
    int length = in.getInt();
    int stored = in.getInt();
    require(count > 0 && count <= rows && stored >= 0 && stored <= in.remaining());
    require(length >= 0 && length <= (long) stored * ColumnChunk.INFLATION_MAX);
    byte[] words =
        stored == length ? bytes : ColumnChunk.inflate(bytes, in.position(), stored, length);
    int[] starts = new int[count + 1];
    starts[0] = stored == length ? in.position() : 0;
    for (int code = 0; code < count; code++) {
      starts[code + 1] = RowCodec.skip(words, starts[code]);
      require(starts[code + 1] > starts[code] && starts[code + 1] - starts[0] <= length);
    }
    return (out, row) -> {
      require(codes[row] >= 0 && codes[row] < count);
      int code = (int) codes[row];
      out.appendValue(words, RowCodec.payload(words, starts[code]), starts[code + 1]);
    };
  }
}
