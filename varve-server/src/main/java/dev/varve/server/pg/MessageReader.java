package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.storage.LargeValues;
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
final class MessageReader {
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
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /// The offsets of the next field, of the current message's end and of the buffered input's end.
  private int at;

  private int end;
  private int filled;

  /// The client's encoding.
  Charset encoding = UTF_8;

  /// The bytes of a skipped message that have not arrived yet.
  private int unskipped;

  private boolean loggedIn;
  private @Nullable SqlException refusal;

  MessageReader(InputStream input) {
    this.input = input;
  }

  /// Raises the limit on a message, and reports changes of the buffer's size from now on.
  void allow(long bytesMax, LongConsumer memory) {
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

  /// Reads a message that has no type, as a connection's first do.
  void nextUntyped() throws IOException {
    at = end;
    body(0);
  }

  /// Reads a message and returns its type. If the input throws a [SqlException], a later call
  /// continues in step.
  char next() throws IOException {
    char type = peek();
    require(1 + Integer.BYTES);
    at++;
    body(type == 'B' || type == 'd' ? largeBytesMax : 0);
    return type;
  }

  /// Leaves the current message, and waits for the type of the next.
  char peek() throws IOException {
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
  boolean hasBuffered() {
    return filled > end;
  }

  /// Returns the buffered input after the current message.
  byte[] unread() {
    return Arrays.copyOfRange(array(), end, filled);
  }

  /// Returns the stream from which the input after [#unread] comes.
  InputStream source() {
    return input;
  }

  private void body(long largeMax) throws IOException {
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
    try {
      if (length <= largeMax && length - buffer.capacity() >= LargeValues.BYTES_MIN) {
        move(length); // Growing in steps would need the memory twice.
      }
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
  int remaining() {
    if (refusal != null) {
      throw refusal;
    }
    return end - at;
  }

  /// Skips a field and returns its offset in [#array].
  int take(int bytes) {
    if (bytes < 0 || bytes > remaining()) {
      throw malformed();
    }
    at += bytes;
    return at - bytes;
  }

  byte[] array() {
    return buffer.array();
  }

  int unsignedByte() {
    return buffer.get(take(1)) & 0xff;
  }

  int unsignedShort() {
    return buffer.getChar(take(2));
  }

  int integer() {
    return buffer.getInt(take(4));
  }

  /// Reads text that ends in a zero byte.
  String string() {
    int length = 0;
    byte[] bytes = buffer.array();
    while (length < remaining() && bytes[at + length] != 0) {
      length++;
    }
    int start = take(length + 1);
    return encoding.equals(UTF_8)
        ? Utf8.decode(bytes, start, length)
        : new String(recoded(start, length), UTF_8);
  }

  /// Converts a field from the client's encoding to UTF-8.
  byte[] recoded(int offset, int length) {
    return CopyOptions.recode(
        Arrays.copyOfRange(array(), offset, offset + length), length, encoding, UTF_8);
  }

  /// Reads bytes as one character each.
  String latin1(int length) {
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
