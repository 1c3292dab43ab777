package dev.varve.sql.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Varints;
import dev.varve.sql.type.Json;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/// How a message spells a value. The codes are stored in [templates][Template].
public enum Form {
  INT8(1, 1),
  INT16(2, 2),
  INT32(3, 4),
  INT64(4, 8),
  FLOAT32(5, 4),
  FLOAT64(6, 8),
  /// Unsigned LEB128.
  VARINT(7, 0),
  UTF8(8, 0),
  BYTES(9, 0),
  /// No bytes, for an element that the template itself has.
  SKIP(10, 0),
  /// Bytes of any length.
  WHOLE(11, 0),
  /// A number with as few digits as possible, but at least a given number after the point.
  DIGITS(12, 0),
  /// A string, boolean or array as compact JSON.
  JSON(13, 0),
  /// Likewise, with a space after each comma and colon.
  SPACED_JSON(14, 0);

  private static final List<Form> ALL = List.of(values());
  static final int SCALE_MAX = 40;

  final int code;

  /// The number of bytes, or 0 if that varies.
  public final int width;

  Form(int code, int width) {
    this.code = code;
    this.width = width;
  }

  static Form of(int code) {
    return ALL.get(code - 1);
  }

  /// Returns whether the message states a value's length elsewhere, so that it must not change.
  boolean isSized() {
    return code <= SKIP.code;
  }

  /// Returns the bits of a number. It may be the text of an element of a JSON array.
  long bits(Object value) {
    return switch (this) {
      case FLOAT32 ->
          Float.floatToIntBits(
              value instanceof Number number
                  ? number.floatValue()
                  : Float.parseFloat((String) value));
      case FLOAT64 ->
          Double.doubleToLongBits(
              value instanceof Number number
                  ? number.doubleValue()
                  : Double.parseDouble((String) value));
      default ->
          value instanceof Boolean flag
              ? (flag ? 1 : 0)
              : value instanceof Number number
                  ? number.longValue()
                  : new BigInteger((String) value).longValue();
    };
  }

  byte byteOf(long bits, int index, boolean bigEndian) {
    return (byte) (bits >>> (8 * (bigEndian ? width - 1 - index : index)));
  }

  /// Spells one value, in little-endian order.
  ByteBuffer encode(Object value, int scale) {
    return switch (this) {
      case BYTES, WHOLE -> ByteRange.view(value instanceof LongArray array ? array.bytes() : value);
      case SKIP -> ByteBuffer.allocate(0);
      case VARINT -> Varints.put(ByteBuffer.allocate(10), bits(value)).flip();
      case UTF8 -> utf8((String) value);
      case DIGITS -> {
        BigDecimal number = new BigDecimal(value.toString()).stripTrailingZeros();
        yield utf8(
            number.setScale(Math.max(number.scale(), Math.min(scale, SCALE_MAX))).toPlainString());
      }
      case JSON -> utf8(Json.of(value).text());
      case SPACED_JSON -> utf8(Json.of(value).text().replace(",", ", ").replace("\":", "\": "));
      default ->
          ByteBuffer.allocate(Long.BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putLong(0, bits(value))
              .limit(width);
    };
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
