package dev.varve.sql.jdbc;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeTz;
import dev.varve.sql.type.time.TimeTzType;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/// Converts dates and times to and from JDBC's classes.
///
/// A `java.util.Date` is an instant, whose local time is that of the given calendar's zone or else
/// the JVM's. The `java.time` classes convert as SQL's casts do, in the session's zone.
final class JdbcTimes {
  /// The milliseconds that stand for the infinities in PostgreSQL's driver.
  private static final long INFINITY = 9_223_372_036_825_200_000L;

  private static final long MINUS_INFINITY = -9_223_372_036_832_400_000L;

  private JdbcTimes() {}

  /// Converts a parameter. It keeps its offset if the statement expects a type with a zone.
  @SuppressWarnings("JavaUtilDate")
  static Object in(java.util.Date value, SqlType expected, @Nullable Calendar zone) {
    if (value.getTime() == INFINITY || value.getTime() == MINUS_INFINITY) {
      LocalDate infinity = value.getTime() > 0 ? LocalDate.MAX : LocalDate.MIN;
      return value instanceof Date ? infinity : Casts.convert(infinity, SqlType.TIMESTAMP);
    }
    Calendar c = calendar(zone);
    c.setTime(value);
    int nanos =
        value instanceof Timestamp t ? t.getNanos() : c.get(Calendar.MILLISECOND) * 1_000_000;
    LocalDateTime local = fields(c).withNano(nanos);
    if (value instanceof Time) {
      int offset = c.getTimeZone().getOffset(value.getTime()) / 1000;
      return expected.isSame(TimeTzType.TYPE)
          ? new TimeTz(DateTimes.microsOfDay(local.toLocalTime()), offset)
          : local.toLocalTime();
    }
    if (expected.kind() != SqlType.Kind.TIMESTAMPTZ) {
      return value instanceof Date
          ? DateTimes.date(local.toLocalDate().toEpochDay())
          : DateTimes.timestamp(DateTimes.roundedMicros(local));
    }
    Instant instant =
        value instanceof Date
            ? Instant.ofEpochMilli(millis(local.toLocalDate().atStartOfDay(), zone))
            : Instant.ofEpochMilli(value.getTime()).with(ChronoField.NANO_OF_SECOND, nanos);
    return DateTimes.instant(DateTimes.roundedMicros(instant));
  }

  /// Returns a result as an object of the target class, or null if that is no date or time class.
  static @Nullable Object out(
      Object value, Class<?> target, @Nullable Calendar zone, TypeContext session) {
    return switch (target.getName()) {
      case "java.time.LocalDate" -> cast(value, SqlType.DATE, session);
      case "java.time.LocalTime" -> cast(value, SqlType.TIME, session);
      case "java.time.LocalDateTime" -> cast(value, SqlType.TIMESTAMP, session);
      case "java.time.Instant" -> cast(value, SqlType.TIMESTAMPTZ, session);
      case "java.time.OffsetDateTime" -> inUtc(value, session);
      case "java.time.ZonedDateTime" -> inUtc(value, session).toZonedDateTime();
      case "java.time.OffsetTime" -> {
        TimeTz time = (TimeTz) cast(value, TimeTzType.TYPE, session);
        TimeTz near = Math.abs(time.offset()) > 18 * 3600 ? time.at(0) : time;
        yield OffsetTime.of(
            DateTimes.time(near.micros()), ZoneOffset.ofTotalSeconds(near.offset()));
      }
      case "java.sql.Date" -> {
        LocalDate date = (LocalDate) cast(local(value, zone), SqlType.DATE, session);
        yield new Date(millis(date.atStartOfDay(), zone));
      }
      case "java.sql.Time" -> time(value, zone, session);
      case "java.sql.Timestamp", "java.util.Date" -> timestamp(value, zone, session);
      default -> null;
    };
  }

  private static Object cast(Object value, SqlType type, TypeContext session) {
    return Casts.convert(value, Values.typeOf(value), type, false, session);
  }

  private static OffsetDateTime inUtc(Object value, TypeContext session) {
    Instant instant = (Instant) cast(value, SqlType.TIMESTAMPTZ, session);
    if (!DateTimes.isFinite(DateTimes.micros(instant))) {
      return instant.getEpochSecond() > 0 ? OffsetDateTime.MAX : OffsetDateTime.MIN;
    }
    return instant.atOffset(ZoneOffset.UTC);
  }

  /// Converts a finite instant to local time, and leaves other values alone.
  private static Object local(Object value, @Nullable Calendar zone) {
    return value instanceof Instant instant && DateTimes.isFinite(DateTimes.micros(instant))
        ? LocalDateTime.ofInstant(instant, calendar(zone).getTimeZone().toZoneId())
        : value;
  }

  private static Time time(Object value, @Nullable Calendar zone, TypeContext session) {
    if (value instanceof TimeTz time) {
      return new Time(Math.floorDiv(time.utcMicros(), 1000));
    }
    LocalTime time = (LocalTime) cast(local(value, zone), SqlType.TIME, session);
    return new Time(millis(DateTimes.fields(DateTimes.microsOfDay(time)), zone));
  }

  private static Timestamp timestamp(Object value, @Nullable Calendar zone, TypeContext session) {
    if (value instanceof Instant instant && DateTimes.isFinite(DateTimes.micros(instant))) {
      return Timestamp.from(instant);
    }
    LocalDateTime local = (LocalDateTime) cast(value, SqlType.TIMESTAMP, session);
    Timestamp stamp = new Timestamp(millis(local, zone));
    if (DateTimes.isFinite(local.toLocalDate())) {
      stamp.setNanos(local.get(ChronoField.NANO_OF_SECOND));
    }
    return stamp;
  }

  /// Goes through calendar fields, so that dates before 1582 keep their day.
  private static LocalDateTime fields(Calendar c) {
    int year = c.get(Calendar.YEAR);
    return LocalDateTime.of(
            c.get(Calendar.ERA) == GregorianCalendar.AD ? year : 1 - year,
            c.get(Calendar.MONTH) + 1,
            1,
            c.get(Calendar.HOUR_OF_DAY),
            c.get(Calendar.MINUTE),
            c.get(Calendar.SECOND))
        .plusDays(c.get(Calendar.DAY_OF_MONTH) - 1);
  }

  private static long millis(LocalDateTime t, @Nullable Calendar zone) {
    if (!DateTimes.isFinite(t.toLocalDate())) {
      return t.getYear() > 0 ? INFINITY : MINUS_INFINITY;
    }
    Calendar c = calendar(zone);
    c.clear();
    // A lenient calendar reads the year 0 as 1 BC.
    c.set(
        t.getYear(),
        t.getMonthValue() - 1,
        t.getDayOfMonth(),
        t.getHour(),
        t.getMinute(),
        t.getSecond());
    return c.getTimeInMillis() + t.getNano() / 1_000_000;
  }

  private static Calendar calendar(@Nullable Calendar zone) {
    return new GregorianCalendar(zone == null ? TimeZone.getDefault() : zone.getTimeZone());
  }
}
