package dev.varve.sql.type;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A span of months, days and microseconds. In comparisons a month is 30 days and a day 24 hours.
public record Interval(int months, int days, long micros) {
  private static final long DAY = DateTimes.MICROS_PER_DAY;
  private static final Pattern PART =
      Pattern.compile(
          "\\s*([+-]?)(?:(\\d{1,10}):([0-5]?\\d)(?::([0-5]?\\d(?:\\.\\d{1,9})?))?|(\\d{1,19}(?:\\.\\d{0,9})?|\\.\\d{1,9})\\s*([a-z]+|$))");

  /// Parses forms such as `1 day 02:00:00`, `5m`, `2 weeks ago` and `P1DT2H`.
  public static Interval parse(String text) {
    String rest = text.strip().toLowerCase(Locale.ROOT);
    boolean ago = rest.endsWith(" ago");
    if (ago) {
      rest = rest.substring(0, rest.length() - 4);
    } else if (rest.startsWith("p")) {
      String[] halves = rest.substring(1).split("t", 2);
      rest = halves[0].replace("m", "mon") + (halves.length > 1 ? halves[1] : "");
    }
    Interval sum = new Interval(0, 0, 0);
    Matcher part = PART.matcher(rest);
    do {
      if (!part.lookingAt()) {
        throw invalid(text);
      }
      Interval value =
          part.group(2) != null
              ? clock(part)
              : unit(part.group(6), text).times(new BigDecimal(part.group(5)));
      sum = sum.plus(part.group(1).equals("-") != ago ? value.negate() : value);
    } while (part.region(part.end(), rest.length()).regionStart() < rest.length());
    return sum;
  }

  private static Interval clock(Matcher part) {
    long seconds = Long.parseLong(part.group(2)) * 3600 + Long.parseLong(part.group(3)) * 60;
    return new Interval(0, 0, 1_000_000)
        .times(
            new BigDecimal(Objects.requireNonNullElse(part.group(4), "0"))
                .add(BigDecimal.valueOf(seconds)));
  }

  private static Interval unit(String unit, String text) {
    return switch (unit.length() > 2 && unit.endsWith("s")
        ? unit.substring(0, unit.length() - 1)
        : unit) {
      case "us", "microsecond" -> new Interval(0, 0, 1);
      case "ms", "millisecond" -> new Interval(0, 0, 1000);
      case "", "s", "sec", "second" -> new Interval(0, 0, 1_000_000);
      case "m", "min", "minute" -> new Interval(0, 0, 60_000_000);
      case "h", "hr", "hour" -> new Interval(0, 0, 3_600_000_000L);
      case "d", "day" -> new Interval(0, 1, 0);
      case "w", "week" -> new Interval(0, 7, 0);
      case "mon", "month" -> new Interval(1, 0, 0);
      case "quarter" -> new Interval(3, 0, 0);
      case "y", "yr", "year" -> new Interval(12, 0, 0);
      default -> throw invalid(text);
    };
  }

  private static SqlException invalid(String text) {
    return new SqlException(
        SqlState.INVALID_DATETIME_FORMAT,
        "invalid input for type interval: " + Values.describe(text));
  }

  private static SqlException overflow(ArithmeticException cause) {
    return new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "interval out of range", cause);
  }

  /// Adds field by field.
  public Interval plus(Interval other) {
    try {
      return new Interval(
          Math.addExact(months, other.months),
          Math.addExact(days, other.days),
          Math.addExact(micros, other.micros));
    } catch (ArithmeticException e) {
      throw overflow(e);
    }
  }

  /// Negates every field.
  public Interval negate() {
    try {
      return new Interval(
          Math.negateExact(months), Math.negateExact(days), Math.negateExact(micros));
    } catch (ArithmeticException e) {
      throw overflow(e);
    }
  }

  /// Multiplies. Fractions of months and days carry into the next smaller field.
  public Interval times(BigDecimal factor) {
    BigDecimal m = factor.multiply(BigDecimal.valueOf(months)).setScale(20, RoundingMode.HALF_UP);
    BigDecimal d =
        factor
            .multiply(BigDecimal.valueOf(days))
            .add(carry(m, 30))
            .setScale(16, RoundingMode.HALF_UP);
    BigDecimal u = factor.multiply(BigDecimal.valueOf(micros)).add(carry(d, DAY));
    try {
      return new Interval(
          m.toBigInteger().intValueExact(),
          d.toBigInteger().intValueExact(),
          u.setScale(0, RoundingMode.HALF_UP).longValueExact());
    } catch (ArithmeticException e) {
      throw overflow(e);
    }
  }

  private static BigDecimal carry(BigDecimal value, long units) {
    return value.remainder(BigDecimal.ONE).multiply(BigDecimal.valueOf(units));
  }

  /// Returns the length in whole days, rounded down.
  public long wholeDays() {
    return months * 30L + days + Math.floorDiv(micros, DAY);
  }

  /// Returns the microseconds left after [#wholeDays].
  public long microsOfDay() {
    return Math.floorMod(micros, DAY);
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(" ");
    append(text, months / 12, "year");
    append(text, months % 12, "mon");
    append(text, days, "day");
    if (micros != 0 || text.length() == 0) {
      text.add(DateTimes.clockText(micros));
    }
    return text.toString();
  }

  private static void append(StringJoiner text, int count, String unit) {
    if (count != 0) {
      text.add(count + " " + unit + (count == 1 ? "" : "s"));
    }
  }
}
