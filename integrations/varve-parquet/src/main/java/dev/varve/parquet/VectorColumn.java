package dev.varve.parquet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.table.RowSource;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.parquet.bytes.ByteBufferInputStream;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.bytes.BytesUtils;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.Encoding;
import org.apache.parquet.column.ValuesType;
import org.apache.parquet.column.page.DataPage;
import org.apache.parquet.column.page.DataPageV1;
import org.apache.parquet.column.page.DataPageV2;
import org.apache.parquet.column.page.DictionaryPage;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.column.values.RequiresPreviousReader;
import org.apache.parquet.column.values.ValuesReader;
import org.apache.parquet.column.values.delta.DeltaBinaryPackingValuesReader;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Decodes the pages of a flat column of numbers, times or text straight into vectors. Corrupt
/// input may throw any exception.
final class VectorColumn {
  private static final long FIRST_DAY = LocalDate.of(1, 1, 1).toEpochDay();
  private static final long LAST_DAY = LocalDate.of(9999, 12, 31).toEpochDay();

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, LITTLE_ENDIAN);
  private static final int SHORT_TEXT = 2 * Long.BYTES;
  private static final int DELTA_BLOCK_MAX = 1 << 20;

  /// The stored numbers that become values by a multiplication alone.
  private record Range(long min, long max, long factor) {
    static final Range ALL = new Range(Long.MIN_VALUE, Long.MAX_VALUE, 1);
    static final Range NONE = new Range(1, 0, 1);

    /// Nanoseconds, of which whole microseconds need only a division.
    static final Range NANOS = new Range(1, 0, 1000);
  }

  private final MessageType schema;
  private final ColumnDescriptor descriptor;
  private final PrimitiveTypeName physical;
  private final Range range;

  /// Converts the numbers outside the range.
  private final ColumnReader general;

  private @Nullable PageReader pages;
  private long[] numbers = {};
  private @Nullable Dictionary texts;
  private int leftInPage;
  private int rowsPerBatch;
  private @Nullable PackedRuns levels;
  private @Nullable ValuesReader otherLevels;

  // The page's values are in the first of these that is set.
  private @Nullable PackedRuns codes;
  private @Nullable ValuesReader other;
  private ByteBuffer plain = ByteBuffer.allocate(0);

  private int[] integers = {};
  private long[] dense = {};

  private VectorColumn(Type field, Range range, ColumnReader general) {
    schema = new MessageType("row", List.of(field));
    descriptor = schema.getColumns().getFirst();
    physical = field.asPrimitiveType().getPrimitiveTypeName();
    this.range = range;
    this.general = general;
  }

  /// Returns null unless the field has one of the common types, and the column has that type.
  static @Nullable VectorColumn of(Type field, SqlType type, ColumnReader general) {
    if (!field.isPrimitive()
        || field.isRepetition(Type.Repetition.REPEATED)
        || !Scalars.of(field.asPrimitiveType()).type().equals(type)) {
      return null;
    }
    Range range =
        switch (field.asPrimitiveType().getPrimitiveTypeName()) {
          case BOOLEAN, FLOAT, DOUBLE -> Range.ALL;
          case BINARY -> type.equals(SqlType.TEXT) ? Range.ALL : null;
          case FIXED_LEN_BYTE_ARRAY ->
              type.kind() == SqlType.Kind.DECIMAL
                      && field.asPrimitiveType().getTypeLength() <= Long.BYTES
                  ? range(field, type)
                  : null;
          case INT32, INT64 -> range(field, type);
          default -> null;
        };
    return range == null ? null : new VectorColumn(field, range, general);
  }

  private static @Nullable Range range(Type field, SqlType type) {
    LogicalTypeAnnotation logical = field.getLogicalTypeAnnotation();
    boolean narrow = field.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.INT32;
    if (type.layout() != SqlType.Layout.LONG) {
      return null;
    }
    if (logical instanceof TimestampLogicalTypeAnnotation time) {
      long factor = time.getUnit() == TimeUnit.MILLIS ? 1000 : 1;
      long day = 86_400_000_000L / factor;
      return time.getUnit() == TimeUnit.NANOS
          ? Range.NANOS
          : new Range(FIRST_DAY * day, LAST_DAY * day, factor);
    }
    if (type.isInteger()) {
      boolean unsigned = logical instanceof IntLogicalTypeAnnotation i && !i.isSigned();
      long max =
          type.equals(SqlType.SMALLINT)
              ? Short.MAX_VALUE
              : type.equals(SqlType.INTEGER) ? Integer.MAX_VALUE : Long.MAX_VALUE;
      boolean whole = max == Long.MAX_VALUE || (max == Integer.MAX_VALUE && narrow);
      return whole && !unsigned ? Range.ALL : new Range(unsigned ? 0 : -max - 1, max, 1);
    }
    if (type.kind() == SqlType.Kind.DECIMAL) {
      long max = Math.powExact(10L, type.precision()) - 1;
      return new Range(-max, max, 1);
    }
    return type.equals(SqlType.DATE) ? new Range(FIRST_DAY, LAST_DAY, 1) : Range.NONE;
  }

  /// Starts a row group.
  void open(PageReadStore group) throws IOException {
    pages = group.getPageReader(descriptor);
    leftInPage = 0;
    numbers = new long[0];
    texts = null;
    DictionaryPage page = pages.readDictionaryPage();
    if (page != null) {
      other = null;
      plain = buffer(page.getBytes());
      int size = page.getDictionarySize();
      if (size
          > plain.remaining()
              / (physical == PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY ? 1 : Integer.BYTES)) {
        throw new IOException("a dictionary is shorter than it states");
      }
      if (physical == PrimitiveTypeName.BINARY) {
        texts = readTexts(size);
      } else {
        numbers = new long[size];
        readNumbers(numbers, size);
      }
    }
  }

  private static ByteBuffer buffer(BytesInput bytes) throws IOException {
    return PageCodecs.buffer(bytes).order(LITTLE_ENDIAN);
  }

  /// Returns how many rows the next [#read] may take.
  int available() throws IOException {
    while (leftInPage <= 0) {
      DataPage page = requireNonNull(requireNonNull(pages).readPage(), "a page is missing");
      leftInPage = page.getValueCount();
      if (page instanceof DataPageV2 v2) {
        otherLevels = null;
        levels = isOptional() ? new PackedRuns(buffer(v2.getDefinitionLevels()), 1) : null;
        startValues(v2.getDataEncoding(), buffer(v2.getData()));
      } else {
        DataPageV1 v1 = (DataPageV1) page;
        startValues(v1.getValueEncoding(), startLevels(v1.getDlEncoding(), buffer(v1.getBytes())));
      }
    }
    return Math.min(leftInPage, rowsPerBatch);
  }

  private boolean isOptional() {
    return descriptor.getMaxDefinitionLevel() > 0;
  }

  /// Returns the bytes after the levels.
  private ByteBuffer startLevels(Encoding encoding, ByteBuffer page) throws IOException {
    levels = null;
    otherLevels = null;
    int end = 0;
    if (isOptional() && encoding == Encoding.RLE) {
      end = Integer.BYTES + page.getInt(0);
      levels = new PackedRuns(page.slice(Integer.BYTES, page.getInt(0)).order(LITTLE_ENDIAN), 1);
    } else if (isOptional()) {
      ByteBufferInputStream in = ByteBufferInputStream.wrap(page);
      otherLevels = encoding.getValuesReader(descriptor, ValuesType.DEFINITION_LEVEL);
      otherLevels.initFromPage(leftInPage, in);
      end = Math.toIntExact(in.position());
    }
    return page.slice(end, page.limit() - end).order(LITTLE_ENDIAN);
  }

  private void startValues(Encoding encoding, ByteBuffer values) throws IOException {
    ValuesReader previous = other;
    codes = null;
    other = null;
    plain = values;
    if (encoding == Encoding.DELTA_BINARY_PACKED || encoding == Encoding.DELTA_LENGTH_BYTE_ARRAY) {
      var _ = checkDeltas(values);
    }
    long bytes = values.limit() + (encoding == Encoding.DELTA_BYTE_ARRAY ? sharedBytes(values) : 0);
    rowsPerBatch =
        Math.clamp(
            (long) RowSource.Rows.TARGET_BYTES * leftInPage / (bytes + 1), 1, Integer.MAX_VALUE);
    if (encoding.usesDictionary()) {
      codes = new PackedRuns(values, values.hasRemaining() ? values.get() : 0);
    } else if (encoding != Encoding.PLAIN || physical == PrimitiveTypeName.BOOLEAN) {
      other = encoding.getValuesReader(descriptor, ValuesType.VALUES);
      other.initFromPage(leftInPage, ByteBufferInputStream.wrap(values));
      // Early writers let a page's first value share its start with the page before.
      if (other instanceof RequiresPreviousReader reader
          && previous instanceof RequiresPreviousReader) {
        reader.setPreviousReader(previous);
      }
    }
  }

  /// Returns the total length of the prefixes that values take from their predecessors.
  private long sharedBytes(ByteBuffer values) throws IOException {
    ValuesReader prefixes = new DeltaBinaryPackingValuesReader();
    long total = 0;
    int count = checkDeltas(values);
    prefixes.initFromPage(leftInPage, ByteBufferInputStream.wrap(values.duplicate()));
    for (int i = 0; i < count; i++) {
      total += Math.max(0, prefixes.readInteger());
    }
    return total;
  }

  /// Returns the number of delta-encoded values. The library allocates memory by these fields.
  private int checkDeltas(ByteBuffer values) throws IOException {
    ByteBufferInputStream in = ByteBufferInputStream.wrap(values.duplicate());
    int block = BytesUtils.readUnsignedVarInt(in);
    int parts = BytesUtils.readUnsignedVarInt(in);
    int count = BytesUtils.readUnsignedVarInt(in);
    if (block > DELTA_BLOCK_MAX || parts > block || count > leftInPage) {
      throw new IOException("a page has more values than it states");
    }
    return count;
  }

  /// Fills the start of a cleared vector.
  void read(ColumnVector into, int count) throws IOException {
    if (integers.length < count) {
      integers = new int[count];
      dense = new long[count];
    }
    leftInPage -= count;
    int present = readNulls(into, count);
    if (codes != null) {
      codes.read(integers, present);
    }
    if (physical == PrimitiveTypeName.BINARY) {
      storeTexts(into, count, present);
      return;
    }
    if (present == count
        && physical == PrimitiveTypeName.DOUBLE
        && codes == null
        && other == null) {
      plain.asDoubleBuffer().get(into.doubles, 0, count);
      plain.position(plain.position() + Long.BYTES * count);
      return;
    }
    long[] values = present == count && into.layout == SqlType.Layout.LONG ? into.longs : dense;
    if (codes == null) {
      readNumbers(values, present);
    } else {
      lookUp(values, present);
    }
    if (into.layout == SqlType.Layout.DOUBLE) {
      storeDoubles(into, count);
      return;
    }
    if (range != Range.ALL) {
      convert(values, present, into.type);
    }
    if (present < count) {
      storeLongs(into, count);
    }
  }

  private void lookUp(long[] out, int count) {
    for (int i = 0; i < count; i++) {
      out[i] = numbers[integers[i]];
    }
  }

  private void storeDoubles(ColumnVector into, int count) {
    for (int row = 0, at = 0; row < count; row++) {
      into.doubles[row] = into.nulls[row] ? 0 : Double.longBitsToDouble(dense[at++]);
    }
  }

  private void storeLongs(ColumnVector into, int count) {
    for (int row = 0, at = 0; row < count; row++) {
      into.longs[row] = into.nulls[row] ? 0 : dense[at++];
    }
  }

  /// Returns the number of rows that are not null.
  private int readNulls(ColumnVector into, int count) {
    if (levels != null) {
      if (levels.skipRun(1, count)) {
        return count;
      }
      levels.read(integers, count);
    } else if (otherLevels == null) {
      return count;
    }
    for (int row = 0; otherLevels != null && row < count; row++) {
      integers[row] = otherLevels.readInteger();
    }
    int present = 0;
    for (int row = 0; row < count; row++) {
      present += integers[row] & 1;
    }
    for (int row = 0; present < count && row < count; row++) {
      into.nulls[row] = (integers[row] & 1) == 0;
    }
    into.hasNulls |= present < count;
    return present;
  }

  private void readNumbers(long[] out, int count) {
    if (physical == PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY) {
      readDigits(out, count);
    } else if (other != null) {
      for (int i = 0; i < count; i++) {
        out[i] =
            switch (physical) {
              case BOOLEAN -> other.readBoolean() ? 1 : 0;
              case INT32 -> other.readInteger();
              case INT64 -> other.readLong();
              case FLOAT -> Double.doubleToRawLongBits(other.readFloat());
              default -> Double.doubleToRawLongBits(other.readDouble());
            };
      }
    } else if (physical == PrimitiveTypeName.INT32) {
      int start = plain.position();
      plain.position(start + Integer.BYTES * count);
      for (int i = 0; i < count; i++) {
        out[i] = plain.getInt(start + Integer.BYTES * i);
      }
    } else if (physical == PrimitiveTypeName.FLOAT) {
      for (int i = 0; i < count; i++) {
        out[i] = Double.doubleToRawLongBits(plain.getFloat());
      }
    } else {
      plain.asLongBuffer().get(out, 0, count);
      plain.position(plain.position() + Long.BYTES * count);
    }
  }

  /// Reads big-endian decimals.
  private void readDigits(long[] out, int count) {
    int length = descriptor.getPrimitiveType().getTypeLength();
    for (int i = 0; i < count; i++) {
      ByteBuffer in = other == null ? plain : other.readBytes().toByteBuffer();
      long digits = in.get();
      for (int done = 1; done < length; done++) {
        digits = digits << 8 | (in.get() & 0xff);
      }
      out[i] = digits;
    }
  }

  private void convert(long[] values, int count, SqlType type) {
    long min = range.min;
    long max = range.max;
    for (int i = 0; i < count; i++) {
      long value = values[i];
      values[i] = value >= min && value <= max ? value * range.factor : convert(value, type);
    }
  }

  private long convert(long stored, SqlType type) {
    if (range == Range.NANOS && stored % range.factor == 0) {
      return stored / range.factor;
    }
    Group row = new SimpleGroup(schema);
    if (physical == PrimitiveTypeName.INT32) {
      row.add(0, (int) stored);
    } else if (physical == PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY) {
      row.add(0, Binary.fromConstantByteArray(BigInteger.valueOf(stored).toByteArray()));
    } else {
      row.add(0, stored);
    }
    return type.toLong(requireNonNull(general.read(row, 0)));
  }

  private void storeTexts(ColumnVector into, int count, int present) throws IOException {
    if (present == 0) {
      Arrays.fill(into.objects, 0, count, null);
      return;
    }
    Dictionary entries = codes == null ? readTexts(present) : texts;
    int[] out = into.encode(requireNonNull(entries, "a dictionary is missing"));
    int[] from = codes == null ? ascending(present) : integers;
    if (present == count) {
      System.arraycopy(from, 0, out, 0, count);
    } else {
      spread(from, into.nulls, out, count);
    }
    if (!areBelow(from, present, entries.size())) {
      throw new IOException("a page refers to a value outside its dictionary");
    }
  }

  private int[] ascending(int count) {
    for (int i = 0; i < count; i++) {
      integers[i] = i;
    }
    return integers;
  }

  private static void spread(int[] present, boolean[] nulls, int[] out, int count) {
    for (int row = 0, at = 0; row < count; row++) {
      out[row] = nulls[row] ? 0 : present[at++];
    }
  }

  private static boolean areBelow(int[] codes, int count, int limit) {
    int outside = 0;
    for (int i = 0; i < count; i++) {
      outside |= codes[i] | (limit - 1 - codes[i]);
    }
    return outside >= 0;
  }

  private Dictionary readTexts(int count) {
    int[] offsets = new int[count + 1];
    byte[] bytes = other == null ? joinTexts(offsets, count) : collectTexts(other, offsets, count);
    checkUtf8(bytes, offsets, count);
    return Dictionary.ofUtf8(bytes, offsets, count);
  }

  /// Removes the lengths between the next texts, within the page. No other byte of it changes.
  private byte[] joinTexts(int[] offsets, int count) {
    byte[] page = plain.array();
    int at = plain.arrayOffset() + plain.position();
    int limit = plain.arrayOffset() + plain.limit();
    int end = at;
    offsets[0] = end;
    for (int i = 1; i <= count; i++) {
      int length =
          (page[at] & 0xff)
              | (page[at + 1] & 0xff) << 8
              | (page[at + 2] & 0xff) << 16
              | page[at + 3] << 24;
      at = Objects.checkFromIndexSize(at + Integer.BYTES, length, limit);
      // Two words cover a short text, and their surplus lands in the gap that earlier lengths have
      // left.
      if (length <= SHORT_TEXT && at - end >= SHORT_TEXT && at + SHORT_TEXT <= limit) {
        LONG.set(page, end, (long) LONG.get(page, at));
        LONG.set(page, end + Long.BYTES, (long) LONG.get(page, at + Long.BYTES));
      } else {
        System.arraycopy(page, at, page, end, length);
      }
      at += length;
      end += length;
      offsets[i] = end;
    }
    plain.position(at - plain.arrayOffset());
    return page;
  }

  private static byte[] collectTexts(ValuesReader source, int[] offsets, int count) {
    byte[] bytes = new byte[16 * count];
    for (int i = 0; i < count; i++) {
      ByteBuffer text = source.readBytes().toByteBuffer();
      offsets[i + 1] = Math.addExact(offsets[i], text.remaining());
      bytes = offsets[i + 1] > bytes.length ? Arrays.copyOf(bytes, 2 * offsets[i + 1]) : bytes;
      text.get(bytes, offsets[i], text.remaining());
    }
    return bytes;
  }

  private void checkUtf8(byte[] bytes, int[] offsets, int count) {
    ByteBuffer all = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
    long seen = 0;
    int at = offsets[0];
    for (int last = offsets[count] - Long.BYTES; at <= last; at += Long.BYTES) {
      seen |= all.getLong(at);
    }
    for (; at < offsets[count]; at++) {
      seen |= bytes[at];
    }
    boolean ascii = (seen & 0x8080_8080_8080_8080L) == 0;
    try {
      for (int i = 0; !ascii && i < count; i++) {
        int length = offsets[i + 1] - offsets[i];
        var _ = Scalars.text(Binary.fromConstantByteArray(bytes, offsets[i], length));
      }
    } catch (SqlException e) {
      throw general.named(e);
    }
  }
}
