package dev.varve.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// Converts values to PostgreSQL's text format.
final class TextFormat {
  private static final int LARGE_BYTES = 32 << 10;

  /// Measuring a string takes longer than encoding it, so only a huge one is measured first.
  private static final int MEASURED_CHARACTERS = 256 << 10;

  private static final byte[] DIGITS = "0123456789abcdef".getBytes(UTF_8);

  private TextFormat() {}

  /// Makes space for a large value's text, or throws, before that text is built.
  static void reserve(MessageWriter out, @Nullable Object value) {
    if (value instanceof String text
        ? text.length() > MEASURED_CHARACTERS
        : value instanceof StreamedBytes || Values.size(value) > LARGE_BYTES) {
      var _ = out.reserve(Integer.BYTES + TextSize.of(value));
    }
  }

  static byte[] encode(Object value, SqlType type, TypeContext context) {
    if (value instanceof byte[] bytes && !context.escapesBytes()) {
      return hex(bytes);
    }
    return (value instanceof String text ? text : Values.output(value, type, context))
        .getBytes(UTF_8);
  }

  private static byte[] hex(byte[] bytes) {
    byte[] text = new byte[2 + 2 * bytes.length];
    text[0] = '\\';
    text[1] = 'x';
    hex(bytes, 0, bytes.length, text, 2);
    return text;
  }

  /// Writes two digits for each of `count` bytes.
  static void hex(byte[] bytes, int from, int count, byte[] text, int at) {
    for (int i = 0; i < count; i++) {
      text[at + 2 * i] = DIGITS[(bytes[from + i] >> 4) & 15];
      text[at + 2 * i + 1] = DIGITS[bytes[from + i] & 15];
    }
  }
}
