package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Store;
import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.memory.LargeValues;
import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Utf8;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Splits a stream into messages and reads their fields. A field that does not fit its message
/// causes a [SqlException], and a bad length a [FatalException].
///
/// The buffer grows only as bytes arrive, whatever length a message claims, except for
/// [LargeValues]. After the login, a message that exceeds a limit is skipped, and reading any of
/// its fields throws the reason.
public final class MessageReader {
  /// The limit on a message before the login.
  static final int LOGIN_BYTES_MAX = 10_000;

  private static final int BUFFER_BYTES = 8192;
  private static final int BYTES_MAX = 1 << 30;

  /// A message that has proved long gets this much at once, which saves copying an image twice.
  private static final int LEAP_BYTES = 1 << 20;

  /// The JDK keeps a native buffer of the size of a read.
  private static final int READ_BYTES_MAX = 128 << 10;

  private final InputStream input;
  private LongConsumer memory = _ -> {};
  private long messageBytesMax = LOGIN_BYTES_MAX;
  private long largeBytesMax;

  /// The size from which parameters and the data of `COPY` are read as their fields are needed.
  private long longBytesMin = Long.MAX_VALUE;

  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /// The offsets of the next field, of the current message's end and of the buffered input's end.
  private int at;

  private int end;
  private int filled;

  /// The client's encoding.
  Charset encoding = UTF_8;

  /// The bytes of a skipped or long message that are not in the buffer yet.
  private int unskipped;

  private boolean loggedIn;
  private @Nullable SqlException refusal;

  public MessageReader(InputStream input) {
    this.input = input;
  }

  /// Raises the limit on a message, and reports changes of the buffer's size from now on.
  public void allow(long bytesMax, LongConsumer memory) {
    messageBytesMax = Math.min(bytesMax, BYTES_MAX);
    this.memory = memory;
    loggedIn = true;
  }

  /// Lets parameters and the data of `COPY` be [LargeValues], and reports the buffer's size to
  /// another account.
  void allowLarge(LongConsumer account) {
    memory = account;
    largeBytesMax = Math.min(LargeValues.BYTES_MAX, BYTES_MAX);
  }

  /// Sets the size from which a message is not buffered whole; see [#read].
  void streamFrom(long bytes) {
    longBytesMin = bytes;
  }

  /// Reads a message that has no type, as a connection's first do.
  public void nextUntyped() throws IOException {
    at = end;
    body(false);
  }

  /// Reads a message and returns its type. If the input throws a [SqlException], a later call
  /// continues in step.
  public char next() throws IOException {
    char type = peek();
    require(1 + Integer.BYTES);
    at++;
    body(type == 'B' || type == 'd');
    return type;
  }

  /// Leaves the current message, and waits for the type of the next.
  public char peek() throws IOException {
    release();
    while (unskipped > 0) {
      require(1);
      int count = Math.min(unskipped, filled - at);
      unskipped -= count;
      at += count;
      end = at;
    }
    require(1);
    return (char) (buffer.get(at) & 0xff);
  }

  /// Leaves the current message, and frees the buffer of a large one.
  void release() {
    at = end;
    refusal = null;
    if (buffer.capacity() > 16 * BUFFER_BYTES && filled - at <= BUFFER_BYTES) {
      move(BUFFER_BYTES);
    }
  }

  /// Enlarges the buffer between two messages, so that a long stream needs fewer reads.
  void widen() {
    release();
    if (buffer.capacity() < READ_BYTES_MAX / 2) {
      move(READ_BYTES_MAX / 2);
    }
  }

  /// Undoes [#widen] after the current message, unless much input is buffered.
  void narrow() {
    release();
    if (filled - at <= BUFFER_BYTES) {
      move(BUFFER_BYTES);
    }
  }

  /// Returns whether input follows the current message in the buffer.
  public boolean hasBuffered() {
    return filled > end;
  }

  /// Returns the buffered input after the current message.
  public byte[] unread() {
    return Arrays.copyOfRange(array(), end, filled);
  }

  /// Returns the stream from which the input after [#unread] comes.
  public InputStream source() {
    return input;
  }

  private void body(boolean hasValues) throws IOException {
    long largeMax = hasValues ? largeBytesMax : 0;
    require(Integer.BYTES);
    int length = buffer.getInt(at);
    if (length < Integer.BYTES) {
      throw new FatalException(SqlState.PROTOCOL_VIOLATION, "invalid message length " + length);
    }
    if (length > Math.max(messageBytesMax, largeMax)) {
      String reason =
          "a message of "
              + length
              + " bytes exceeds the limit of "
              + Math.max(messageBytesMax, largeMax)
              + " (max-request after the login)";
      if (!loggedIn || length > BYTES_MAX) {
        throw new FatalException(SqlState.PROGRAM_LIMIT_EXCEEDED, reason);
      }
      skip(length, new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, reason));
      return;
    }
    if (hasValues && length >= longBytesMin && length > filled - at) {
      unskipped = length - (filled - at);
      end = filled;
      at += Integer.BYTES;
      return;
    }
    try {
      require(length);
    } catch (SqlException reason) {
      skip(length, reason);
      return;
    }
    end = at + length;
    at += Integer.BYTES;
  }

  private void skip(int length, SqlException reason) {
    int buffered = Math.min(length, filled - at);
    end = at + buffered;
    release();
    unskipped = length - buffered;
    refusal = reason;
  }

  private void require(int bytes) throws IOException {
    if (bytes <= largeBytesMax
        && bytes - buffer.capacity() >= LargeValues.BYTES_MIN
        && unskipped > 0) {
      move(bytes); // Growing in steps would need the memory twice.
    }
    while (filled - at < bytes) {
      if (at > 0 && (at == filled || filled == buffer.capacity())) {
        move(buffer.capacity());
      } else if (filled == buffer.capacity()) {
        move(
            (int)
                Math.min(bytes, Math.max(2L * filled, filled < 4 * BUFFER_BYTES ? 0 : LEAP_BYTES)));
      }
      int count =
          input.read(buffer.array(), filled, Math.min(READ_BYTES_MAX, buffer.capacity() - filled));
      if (count < 0) {
        throw new EOFException();
      }
      filled += count;
    }
  }

  /// Moves the unread bytes to the start of a buffer of this size.
  private void move(int capacity) {
    byte[] old = array();
    if (capacity != old.length) {
      memory.accept((long) capacity - old.length);
      buffer = ByteBuffer.allocate(capacity);
    }
    System.arraycopy(old, at, buffer.array(), 0, filled - at);
    filled -= at;
    at = 0;
    end = 0;
  }

  /// Returns the number of unread bytes in the message.
  public int remaining() {
    if (refusal != null) {
      throw refusal;
    }
    return end - at + unskipped;
  }

  /// Buffers the next bytes of a long message.
  private void pull(int bytes) {
    int rest = remaining();
    try {
      require(bytes);
    } catch (IOException e) {
      throw broken(e);
    } finally {
      end = at + Math.min(rest, filled - at);
      unskipped = rest - (end - at);
    }
  }

  /// The next message meets the same failure, which ends the connection.
  private static SqlException broken(IOException cause) {
    return new SqlException(SqlState.IO_ERROR, "cannot read the rest of the message", cause);
  }

  /// Copies at least one and at most `count` of the message's next bytes, without buffering them.
  int read(byte[] into, int offset, int count) throws IOException {
    if (count > remaining()) {
      throw malformed();
    }
    if (at < end) {
      int part = Math.min(count, end - at);
      System.arraycopy(array(), take(part), into, offset, part);
      return part;
    }
    int part = input.read(into, offset, Math.min(count, READ_BYTES_MAX));
    if (part < 0) {
      throw new EOFException();
    }
    unskipped -= part;
    return part;
  }

  /// Moves a field to a temporary file if it is long, and otherwise returns null.
  @Nullable SpooledBytes spool(int length, Store store) {
    if (length < longBytesMin || length > remaining()) {
      return null;
    }
    return SpooledBytes.receive(
        store,
        length,
        (into, count) -> {
          try {
            for (int done = 0; done < count; ) {
              done += read(into, done, count - done);
            }
          } catch (IOException e) {
            throw broken(e);
          }
        });
  }

  /// Skips a field and returns its offset in [#array], which this call may replace.
  public int take(int bytes) {
    if (bytes < 0 || bytes > remaining()) {
      throw malformed();
    }
    if (bytes > end - at) {
      pull(bytes);
    }
    at += bytes;
    return at - bytes;
  }

  public byte[] array() {
    return buffer.array();
  }

  int unsignedByte() {
    int offset = take(1);
    return buffer.get(offset) & 0xff;
  }

  int unsignedShort() {
    int offset = take(2);
    return buffer.getChar(offset);
  }

  public int integer() {
    int offset = take(4);
    return buffer.getInt(offset);
  }

  /// Reads text that ends in a zero byte.
  public String string() {
    int length = 0;
    byte[] bytes = buffer.array();
    for (int rest = remaining(); length < rest; length++) {
      if (at + length == end) {
        pull((int) Math.min(rest, 2L * length + 1));
        bytes = buffer.array();
      }
      if (bytes[at + length] == 0) {
        break;
      }
    }
    int start = take(length + 1);
    if (length == 0) {
      return "";
    }
    return encoding.equals(UTF_8)
        ? Utf8.decode(bytes, start, length)
        : new String(recoded(start, length), UTF_8);
  }

  /// Returns the text of [#string], and leaves it unread.
  String peekString() {
    int start = at;
    String text = string();
    at = start;
    return text;
  }

  /// Converts a field from the client's encoding to UTF-8.
  byte[] recoded(int offset, int length) {
    return CopyOptions.recode(
        Arrays.copyOfRange(array(), offset, offset + length), length, encoding, UTF_8);
  }

  /// Reads bytes as one character each.
  public String latin1(int length) {
    return new String(array(), take(length), length, ISO_8859_1);
  }

  /// Checks that the message has no more fields.
  void finish() {
    if (remaining() > 0) {
      throw malformed();
    }
  }

  private static SqlException malformed() {
    return new SqlException(SqlState.PROTOCOL_VIOLATION, "invalid message format");
  }
}
