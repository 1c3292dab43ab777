package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Parses the rows of `COPY FROM STDIN`, whose messages may end anywhere. Each field is unescaped
/// and decoded where it lies in the buffer.
final class CopyReader {
  /// Stands for a column's default in a row.
  static final Object DEFAULT = new Object();

  private static final int END = -1;
  private static final int BUFFER_BYTES = 16 << 10;

  private final MessageReader in;
  private final CopyOptions options;
  private final List<ResultColumn> columns;
  private final SqlType[] types;
  private final PgType[] binaryTypes;
  private final long rowBytesMax;
  private final LongConsumer memory;
  private final TypeContext context;
  private final boolean recodes;

  /// The bytes that need a decision, outside and inside the quotes of CSV.
  private final boolean[] stops = new boolean[256];

  private final boolean[] quotedStops = new boolean[256];
  private byte[] buffer = new byte[BUFFER_BYTES];

  /// The offset and length of the current field. Refilling the buffer moves it.
  private int start;

  private int length;

  /// The offsets of the next byte and of the buffered input's end.
  private int at;

  private int limit;

  /// The positions in the whole input of the buffer's first byte and of the current row.
  private long base;

  private long rowStart;
  private boolean escaped;
  private boolean ended;

  /// Whether lines end in a lone carriage return. The first line decides.
  private boolean endsInReturn;

  /// The number of the current row, counting a header.
  long line;

  /// Whether the current row contains [#DEFAULT].
  boolean hasDefault;

  CopyReader(
      MessageReader in,
      CopyOptions options,
      List<ResultColumn> columns,
      long rowBytesMax,
      LongConsumer memory,
      TypeContext context) {
    this.context = context;
    this.in = in;
    this.options = options;
    this.columns = columns;
    this.rowBytesMax = Math.min(rowBytesMax, 1 << 29);
    this.memory = memory;
    types = columns.stream().map(column -> column.type().base()).toArray(SqlType[]::new);
    binaryTypes = columns.stream().map(column -> PgType.of(column.type())).toArray(PgType[]::new);
    recodes = !options.encoding().equals(UTF_8);
    stops[options.delimiter()] = stops['\n'] = stops['\r'] = true;
    stops[options.format() == CopyOptions.Format.CSV ? options.quote() : '\\'] = true;
    quotedStops[options.quote()] = quotedStops[options.escape()] = true;
  }

  /// Returns the next row, or null once the client has ended the data.
  Object @Nullable [] next() throws IOException {
    Object[] row = new Object[types.length];
    if (line == 0 && options.header()) {
      var _ = textRow(null);
    }
    hasDefault = false;
    if (options.format() == CopyOptions.Format.BINARY ? binaryRow(row) : textRow(row)) {
      checkRowSize();
      return row;
    }
    while (!ended) {
      nextMessage();
    }
    return null;
  }

  /// Returns the number of bytes that have been parsed.
  long position() {
    return base + at;
  }

  private void nextMessage() throws IOException {
    switch (in.next()) {
      case 'd' -> {}
      case 'c' -> ended = true;
      case 'f' ->
          throw new SqlException(
              SqlState.QUERY_CANCELED, "the client aborted the COPY: " + in.string());
      case 'H', 'S' -> in.finish();
      default ->
          throw new FatalException(SqlState.PROTOCOL_VIOLATION, "unexpected message during COPY");
    }
  }

  /// Adds input to a buffer that has none left, and returns false if there is no more.
  private boolean refill() throws IOException {
    checkRowSize();
    while (!ended && in.remaining() == 0) {
      nextMessage();
    }
    if (ended) {
      return false;
    }
    if (start > 0) {
      System.arraycopy(buffer, start, buffer, 0, limit - start);
      base += start;
      at -= start;
      limit -= start;
      start = 0;
    } else if (limit == buffer.length) {
      memory.accept(limit);
      buffer = Arrays.copyOf(buffer, 2 * limit);
    }
    int count = Math.min(in.remaining(), buffer.length - limit);
    System.arraycopy(in.array(), in.take(count), buffer, limit, count);
    limit += count;
    return true;
  }

  private void checkRowSize() {
    if (position() - rowStart > rowBytesMax) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a row exceeds max-request (" + rowBytesMax + " bytes)");
    }
  }

  private int peek() throws IOException {
    return at < limit || refill() ? buffer[at] & 0xff : END;
  }

  /// Adds the bytes before the next of `wanted` to the field. Consumes and returns that one.
  private int scan(boolean[] wanted) throws IOException {
    do {
      byte[] bytes = buffer;
      int end = limit;
      int next = at;
      while (next < end && !wanted[bytes[next] & 0xff]) {
        next++;
      }
      if (start + length < at) {
        System.arraycopy(bytes, at, bytes, start + length, next - at);
      }
      length += next - at;
      if (next < end) {
        at = next + 1;
        return bytes[next];
      }
      at = next;
    } while (refill());
    return END;
  }

  private void append(int value) {
    buffer[start + length++] = (byte) value;
  }

  /// Reads a line into `row`, or the header if that is null. Returns false at the end.
  private boolean textRow(@Nullable Object @Nullable [] row) throws IOException {
    line++;
    rowStart = position();
    start = at;
    if (peek() == END) {
      return false;
    }
    boolean csv = options.format() == CopyOptions.Format.CSV;
    for (int column = 0; ; column++) {
      start = at;
      length = 0;
      escaped = false;
      int after = csv ? csvField() : textField();
      boolean quoted = csv && escaped;
      boolean last = after != options.delimiter();
      if (last && after != END) {
        endLine(after);
      }
      if (column == 0 && last && !quoted && isEndMarker()) {
        return false;
      }
      if (types.length == 0 && last && length == 0) {
        return true;
      }
      if ((row != null || options.matchesHeader())
          && (last != (column == types.length - 1) || types.length == 0)) {
        throw malformed(
            "expected " + types.length + " columns, found " + (last ? column + 1 : "more"));
      }
      if (row != null) {
        row[column] = value(column, quoted);
      } else if (options.matchesHeader()
          && !decode(SqlType.TEXT).equals(columns.get(column).name())) {
        throw malformed("the header must name " + Names.quote(columns.get(column).name()));
      }
      if (last) {
        return true;
      }
    }
  }

  private boolean isEndMarker() {
    return length == 2 && buffer[start] == '\\' && buffer[start + 1] == '.';
  }

  private void endLine(int first) throws IOException {
    boolean pair = first == '\r' && peek() == '\n';
    at += pair ? 1 : 0;
    boolean loneReturn = first == '\r' && !pair;
    if (line == 1) {
      endsInReturn = loneReturn;
    } else if (loneReturn != endsInReturn) {
      throw malformed(
              (loneReturn ? "a carriage return" : "a line feed") + " is inside a line of the data")
          .withHint("Quote the field in CSV, or write \\r and \\n in the text format.");
    }
  }

  private @Nullable Object value(int column, boolean quoted) {
    if (fieldIs(options.nullText())
        && (quoted ? options.forceNull().get(column) : !options.forceNotNull().get(column))) {
      return null;
    }
    if (!quoted && fieldIs(options.defaultText())) {
      hasDefault = true;
      return DEFAULT;
    }
    return decode(types[column]);
  }

  private boolean fieldIs(byte @Nullable [] marker) {
    return marker != null
        && marker.length == length
        && (length == 0 || marker[0] == buffer[start])
        && Arrays.equals(buffer, start, start + length, marker, 0, length);
  }

  private Object decode(SqlType type) {
    if (escaped && options.format() == CopyOptions.Format.TEXT) {
      unescape();
    }
    if (!recodes) {
      return TextFormat.decode(buffer, start, length, type, context);
    }
    byte[] field = Arrays.copyOfRange(buffer, start, start + length);
    byte[] text = CopyOptions.recode(field, length, options.encoding(), UTF_8);
    return TextFormat.decode(text, 0, text.length, type, context);
  }

  /// Reads a field with its escapes, since the null marker is compared before they are resolved.
  /// Returns the byte that ends it.
  private int textField() throws IOException {
    int stop = scan(stops);
    for (; stop == '\\'; stop = scan(stops)) {
      escaped = true;
      append(stop);
      if (peek() != END) {
        append(buffer[at++]);
      }
    }
    return stop;
  }

  private void unescape() {
    byte[] bytes = buffer;
    int limit = start + length;
    length = 0;
    for (int from = start; from < limit; ) {
      int value = bytes[from++];
      if (value == '\\' && from < limit) {
        boolean hex =
            bytes[from] == 'x' && from + 1 < limit && Character.digit(bytes[from + 1], 16) >= 0;
        if (hex || Character.digit(bytes[from], 8) >= 0) {
          int radix = hex ? 16 : 8;
          int end = Math.min(limit, from + 3);
          value = 0;
          for (from += hex ? 1 : 0;
              from < end && Character.digit(bytes[from], radix) >= 0;
              from++) {
            value = radix * value + Character.digit(bytes[from], radix);
          }
        } else {
          int known = "bfnrtv".indexOf(bytes[from]);
          value = known < 0 ? bytes[from] : "\b\f\n\r\t\013".charAt(known);
          from++;
        }
      }
      append(value);
    }
  }

  /// Reads a field without its quotes, and returns the byte that ends it.
  private int csvField() throws IOException {
    int stop = scan(stops);
    for (; stop == options.quote(); stop = scan(stops)) {
      escaped = true;
      quotedPart();
    }
    return stop;
  }

  private void quotedPart() throws IOException {
    while (true) {
      int stop = scan(quotedStops);
      if (stop == END) {
        throw malformed("a quoted field does not end");
      } else if (stop == options.escape() && peek() != END && quotedStops[peek()]) {
        append(buffer[at++]);
      } else if (stop == options.quote()) {
        return;
      } else {
        append(stop);
      }
    }
  }

  private boolean binaryRow(@Nullable Object[] row) throws IOException {
    rowStart = position();
    if (line++ == 0) {
      take(CopyOptions.SIGNATURE.length);
      if (!fieldIs(CopyOptions.SIGNATURE) || integer(4) >>> 16 != 0) {
        throw malformed("the binary header is invalid");
      }
      take(integer(4));
    }
    start = at;
    int count = peek() == END ? -1 : integer(2);
    if (count == -1) {
      if (peek() != END) {
        throw malformed("data follows the end marker");
      }
      return false;
    }
    if (count != row.length) {
      throw malformed("expected " + row.length + " columns, found " + count);
    }
    for (int i = 0; i < count; i++) {
      int size = integer(4);
      if (size != -1) {
        take(size);
        row[i] = BinaryFormat.decode(buffer, start, size, binaryTypes[i], context);
      }
    }
    return true;
  }

  /// Reads a signed big-endian integer.
  private int integer(int bytes) throws IOException {
    take(bytes);
    int value = buffer[start];
    for (int i = 1; i < bytes; i++) {
      value = value << 8 | (buffer[start + i] & 0xff);
    }
    return value;
  }

  /// Makes the next bytes the current field.
  private void take(int bytes) throws IOException {
    if (bytes < 0) {
      throw malformed("a length is negative");
    }
    start = at;
    while (limit - start < bytes) {
      at = limit;
      if (!refill()) {
        throw malformed("the data ends within a row");
      }
    }
    length = bytes;
    at = start + bytes;
  }

  private static SqlException malformed(String problem) {
    return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, problem);
  }

  /// Releases the memory that was reported.
  void release() {
    memory.accept((long) BUFFER_BYTES - buffer.length);
  }
}
