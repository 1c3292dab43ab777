package dev.varve.cli.input;

import java.util.Arrays;

/// Reads a cell as a number, however it is written, in order to recognize sums. The loader's exact
/// conversion does not use it. One instance is reused for many cells.
final class Amount {
  /// A cell has one value for a decimal point, and one for a decimal comma.
  static final int MARKS = 2;

  private static final int LENGTH_MAX = 40;
  private static final double[] POWERS = new double[LENGTH_MAX + 1];

  static {
    Arrays.setAll(POWERS, i -> Math.pow(10, -i));
  }

  private double digits;
  private double scale;
  private int afterPoint;
  private int afterComma;

  /// Returns whether the text is a number, with any sign, currency, percent sign and separators.
  boolean read(String text) {
    if (text.length() > LENGTH_MAX) {
      return false;
    }
    double number = 0;
    int count = 0;
    int point = -1;
    int comma = -1;
    boolean repeats = false;
    boolean negative = false;
    scale = 1;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= '0' && c <= '9') {
        number = number * 10 + (c - '0');
        count++;
      } else if (c == '.') {
        repeats |= point >= 0;
        point = count;
      } else if (c == ',') {
        repeats |= comma >= 0;
        comma = count;
      } else if (c == '-' || c == '−' || c == '(') {
        if (count > 0 && i < text.length() - 1) {
          return false;
        }
        negative = true;
      } else if ((c == 'e' || c == 'E') && count > 0 && readExponent(text.substring(i + 1))) {
        break;
      } else if (!isDecoration(c)) {
        return false;
      }
    }
    digits = negative ? -number : number;
    afterPoint = point < 0 ? 0 : count - point;
    afterComma = comma < 0 ? 0 : count - comma;
    // This excludes dates such as 31.01.2026.
    return count > 0 && (!repeats || Math.abs(afterPoint - afterComma) == 3);
  }

  private boolean readExponent(String text) {
    int start = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
    int length = text.length() - start;
    if (length < 1 || length > 2 || !text.chars().skip(start).allMatch(c -> c >= '0' && c <= '9')) {
      return false;
    }
    scale = Math.pow(10, Integer.parseInt(text));
    return true;
  }

  private static boolean isDecoration(char c) {
    return !Character.isLetter(c)
        && (" \u00a0\u202f'’+%)".indexOf(c) >= 0
            || Character.getType(c) == Character.CURRENCY_SYMBOL);
  }

  /// Returns the value of the last number, for the decimal point (0) or comma (1).
  double value(int mark) {
    return digits * unit(mark);
  }

  /// Returns the value of a 1 in the last digit of the last number.
  double unit(int mark) {
    return scale * POWERS[mark == 0 ? afterPoint : afterComma];
  }

  /// Returns a number's digits without leading and trailing zeros.
  static String significant(String text) {
    return text.replaceAll("[eE].*|\\D", "").replaceAll("^0+|0+$", "");
  }
}
