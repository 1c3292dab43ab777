package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.copy.CopyOptions;
import dev.varve.sql.memory.LargeValues;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.StreamedBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Collects messages until they are flushed.
public final class MessageWriter {
  private static final int BUFFER_BYTES = 4096;
  private static final int FLUSH_BYTES = 64 << 10;
  private static final int ERROR_CHARS_MAX = 8192;

  /// The limit for a message of `RAISE`, which can carry an application's data.
  private static final int RAISED_CHARS_MAX = 1 << 20;

  /// Runs before bytes leave, and throws if they must not.
  public interface Barrier {
    void pass() throws FatalException;
  }

  /// A large value that is sent from its own array or from disk, before this position of the
  /// buffer.
  private record Attached(int position, Object value, boolean hex) {
    long size() {
      return (hex ? 2L : 1L) * StreamedBytes.length(value);
    }
  }

  private final List<Attached> attached = new ArrayList<>(0);

  /// The bytes attached to the open message, and to the complete ones.
  private long attachedOpen;

  private long attachedComplete;
  private final OutputStream output;
  private Barrier barrier = () -> {};
  private LongConsumer memory = _ -> {};
  private LongConsumer essential = _ -> {};
  private long messageBytesMax = FLUSH_BYTES;
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /// The end of the last complete message.
  private int complete;

  private long flushed;

  /// Whether each write to the stream must consist of whole messages.
  boolean wholeMessages;

  /// The client's encoding.
  Charset encoding = UTF_8;

  public MessageWriter(OutputStream output) {
    this.output = output;
  }

  /// @param memory receives changes of the buffer for a large message, and may refuse them
  /// @param essential receives the other changes
  public void guard(
      Barrier barrier, long messageBytesMax, LongConsumer memory, LongConsumer essential) {
    this.essential = essential;
    this.messageBytesMax = Math.clamp(messageBytesMax, FLUSH_BYTES, 1 << 30);
    this.barrier = barrier;
    this.memory = memory;
  }

  /// Charges or releases memory in which a reply is prepared.
  void charge(long bytes) {
    memory.accept(bytes);
  }

  /// Starts a message, and drops any that was left incomplete.
  public MessageWriter begin(char type) {
    dropIncomplete();
    reserve(5).put((byte) type).putInt(0);
    return this;
  }

  private void dropIncomplete() {
    buffer.position(complete);
    attachedOpen = 0;
    while (!attached.isEmpty() && attached.getLast().position > complete) {
      attached.removeLast();
    }
  }

  /// Returns whether a message has begun and not ended.
  boolean isWithinMessage() {
    return buffer.position() > complete;
  }

  /// Returns a copy of the open message after its type and length.
  byte[] body() {
    return Arrays.copyOfRange(buffer.array(), complete + 5, buffer.position());
  }

  public void end() {
    buffer.putInt(complete + 1, (int) (buffer.position() - complete - 1 + attachedOpen));
    attachedComplete += attachedOpen;
    attachedOpen = 0;
    complete = buffer.position();
  }

  /// Returns the buffer, with space for this many more bytes.
  ByteBuffer reserve(long bytes) {
    if (buffer.remaining() < bytes) {
      long message = buffer.position() - complete + bytes;
      if (message > messageBytesMax) {
        throw TextSize.rowTooLarge(messageBytesMax);
      }
      // The slack after a large row holds the messages that end the reply.
      long slack =
          message > FLUSH_BYTES
              ? Math.clamp(buffer.position() / 8, FLUSH_BYTES / 2, 1 << 20)
              : Math.min(buffer.capacity(), FLUSH_BYTES);
      long capacity = buffer.position() + bytes + slack;
      (message > FLUSH_BYTES ? memory : essential).accept(capacity - buffer.capacity());
      buffer = ByteBuffer.allocate((int) capacity).put(buffer.flip());
    }
    return buffer;
  }

  public MessageWriter int8(int value) {
    reserve(1).put((byte) value);
    return this;
  }

  MessageWriter int16(int value) {
    reserve(2).putShort((short) value);
    return this;
  }

  public MessageWriter int32(int value) {
    reserve(4).putInt(value);
    return this;
  }

  public MessageWriter bytes(byte[] value) {
    reserve(value.length).put(value);
    return this;
  }

  /// Adds text and a zero byte, which the text itself therefore cannot contain.
  public MessageWriter string(String value) {
    return bytes(value.replace('\0', ' ').getBytes(encoding)).int8(0);
  }

  /// Converts a field from UTF-8 to the client's encoding.
  byte[] recoded(byte[] text) {
    return encoding.equals(UTF_8) ? text : CopyOptions.recode(text, text.length, UTF_8, encoding);
  }

  /// Adds a value with its length.
  void field(byte @Nullable [] value) {
    if (value == null) {
      int32(-1);
    } else {
      int32(value.length).bytes(value);
    }
  }

  /// Adds long [StreamedBytes] or one of the [LargeValues] with its length but without a copy, or
  /// else returns false. Its statement must stay at this row until [#flushIfFull].
  boolean attach(Object value, boolean hex) {
    int length = StreamedBytes.length(value);
    if (wholeMessages
        || length < LargeValues.BYTES_MIN
        || (value instanceof byte[] && LargeValues.BYTES_MAX == 0)
        || attachedOpen + 2L * length > 1 << 29) {
      return false;
    }
    if (hex) {
      int32(2 + 2 * length).int8('\\').int8('x');
    } else {
      int32(length);
    }
    attached.add(new Attached(buffer.position(), value, hex));
    attachedOpen += attached.getLast().size();
    return true;
  }

  /// Adds an error. `position` counts characters from 1, and is 0 if it is unknown.
  void error(String severity, SqlException error, int position) {
    String reason = error.reason();
    beginReport('E', severity, error.code(), reason);
    reportField('D', error.detail());
    reportField('H', error.hint());
    reportField('W', error.context());
    reportField('s', error.schema());
    reportField('t', error.table());
    reportField('c', error.column());
    reportField('d', error.dataType());
    reportField('n', error.constraint());
    if (position > 0) {
      int8('P').string(Integer.toString(position));
    }
    if (reason.equals(Portal.STALE)) {
      // pgJDBC recognizes this routine, and prepares the statement again.
      int8('R').string("RevalidateCachedQuery");
    }
    int8(0).end();
  }

  void notice(Notice notice) {
    beginReport('N', notice.level().name(), notice.code(), notice.message());
    reportField('H', notice.hint());
    reportField('D', notice.detail());
    int8(0).end();
  }

  private void beginReport(char type, String severity, String code, String message) {
    begin(type);
    reportField('S', severity);
    reportField('V', severity);
    reportField('C', code);
    if (message.length() > ERROR_CHARS_MAX && code.equals(SqlState.RAISE_EXCEPTION.code())) {
      int start = buffer.position();
      try {
        int8('M').string(message.substring(0, Math.min(message.length(), RAISED_CHARS_MAX)));
        return;
      } catch (SqlException _) {
        buffer.position(start); // The connection has no memory for it.
      }
    }
    reportField('M', message);
  }

  private void reportField(char code, @Nullable String text) {
    if (text != null) {
      int limit = code == 'M' ? ERROR_CHARS_MAX : ERROR_CHARS_MAX / 2;
      int8(code).string(text.substring(0, Math.min(text.length(), limit)));
    }
  }

  /// Sends the error that ends the connection.
  public void fatal(FatalException cause) throws IOException {
    try {
      if (!cause.discardsOutput) {
        flush();
      }
    } catch (FatalException _) {
      // The barrier holds the replies back.
    }
    barrier = () -> {};
    complete = 0;
    error("FATAL", cause.error, 0);
    flush();
  }

  /// Returns the size of all complete messages so far.
  public long position() {
    return flushed + complete + attachedComplete;
  }

  /// Drops the messages after a position, or returns false if some have been sent.
  public boolean rewind(long position) {
    if (position < flushed) {
      return false;
    }
    complete = (int) (position - flushed);
    return true;
  }

  /// Returns the stream to which messages are flushed.
  public OutputStream target() {
    return output;
  }

  private void send(Attached large) throws IOException {
    byte[] digits = new byte[large.hex ? 2 * FLUSH_BYTES : 0];
    for (int i = 0; i < StreamedBytes.pieces(large.value); i++) {
      byte[] piece = piece(large.value, i);
      for (int at = 0; at < piece.length; at += FLUSH_BYTES) {
        int count = Math.min(FLUSH_BYTES, piece.length - at);
        if (large.hex) {
          TextFormat.hex(piece, at, count, digits, 0);
          output.write(digits, 0, 2 * count);
        } else {
          output.write(piece, at, count);
        }
      }
    }
  }

  /// No error can follow half of a message, so a failure ends the connection.
  private static byte[] piece(Object value, int index) throws IOException {
    try {
      return StreamedBytes.piece(value, index);
    } catch (RuntimeException | OutOfMemoryError e) {
      System.getLogger(MessageWriter.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Cannot read a value that is being sent; closing the connection",
              e);
      throw new IOException(e);
    }
  }

  void flushIfFull() throws IOException {
    if (complete + attachedComplete >= FLUSH_BYTES) {
      flush();
    }
  }

  public void flush() throws IOException {
    if (complete > 0) {
      barrier.pass();
      dropIncomplete();
      int sent = 0;
      for (Attached each : attached) {
        output.write(buffer.array(), sent, each.position - sent);
        sent = each.position;
        send(each);
      }
      output.write(buffer.array(), sent, complete - sent);
      flushed += complete + attachedComplete;
      attached.clear();
      attachedComplete = 0;
      complete = 0;
      buffer.clear();
      if (buffer.capacity() > 4 * FLUSH_BYTES) {
        memory.accept((long) BUFFER_BYTES - buffer.capacity());
        buffer = ByteBuffer.allocate(BUFFER_BYTES);
      }
    }
  }
}
