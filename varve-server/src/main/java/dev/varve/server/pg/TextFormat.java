package dev.varve.server.pg;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.sql.TextSize;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Converts values to PostgreSQL's text format.
final class TextFormat {
  private static final int LARGE_BYTES = 32 << 10;

  private TextFormat() {}

  /// Makes space for a large value's text, or throws, before that text is built.
  static void reserve(MessageWriter out, @Nullable Object value) {
    if (Values.size(value) > LARGE_BYTES) {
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
    for (int i = 0; i < bytes.length; i++) {
      text[2 + 2 * i] = (byte) HexFormat.of().toHighHexDigit(bytes[i]);
      text[3 + 2 * i] = (byte) HexFormat.of().toLowHexDigit(bytes[i]);
    }
    return text;
  }
}
