package dev.varve.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats numbers as Redis does.
public final class Numbers {
  public static final String NOT_INTEGER = "value is not an integer or out of range";
  public static final String NOT_FLOAT = "value is not a valid float";

  private static final int FLOAT_BYTES_MAX = 5 << 10;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++\\.?+\\d*+|\\.\\d++)(e[+-]?\\d++)?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile("[+-]?0x([\\da-f]++\\.?+[\\da-f]*+|\\.[\\da-f]++)(p[+-]?\\d++)?");
  private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?");

  private Numbers() {}

  /// Returns whether `text` is a 64-bit integer with no plus sign, space or leading zero.
  public static boolean isLong(byte[] text) {
    int start = text.length > 0 && text[0] == '-' ? 1 : 0;
    int digits = text.length - start;
    if (digits < 1 || digits > 19 || (text[start] == '0' && text.length > 1)) {
      return false;
    }
    for (int i = start; i < text.length; i++) {
      if (text[i] < '0' || text[i] > '9') {
        return false;
      }
    }
    return digits < 19 || (wrappedValue(text) < 0) == (start == 1);
  }

  private static long wrappedValue(byte[] text) {
    boolean negative = text[0] == '-';
    long value = 0;
    for (int i = negative ? 1 : 0; i < text.length; i++) {
      value = value * 10 + (text[i] - '0');
    }
    return negative ? -value : value;
  }

  /// Parses an integer or fails with `message`.
  public static long parseLong(byte[] text, String message) {
    if (!isLong(text)) {
      throw CommandException.error(message);
    }
    return wrappedValue(text);
  }

  /// Parses a double or fails with `message`. NaN, overflow and underflow are rejected.
  public static double parseDouble(byte[] bytes, String message) {
    if (isLong(bytes)) {
      return (double) wrappedValue(bytes);
    }
    double simple = parseShort(bytes);
    if (!Double.isNaN(simple)) {
      return simple;
    }
    if (bytes.length > FLOAT_BYTES_MAX) {
      throw CommandException.error(message);
    }
    String text = new String(bytes, ISO_8859_1).toLowerCase(Locale.ROOT);
    Matcher number = (text.contains("x") ? HEXADECIMAL : DECIMAL).matcher(text);
    if (number.matches()) {
      boolean needsExponent = text.contains("x") && number.group(2) == null;
      double value = Double.parseDouble(needsExponent ? text + "p0" : text);
      if (Double.isFinite(value) && (value != 0 || number.group(1).matches("[0.]*"))) {
        return value;
      }
    } else if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    throw CommandException.error(message);
  }

  /// Parses up to 15 digits with an optional point, or returns NaN. The digits and the power of ten
  /// are exact as doubles, so their quotient is correctly rounded.
  private static double parseShort(byte[] text) {
    boolean negative = text.length > 0 && text[0] == '-';
    long value = 0;
    long scale = 0;
    int digits = 0;
    for (int i = negative ? 1 : 0; i < text.length; i++) {
      if (text[i] == '.' && scale == 0) {
        scale = 1;
      } else if (text[i] >= '0' && text[i] <= '9' && ++digits <= 15) {
        value = 10 * value + (text[i] - '0');
        scale *= 10;
      } else {
        return Double.NaN;
      }
    }
    double magnitude = digits == 0 ? Double.NaN : (double) value / (double) Math.max(1, scale);
    return negative ? -magnitude : magnitude;
  }

  /// Like [#parseDouble], but skips leading white space and reads empty text as 0.
  public static double parseLeniently(byte[] bytes, String message) {
    return bytes.length == 0
        ? 0
        : parseDouble(new String(bytes, ISO_8859_1).stripLeading().getBytes(ISO_8859_1), message);
  }

  public static byte[] bytes(long value) {
    return Long.toString(value).getBytes(ISO_8859_1);
  }

  /// Returns the shortest text that parses back to `value`.
  public static String format(double value) {
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == Math.rint(value) && Math.abs(value) <= 0x1p62) {
      return Double.compare(value, -0.0) == 0 ? "-0" : Long.toString((long) value);
    }
    BigDecimal decimal = BigDecimal.valueOf(value).stripTrailingZeros();
    int scale = decimal.scale();
    int exponent = decimal.precision() - scale - 1;
    if (scale <= 0 ? scale > -8 : (scale < 7 || Math.abs(exponent) < 4)) {
      return decimal.toPlainString();
    }
    return decimal.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e" : "e+")
        + exponent;
  }

  /// Returns a double reply.
  public static Reply reply(double value) {
    return new Reply.Decimal(format(value));
  }
}
