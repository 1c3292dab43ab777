package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The hexadecimal and escaped text forms of `bytea`.
public final class ByteText {
  /// The value of each ASCII character as a hexadecimal digit, or -1.
  private static final byte[] DIGITS = new byte[128];

  static {
    for (int c = 0; c < DIGITS.length; c++) {
      DIGITS[c] = (byte) Character.digit(c, 16);
    }
  }

  private ByteText() {}

  /// Reads either input form. Text with a backslash that starts no escape stands for its own bytes.
  static byte[] parse(String text) {
    if (text.startsWith("\\x")) {
      return fromHex(text, 2);
    }
    byte[] bytes = fromEscaped(text);
    if (bytes == null) {
      Strict.reject(SqlState.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type bytea");
    }
    return bytes != null ? bytes : text.getBytes(UTF_8);
  }

  /// Reads pairs of hexadecimal digits, between which white space is allowed.
  public static byte[] fromHex(String text, int start) {
    byte[] bytes = new byte[(text.length() - start) / 2];
    int count = 0;
    for (int at = start, end = text.length(); at < end; at++) {
      char c = text.charAt(at);
      if (c > ' ' || " \t\n\r".indexOf(c) < 0) {
        char next = ++at < end ? text.charAt(at) : ' ';
        int value = (c | next) < DIGITS.length ? (DIGITS[c] << 4) | DIGITS[next] : -1;
        if (value < 0) {
          throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "invalid hexadecimal data: " + Values.describe(text));
        }
        bytes[count++] = (byte) value;
      }
    }
    return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
  }

  /// Resolves doubled backslashes and octal escapes, or returns null for any other backslash.
  public static byte @Nullable [] fromEscaped(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    int count = 0;
    for (int at = 0; at < bytes.length; at++) {
      int value = bytes[at];
      if (value == '\\'
          && digit(bytes, at + 1, 3)
          && digit(bytes, at + 2, 7)
          && digit(bytes, at + 3, 7)) {
        value = (bytes[at + 1] & 7) << 6 | (bytes[at + 2] & 7) << 3 | (bytes[at + 3] & 7);
        at += 3;
      } else if (value == '\\' && (++at == bytes.length || bytes[at] != '\\')) {
        return null;
      }
      bytes[count++] = (byte) value;
    }
    return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
  }

  private static boolean digit(byte[] bytes, int at, int max) {
    return at < bytes.length && bytes[at] >= '0' && bytes[at] <= '0' + max;
  }

  /// Writes zero and the bytes above 127 as octal escapes.
  ///
  /// @param controls whether ASCII's control characters are escaped too
  public static String toEscaped(byte[] bytes, boolean controls) {
    StringBuilder text = new StringBuilder(bytes.length);
    for (byte b : bytes) {
      if (b <= 0 || (controls && (b < ' ' || b == 127))) {
        text.append('\\').append(b >> 6 & 3).append(b >> 3 & 7).append(b & 7);
      } else {
        text.repeat(b, b == '\\' ? 2 : 1);
      }
    }
    return text.toString();
  }
}
