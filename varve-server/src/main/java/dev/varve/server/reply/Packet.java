package dev.varve.server.reply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds a message between nodes, or a record of a transaction. Numbers are big-endian, and a byte
/// string follows its length, which is -1 for null.
public final class Packet {
  private ByteBuffer buffer = ByteBuffer.allocate(128);

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer =
          ByteBuffer.allocate(Math.max(2 * buffer.capacity(), buffer.position() + bytes + 64))
              .put(buffer.flip());
    }
    return buffer;
  }

  /// Appends one byte.
  public Packet code(int value) {
    reserve(1).put((byte) value);
    return this;
  }

  public Packet flag(boolean value) {
    return code(value ? 1 : 0);
  }

  public Packet integer(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  public Packet number(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  public Packet id(UUID id) {
    return number(id.getMostSignificantBits()).number(id.getLeastSignificantBits());
  }

  public Packet bytes(byte @Nullable [] value) {
    return value == null ? integer(-1) : slice(value, 0, value.length);
  }

  private Packet slice(byte[] value, int offset, int length) {
    reserve(Integer.BYTES + length).putInt(length).put(value, offset, length);
    return this;
  }

  public Packet text(String value) {
    return bytes(value.getBytes(UTF_8));
  }

  /// Appends a count, then each item through `writer`.
  public <T> Packet list(Collection<T> items, Consumer<T> writer) {
    integer(items.size());
    items.forEach(writer);
    return this;
  }

  /// Appends a reply with its RESP3 type.
  public Packet reply(Reply reply) {
    return switch (reply) {
      case Reply.Simple(String text) -> code('+').text(text);
      case Reply.Failure(String text) -> code('-').text(text);
      case Reply.Int(long value) -> code(':').number(value);
      case Reply.Bulk bulk -> code('$').slice(bulk.bytes(), bulk.offset(), bulk.length());
      case Reply.Decimal(String text) -> code(',').text(text);
      case Reply.Verbatim(String text) -> code('=').text(text);
      case Reply.Resp3 typed -> reply(typed.inResp2()); // Scripts never reply across nodes.
      case Reply.Raw(byte[] bytes) -> reply(Reply.bulk(bytes));
      case Reply.Null(boolean array) -> code('_').flag(array);
      case Reply.Array(List<Reply> items) -> code('*').list(items, this::reply);
      case Reply.MapOf(List<Reply> items) -> code('%').list(items, this::reply);
      case Reply.SetOf(List<Reply> items) -> code('~').list(items, this::reply);
      case Reply.Push(List<Reply> items) -> code('>').list(items, this::reply);
      case Reply.Sequence(List<Reply> items) -> code('&').list(items, this::reply);
    };
  }

  public int size() {
    return buffer.position();
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  /// Reads the fields of a packet in order.
  public static final class Reader {
    private final ByteBuffer buffer;

    public Reader(byte[] packet) {
      buffer = ByteBuffer.wrap(packet);
    }

    public boolean hasMore() {
      return buffer.hasRemaining();
    }

    public int code() {
      return buffer.get();
    }

    public boolean flag() {
      return code() != 0;
    }

    public int integer() {
      return buffer.getInt();
    }

    public long number() {
      return buffer.getLong();
    }

    public UUID id() {
      return new UUID(number(), number());
    }

    public byte @Nullable [] optionalBytes() {
      int length = integer();
      if (length < 0) {
        return null;
      }
      int start = buffer.position();
      buffer.position(start + length);
      return Arrays.copyOfRange(buffer.array(), start, start + length);
    }

    public byte[] bytes() {
      return requireNonNull(optionalBytes());
    }

    public String text() {
      return new String(bytes(), UTF_8);
    }

    public <T> List<T> list(Supplier<T> reader) {
      List<T> items = new ArrayList<>();
      for (int left = integer(); left > 0; left--) {
        items.add(reader.get());
      }
      return items;
    }

    public Reply reply() {
      return switch (code()) {
        case '+' -> new Reply.Simple(text());
        case '-' -> new Reply.Failure(text());
        case ':' -> Reply.of(number());
        case '$' -> Reply.bulk(bytes());
        case ',' -> new Reply.Decimal(text());
        case '=' -> new Reply.Verbatim(text());
        case '_' -> new Reply.Null(flag());
        case '*' -> new Reply.Array(list(this::reply));
        case '%' -> new Reply.MapOf(list(this::reply));
        case '~' -> new Reply.SetOf(list(this::reply));
        case '>' -> new Reply.Push(list(this::reply));
        case '&' -> new Reply.Sequence(list(this::reply));
        default -> throw new IllegalArgumentException("unknown type of reply");
      };
    }
  }
}
