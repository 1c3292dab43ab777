package dev.varve.cli.sql;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A way of writing typed values in a file.
public enum Notation {
  BOOLEAN("(?i)true|false"),
  POINT(
      "-?(?:0|[1-9]\\d*|[1-9]\\d{0,2}(?:[,'’\\u00a0\\u2009\\u202f]\\d{3})+|[1-9]\\d{0,2}(?:"
          + " \\d{3})+|[1-9]\\d?(?:,\\d\\d)+,\\d{3}|(?=\\.\\d))(?:\\.\\d+(?:[eE][+-]?\\d{1,3})?|[eE][+-]\\d{1,3})?"),
  COMMA(
      "-?(?:0|[1-9]\\d*|[1-9]\\d{0,2}(?:[.'’\\u00a0\\u2009\\u202f]\\d{3})+|[1-9]\\d{0,2}(?:"
          + " \\d{3})+)(?:,\\d+(?:[eE][+-]?\\d{1,3})?|[eE][+-]\\d{1,3})?"),
  YMD("(?<y>\\d{4})[-/](?<m>\\d\\d?)[-/](?<d>\\d\\d?)" + Notation.CLOCK),
  DMY("(?<d>\\d\\d?)[-/.](?<m>\\d\\d?)[-/.](?<y>\\d{4}|\\d\\d)" + Notation.CLOCK),
  MDY("(?<m>\\d\\d?)[-/.](?<d>\\d\\d?)[-/.](?<y>\\d{4}|\\d\\d)" + Notation.CLOCK),
  SHORT_YMD("(?<y>\\d\\d)-(?<m>\\d\\d)-(?<d>\\d\\d)" + Notation.CLOCK),
  TIME(
      "(?<hour>[01]?\\d|2[0-3])(?<rest>:[0-5]\\d(?::[0-5]\\d(?:\\.\\d{1,6}0{0,3})?)?)(?:["
          + " \\u202f]?(?<half>[AP]M|[ap]m))?"),
  UUID("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private static final String CLOCK =
      "(?:[ T](?<hour>\\d\\d?)(?<rest>:\\d\\d(?::\\d\\d(?:\\.\\d{1,6}0{0,3})?)?)"
          + " ?(?:(?<half>[AP]M)|(?<zone>Z|UTC|[+-]\\d\\d(?::?\\d\\d)?))?)?";
  static final int UUID_LENGTH = 36;

  private static final int LENGTH_MAX = 200;
  private static final Pattern SHORT_DATE =
      Pattern.compile("\\d\\d?[-/.]\\d\\d?[-/.]\\d\\d(?!\\d)");
  private static final Pattern USUAL_SHORT_DATE =
      Pattern.compile("\\d\\d?/\\d\\d?/|\\d\\d([-.])\\d\\d\\1");

  private static final Pattern NAMED_SHORT_DATE =
      Pattern.compile("(?:\\d\\d?[ -][A-Za-z]+[ -]|[A-Za-z]+\\.? \\d\\d?, )\\d\\d\\b");
  private static final List<Pattern> NAMED_MONTHS =
      List.of(
          Pattern.compile("(?<d>\\d\\d?)[ -](?<m>[A-Za-z]{3,9})[ -](?<y>\\d{4}|\\d\\d)\\b"),
          Pattern.compile("(?<m>[A-Za-z]{3,9})\\.? (?<d>\\d\\d?),? (?<y>\\d{4}|(?<=, )\\d\\d)\\b"));

  private final Pattern pattern;

  Notation(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  boolean isNumber() {
    return this == POINT || this == COMMA;
  }

  boolean isDate() {
    return this == YMD || this == DMY || this == MDY || this == SHORT_YMD;
  }

  /// Returns the value of `--dates` or `--decimal` that selects this notation.
  public String option() {
    return this == SHORT_YMD ? "ymd" : name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether the text starts with a numeric date whose year has two digits.
  static boolean hasShortYear(String text) {
    return digitsAt(text, 0) <= 2 && SHORT_DATE.matcher(text).lookingAt();
  }

  /// Returns whether the text starts with a date in any notation whose year has two digits.
  boolean lacksCentury(String text) {
    return this == YMD
        ? !(text.length() > 4
                && Character.isDigit(text.charAt(2))
                && Character.isDigit(text.charAt(0)))
            && NAMED_SHORT_DATE.matcher(text).lookingAt()
        : isDate() && hasShortYear(text);
  }

  /// Returns whether any notation reads this text.
  static boolean isTyped(String text) {
    for (Notation notation : values()) {
      if (notation.parse(text, TwoDigitYears.USUAL_FIRST) != null) {
        return true;
      }
    }
    return false;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /// Returns the number of consecutive digits from a position on.
  static int digitsAt(String text, int from) {
    int end = from;
    while (end < text.length() && isDigit(text.charAt(end))) {
      end++;
    }
    return end - from;
  }

  /// Returns the value, or null if the text is not in this notation.
  ///
  /// @param firstYear the earliest year that two digits can mean
  @Nullable Object parse(String text, int firstYear) {
    if (text.isEmpty() || text.length() > LENGTH_MAX || !mayMatch(text)) {
      return null;
    }
    Object usual = isNumber() ? plainNumber(text) : this == YMD ? IsoTimes.parse(text) : null;
    return usual != null ? usual : parseByPattern(text, firstYear);
  }

  /// Rules out most texts of other notations without the pattern.
  private boolean mayMatch(String text) {
    int digits = digitsAt(text, 0);
    return switch (this) {
      case BOOLEAN -> digits == 0 && text.length() <= "false".length();
      case POINT, COMMA -> mayBeNumber(text);
      case YMD ->
          digits == 4
              ? isAt(text, digits, "-/")
              : digits == 0
                  ? hasMonthAt(text, 0)
                  : digits <= 2 && isAt(text, digits, " -") && hasMonthAt(text, digits + 1);
      case DMY, MDY, SHORT_YMD -> (digits == 1 || digits == 2) && isAt(text, digits, "-/.");
      case TIME -> (digits == 1 || digits == 2) && isAt(text, digits, ":");
      case UUID -> text.length() == UUID_LENGTH;
    };
  }

  private static boolean isAt(String text, int at, String choices) {
    return at < text.length() && choices.indexOf(text.charAt(at)) >= 0;
  }

  private static boolean hasMonthAt(String text, int at) {
    for (Month month : Month.values()) {
      if (text.regionMatches(true, at, month.name(), 0, 3)) {
        return true;
      }
    }
    return false;
  }

  /// After the first digits, the only letter is an exponent's, and the other notation's decimal
  /// separator must start a group.
  private boolean mayBeNumber(String text) {
    int start = text.charAt(0) == '-' ? 1 : 0;
    int at = start + digitsAt(text, start);
    if (at == start) {
      return !Character.isLetter(text.charAt(0));
    }
    char next = at < text.length() ? text.charAt(at) : ' ';
    if (next == (this == POINT ? ',' : '.')) {
      return at - start <= 3 && digitsAt(text, at + 1) <= 3 && text.length() > at + 3;
    }
    return next == 'e' || next == 'E' || !Character.isLetter(next);
  }

  /// Reads a number of up to 18 digits without groups or an exponent, and otherwise returns null.
  private @Nullable Object plainNumber(String text) {
    int start = text.charAt(0) == '-' ? 1 : 0;
    int whole = digitsAt(text, start);
    int end = start + whole;
    int scale =
        end < text.length() && text.charAt(end) == (this == POINT ? '.' : ',')
            ? digitsAt(text, end + 1)
            : 0;
    if (whole == 0
        || whole + scale > 18
        || (whole > 1 && text.charAt(start) == '0')
        || text.length() != (scale == 0 ? end : end + 1 + scale)) {
      return null;
    }
    long unscaled = 0;
    for (int i = start; i < text.length(); i++) {
      unscaled = i == end ? unscaled : 10 * unscaled + text.charAt(i) - '0';
    }
    unscaled = start == 0 ? unscaled : -unscaled;
    return scale == 0 ? (Object) unscaled : BigDecimal.valueOf(unscaled, scale);
  }

  /// Defines the results of [#parse], which takes shortcuts.
  @Nullable Object parseByPattern(String typed, int firstYear) {
    String text = this == YMD ? numberMonth(typed, firstYear) : isNumber() ? toAscii(typed) : typed;
    Matcher match = pattern.matcher(text);
    if (!match.matches()) {
      return null;
    }
    try {
      return switch (this) {
        case BOOLEAN -> Casts.convert(text, SqlType.BOOLEAN);
        case POINT, COMMA -> number(text, this == POINT ? '.' : ',');
        case YMD, DMY, MDY, SHORT_YMD -> mayBeDate(text) ? date(match, firstYear) : null;
        case TIME -> time(match);
        case UUID -> Casts.convert(text, SqlType.UUID);
      };
    } catch (SqlException _) {
      return null;
    }
  }

  /// Replaces the Unicode minus sign, and full-width digits and separators.
  static String toAscii(String text) {
    String ascii = text.replace('−', '-');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= '，' && c <= '９') {
        ascii = ascii.replace(c, (char) (c - '０' + '0'));
      }
    }
    return ascii;
  }

  /// Rewrites a leading `31 Jan 2026` or `January 31, 2026` as `2026-1-31`.
  private static String numberMonth(String text, int firstYear) {
    for (Pattern form : NAMED_MONTHS) {
      Matcher date = form.matcher(text);
      if (date.lookingAt()) {
        for (Month month : Month.values()) {
          if (month.name().startsWith(date.group("m").toUpperCase(Locale.ROOT))) {
            return date.replaceFirst(
                TwoDigitYears.expand(date.group("y"), firstYear)
                    + "-"
                    + month.getValue()
                    + "-${d}");
          }
        }
      }
    }
    return text;
  }

  private static Object number(String text, char separator) {
    StringBuilder plain = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == separator || c == '-' || Character.isLetterOrDigit(c)) {
        plain.append(c == separator ? '.' : c);
      }
    }
    BigDecimal number = new BigDecimal(plain.toString());
    return number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE
        ? (Object) number.longValue()
        : Decimals.bounded(number);
  }

  /// `1.2.10` is a version and `1-2-10` a part number, but `01.02.10` and `1/2/10` are dates.
  private static boolean mayBeDate(String text) {
    return !hasShortYear(text) || USUAL_SHORT_DATE.matcher(text).lookingAt();
  }

  /// Returns the hour of the day, or -1 if it contradicts AM.
  private static int hour(Matcher match) {
    int hour = Integer.parseInt(match.group("hour"));
    if (match.group("half") == null) {
      return hour;
    }
    boolean afternoon = match.group("half").equalsIgnoreCase("PM");
    return hour > (afternoon ? 23 : 12) ? -1 : hour % 12 + (afternoon ? 12 : 0);
  }

  private static @Nullable Object time(Matcher match) {
    int hour = hour(match);
    return hour < 0 ? null : Casts.convert(hour + match.group("rest"), SqlType.TIME);
  }

  private static @Nullable Object date(Matcher match, int firstYear) {
    String day =
        TwoDigitYears.expand(match.group("y"), firstYear)
            + "-"
            + match.group("m")
            + "-"
            + match.group("d");
    if (match.group("hour") == null) {
      return Casts.convert(day, SqlType.DATE);
    }
    int hour = hour(match);
    if (hour < 0) {
      return null;
    }
    String zone = Objects.requireNonNullElse(match.group("zone"), "");
    return Casts.convert(
        day + " " + hour + match.group("rest") + zone,
        zone.isEmpty() ? SqlType.TIMESTAMP : SqlType.TIMESTAMPTZ);
  }
}
