package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Binary forms of values.
public final class ValueCodec {
  private static final List<SqlType> TYPES =
      Arrays.stream(SqlType.Kind.values()).map(SqlType::of).toList();

  private ValueCodec() {}

  /// Writes a value with a type tag. For temporary files only: tags may change between releases.
  @SuppressWarnings("EnumOrdinal")
  public static void write(DataOutput out, @Nullable Object value) throws IOException {
    SqlType type = Values.typeOf(value);
    out.writeByte(type.kind().ordinal());
    if (value == null) {
      return;
    }
    switch (type.layout()) {
      case LONG -> out.writeLong(type.toLong(value));
      case DOUBLE -> out.writeDouble((Double) value);
      case OBJECT -> {
        byte[] bytes = toBytes(value);
        out.writeInt(bytes.length);
        out.write(bytes);
      }
    }
  }

  /// Reads a value that [#write] wrote.
  public static @Nullable Object read(DataInput in) throws IOException {
    SqlType type = TYPES.get(in.readByte());
    if (type.kind() == SqlType.Kind.NULL) {
      return null;
    }
    return switch (type.layout()) {
      case LONG -> type.fromLong(in.readLong());
      case DOUBLE -> in.readDouble();
      case OBJECT -> {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        yield fromBytes(type, bytes, 0, bytes.length);
      }
    };
  }

  /// Returns the stored form of a value with the object layout.
  public static byte[] toBytes(Object value) {
    return switch (value) {
      case String text -> utf8(text);
      case byte[] bytes -> bytes;
      case Json json -> utf8(json.text());
      case BigDecimal d -> {
        byte[] digits = d.unscaledValue().toByteArray();
        yield buffer(2 + digits.length).putShort((short) d.scale()).put(digits).array();
      }
      case Interval i -> buffer(16).putInt(i.months()).putInt(i.days()).putLong(i.micros()).array();
      case UUID id ->
          buffer(16)
              .putLong(id.getMostSignificantBits())
              .putLong(id.getLeastSignificantBits())
              .array();
      case Point p -> buffer(24).putDouble(p.x()).putDouble(p.y()).putDouble(p.z()).array();
      case float[] vector -> {
        byte[] bytes = new byte[4 * vector.length];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
        yield bytes;
      }
      default -> throw new IllegalArgumentException(value.getClass().getName());
    };
  }

  /// Reverses [#toBytes].
  public static Object fromBytes(SqlType type, byte[] bytes, int offset, int length) {
    if (type.kind() == SqlType.Kind.TEXT) {
      return new String(bytes, offset, length, UTF_8);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    return switch (type.kind()) {
      case JSON -> new Json(new String(bytes, offset, length, UTF_8));
      case DECIMAL -> new BigDecimal(new BigInteger(bytes, offset + 2, length - 2), in.getShort());
      case INTERVAL -> new Interval(in.getInt(), in.getInt(), in.getLong());
      case UUID -> new UUID(in.getLong(), in.getLong());
      case POINT -> new Point(in.getDouble(), in.getDouble(), in.getDouble());
      case VECTOR -> {
        float[] vector = new float[length / 4];
        in.asFloatBuffer().get(vector);
        yield vector;
      }
      default -> Arrays.copyOfRange(bytes, offset, offset + length);
    };
  }

  /// Encodes text, rejecting an unpaired surrogate, which the JDK would replace with `?`.
  private static byte[] utf8(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))
          && Character.isBmpCodePoint(text.codePointAt(i++))) {
        throw new SqlException(
            SqlState.CHARACTER_NOT_IN_REPERTOIRE, "text contains an unpaired surrogate");
      }
    }
    return text.getBytes(UTF_8);
  }

  private static ByteBuffer buffer(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
  }
}
