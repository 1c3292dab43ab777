package dev.varve.sql.type.vector;

import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlType;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Reads and writes the text of a vector, such as `[1,-2.5,3e-05]`.
///
/// Plain decimal numbers are converted in place. Every other element goes to [NumberText], so the
/// results and the errors are those of `real`.
final class VectorText {
  private static final Pattern DECIMAL =
      Pattern.compile("\\s*[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?\\s*");

  /// Digits beyond this mantissa change the value by less than a double's precision.
  private static final long MANTISSA_MAX = 100_000_000_000_000_000L;

  private static final int POWER_MAX = 60;

  /// The powers of ten from the negated [#POWER_MAX] on.
  private static final double[] POWERS = new double[2 * POWER_MAX + 1];

  /// The bits of a double that a float lacks, and their value halfway between two floats.
  private static final long EXTRA_BITS = (1L << 29) - 1;

  private static final long HALFWAY = 1L << 28;

  /// More than the error of a conversion, in units of a double's last place.
  private static final long ERROR_MAX = 16;

  static {
    for (int i = 0; i < POWERS.length; i++) {
      POWERS[i] = Double.parseDouble("1e" + (i - POWER_MAX));
    }
  }

  private final String list;

  /// One byte for each character of the list.
  private final byte[] text;

  private int position = 1;

  private VectorText(String list) {
    this.list = list;
    byte[] bytes = list.getBytes(StandardCharsets.ISO_8859_1);
    if (bytes.length != list.length()) {
      // The encoder has replaced a surrogate pair with one byte.
      bytes = new byte[list.length()];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) Math.min(list.charAt(i), 0xff);
      }
    }
    text = bytes;
  }

  /// Parses a list that starts with `[` and ends with `]`.
  static float[] parse(String list) {
    VectorText reader = new VectorText(list);
    float[] vector = VectorType.allocate(reader.count());
    for (int i = 0; i < vector.length; i++) {
      vector[i] = reader.next();
    }
    return vector;
  }

  private int count() {
    int commas = 0;
    for (byte character : text) {
      commas += (((character ^ ',') & 0xff) - 1) >>> 31;
    }
    return commas == 0 && list.substring(1, text.length - 1).isBlank() ? 0 : commas + 1;
  }

  /// Reads an element and its separator. The closing bracket ends every loop.
  private float next() {
    byte[] text = this.text;
    int at = position;
    while (text[at] == ' ') {
      at++;
    }
    boolean negative = text[at] == '-';
    at += negative ? 1 : 0;
    int first = at;
    long mantissa = 0;
    int power = 0;
    for (; isDigit(text[at]) && mantissa < MANTISSA_MAX; at++) {
      mantissa = 10 * mantissa + (text[at] - '0');
    }
    if (at == first) {
      return general();
    }
    if (text[at] == '.') {
      for (at++; isDigit(text[at]); at++) {
        if (mantissa < MANTISSA_MAX) {
          mantissa = 10 * mantissa + (text[at] - '0');
          power--;
        }
      }
    }
    if (text[at] == 'e' || text[at] == 'E') {
      int sign = text[++at] == '-' ? -1 : 1;
      at += text[at] == '-' || text[at] == '+' ? 1 : 0;
      if (!isDigit(text[at])) {
        return general();
      }
      int exponent = 0;
      for (; isDigit(text[at]) && exponent <= POWER_MAX; at++) {
        exponent = 10 * exponent + (text[at] - '0');
      }
      power += sign * exponent;
    }
    if ((text[at] != ',' && at != text.length - 1) || Math.abs(power) > POWER_MAX) {
      return general();
    }
    double size = mantissa * POWERS[POWER_MAX + power];
    if (!roundsSafely(size) && mantissa != 0) {
      return general();
    }
    position = at + 1;
    return (float) (negative ? -size : size) + 0f;
  }

  private static boolean isDigit(byte character) {
    return character >= '0' && character <= '9';
  }

  /// Returns whether a slightly inexact double rounds to the same float as the exact number.
  private static boolean roundsSafely(double size) {
    return size >= Float.MIN_NORMAL
        && size <= Float.MAX_VALUE
        && Math.abs((Double.doubleToRawLongBits(size) & EXTRA_BITS) - HALFWAY) > ERROR_MAX;
  }

  private float general() {
    int comma = list.indexOf(',', position);
    int end = comma < 0 ? text.length - 1 : comma;
    String number = list.substring(position, end);
    position = end + 1;
    // As in pgvector, an element that is too small for a float is zero.
    return DECIMAL.matcher(number).matches() && Float.parseFloat(number) == 0
        ? 0
        : VectorType.element((float) NumberText.parseFloat(number, SqlType.REAL));
  }

  static String format(float[] vector) {
    StringBuilder out = new StringBuilder(8 * vector.length).append('[');
    for (int i = 0; i < vector.length; i++) {
      float element = vector[i];
      out.append(i == 0 ? "" : ",");
      if (Float.compare(element, (int) element) == 0 && Math.abs(element) < 1e6f) {
        out.append((int) element);
      } else {
        out.append(NumberText.ofFloat(element, true, 1));
      }
    }
    return out.append(']').toString();
  }
}
