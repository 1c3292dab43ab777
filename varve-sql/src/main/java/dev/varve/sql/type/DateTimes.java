package dev.varve.sql.type;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Conversions of dates and timestamps: years 1 to 9999, microsecond precision, in UTC.
public final class DateTimes {
  public static final long MICROS_PER_DAY = 86_400_000_000L;

  private static final long MIN_SECOND = LocalDate.of(1, 1, 1).toEpochDay() * 86_400;
  private static final long END_SECOND = LocalDate.of(10_000, 1, 1).toEpochDay() * 86_400;
  private static final String CLOCK = "(\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:\\.(\\d{1,9}))?)?";
  private static final Pattern TIME = Pattern.compile(CLOCK);
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(\\d{4})-(\\d\\d?)-(\\d\\d?)(?:[ T]" + CLOCK + " ?(Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)?)?");

  private DateTimes() {}

  /// Returns the microseconds since 1970 of a date or timestamp.
  public static long micros(Object value) {
    if (value instanceof LocalDateTime t) {
      return checked(t.toEpochSecond(ZoneOffset.UTC)) * 1_000_000
          + t.toLocalTime().toNanoOfDay() / 1000 % 1_000_000;
    }
    if (value instanceof Instant t) {
      return checked(t.getEpochSecond()) * 1_000_000 + t.getNano() / 1000;
    }
    return checked(((LocalDate) value).toEpochDay() * 86_400) * 1_000_000;
  }

  /// Returns the timestamp this many microseconds after 1970.
  public static LocalDateTime timestamp(long micros) {
    return LocalDateTime.ofEpochSecond(
        checked(Math.floorDiv(micros, 1_000_000)),
        Math.floorMod(micros, 1_000_000) * 1000,
        ZoneOffset.UTC);
  }

  /// Returns a value of a date or timestamp type.
  public static Object of(long micros, SqlType type) {
    return type.kind() == SqlType.Kind.DATE
        ? timestamp(micros).toLocalDate()
        : type.fromLong(micros);
  }

  private static long checked(long second) {
    if (second < MIN_SECOND || second >= END_SECOND) {
      throw new SqlException(
          SqlState.DATETIME_FIELD_OVERFLOW,
          "date out of range: the year must be between 1 and 9999");
    }
    return second;
  }

  /// Parses ISO 8601 text. A timestamp with an offset is converted to UTC.
  static Object parse(String text, SqlType type) {
    boolean timeOnly = type.kind() == SqlType.Kind.TIME;
    Matcher m = (timeOnly ? TIME : TIMESTAMP).matcher(text.strip());
    if (!m.matches()) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          "invalid input for type "
              + type
              + ": "
              + Values.describe(text)
              + "; expected "
              + (timeOnly ? "HH:MM:SS" : "YYYY-MM-DD [HH:MM:SS]"));
    }
    try {
      if (timeOnly) {
        return time(m, 1);
      }
      LocalDateTime local =
          LocalDate.of(number(m, 1), number(m, 2), number(m, 3)).atTime(time(m, 4));
      boolean shifted = m.group(8) != null && type.kind() != SqlType.Kind.DATE;
      return of(micros(shifted ? local.atZone(ZoneId.of(m.group(8))).toInstant() : local), type);
    } catch (DateTimeException e) {
      throw new SqlException(
          SqlState.DATETIME_FIELD_OVERFLOW,
          "date/time field out of range: " + Values.describe(text),
          e);
    }
  }

  private static LocalTime time(Matcher m, int first) {
    String fraction = m.group(first + 3);
    int micros = fraction == null ? 0 : Integer.parseInt(fraction + "00000", 0, 6, 10);
    return LocalTime.of(
        number(m, first), number(m, first + 1), number(m, first + 2), micros * 1000);
  }

  private static int number(Matcher m, int group) {
    return m.start(group) < 0 ? 0 : Integer.parseInt(m.group(group));
  }

  static String clockText(long micros) {
    long seconds = Math.abs(micros / 1_000_000);
    long fraction = Math.abs(micros % 1_000_000);
    String text =
        (micros < 0 ? "-" : "")
            + pad(seconds / 3600)
            + ":"
            + pad(seconds / 60 % 60)
            + ":"
            + pad(seconds % 60);
    return fraction == 0
        ? text
        : text + BigDecimal.valueOf(fraction, 6).stripTrailingZeros().toPlainString().substring(1);
  }

  private static String pad(long value) {
    return (value < 10 ? "0" : "") + value;
  }
}
