package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored form of a row: a version byte, in versions 3 and 4 the low four bytes of its
/// transaction's id, then a header and a payload for each slot.
///
/// A header is 0 for null, the payload's length plus one, or 255 followed by a four-byte length.
/// The long form with the length of a [PieceReference] marks one, which decodes as that object. An
/// instance holds the buffer for encoding.
public final class RowCodec {
  /// The size at which a batch of encoded rows ends, so that it stays in the processor's cache.
  public static final int BATCH_BYTES = 32 << 10;

  public static final int BATCH_ROWS = 512;

  static final int LONG_FIELD = 255;
  private static final byte VERSION = 1;

  /// The version of a row with references.
  private static final byte VERSION_WITH_PIECES = 2;

  /// What a transaction's id adds to either version.
  private static final byte WITH_WRITER = 2;

  private static final int ROW_BYTES_MAX = 256 << 20;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /// A payload that is too large to copy twice, and its place in the buffer.
  private record Large(int at, byte[] bytes, int from, int length) {}

  private static final int LARGE_BYTES = 32 << 10;
  private static final int SHORT_TEXT = 24;

  private final List<Large> large = new ArrayList<>(0);
  private int largeBytes;
  private byte[] buffer = new byte[128];
  private int size;

  /// The id for the next rows, or 0.
  private int writer;

  /// Makes the next rows name their transaction, or none for 0, and returns this instance.
  public RowCodec writtenBy(long transactionId) {
    writer = (int) transactionId;
    return this;
  }

  /// Returns whether a table's rows name their transaction. Segments and shards have no place for
  /// that.
  public static boolean namesWriters(Table table) {
    return !table.space().columnar() && table.series() == null && Distribution.of(table) == null;
  }

  /// Returns a row's `xmin`.
  public static long writer(byte[] row) {
    return row[0] > VERSION_WITH_PIECES
        ? Integer.toUnsignedLong((int) INT.get(row, 1))
        : TransactionIds.FROZEN;
  }

  /// Returns whether two values, if they are rows, have the same fields.
  public static boolean differOnlyInWriter(byte[] a, byte[] b) {
    return isRow(a)
        && isRow(b)
        && Arrays.equals(a, firstField(a, 0), a.length, b, firstField(b, 0), b.length);
  }

  /// Returns a row in the form that names no transaction, and so depends only on its values.
  public static byte[] withoutWriter(byte[] row) {
    if (row[0] <= VERSION_WITH_PIECES) {
      return row;
    }
    byte[] plain = Arrays.copyOfRange(row, Integer.BYTES, row.length);
    plain[0] = (byte) (row[0] - WITH_WRITER);
    return plain;
  }

  private static boolean isRow(byte[] value) {
    return value.length > 0
        && value[0] >= VERSION
        && value[0] <= VERSION_WITH_PIECES + WITH_WRITER
        && firstField(value, 0) <= value.length;
  }

  private void appendVersion() {
    reserve(1 + Integer.BYTES);
    buffer[size++] = writer == 0 ? VERSION : VERSION + WITH_WRITER;
    if (writer != 0) {
      INT.set(buffer, size, writer);
      size += Integer.BYTES;
    }
  }

  private static boolean hasPieces(byte version) {
    return version == VERSION_WITH_PIECES || version == VERSION_WITH_PIECES + WITH_WRITER;
  }

  public byte[] encode(Table table, @Nullable Object[] row) {
    return encode(table, row, false);
  }

  public byte[] encode(Table table, @Nullable Object[] row, boolean withVirtual) {
    start();
    int slot = 0;
    // The position and the slot of the next field in the row of any kept fields.
    int oldAt = 0;
    int oldSlot = 0;
    for (int i = 0; i < row.length; i++) {
      Column column = table.columns().get(i);
      reserve(column.slot() - slot + 1 + Long.BYTES);
      while (slot++ < column.slot()) {
        buffer[size++] = 0;
      }
      Object value = row[i];
      if (value == null || (column.isVirtual() && !withVirtual)) {
        buffer[size++] = 0;
      } else if (value instanceof KeptFields kept) {
        oldAt = oldAt == 0 ? firstField(kept.stored, 0) : oldAt;
        for (; oldSlot < column.slot(); oldSlot++) {
          oldAt = skip(kept.stored, oldAt);
        }
        putBytes(kept.stored, payload(kept.stored, oldAt), skip(kept.stored, oldAt), column);
      } else if (value instanceof Double d) {
        putBits(Double.doubleToLongBits(d), Long.BYTES);
      } else if (column.type().layout() == SqlType.Layout.LONG) {
        long number = column.type().toLong(value);
        putBits(number, length(number));
      } else if (value instanceof PieceReference reference) {
        appendReference(reference);
      } else {
        putObject(value, column);
      }
    }
    return finish();
  }

  /// Encodes some rows from `from` on, and at least one. The vectors have the stored forms of the
  /// columns, none of which is virtual. The result is valid until the next call.
  public ByteStrings encode(Column[] columns, ColumnVector[] vectors, int from, int to) {
    int[] offsets = new int[Math.min(to - from, BATCH_ROWS) + 1];
    forgetLarge();
    size = 0;
    int count = 0;
    while (count + 1 < offsets.length && size < BATCH_BYTES && largeBytes == 0) {
      try {
        append(columns, vectors, from + count);
      } catch (SqlException e) {
        if (count == 0) {
          throw e;
        }
        return new ByteStrings(buffer, offsets, count); // The next call fails at its first row.
      }
      offsets[++count] = size;
    }
    if (largeBytes > 0 && count == 1) {
      return ByteStrings.of(finish());
    }
    // A large row is left to the next call, which gives it an array of its own.
    return new ByteStrings(buffer, offsets, largeBytes > 0 ? count - 1 : count);
  }

  private void append(Column[] columns, ColumnVector[] vectors, int row) {
    appendVersion();
    int slot = 0;
    for (int i = 0; i < columns.length; i++) {
      while (slot++ < columns[i].slot()) {
        appendNull();
      }
      ColumnVector vector = vectors[i];
      if (vector.nulls[row]) {
        appendNull();
      } else if (vector.layout == SqlType.Layout.LONG) {
        appendNumber(vector.longs[row], false);
      } else if (vector.layout == SqlType.Layout.DOUBLE) {
        appendNumber(Double.doubleToLongBits(vector.doubles[row]), true);
      } else {
        appendObject(vector, row, columns[i]);
      }
    }
  }

  private void appendObject(ColumnVector vector, int row, Column column) {
    Dictionary texts = vector.dictionary;
    byte[] utf8 = texts == null ? null : texts.stored();
    if (texts != null && utf8 != null) {
      putBytes(utf8, texts.offset(vector.codes[row]), texts.offset(vector.codes[row] + 1), column);
    } else {
      putObject(vector.object(row), column);
    }
  }

  private void putObject(Object value, Column column) {
    if (!(value instanceof String text && putShortAscii(text))) {
      byte[] bytes = ValueCodec.toBytes(value);
      putBytes(bytes, 0, bytes.length, column);
    }
  }

  private static int length(long number) {
    return (72 - Long.numberOfLeadingZeros(number ^ (number >> 63))) >> 3;
  }

  /// Starts a row that is built field by field.
  public void start() {
    size = 0;
    appendVersion();
    forgetLarge();
  }

  public void appendNull() {
    reserve(1);
    buffer[size++] = 0;
  }

  public void appendNumber(long bits, boolean isFloat) {
    reserve(1 + Long.BYTES);
    putBits(bits, isFloat ? Long.BYTES : length(bits));
  }

  /// Appends a field whose value is stored in pieces.
  public void appendReference(PieceReference reference) {
    reserve(5);
    buffer[0] = writer == 0 ? VERSION_WITH_PIECES : VERSION_WITH_PIECES + WITH_WRITER;
    buffer[size] = (byte) LONG_FIELD;
    INT.set(buffer, size + 1, PieceReference.BYTES);
    size += 5;
    appendPayload(reference.bytes(), 0, PieceReference.BYTES);
  }

  /// Appends a field with these bytes as its payload.
  public void appendValue(byte[] bytes, int from, int to) {
    reserve(5);
    buffer[size++] = (byte) Math.min(to - from + 1, LONG_FIELD);
    if (to - from + 1 >= LONG_FIELD) {
      INT.set(buffer, size, to - from);
      size += 4;
    }
    appendPayload(bytes, from, to);
  }

  private void appendPayload(byte[] bytes, int from, int to) {
    if (to - from >= LARGE_BYTES) {
      large.add(new Large(size, bytes, from, to - from));
      largeBytes += to - from;
      return;
    }
    reserve(to - from);
    System.arraycopy(bytes, from, buffer, size, to - from);
    size += to - from;
  }

  public byte[] finish() {
    if (largeBytes == 0) {
      return Arrays.copyOf(buffer, size);
    }
    ByteBuffer row = ByteBuffer.allocate(size + largeBytes);
    int copied = 0;
    for (Large part : large) {
      row.put(buffer, copied, part.at - copied).put(part.bytes, part.from, part.length);
      copied = part.at;
    }
    forgetLarge();
    return row.put(buffer, copied, size - copied).array();
  }

  /// Returns whether the instance holds more memory than an idle session should.
  public boolean isLarge() {
    return buffer.length + largeBytes > 2048;
  }

  private void forgetLarge() {
    if (largeBytes > 0) {
      large.clear();
      largeBytes = 0;
    }
  }

  private void putBits(long bits, int length) {
    buffer[size] = (byte) (length + 1);
    LONG.set(buffer, size + 1, bits);
    size += length + 1;
  }

  /// Adds text without an intermediate array, or returns false.
  private boolean putShortAscii(String text) {
    int length = text.length();
    if (length > SHORT_TEXT || largeBytes > 0) {
      return false;
    }
    reserve(1 + length);
    int seen = 0;
    for (int i = 0; i < length; i++) {
      seen |= text.charAt(i);
      buffer[size + 1 + i] = (byte) text.charAt(i);
    }
    if (seen >= 0x80) {
      return false;
    }
    buffer[size] = (byte) (length + 1);
    size += 1 + length;
    return true;
  }

  private void putBytes(byte[] bytes, int from, int to, Column column) {
    if (to - from > SqlType.VALUE_BYTES_MAX || size + largeBytes + (to - from) > ROW_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "column "
              + Names.quote(column.name())
              + " exceeds the limit of 64 MiB per value or 256 MiB per row");
    }
    appendValue(bytes, from, to);
  }

  private void reserve(int bytes) {
    if (size + bytes > buffer.length) {
      buffer = Arrays.copyOf(buffer, size + bytes + Math.min(size + 64, 1 << 16));
    }
  }

  /// Checks the version and returns the offset of the first field.
  public static int firstField(byte[] bytes, int offset) {
    int version = bytes[offset];
    if (version < VERSION || version > VERSION_WITH_PIECES + WITH_WRITER) {
      throw unknownVersion(version);
    }
    return offset + (version > VERSION_WITH_PIECES ? 1 + Integer.BYTES : 1);
  }

  private static SqlException unknownVersion(int version) {
    return new SqlException(
        SqlState.DATA_CORRUPTED, "expected row format 1 to 4, found " + version);
  }

  /// Returns the offset of the payload of the field at `at`.
  public static int payload(byte[] bytes, int at) {
    return at + ((bytes[at] & 0xff) == LONG_FIELD ? 5 : 1);
  }

  /// Returns the offset after the field at `at`.
  public static int skip(byte[] bytes, int at) {
    int header = bytes[at] & 0xff;
    return header == LONG_FIELD ? at + 5 + (int) INT.get(bytes, at + 1) : at + Math.max(header, 1);
  }

  /// Returns whether the field at `at` is a [PieceReference].
  public static boolean isReference(byte[] bytes, int at) {
    return bytes[at] == (byte) LONG_FIELD && (int) INT.get(bytes, at + 1) == PieceReference.BYTES;
  }

  /// Reads such a field.
  public static PieceReference reference(byte[] bytes, int at) {
    return PieceReference.read(bytes, at + 5);
  }

  /// Returns whether a row has such a field.
  public static boolean hasReferences(byte[] row) {
    return hasPieces(row[0]);
  }

  /// Returns all references of a row, also those of dropped columns, in a new list.
  public static List<PieceReference> references(byte[] row) {
    List<PieceReference> found = new ArrayList<>();
    for (int at = hasReferences(row) ? firstField(row, 0) : row.length;
        at < row.length;
        at = skip(row, at)) {
      if (isReference(row, at)) {
        found.add(reference(row, at));
      }
    }
    return found;
  }

  /// Returns the length of a row, which may be empty, with the values that it refers to.
  public static long fullLength(byte[] row) {
    return fullLength(new ByteSlice().wrap(row));
  }

  /// Likewise for a slice.
  public static long fullLength(ByteSlice row) {
    long length = row.length();
    byte[] bytes = row.array();
    if (length > 0 && hasPieces(bytes[row.offset()])) {
      for (int at = firstField(bytes, row.offset());
          at < row.offset() + row.length();
          at = skip(bytes, at)) {
        length += isReference(bytes, at) ? reference(bytes, at).length() : 0;
      }
    }
    return length;
  }

  /// Reads a signed little-endian integer of 1 to 8 bytes.
  public static long bits(byte[] bytes, int from, int length) {
    if (from + length >= Long.BYTES) {
      return (long) LONG.get(bytes, from + length - Long.BYTES) >> (64 - 8 * length);
    }
    return bitsNearStart(bytes, from, length);
  }

  private static long bitsNearStart(byte[] bytes, int from, int length) {
    long value = bytes[from + length - 1];
    for (int i = length - 2; i >= 0; i--) {
      value = value << 8 | (bytes[from + i] & 0xff);
    }
    return value;
  }

  static @Nullable Object field(SqlType type, byte[] bytes, int at) {
    int header = bytes[at] & 0xff;
    if (header == 0) {
      return null;
    }
    int from = payload(bytes, at);
    return switch (type.layout()) {
      case LONG -> type.fromLong(bits(bytes, from, header - 1));
      case DOUBLE -> Double.longBitsToDouble(bits(bytes, from, Long.BYTES));
      case OBJECT ->
          isReference(bytes, at)
              ? reference(bytes, at)
              : ValueCodec.fromBytes(type, bytes, from, skip(bytes, at) - from);
    };
  }

  /// Returns the row in which each column has its value for rows that are older than it.
  public static byte[] missing(Table table) {
    return new RowCodec().encode(table, decode(table, new byte[] {VERSION}));
  }

  /// Returns whether two rows have identical values in the table's columns.
  public static boolean isSame(Table table, byte[] a, byte[] b) {
    List<ByteBuffer> missing = fields(missing(table), List.of());
    List<ByteBuffer> left = fields(a, missing);
    List<ByteBuffer> right = fields(b, missing);
    return table.columns().stream()
        .allMatch(column -> left.get(column.slot()).equals(right.get(column.slot())));
  }

  private static List<ByteBuffer> fields(byte[] row, List<ByteBuffer> missing) {
    List<ByteBuffer> fields = new ArrayList<>();
    for (int at = firstField(row, 0); at < row.length; at = skip(row, at)) {
      fields.add(ByteBuffer.wrap(row, at, skip(row, at) - at));
    }
    fields.addAll(missing.subList(Math.min(fields.size(), missing.size()), missing.size()));
    return fields;
  }

  public static Object[] decode(Table table, byte[] bytes) {
    Object[] row = new Object[table.columns().size()];
    decode(table, new ByteSlice().wrap(bytes), null, table.allColumns(), row, 0);
    return row;
  }

  /// Decodes some columns into consecutive elements of `into`.
  public static void decode(
      Table table,
      ByteSlice row,
      byte @Nullable [] key,
      int[] columns,
      @Nullable Object[] into,
      int offset) {
    byte[] bytes = row.array();
    int first = firstField(bytes, row.offset());
    int end = row.offset() + row.length();
    int at = first;
    int slot = 0;
    for (int i = 0; i < columns.length; i++) {
      if (columns[i] == Table.ROW_KEY) {
        into[offset + i] = key;
        continue;
      }
      Column column = table.columns().get(columns[i]);
      if (column.slot() < slot) {
        at = first;
        slot = 0;
      }
      for (; slot < column.slot() && at < end; slot++) {
        at = skip(bytes, at);
      }
      into[offset + i] =
          at < end
              ? field(column.type(), bytes, at)
              : Casts.assign(column.missing(), column.type());
    }
  }
}
