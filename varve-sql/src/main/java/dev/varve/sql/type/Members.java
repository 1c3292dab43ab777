package dev.varve.sql.type;

import dev.varve.kv.KeyWriter;
import dev.varve.kv.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Operations on the elements of an array or the fields of a row, any of which can be null.
public final class Members {
  /// The version byte that starts the stored form of an array or a row.
  public static final int VERSION = 1;

  private static final int VARCHAR_OID = 1043;

  private Members() {}

  /// Compares two members. Null equals null and exceeds every value.
  static int compare(@Nullable Object a, @Nullable Object b) {
    return a == null || b == null ? Boolean.compare(a == null, b == null) : Values.compare(a, b);
  }

  static List<@Nullable Object> hashKeys(@Nullable Object[] members) {
    List<@Nullable Object> keys = new ArrayList<>(members.length + 2);
    for (Object member : members) {
      keys.add(member == null ? null : Values.hashKey(member));
    }
    return keys;
  }

  static long memoryBytes(@Nullable Object[] members) {
    long bytes = 64 + 4L * members.length;
    for (Object member : members) {
      bytes += Values.memoryBytes(member);
    }
    return bytes;
  }

  static void writeKey(KeyWriter key, SqlType type, @Nullable Object member) {
    key.writeByte(member == null ? 2 : 1);
    if (member != null) {
      type.definition().writeKey(key, member);
    }
  }

  /// Appends the stored form: the length plus one, or 0 for null, and then the value.
  public static void store(ByteArrayOutputStream out, SqlType type, @Nullable Object member) {
    if (member == null) {
      out.write(0);
    } else {
      byte[] bytes = type.definition().toBytes(member);
      storeCount(out, bytes.length + 1);
      out.writeBytes(bytes);
      checkSize(out.size());
    }
  }

  /// Reverses [#store]. Without a type, it skips the member.
  public static @Nullable Object load(ByteBuffer in, @Nullable SqlType type) {
    int length = loadCount(in) - 1;
    if (length < 0) {
      return null;
    }
    int offset = in.position();
    in.position(offset + length);
    return type == null
        ? null
        : type.definition().fromBytes(in.array(), in.arrayOffset() + offset, length);
  }

  /// Appends an unsigned number in groups of seven bits, the lowest first.
  static void storeCount(ByteArrayOutputStream out, int count) {
    Varints.put(out::write, Integer.toUnsignedLong(count));
  }

  static int loadCount(ByteBuffer in) {
    return (int) Varints.get(in);
  }

  /// Wraps a stored array or row, and checks its version.
  public static ByteBuffer open(byte[] bytes, int offset, int length) {
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
    int version = in.get();
    if (version != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "expected value format " + VERSION + ", found " + version);
    }
    return in;
  }

  /// Appends PostgreSQL's binary form: the length, or -1 for null, and then the value.
  public static void send(
      ByteArrayOutputStream out, SqlType type, @Nullable Object member, TypeContext context) {
    if (member == null) {
      sendInt(out, -1);
    } else {
      byte[] bytes = type.definition().send(member, type, context);
      sendInt(out, bytes.length);
      out.writeBytes(bytes);
    }
  }

  public static void sendInt(ByteArrayOutputStream out, int value) {
    for (int shift = 24; shift >= 0; shift -= 8) {
      out.write(value >> shift);
    }
  }

  /// Reverses [#send].
  public static @Nullable Object receive(ByteBuffer in, SqlType type, TypeContext context) {
    int length = in.getInt();
    if (length == -1) {
      return null;
    }
    DataType.expect(length >= 0 && length <= in.remaining());
    ByteBuffer part = in.slice(in.position(), length);
    in.position(in.position() + length);
    Object value = type.definition().receive(part, context);
    DataType.expect(!part.hasRemaining());
    return value;
  }

  /// Rejects members that a client has sent as a type whose bytes would be misread. Types with one
  /// binary form pass for each other, such as `varchar` for `text`.
  static void checkSent(int oid, SqlType expected) {
    SqlType sent = oid == VARCHAR_OID ? SqlType.TEXT : Types.find(oid);
    if (sent != null && !binaryForm(sent).equals(binaryForm(expected))) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "the binary value has a member of type " + sent + ", not " + expected);
    }
  }

  /// Names the meaning of a type's bytes. Lengths are checked when they are read.
  private static String binaryForm(SqlType type) {
    if (type.isInteger() || type.definition() instanceof ObjectIdType) {
      return "integer";
    }
    return switch (type.kind()) {
      case TIMESTAMP, TIMESTAMPTZ -> "timestamp";
      case BOOLEAN, DECIMAL, REAL, DOUBLE, DATE, TIME, INTERVAL, UUID, POINT -> type.kind().name();
      default -> type.definition() instanceof MoneyType ? "money" : "bytes";
    };
  }

  /// Converts a member, and checks its domain even if it is null.
  static @Nullable Object convert(
      @Nullable Object member, SqlType from, SqlType to, boolean explicit, TypeContext context) {
    WorkMeter.spend(WorkMeter.ITEM + WorkMeter.steps(member));
    return member == null
        ? Casts.assign(null, to, context)
        : Casts.convert(member, from, to, explicit, context);
  }

  static void checkSize(long size) {
    if (size > SqlType.VALUE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "the value exceeds the limit of 64 MiB");
    }
  }

  /// Returns the depth of a type that contains types of the given depth.
  static int nested(int depth) {
    if (depth >= SqlType.NESTING_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "arrays and rows may be nested at most " + SqlType.NESTING_MAX + " levels deep");
    }
    return depth + 1;
  }

  public static boolean isSpace(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }
}
