package dev.varve.sql.function.number;

import dev.varve.sql.function.number.NumberTemplate.Code;
import dev.varve.sql.function.number.NumberTemplate.Part;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DecimalMath;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.Locale;

/// `to_number`. Each slot of the template takes one character, which counts if it is a digit or the
/// point. A separator or symbol that the input lacks is passed over.
final class NumberScanner {
  private final NumberTemplate template;
  private final String text;
  private final StringBuilder number = new StringBuilder();
  private int at;
  private char sign;
  private int digits;

  /// The number of digits read after the point, or -1 before it.
  private int fraction = -1;

  private NumberScanner(NumberTemplate template, String text) {
    this.template = template;
    this.text = text;
  }

  static BigDecimal scan(String text, NumberTemplate template, DecimalMath math) {
    if (template.has(Code.EXPONENT)) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "\"EEEE\" not supported for input");
    }
    NumberScanner scanner = new NumberScanner(template, text);
    for (Part part : template.parts) {
      if (scanner.at < text.length()) {
        scanner.read(part.code());
      }
    }
    BigDecimal value = NumberText.parseDecimal((scanner.sign == '-' ? "-" : "") + scanner.number);
    if (!template.has(Code.ROMAN) && value.signum() != 0) {
      int room = template.whole + template.shift;
      if (value.precision() - value.scale() > room) {
        throw Casts.outOfRange(SqlType.DECIMAL);
      }
    }
    return template.has(Code.SHIFT)
        ? value.multiply(math.power(BigDecimal.TEN, BigDecimal.valueOf(-template.shift)))
        : value;
  }

  private void read(Code code) {
    switch (code) {
      case NINE, ZERO, POINT -> {
        slot(code);
        at++;
      }
      case COMMA -> at += peek(0) == ',' && !template.has(Code.FILL) ? 1 : 0;
      case CURRENCY -> skipSymbols(1);
      case ORDINAL -> skipSymbols(template.has(Code.POINT) ? 0 : 2);
      case MINUS, PLUS, SIGN -> {
        if ((peek(0) == '-' && code != Code.PLUS) || (peek(0) == '+' && code != Code.MINUS)) {
          sign = text.charAt(at++);
        } else {
          skipSymbols(1);
        }
      }
      case ROMAN -> roman();
      case LITERAL -> at = text.offsetByCodePoints(at, 1);
      default -> {}
    }
  }

  private void slot(Code code) {
    at += peek(0) == ' ' ? 1 : 0;
    boolean bracket = peek(0) == '<' && template.has(Code.BRACKETS);
    if (sign == 0 && digits == 0 && code != Code.POINT && (isSign(peek(0)) || bracket)) {
      sign = bracket ? '-' : peek(0);
      at++;
    }
    char c = peek(0);
    boolean digit = c >= '0' && c <= '9';
    if (digit && fraction == template.fraction) {
      return;
    }
    boolean taken = digit || (c == '.' && fraction < 0 && template.has(Code.POINT));
    if (taken) {
      number.append(c);
      digits += digit ? 1 : 0;
      fraction += !digit || fraction >= 0 ? 1 : 0;
    }
    if (sign != 0 || digits == 0) {
      return;
    }
    if (template.has(Code.ANCHORED_SIGN)) {
      sign = taken && isSign(peek(1)) ? text.charAt(++at) : 0;
    } else if (template.has(Code.MINUS) || template.has(Code.PLUS) || template.has(Code.SIGN)) {
      sign = isSign(c) ? c : 0;
    }
  }

  /// Adds up the numerals, and accepts them if that sum is written the same way.
  private void roman() {
    while (Character.isWhitespace(peek(0))) {
      at++;
    }
    int[] values = {1, 5, 10, 50, 100, 500, 1000};
    int start = at;
    int sum = 0;
    for (int previous = 0, index;
        at - start < 15 && (index = "IVXLCDM".indexOf(Character.toUpperCase(peek(0)))) >= 0;
        at++) {
      sum += values[index] - (previous < values[index] ? 2 * previous : 0);
      previous = values[index];
    }
    String numerals = text.substring(start, at).toUpperCase(Locale.ROOT);
    if (sum < 1 || sum > 3999 || !NumberTemplate.roman(sum).equals(numerals)) {
      throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "invalid Roman numeral");
    }
    number.append(sum);
  }

  private void skipSymbols(int count) {
    for (int i = 0; i < count && at < text.length() && "0123456789.,+-".indexOf(peek(0)) < 0; i++) {
      at = text.offsetByCodePoints(at, 1);
    }
  }

  private static boolean isSign(char c) {
    return c == '-' || c == '+';
  }

  private char peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : 0;
  }
}
