package dev.varve.mcap.sparkplug;

import com.google.protobuf.ByteString;
import dev.varve.mcap.message.DecodeException;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntFunction;

/// Gives the bits and bytes of a metric the meaning of its data type.
final class DataTypes {
  static final int BOOLEAN = 11;

  private static final int INT8 = 1;
  private static final int INT16 = 2;
  private static final int INT32 = 3;
  private static final int INT64 = 4;
  private static final int UINT8 = 5;
  private static final int UINT16 = 6;
  private static final int UINT32 = 7;
  private static final int UINT64 = 8;

  /// The arrays of integers follow it, in the order of their elements' types.
  private static final int INT8_ARRAY = 22;

  private static final int UINT64_ARRAY = 29;
  private static final int FLOAT_ARRAY = 30;
  private static final int DOUBLE_ARRAY = 31;
  private static final int BOOLEAN_ARRAY = 32;
  private static final int STRING_ARRAY = 33;
  private static final int DATE_TIME_ARRAY = 34;

  private DataTypes() {}

  /// Returns whether the type can change what a value means.
  static boolean isAmbiguous(Object value) {
    // The smallest negative number is the byte 0x80.
    return value instanceof ByteString || (value instanceof Long bits && (bits < 0 || bits > 127));
  }

  static Object convert(Object value, int type) throws DecodeException {
    return switch (value) {
      case Long bits -> integer(bits, type);
      case ByteString bytes when type >= INT8_ARRAY && type <= DATE_TIME_ARRAY ->
          array(bytes, type);
      case ByteString bytes -> bytes.toByteArray();
      default -> value;
    };
  }

  private static Object integer(long bits, int type) {
    return switch (type) {
      case INT8 -> (long) (byte) bits;
      case INT16 -> (long) (short) bits;
      case INT32 -> (long) (int) bits;
      case UINT8 -> bits & 0xff;
      case UINT16 -> bits & 0xffff;
      case UINT32 -> bits & 0xffff_ffffL;
      case UINT64 -> new BigDecimal(Long.toUnsignedString(bits));
      default -> bits;
    };
  }

  private static ArrayValue array(ByteString bytes, int type) throws DecodeException {
    ByteBuffer in = bytes.asReadOnlyByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
    return switch (type) {
      case FLOAT_ARRAY -> of(SqlType.REAL, count(in, 4), i -> (double) in.getFloat(4 * i));
      case DOUBLE_ARRAY -> of(SqlType.DOUBLE, count(in, 8), i -> in.getDouble(8 * i));
      case BOOLEAN_ARRAY -> booleans(in);
      case STRING_ARRAY -> strings(bytes.toStringUtf8());
      case DATE_TIME_ARRAY -> integers(in, INT64);
      case UINT64_ARRAY ->
          of(SqlType.DECIMAL, count(in, 8), i -> Values.of(integer(in.getLong(8 * i), UINT64)));
      default -> integers(in, type - INT8_ARRAY + INT8);
    };
  }

  private static ArrayValue integers(ByteBuffer in, int type) throws DecodeException {
    int width = 1 << ((type - INT8) % 4);
    return of(
        SqlType.BIGINT,
        count(in, width),
        i ->
            integer(
                switch (width) {
                  case 1 -> in.get(i);
                  case 2 -> in.getShort(2 * i);
                  case 4 -> in.getInt(4 * i);
                  default -> in.getLong(8 * i);
                },
                type));
  }

  /// A count precedes the bits, of which each byte's highest is the first.
  private static ArrayValue booleans(ByteBuffer in) throws DecodeException {
    int count = in.limit() < 4 ? -1 : in.getInt(0);
    if (count < 0 || Math.ceilDiv(count, 8) > in.limit() - 4) {
      throw new DecodeException("an array of booleans is shorter than its count");
    }
    return of(SqlType.BOOLEAN, count, i -> (in.get(4 + i / 8) & (0x80 >> (i % 8))) != 0);
  }

  private static ArrayValue strings(String all) {
    String[] parts = all.split("\0", -1);
    int count = parts[parts.length - 1].isEmpty() ? parts.length - 1 : parts.length;
    return of(SqlType.TEXT, count, i -> parts[i]);
  }

  private static int count(ByteBuffer in, int width) throws DecodeException {
    if (in.limit() % width != 0) {
      throw new DecodeException("an array ends within an element");
    }
    return in.limit() / width;
  }

  /// Returns about how much of the heap [#convert] takes for a value.
  static long heldBytes(Object value, int type) {
    if (!(value instanceof ByteString bytes) || type < INT8_ARRAY || type > DATE_TIME_ARRAY) {
      return 0;
    }
    int width =
        switch (type) {
          case FLOAT_ARRAY -> 4;
          case DOUBLE_ARRAY, DATE_TIME_ARRAY -> 8;
          case BOOLEAN_ARRAY, STRING_ARRAY -> 1;
          default -> 1 << ((type - INT8_ARRAY) % 4);
        };
    return (type == BOOLEAN_ARRAY ? 32L : 8L) * bytes.size() / width;
  }

  private static ArrayValue of(SqlType type, int count, IntFunction<Object> element) {
    Object[] elements = new Object[count];
    Arrays.setAll(elements, element);
    return ArrayValue.of(type, elements);
  }
}
