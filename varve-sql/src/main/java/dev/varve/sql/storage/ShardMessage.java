package dev.varve.sql.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds a message between the coordinator and a shard. Numbers are big-endian, and a byte string
/// follows its length, which is -1 for null.
final class ShardMessage {
  // Requests to a data shard. Each continues with the coordinator's generation and a transaction.
  static final int RUN = 1;
  static final int POLL = 2;
  static final int DECIDE = 3;

  // Requests to the coordinator.
  static final int RESOLVE = 4;
  static final int ALIVE = 5;
  static final int HOLD = 6;
  static final int RELEASE = 7;

  // The steps of `RUN`. A step with a result is the last one.
  static final int SNAPSHOT = 1;
  static final int OPEN = 2;
  static final int CALL = 3;
  static final int MOVE = 4;
  static final int SETTLE = 5;
  static final int CLOSE = 6;
  static final int UNDO = 7;
  static final int CHECK = 8;
  static final int VALIDATE = 9;
  static final int PREPARE = 10;
  static final int COMMIT = 11;
  static final int END = 12;
  static final int ADVANCE = 13;

  // The first byte of a reply to `RUN` or `POLL`.
  static final int DONE = 1;
  static final int FAILED = 2;
  static final int RESTART = 3;
  static final int WORKING = 4;
  static final int LOST = 5;

  // The state of a branch, which follows `DONE`, `FAILED` and `RESTART`.
  static final int LIVE = 1;
  static final int CHANGED = 2;
  static final int DEPENDS = 4;
  static final int DEFERRED = 8;
  static final int LARGE = 16;
  static final int STALE = 32;
  static final int LOCKS = 64;
  static final int UNSETTLED = 128;

  // The replies to `RESOLVE`.
  static final int COMMITTED = 1;
  static final int ABORTED = 2;
  static final int UNDECIDED = 3;

  static final byte[] EMPTY = {};

  private ByteBuffer buffer = ByteBuffer.allocate(64);

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer =
          ByteBuffer.allocate(Math.max(2 * buffer.capacity(), buffer.position() + bytes + 64))
              .put(buffer.flip());
    }
    return buffer;
  }

  ShardMessage code(int value) {
    reserve(1).put((byte) value);
    return this;
  }

  ShardMessage flag(boolean value) {
    return code(value ? 1 : 0);
  }

  ShardMessage integer(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  ShardMessage number(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  ShardMessage raw(byte[] value) {
    reserve(value.length).put(value);
    return this;
  }

  ShardMessage bytes(byte @Nullable [] value) {
    return value == null ? integer(-1) : integer(value.length).raw(value);
  }

  ShardMessage text(@Nullable String value) {
    return bytes(value == null ? null : value.getBytes(UTF_8));
  }

  ShardMessage time(Instant value) {
    return number(value.getEpochSecond()).integer(value.getNano());
  }

  ShardMessage error(SqlException e) {
    text(e.state().name()).text(e.reason()).text(e.code()).text(e.context());
    text(e.detail()).text(e.hint()).text(e.column()).text(e.constraint());
    return text(e.schema()).text(e.table()).text(e.dataType());
  }

  ShardMessage notice(Notice notice) {
    text(notice.level().name()).text(notice.state().name()).text(notice.message());
    return text(notice.detail()).text(notice.hint()).text(notice.code());
  }

  int size() {
    return buffer.position();
  }

  byte[] toBytes() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  /// Reads the fields of a message in order.
  static final class Reader {
    private final ByteBuffer buffer;

    Reader(byte[] message) {
      buffer = ByteBuffer.wrap(message);
    }

    boolean hasMore() {
      return buffer.hasRemaining();
    }

    int code() {
      return buffer.get();
    }

    boolean flag() {
      return code() != 0;
    }

    int integer() {
      return buffer.getInt();
    }

    long number() {
      return buffer.getLong();
    }

    byte @Nullable [] optionalBytes() {
      int length = integer();
      if (length < 0) {
        return null;
      }
      int start = buffer.position();
      buffer.position(start + length);
      return Arrays.copyOfRange(buffer.array(), start, start + length);
    }

    byte[] bytes() {
      return requireNonNull(optionalBytes());
    }

    @Nullable String optionalText() {
      byte[] value = optionalBytes();
      return value == null ? null : new String(value, UTF_8);
    }

    String text() {
      return requireNonNull(optionalText());
    }

    Instant time() {
      return Instant.ofEpochSecond(number(), integer());
    }

    /// Returns the state of a name, which a newer release may have added.
    private SqlState state() {
      String name = text();
      return Arrays.stream(SqlState.values())
          .filter(state -> state.name().equals(name))
          .findFirst()
          .orElse(SqlState.INTERNAL_ERROR);
    }

    SqlException error() {
      SqlException e = new SqlException(state(), text()).withCode(text());
      optional(e::within);
      optional(e::withDetail);
      optional(e::withHint);
      optional(e::withColumn);
      optional(e::withConstraint);
      String schema = optionalText();
      return e.withTable(schema, optionalText()).withDataType(schema, optionalText());
    }

    private void optional(Consumer<String> field) {
      String value = optionalText();
      if (value != null) {
        field.accept(value);
      }
    }

    Notice notice() {
      return new Notice(
          Notice.Level.valueOf(text()), state(), text(), optionalText(), optionalText(), text());
    }
  }
}
