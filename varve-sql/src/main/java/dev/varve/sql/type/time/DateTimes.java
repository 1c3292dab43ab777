package dev.varve.sql.type.time;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;

/// The ranges of dates and times, and conversions between their boxed and unboxed forms.
///
/// A timestamp is unboxed as microseconds since 1970, with the largest and smallest `long` as the
/// infinities. Boxed, the infinities are the `MAX` and `MIN` of each `java.time` class, and
/// `24:00:00` is `LocalTime.MAX`, as in PostgreSQL's JDBC driver.
public final class DateTimes {
  public static final long MICROS_PER_DAY = 86_400_000_000L;
  public static final long INFINITY = Long.MAX_VALUE;
  public static final long MINUS_INFINITY = Long.MIN_VALUE;

  /// The Julian day of 1 January 1970. Julian day 0, 24 November 4714 BC, is the first date.
  public static final long JULIAN_1970 = 2_440_588;

  private static final long DATE_END = LocalDate.of(5_874_898, 1, 1).toEpochDay();

  /// Nine days before a `long` overflows, so that any zone's offset can be added.
  private static final long TIMESTAMP_END = LocalDate.of(294_247, 1, 1).toEpochDay();

  private DateTimes() {}

  /// Returns whether an unboxed timestamp is not an infinity.
  public static boolean isFinite(long micros) {
    return micros != INFINITY && micros != MINUS_INFINITY;
  }

  /// Returns whether a date is not an infinity.
  public static boolean isFinite(LocalDate date) {
    return !date.equals(LocalDate.MAX) && !date.equals(LocalDate.MIN);
  }

  /// Returns the microseconds since 1970 of a date or timestamp, without regard to any zone.
  public static long micros(Object value) {
    if (value instanceof LocalDateTime t) {
      long second = t.toEpochSecond(ZoneOffset.UTC);
      return holds(second)
          ? second * 1_000_000 + t.toLocalTime().toNanoOfDay() / 1000 % 1_000_000
          : infinity(t.equals(LocalDateTime.MAX), t.equals(LocalDateTime.MIN));
    }
    if (value instanceof Instant t) {
      return holds(t.getEpochSecond())
          ? t.getEpochSecond() * 1_000_000 + t.getNano() / 1000
          : infinity(t.equals(Instant.MAX), t.equals(Instant.MIN));
    }
    long day = ((LocalDate) value).toEpochDay();
    return holds(day * 86_400)
        ? day * MICROS_PER_DAY
        : infinity(value.equals(LocalDate.MAX), value.equals(LocalDate.MIN));
  }

  /// Like [#micros], for an application's timestamp. Its nanoseconds are rounded, as pgJDBC does.
  public static long roundedMicros(Object value) {
    long micros = micros(value);
    boolean up =
        isFinite(micros) && ((Temporal) value).get(ChronoField.NANO_OF_SECOND) % 1000 >= 500;
    return up ? checked(micros + 1) : micros;
  }

  /// Like [#roundedMicros], for a time of day.
  public static long roundedMicrosOfDay(LocalTime time) {
    return (time.toNanoOfDay() + 500) / 1000;
  }

  /// Returns whether a time is certain to need neither rounding nor a range check.
  public static boolean isExact(LocalDateTime time) {
    return time.toLocalTime().toNanoOfDay() % 1000 == 0
        && time.getYear() > 0
        && time.getYear() < 10_000;
  }

  private static boolean holds(long second) {
    return second >= -JULIAN_1970 * 86_400 && second < TIMESTAMP_END * 86_400;
  }

  private static long infinity(boolean positive, boolean negative) {
    if (!positive && !negative) {
      throw outOfRange("timestamp");
    }
    return positive ? INFINITY : MINUS_INFINITY;
  }

  /// Returns the microseconds if they are a finite timestamp.
  public static long checked(long micros) {
    if (micros < -JULIAN_1970 * MICROS_PER_DAY || micros >= TIMESTAMP_END * MICROS_PER_DAY) {
      throw outOfRange("timestamp");
    }
    return micros;
  }

  /// Returns the microseconds of a time on a day after 1970. The result may be a few days out of
  /// range, since a zone's offset can bring it back.
  public static long combine(long epochDay, long microsOfDay) {
    if (epochDay < -JULIAN_1970 - 8 || epochDay > TIMESTAMP_END) {
      throw outOfRange("timestamp");
    }
    return epochDay * MICROS_PER_DAY + microsOfDay;
  }

  /// Boxes a `timestamp`.
  public static LocalDateTime timestamp(long micros) {
    if (!isFinite(micros)) {
      return micros > 0 ? LocalDateTime.MAX : LocalDateTime.MIN;
    }
    return fields(checked(micros));
  }

  /// Splits microseconds into calendar fields, without a range check.
  public static LocalDateTime fields(long micros) {
    return LocalDateTime.ofEpochSecond(
        Math.floorDiv(micros, 1_000_000), Math.floorMod(micros, 1_000_000) * 1000, ZoneOffset.UTC);
  }

  /// Boxes a `timestamptz`.
  public static Instant instant(long micros) {
    if (!isFinite(micros)) {
      return micros > 0 ? Instant.MAX : Instant.MIN;
    }
    return Instant.ofEpochSecond(
        Math.floorDiv(checked(micros), 1_000_000), Math.floorMod(micros, 1_000_000) * 1000L);
  }

  /// Returns the finite date this many days after 1970.
  public static LocalDate date(long epochDay) {
    if (epochDay < -JULIAN_1970 || epochDay >= DATE_END) {
      throw outOfRange("date");
    }
    return LocalDate.ofEpochDay(epochDay);
  }

  /// Returns the date on which an unboxed timestamp falls.
  public static LocalDate dateOf(long micros) {
    if (!isFinite(micros)) {
      return micros > 0 ? LocalDate.MAX : LocalDate.MIN;
    }
    return date(Math.floorDiv(micros, MICROS_PER_DAY));
  }

  /// Boxes a `time`.
  public static LocalTime time(long micros) {
    return micros == MICROS_PER_DAY ? LocalTime.MAX : LocalTime.ofNanoOfDay(micros * 1000);
  }

  /// Unboxes a `time`.
  public static long microsOfDay(LocalTime time) {
    long nanos = time.toNanoOfDay();
    return nanos == MICROS_PER_DAY * 1000 - 1 ? MICROS_PER_DAY : nanos / 1000;
  }

  /// Returns a value of a date or timestamp type, without regard to any zone.
  public static Object of(long micros, SqlType type) {
    return switch (type.kind()) {
      case DATE -> dateOf(micros);
      case TIMESTAMPTZ -> instant(micros);
      default -> timestamp(micros);
    };
  }

  /// Returns the microseconds of the local time that a date or timestamp stands for in a session.
  public static long local(Object value, TypeContext context) {
    return value instanceof Instant ? context.zone().toLocal(micros(value)) : micros(value);
  }

  /// Returns the microseconds of the instant that a date or timestamp stands for in a session.
  public static long absolute(Object value, TypeContext context) {
    return value instanceof Instant ? micros(value) : context.zone().toInstant(micros(value));
  }

  /// Compares a date with a timestamp, or a `timestamp` with a `timestamptz`, in UTC.
  public static int compare(Object a, Object b) {
    return Long.compare(rank(a), rank(b));
  }

  /// A date beyond the last timestamp lies between it and infinity.
  private static long rank(Object value) {
    return value instanceof LocalDate date && date.toEpochDay() >= TIMESTAMP_END && isFinite(date)
        ? INFINITY - 1
        : micros(value);
  }

  /// Rounds microseconds to `digits` decimal places of a second. A half rounds away from zero.
  public static long round(long micros, int digits) {
    long unit = Math.powExact(10L, 6 - digits);
    long rest = micros % unit;
    return Math.addExact(micros - rest, rest * 2 / unit * unit);
  }

  /// Returns the error for a result that its type cannot hold.
  public static SqlException outOfRange(String type) {
    return new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, type + " out of range");
  }
}
