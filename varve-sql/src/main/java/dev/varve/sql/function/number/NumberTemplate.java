package dev.varve.sql.function.number;

import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A template of `to_char` for numbers and of `to_number`, in PostgreSQL's notation. The locale is
/// always `C`: `D` is a point, `G` a comma and `L` a space.
public final class NumberTemplate {
  public static final int LENGTH_MAX = 10_000;

  /// A pattern. Where one spelling starts with another, the longer comes first.
  enum Code {
    NINE("9"),
    ZERO("0"),
    POINT(".", "D"),
    COMMA(",", "G"),
    CURRENCY("L"),
    EXPONENT("EEEE"),
    FILL("FM"),
    MINUS("MI"),
    PLUS("PL"),
    BRACKETS("PR"),
    ROMAN("RN"),
    SIGN("SG"),
    IGNORED("SP", "B", "C"),
    /// A sign next to the digits.
    ANCHORED_SIGN("S"),
    ORDINAL("TH"),
    SHIFT("V"),
    LITERAL;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> spellings;

    Code(String... spellings) {
      this.spellings = List.of(spellings);
    }
  }

  /// A pattern as it was spelled, or one character of literal text.
  record Part(Code code, String text) {
    boolean isLowerCase() {
      return Character.isLowerCase(text.charAt(0));
    }
  }

  final List<Part> parts = new ArrayList<>();

  /// The digits before the point, after it, and after `V`.
  int whole;

  int fraction;
  int shift;

  /// The index of the first `0` among the digits before the point, or -1.
  int firstZero = -1;

  /// The number of digits up to the last `0`.
  int zerosEnd;

  /// The number of digits before `S`, or -1 if it follows the point.
  private int beforeSign = -1;

  private final Set<Code> codes = EnumSet.noneOf(Code.class);

  NumberTemplate(String template) {
    if (template.length() > LENGTH_MAX) {
      throw Builtins.invalid("a template may have at most 10,000 characters");
    }
    boolean quoted = false;
    for (int at = 0; at < template.length(); ) {
      Part part = quoted ? null : pattern(template, at);
      if (part != null) {
        add(part);
        at += part.text.length();
      } else if (template.charAt(at) == '"') {
        quoted = !quoted;
        at++;
      } else {
        boolean escapes =
            template.charAt(at) == '\\'
                && (quoted ? at + 1 < template.length() : template.startsWith("\"", at + 1));
        int start = escapes ? at + 1 : at;
        at = template.offsetByCodePoints(start, 1);
        parts.add(new Part(Code.LITERAL, template.substring(start, at)));
      }
    }
    if (has(Code.ROMAN) && !EnumSet.of(Code.ROMAN, Code.FILL).containsAll(codes)) {
      throw error("\"RN\" is incompatible with other formats");
    }
  }

  private static @Nullable Part pattern(String template, int at) {
    for (Code code : Code.values()) {
      for (String spelling : code.spellings) {
        if (template.startsWith(spelling, at)
            || template.startsWith(spelling.toLowerCase(Locale.ROOT), at)) {
          return new Part(code, template.substring(at, at + spelling.length()));
        }
      }
    }
    return null;
  }

  private void add(Part part) {
    if (has(Code.EXPONENT)) {
      throw error("\"EEEE\" must be the last pattern used");
    }
    switch (part.code) {
      case NINE, ZERO -> {
        exclude(part, Code.BRACKETS);
        digit(part.code == Code.ZERO);
      }
      case POINT -> exclude(part, Code.POINT, Code.SHIFT);
      case SHIFT -> exclude(part, Code.POINT);
      case ROMAN -> exclude(part, Code.ROMAN);
      case MINUS, PLUS, SIGN -> exclude(part, Code.ANCHORED_SIGN);
      case BRACKETS -> exclude(part, Code.ANCHORED_SIGN, Code.MINUS, Code.PLUS, Code.SIGN);
      case ANCHORED_SIGN -> {
        exclude(part, Code.ANCHORED_SIGN, Code.MINUS, Code.PLUS, Code.SIGN, Code.BRACKETS);
        beforeSign = has(Code.POINT) ? -1 : whole;
      }
      case EXPONENT -> {
        exclude(part, Code.ANCHORED_SIGN, Code.MINUS, Code.PLUS, Code.SIGN, Code.BRACKETS);
        exclude(part, Code.FILL, Code.ROMAN, Code.SHIFT);
      }
      default -> {}
    }
    codes.add(part.code);
    parts.add(part);
  }

  private void digit(boolean zero) {
    if (!zero && has(Code.SHIFT)) {
      shift++;
    } else if (has(Code.POINT)) {
      fraction++;
    } else {
      firstZero = zero && firstZero < 0 ? whole : firstZero;
      whole++;
    }
    zerosEnd = zero ? whole + fraction : zerosEnd;
  }

  private void exclude(Part part, Code... earlier) {
    for (Code code : earlier) {
      if (has(code)) {
        throw error(
            "cannot use \"%s\" after \"%s\"".formatted(part.text, code.spellings.getFirst()));
      }
    }
  }

  private static SqlException error(String message) {
    return new SqlException(SqlState.SYNTAX_ERROR, message);
  }

  boolean has(Code code) {
    return codes.contains(code);
  }

  /// Returns whether `S` comes before the point, and whether digits lie in between if so required.
  boolean signLeads(boolean needsDigits) {
    return beforeSign >= 0 && (!needsDigits || beforeSign != whole + shift);
  }

  /// Returns the suffix of an ordinal number that ends in these digits.
  public static String ordinal(CharSequence digits, boolean lowerCase) {
    int length = digits.length();
    boolean teen = length > 1 && digits.charAt(length - 2) == '1';
    int last = digits.charAt(length - 1) - '0';
    if (last < 0 || last > 9) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION, "\"" + digits + "\" is not a number");
    }
    String suffix = teen || last == 0 || last > 3 ? "th" : List.of("st", "nd", "rd").get(last - 1);
    return lowerCase ? suffix : suffix.toUpperCase(Locale.ROOT);
  }

  /// Returns a number from 1 to 3999 in Roman numerals.
  public static String roman(int number) {
    StringBuilder text = new StringBuilder("M".repeat(number / 1000));
    for (int place = 2, unit = 100; place >= 0; place--, unit /= 10) {
      int digit = number / unit % 10;
      String one = "IXC".substring(place, place + 1);
      if (digit % 5 == 4) {
        text.append(one).append((digit == 4 ? "VLD" : "XCM").charAt(place));
      } else {
        text.append(digit >= 5 ? "VLD".substring(place, place + 1) : "").repeat(one, digit % 5);
      }
    }
    return text.toString();
  }
}
