package dev.varve.lua.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts between numbers and text as C's `strtod` and `printf` do.
public final class Numerals {
  private static final int DIGITS = 14;
  private static final int EXACT_DIGITS = 15;
  private static final Pattern DECIMAL =
      Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)(e[+-]?\\d++)?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile("0x(\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(p[+-]?\\d++)?");

  private Numerals() {}

  public static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  /// Returns the number in a range of bytes, which may have spaces around it, or null.
  public static @Nullable Double parse(byte[] text, int from, int to) {
    int start = from;
    int end = to;
    while (start < end && isSpace(text[start])) {
      start++;
    }
    while (start < end && isSpace(text[end - 1])) {
      end--;
    }
    boolean negative = start < end && text[start] == '-';
    start += negative || (start < end && text[start] == '+') ? 1 : 0;
    long whole = 0;
    int at = start;
    while (at < end && at - start < EXACT_DIGITS && text[at] >= '0' && text[at] <= '9') {
      whole = 10 * whole + (text[at++] - '0');
    }
    if (at == end && at > start) {
      return negative ? -(double) whole : (double) whole;
    }
    Double magnitude =
        parseUnsigned(new String(text, start, end - start, ISO_8859_1).toLowerCase(Locale.ROOT));
    return magnitude == null || !negative ? magnitude : Double.valueOf(-magnitude);
  }

  private static @Nullable Double parseUnsigned(String text) {
    if (DECIMAL.matcher(text).matches()) {
      return Double.valueOf(text);
    } else if (HEXADECIMAL.matcher(text).matches()) {
      return Double.valueOf(text.contains("p") ? text : text + "p0");
    }
    return switch (text) {
      case "inf", "infinity" -> Double.POSITIVE_INFINITY;
      case "nan" -> Double.NaN;
      default -> null;
    };
  }

  /// Formats a number as `tostring` does.
  public static String format(double number) {
    return format(number, DIGITS);
  }

  /// Formats a number like `%.{digits}g`.
  public static String format(double number, int digits) {
    long whole = (long) number;
    if (whole == number && whole != 0 && digits >= DIGITS && Math.abs(number) < 1e14) {
      return Long.toString(whole);
    }
    return (isNegative(number) ? "-" : "") + magnitude(number, 'g', digits, false);
  }

  /// Returns the sign bit, which zero and NaN have too.
  public static boolean isNegative(double number) {
    return Double.doubleToRawLongBits(number) < 0;
  }

  /// Formats a number without its sign for the conversion `e`, `f` or `g`.
  ///
  /// @param alternate the flag `#`, which keeps the point and trailing zeros
  public static String magnitude(double number, char conversion, int precision, boolean alternate) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : "inf";
    }
    BigDecimal exact = new BigDecimal(Math.abs(number));
    if (conversion == 'f') {
      return fixed(exact, precision, alternate);
    }
    boolean general = conversion == 'g';
    int digits = general ? Math.max(precision, 1) : precision + 1;
    BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    int exponent = number == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
    boolean plain = general && exponent >= -4 && exponent < digits;
    BigDecimal mantissa = plain ? rounded : rounded.scaleByPowerOfTen(-exponent);
    String text =
        general && !alternate
            ? mantissa.stripTrailingZeros().toPlainString()
            : fixed(mantissa, digits - 1 - (plain ? exponent : 0), alternate);
    int size = Math.abs(exponent);
    return plain ? text : text + (exponent < 0 ? "e-" : "e+") + (size < 10 ? "0" : "") + size;
  }

  private static String fixed(BigDecimal number, int decimals, boolean point) {
    return number.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString()
        + (point && decimals == 0 ? "." : "");
  }
}
