package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ColumnChunk.POWERS;
import static dev.varve.sql.storage.column.IntegerList.BLOCK;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.column.ColumnChunk.LargeValue;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/// Compresses the rows of a [SegmentWriter], which it leaves unchanged.
public final class SegmentEncoder {
  /// A segment's entries.
  ///
  /// @param number part of the keys of `outside`
  /// @param outside its chunks and large values, unless they are uploaded
  /// @param carried the large values of older segments that it refers to
  public record Encoded(
      SeriesKey first,
      SeriesKey last,
      byte[] header,
      long number,
      List<Map.Entry<byte[], byte[]>> outside,
      List<LargeValue> carried,
      long outsideBytes,
      boolean uploaded) {
    public Encoded asUploaded() {
      return new Encoded(first, last, header, number, List.of(), carried, outsideBytes, true);
    }
  }

  /// A segment of up to this many rows keeps longer chunks in its header, to save entries.
  private static final int FEW_ROWS = 512;

  /// Arrays of floats need the longer search.
  private static final int RECORDING_LEVEL = 5;

  private static final int INLINE_BYTES = 512;
  private static final int INLINE_BYTES_OF_FEW = 4096;
  private static final int HEADER_BYTES = 32 << 10;

  private final SegmentWriter source;

  /// Null if the header holds all chunks.
  private final @Nullable SeriesView view;

  private final long number;
  private final Set<LargeValue> owned;
  private final int rows;
  private final ByteOutput parts = new ByteOutput();
  private final ByteOutput chunk = new ByteOutput();
  private final IntegerListWriter lists = new IntegerListWriter(chunk);
  private final long[] scratch;
  private final List<Map.Entry<byte[], byte[]>> outside = new ArrayList<>();
  private final List<LargeValue> carried = new ArrayList<>();
  private long outsideBytes;
  private long largeBytes;
  private int nextLargePart;

  private SegmentEncoder(
      SegmentWriter source, @Nullable SeriesView view, long number, Set<LargeValue> owned) {
    this.source = source;
    this.view = view;
    this.number = number;
    this.owned = owned;
    rows = source.rows();
    scratch = new long[rows];
    nextLargePart = SegmentHeader.FIRST_SLOT + source.slots.length;
  }

  /// Encodes at least one row.
  ///
  /// @param number one that no other segment of the space has had
  public static Encoded encode(SegmentWriter source, SeriesView view, long number) {
    return encode(source, view, number, new HashSet<>());
  }

  /// Encodes one of several segments that replace others. A large value is deleted with its
  /// segment, so only the first that needs it keeps the stored one, and the others get copies.
  ///
  /// @param owned the stored large values of the earlier ones, to which this one's are added
  public static Encoded encode(
      SegmentWriter source, SeriesView view, long number, Set<LargeValue> owned) {
    return new SegmentEncoder(source, view, number, owned).encode();
  }

  /// Encodes rows [without large values][SegmentWriter#withoutLargeValues] as a header alone.
  public static byte[] encodeWhole(SegmentWriter source) {
    return new SegmentEncoder(source, null, 0, Set.of()).encode().header();
  }

  private SeriesView view() {
    return requireNonNull(view);
  }

  private Encoded encode() {
    start(0);
    writeLongs(SegmentHeader.TIMES, source.times);
    start(0);
    writeLongs(SegmentHeader.IDS, source.ids);
    for (int slot = 0; slot < source.slots.length; slot++) {
      ColumnBuffer column = source.slots[slot];
      if (column == null) {
        parts.put(slot == source.timeSlot ? ColumnChunk.TIME : ColumnChunk.NULLS);
      } else {
        writeColumn(SegmentHeader.FIRST_SLOT + slot, column);
      }
    }
    ByteOutput header = new ByteOutput().put(SegmentHeader.VERSION).number(rows);
    header.number(source.time(0)).number(source.id(0));
    header.number(source.weight() - largeBytes).number(outsideBytes);
    if (outsideBytes != 0) {
      header.number(number);
    }
    header.number(source.slots.length).put(parts.bytes, 0, parts.size);
    return new Encoded(
        source.key(0),
        source.key(rows - 1),
        header.padded(),
        number,
        outside,
        carried,
        outsideBytes,
        false);
  }

  private void start(int flags) {
    chunk.size = 0;
    chunk.put(flags);
  }

  private void writeColumn(int part, ColumnBuffer column) {
    boolean[] nulls = column.nulls;
    int absent = 0;
    for (int row = 0; nulls != null && row < rows; row++) {
      scratch[row] = nulls[row] ? 1 : 0;
      absent += (int) scratch[row];
    }
    if (absent == rows) {
      parts.put(ColumnChunk.NULLS);
      return;
    }
    start(absent == 0 ? 0 : ColumnChunk.HAS_NULLS);
    long[] values = column.values;
    if (absent > 0) {
      lists.write(scratch, rows);
      values = withoutGaps(column);
    }
    if (column.words != null) {
      lists.write(values, rows);
      writeWords(part, column.words, column.type);
    } else if (column.type.layout() == SqlType.Layout.DOUBLE) {
      writeDoubles(part, values);
    } else {
      writeLongs(part, values);
    }
  }

  /// Gives each null row a neighbour's value, which widens no frame and lengthens a run.
  private long[] withoutGaps(ColumnBuffer column) {
    int first = 0;
    while (column.isNull(first)) {
      first++;
    }
    long[] values = new long[rows];
    long value = column.values[first];
    for (int row = 0; row < rows; row++) {
      value = column.isNull(row) ? value : column.values[row];
      values[row] = value;
    }
    return values;
  }

  private void writeLongs(int part, long[] values) {
    lists.write(values, rows);
    parts.put(ColumnChunk.LONGS).number(lists.min).number(lists.max - lists.min);
    place(part);
  }

  private void writeDoubles(int part, long[] bits) {
    long min = extreme(bits, 0);
    long max = extreme(bits, -1);
    parts.put(ColumnChunk.DOUBLES).number(min).number(max - min);
    int start = chunk.size;
    writeDigits(bits);
    int end = chunk.size;
    // Long decimals may be widened floats, whose bits pack better.
    if (end - start > Float.BYTES * rows) {
      lists.write(bits, rows);
    }
    int length = chunk.size - end;
    if (length > 0 && length < end - start) {
      System.arraycopy(chunk.bytes, end, chunk.bytes, start, length);
      chunk.size = start + length;
    } else {
      chunk.size = end;
      chunk.bytes[0] |= ColumnChunk.SCALED;
    }
    place(part);
  }

  /// Returns the bits of the least double, or of the greatest if `flip` is -1.
  private long extreme(long[] bits, long flip) {
    long least = Long.MAX_VALUE;
    for (int row = 0; row < rows; row++) {
      least = Math.min(least, ordered(bits[row]) ^ flip);
    }
    return ordered(least ^ flip);
  }

  /// Converts between a double's bits and a long that sorts like the double.
  private static long ordered(long bits) {
    return bits ^ ((bits >> 63) >>> 1);
  }

  /// Measurements are often short decimals, so a value becomes its digits and the correction,
  /// usually zero, that restores its bits.
  private void writeDigits(long[] bits) {
    long[] scales = new long[Math.ceilDiv(rows, BLOCK)];
    long[] corrections = new long[rows];
    for (int block = 0; block < scales.length; block++) {
      int from = block * BLOCK;
      int to = Math.min(from + BLOCK, rows);
      scales[block] = scale(bits, from, to);
      split(bits, from, to, POWERS[(int) scales[block]], corrections);
    }
    lists.write(scratch, rows);
    lists.write(scales, scales.length);
    lists.write(corrections, rows);
  }

  /// Returns the number of decimal places that the values have, ignoring rounding errors.
  private static int scale(long[] bits, int from, int to) {
    int scale = 0;
    for (int i = from; i < to && scale < POWERS.length - 1; ) {
      double scaled = Double.longBitsToDouble(bits[i]) * POWERS[scale];
      if (Math.abs(scaled - Math.rint(scaled)) > 1e-15 * Math.abs(scaled)) {
        scale++;
      } else {
        i++;
      }
    }
    return scale;
  }

  private void split(long[] bits, int from, int to, double power, long[] corrections) {
    for (int i = from; i < to; i++) {
      long digits = (long) Math.rint(Double.longBitsToDouble(bits[i]) * power);
      scratch[i] = digits;
      corrections[i] = bits[i] - Double.doubleToRawLongBits(digits / power);
    }
  }

  private void writeWords(int part, WordBuffer words, SqlType type) {
    findLengths(words);
    words.large.keySet().forEach(code -> scratch[code] = -1);
    chunk.number(words.count);
    lists.write(scratch, words.count);
    int head = chunk.size;
    boolean deflates = words.bytes.size > 256 && deflates(type);
    if (view != null
        && !deflates
        && words.large.isEmpty()
        && words.bytes.size > INLINE_BYTES_OF_FEW) {
      // Long dictionaries are most of a segment, so they are copied only once.
      chunk.number(words.bytes.size);
      byte[] value = Arrays.copyOf(chunk.bytes, chunk.size + words.bytes.size + Long.BYTES);
      System.arraycopy(words.bytes.bytes, 0, value, chunk.size, words.bytes.size);
      Arrays.fill(value, value.length - Long.BYTES, value.length, (byte) 0);
      parts.put(ColumnChunk.WORDS).number(0);
      add(part, value);
      return;
    }
    int start = chunk.number(words.bytes.size).size;
    chunk.put(words.bytes.bytes, 0, words.bytes.size);
    words.large.forEach(
        (code, value) -> store(value).write(chunk.bytes, start + words.offsets[code]));
    if (deflates) {
      deflate(head, start);
    }
    parts.put(words.large.isEmpty() ? ColumnChunk.WORDS : ColumnChunk.LARGE_WORDS);
    place(part);
  }

  private void findLengths(WordBuffer words) {
    for (int code = 0; code < words.count; code++) {
      scratch[code] = (long) words.offsets[code + 1] - words.offsets[code];
    }
  }

  private boolean isRecording() {
    TimeSeries series = source.table.series();
    return series != null && !series.fields().isEmpty();
  }

  /// The store's own compression decodes faster, but does not help a table's size limit or its log.
  private boolean deflates(SqlType type) {
    TimeSeries series = source.table.series();
    if (isRecording()) {
      return type.kind() != SqlType.Kind.VECTOR;
    }
    return (type.kind() == SqlType.Kind.TEXT || type.kind() == SqlType.Kind.JSON)
        && (rows <= FEW_ROWS || (series != null && series.hasRetention()));
  }

  /// Compresses the chunk from `start` on, and replaces its length at `head`, if it shrinks.
  private void deflate(int head, int start) {
    try (Deflater deflater = new Deflater(isRecording() ? RECORDING_LEVEL : Deflater.BEST_SPEED)) {
      deflater.setInput(chunk.bytes, start, chunk.size - start);
      deflater.finish();
      byte[] packed = new byte[chunk.size - start - 1];
      int size = deflater.deflate(packed);
      if (deflater.finished()) {
        chunk.size = head;
        chunk.number(size).put(packed, 0, size);
        chunk.bytes[0] |= ColumnChunk.DEFLATED;
      }
    }
  }

  private LargeValue store(Object value) {
    if (value instanceof byte[] bytes) {
      largeBytes += bytes.length;
      return addLarge(bytes);
    }
    LargeValue stored = (LargeValue) value;
    if (stored.isInPieces()) {
      outsideBytes += stored.length();
      return stored;
    }
    if (!owned.add(stored)) {
      return addLarge(view().largeValue(stored));
    }
    carried.add(stored);
    outsideBytes +=
        view().counted(view().partKey(stored.segment(), stored.part()).length) + stored.length();
    return stored;
  }

  private LargeValue addLarge(byte[] bytes) {
    add(nextLargePart, bytes);
    return new LargeValue(number, nextLargePart++, bytes.length);
  }

  private void place(int part) {
    int limit =
        parts.size > HEADER_BYTES ? 16 : rows <= FEW_ROWS ? INLINE_BYTES_OF_FEW : INLINE_BYTES;
    if (chunk.size <= limit || view == null) {
      parts.number(chunk.size).put(chunk.bytes, 0, chunk.size);
    } else {
      parts.number(0);
      add(part, chunk.padded());
    }
  }

  private void add(int part, byte[] value) {
    byte[] key = view().partKey(number, part);
    outside.add(Map.entry(key, value));
    outsideBytes += view().counted(key.length) + value.length;
  }
}
