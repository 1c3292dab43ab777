package dev.varve.sql.storage.column;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.zip.Deflater;

/// Writes a [ReleasedSegment], while a cluster may have a node that reads no other.
public final class ReleasedSegmentWriter {
  /// A row in the form of [RowCodec].
  private record Row(SeriesKey key, byte[] bytes) {}

  /// Bounds what a field adds to its own size, including a discarded encoding.
  private static final int FIELD_OVERHEAD = 32;

  private static final int SHORT_FIELD = 4096;
  private static final int ROWS_MAX = 1536;
  private static final int BYTES_MAX = 192 << 10;

  private final byte[][] rows;

  /// The offset of the current slot's field in each row.
  private final int[] fields;

  private ByteBuffer out = ByteBuffer.allocate(0);

  private ReleasedSegmentWriter(List<Row> source) {
    rows = source.stream().map(Row::bytes).toArray(byte[][]::new);
    fields = new int[rows.length];
    Arrays.fill(fields, 1);
  }

  /// Passes on the last row and the bytes of each segment.
  public static void rewrite(Table table, Entries source, BiConsumer<SeriesKey, byte[]> sink) {
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    while (source.next()) {
      rows.add(new Row(SeriesKey.of(source.key()), source.value().toArray()));
      bytes += rows.getLast().bytes().length;
      if (rows.size() == ROWS_MAX || bytes >= BYTES_MAX) {
        // A third stays behind, so that the last segment is not tiny.
        seal(table, rows.subList(0, rows.size() - rows.size() / 3), sink);
        bytes = rows.stream().mapToLong(row -> row.bytes().length).sum();
      }
    }
    seal(table, rows, sink);
  }

  private static void seal(Table table, List<Row> rows, BiConsumer<SeriesKey, byte[]> sink) {
    if (!rows.isEmpty()) {
      sink.accept(rows.getLast().key(), new ReleasedSegmentWriter(rows).write(table, rows));
      rows.clear();
    }
  }

  private byte[] write(Table table, List<Row> source) {
    int slots = table.columns().isEmpty() ? 0 : table.columns().getLast().slot() + 1;
    reserve(ReleasedSegment.directory(slots));
    out.put(ReleasedSegment.VERSION)
        .putInt(rows.length)
        .putInt(slots)
        .position(ReleasedSegment.directory(slots));
    long[] keys = new long[rows.length];
    Arrays.setAll(keys, i -> source.get(i).key.time());
    PackedLongs.write(out, keys);
    out.putInt(ReleasedSegment.directory(ReleasedSegment.ROW_IDS), out.position());
    Arrays.setAll(keys, i -> source.get(i).key.id());
    PackedLongs.write(out, keys);
    int slot = 0;
    for (Column column : table.columns()) {
      for (; slot < column.slot(); slot++) {
        advance(table);
      }
      reserve(0);
      out.putInt(ReleasedSegment.directory(slot), out.position());
      if (table.series() != null && slot == table.series().slot()) {
        out.put((byte) ColumnChunk.TIME);
      } else {
        writeColumn(column.type());
      }
    }
    byte[] segment = new byte[out.putLong(0).position()];
    out.get(0, segment);
    return segment;
  }

  private void reserve(int bytes) {
    int needed = bytes + FIELD_OVERHEAD * (rows.length + 16);
    if (out.remaining() < needed) {
      out =
          ByteBuffer.allocate(out.position() + Math.min(out.position(), 1 << 20) + needed + 16_384)
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(out.flip());
    }
  }

  /// Moves to the next slot. A row that is older than that slot gains the fields it lacks.
  private void advance(Table table) {
    for (int i = 0; i < rows.length; i++) {
      fields[i] = RowCodec.skip(rows[i], fields[i]);
      if (fields[i] == rows[i].length) {
        rows[i] = extended(table, rows[i]);
      }
    }
  }

  private static byte[] extended(Table table, byte[] row) {
    byte[] full = new RowCodec().encode(table, RowCodec.decode(table, row));
    int rest = 1;
    for (int at = 1; at < row.length; at = RowCodec.skip(row, at)) {
      rest = RowCodec.skip(full, rest);
    }
    return Keys.concat(row, Arrays.copyOfRange(full, rest, full.length));
  }

  private boolean isNull(int row) {
    return rows[row][fields[row]] == 0;
  }

  private void writeColumn(SqlType type) {
    int present = 0;
    for (int i = 0; i < rows.length; i++) {
      present += isNull(i) ? 0 : 1;
    }
    if (present == 0) {
      out.put((byte) ColumnChunk.NULLS);
    } else if (type.layout() == SqlType.Layout.OBJECT) {
      writeDictionary(
          present, type.kind() == SqlType.Kind.TEXT || type.kind() == SqlType.Kind.JSON);
    } else {
      writeNumbers(present, type.layout() == SqlType.Layout.DOUBLE);
    }
  }

  private void writeNulls(int present) {
    PackedLongs.writeNumber(out, present);
    if (present < rows.length) {
      PackedLongs.write(
          out, IntStream.range(0, rows.length).mapToLong(i -> isNull(i) ? 1 : 0).toArray());
    }
  }

  private void writeNumbers(int present, boolean floats) {
    long[] values = new long[present];
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0, at = 0; i < rows.length; i++) {
      if (!isNull(i)) {
        long bits = RowCodec.bits(rows[i], fields[i] + 1, rows[i][fields[i]] - 1);
        values[at++] = bits;
        min = Math.min(min, ordered(bits, floats));
        max = Math.max(max, ordered(bits, floats));
      }
    }
    out.put(floats ? (byte) ColumnChunk.DOUBLES : (byte) ColumnChunk.LONGS)
        .putLong(ordered(min, floats))
        .putLong(ordered(max, floats));
    writeNulls(present);
    if (floats) {
      PackedDoubles.write(out, values);
    } else {
      PackedLongs.write(out, values);
    }
  }

  /// Converts between a double's bits and a long that sorts like the double.
  private static long ordered(long bits, boolean floats) {
    return floats ? bits ^ ((bits >> 63) >>> 1) : bits;
  }

  private void writeDictionary(int present, boolean deflate) {
    Map<Object, Integer> known = new HashMap<>();
    List<ByteBuffer> words = new ArrayList<>();
    long[] codes = new long[present];
    int length = 0;
    for (int i = 0, at = 0; i < rows.length; i++) {
      if (!isNull(i)) {
        int size = RowCodec.skip(rows[i], fields[i]) - fields[i];
        // Latin-1 strings hold any bytes, and hash and compare faster than buffers, but are copies.
        Object field =
            size <= SHORT_FIELD
                ? new String(rows[i], fields[i], size, ISO_8859_1)
                : ByteBuffer.wrap(rows[i], fields[i], size);
        int code = known.computeIfAbsent(field, _ -> words.size());
        if (code == words.size()) {
          words.add(ByteBuffer.wrap(rows[i], fields[i], size));
          length += size;
        }
        codes[at++] = code;
      }
    }
    reserve(length);
    out.put((byte) ColumnChunk.WORDS);
    writeNulls(present);
    PackedLongs.write(out, codes);
    out.putInt(words.size()).putInt(length).putInt(length);
    int start = out.position();
    words.forEach(out::put);
    if (deflate && length > 256) {
      deflate(start, length);
    }
  }

  /// Compresses the last bytes of the output, if they shrink.
  private void deflate(int start, int length) {
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(out.array(), start, length);
      deflater.finish();
      byte[] packed = new byte[length - 1];
      int size = deflater.deflate(packed);
      if (deflater.finished()) {
        out.position(start - Integer.BYTES).putInt(size).put(packed, 0, size);
      }
    }
  }
}
