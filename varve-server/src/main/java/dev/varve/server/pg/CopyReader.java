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
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Parses the rows of `COPY FROM STDIN`, whose messages may end anywhere.
final class CopyReader {
  /// Stands for a column's default in a row.
  static final Object DEFAULT = new Object();

  private static final int END = -1;
  private static final int NONE = -2;
  private static final int BUFFER_BYTES = 256;

  private final MessageReader in;
  private final CopyOptions options;
  private final List<ResultColumn> columns;
  private final long rowBytesMax;
  private final LongConsumer memory;
  private final TypeContext context;
  private byte[] field = new byte[BUFFER_BYTES];
  private int length;
  private long rowBytes;
  private int ahead = NONE;
  private boolean ended;

  /// Whether lines end in a lone carriage return. The first line decides.
  private boolean endsInReturn;

  /// The number of the current row, counting a header.
  long line;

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
  }

  /// Returns the next row, or null once the client has ended the data.
  @Nullable Object @Nullable [] next() throws IOException {
    @Nullable Object[] row = new Object[columns.size()];
    if (line == 0 && options.header()) {
      var _ = textRow(null);
    }
    if (options.format() == CopyOptions.Format.BINARY ? binaryRow(row) : textRow(row)) {
      return row;
    }
    while (!ended) {
      nextMessage();
    }
    return null;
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

  private int peek() throws IOException {
    if (ahead == NONE) {
      while (!ended && in.remaining() == 0) {
        nextMessage();
      }
      ahead = ended ? END : in.unsignedByte();
    }
    return ahead;
  }

  private int read() throws IOException {
    int next = peek();
    ahead = NONE;
    if (++rowBytes > rowBytesMax) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a row exceeds max-request (" + rowBytesMax + " bytes)");
    }
    return next;
  }

  private void append(int value) {
    if (length == field.length) {
      memory.accept(length);
      field = Arrays.copyOf(field, 2 * length);
    }
    field[length++] = (byte) value;
  }

  /// Reads a line into `row`, or the header if that is null. Returns false at the end.
  private boolean textRow(@Nullable Object @Nullable [] row) throws IOException {
    line++;
    rowBytes = 0;
    if (peek() == END) {
      return false;
    }
    for (int column = 0; ; column++) {
      length = 0;
      boolean quoted = options.format() == CopyOptions.Format.CSV ? csvField() : textField();
      int after = read();
      if (after == '\r' || after == '\n') {
        endLine(after);
      }
      boolean last = after != options.delimiter();
      if (column == 0 && last && !quoted && length == 2 && field[0] == '\\' && field[1] == '.') {
        return false;
      }
      if (columns.isEmpty() && last && length == 0) {
        return true;
      }
      if ((row != null || options.matchesHeader()) && last != (column == columns.size() - 1)) {
        throw malformed(
            "expected " + columns.size() + " columns, found " + (last ? column + 1 : "more"));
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

  private void endLine(int first) throws IOException {
    boolean pair = first == '\r' && peek() == '\n';
    if (pair) {
      var _ = read();
    }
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
    boolean mayBeNull =
        quoted ? options.forceNull().get(column) : !options.forceNotNull().get(column);
    if (mayBeNull && fieldIs(options.nullText())) {
      return null;
    }
    return !quoted && fieldIs(options.defaultText()) ? DEFAULT : decode(columns.get(column).type());
  }

  private boolean fieldIs(byte @Nullable [] marker) {
    return marker != null && Arrays.equals(field, 0, length, marker, 0, marker.length);
  }

  private Object decode(SqlType type) {
    if (options.format() == CopyOptions.Format.TEXT) {
      unescape();
    }
    if (options.encoding().equals(UTF_8)) {
      return TextFormat.decode(field, 0, length, type, context);
    }
    byte[] text = CopyOptions.recode(field, length, options.encoding(), UTF_8);
    return TextFormat.decode(text, 0, text.length, type, context);
  }

  private boolean endsField(int next) {
    return next == END || next == options.delimiter() || next == '\n' || next == '\r';
  }

  /// Reads a field with its escapes, since the null marker is compared before they are resolved.
  private boolean textField() throws IOException {
    while (!endsField(peek())) {
      int next = read();
      append(next);
      if (next == '\\' && peek() != END) {
        append(read());
      }
    }
    return false;
  }

  private void unescape() {
    int size = 0;
    for (int at = 0; at < length; ) {
      int value = field[at++];
      if (value == '\\' && at < length) {
        boolean hex =
            field[at] == 'x' && at + 1 < length && Character.digit(field[at + 1], 16) >= 0;
        if (hex || Character.digit(field[at], 8) >= 0) {
          int radix = hex ? 16 : 8;
          int end = Math.min(length, at + 3);
          value = 0;
          for (at += hex ? 1 : 0; at < end && Character.digit(field[at], radix) >= 0; at++) {
            value = radix * value + Character.digit(field[at], radix);
          }
        } else {
          int known = "bfnrtv".indexOf(field[at]);
          value = known < 0 ? field[at] : "\b\f\n\r\t\013".charAt(known);
          at++;
        }
      }
      field[size++] = (byte) value;
    }
    length = size;
  }

  /// Returns whether any part of the field was quoted.
  private boolean csvField() throws IOException {
    boolean quoted = false;
    for (boolean inside = false; inside || !endsField(peek()); ) {
      int next = read();
      if (next == END) {
        throw malformed("a quoted field does not end");
      } else if (inside
          && next == options.escape()
          && (peek() == options.quote() || peek() == options.escape())) {
        append(read());
      } else if (next == options.quote()) {
        inside = !inside;
        quoted = true;
      } else {
        append(next);
      }
    }
    return quoted;
  }

  private boolean binaryRow(@Nullable Object[] row) throws IOException {
    rowBytes = 0;
    if (line++ == 0) {
      fill(CopyOptions.SIGNATURE.length);
      if (!Arrays.equals(field, 0, length, CopyOptions.SIGNATURE, 0, length)
          || fill(4).getInt() >>> 16 != 0) {
        throw malformed("the binary header is invalid");
      }
      fill(fill(4).getInt());
    }
    int count = peek() == END ? -1 : fill(2).getShort();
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
      int size = fill(4).getInt();
      row[i] =
          size == -1
              ? null
              : BinaryFormat.decode(
                  fill(size).array(), 0, size, PgType.of(columns.get(i).type()), context);
    }
    return true;
  }

  private ByteBuffer fill(int bytes) throws IOException {
    if (bytes < 0) {
      throw malformed("a length is negative");
    }
    for (length = 0; length < bytes; ) {
      if (peek() == END) {
        throw malformed("the data ends within a row");
      }
      append(read());
    }
    return ByteBuffer.wrap(field);
  }

  private static SqlException malformed(String problem) {
    return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, problem);
  }

  /// Releases the memory that was reported.
  void release() {
    memory.accept((long) BUFFER_BYTES - field.length);
  }
}
