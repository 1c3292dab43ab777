package dev.varve.sql.function;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Functions for time zones, formatted dates and ages.
final class CalendarFunctions {
  /// Holds the zones' names, which are read only when a statement first uses one.
  private static final class Zones {
    static final Map<String, String> NAMES =
        ZoneId.getAvailableZoneIds().stream()
            .collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> name));
  }

  private CalendarFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "timezone(text, timestamptz) timestamp",
        a -> Values.of(LocalDateTime.ofInstant((Instant) a.get(1), zone(a.text(0)))));
    f.add(
        "timezone(text, timestamp) timestamptz",
        a -> instant((LocalDateTime) a.get(1), zone(a.text(0))));
    f.add(
        "to_char(timestamp, text) text",
        a -> new DatePattern(a.text(1)).format((LocalDateTime) a.get(0)));
    f.add("to_date(text, text) date", CalendarFunctions::parse);
    f.add("to_timestamp(text, text) timestamptz", CalendarFunctions::parse);
    f.add(
        "age(timestamp, timestamp) interval",
        a -> age((LocalDateTime) a.get(0), (LocalDateTime) a.get(1)));
    f.add(
        "age(timestamp) interval",
        a ->
            age(
                LocalDateTime.ofInstant(a.context().now(), ZoneOffset.UTC)
                    .truncatedTo(ChronoUnit.DAYS),
                (LocalDateTime) a.get(0)),
        ScalarFunction.Trait.STABLE);
    f.add("make_time(int, int, double) time", a -> Casts.convert(clock(a, 0), SqlType.TIME));
    f.add(
        "make_timestamp(int, int, int, int, int, double) timestamp",
        a ->
            Casts.convert(
                String.format(Locale.ROOT, "%04d-%d-%d ", a.integer(0), a.integer(1), a.integer(2))
                    + clock(a, 3),
                SqlType.TIMESTAMP));
  }

  private static String clock(Arguments a, int first) {
    return String.format(
        Locale.ROOT,
        "%02d:%02d:%09.6f",
        a.integer(first),
        a.integer(first + 1),
        a.number(first + 2));
  }

  private static Object parse(Arguments a) {
    LocalDateTime time = new DatePattern(a.text(1)).parse(a.text(0));
    return DateTimes.of(DateTimes.micros(time), a.resultType());
  }

  /// Offsets are rejected, because PostgreSQL reads `+02` as west of Greenwich and ISO 8601 as
  /// east.
  private static ZoneId zone(String name) {
    String known = Zones.NAMES.get(name.toLowerCase(Locale.ROOT));
    if (known == null) {
      throw Builtins.invalid(
          "unknown time zone " + Values.describe(name) + "; use a name such as 'Europe/Berlin'");
    }
    return ZoneId.of(known);
  }

  /// As in PostgreSQL, a local time that occurs twice means the later one.
  private static @Nullable Object instant(LocalDateTime local, ZoneId zone) {
    return Values.of(local.atZone(zone).withLaterOffsetAtOverlap());
  }

  private static Interval age(LocalDateTime a, LocalDateTime b) {
    return a.isBefore(b) ? elapsed(a, b).negate() : elapsed(b, a);
  }

  /// Subtracts field by field. A borrowed month has the length of the earlier date's month.
  private static Interval elapsed(LocalDateTime start, LocalDateTime end) {
    long micros = ChronoUnit.MICROS.between(start.toLocalTime(), end.toLocalTime());
    int days = end.getDayOfMonth() - start.getDayOfMonth() - (micros < 0 ? 1 : 0);
    int months =
        (end.getYear() - start.getYear()) * 12 + end.getMonthValue() - start.getMonthValue();
    return new Interval(
        months - (days < 0 ? 1 : 0),
        days < 0 ? days + start.toLocalDate().lengthOfMonth() : days,
        Math.floorMod(micros, DateTimes.MICROS_PER_DAY));
  }
}
