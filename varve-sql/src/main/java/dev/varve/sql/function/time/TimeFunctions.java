package dev.varve.sql.function.time;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.TimeTz;
import dev.varve.sql.type.time.Zone;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The clock, time zones, formatted dates and `OVERLAPS`.
final class TimeFunctions {
  /// The most by which a zone has ever changed its offset at once.
  private static final int CHANGE_SECONDS_MAX = 24 * 3600;

  private TimeFunctions() {}

  static void addTo(Builtins f) {
    addClock(f);
    addZones(f);
    addFormats(f);
    addShorthands(f);
    for (String type : List.of("timestamptz", "timestamp", "time", "timetz")) {
      for (String ends : List.of("T, T, T, T", "T, I, T, I", "T, T, T, I", "T, I, T, T")) {
        String declaration = "overlaps(" + ends.replace("T", type).replace("I", "interval");
        if (type.equals("timestamptz") && ends.contains("I")) {
          f.add(declaration + ") boolean", TimeFunctions::overlaps, ACCEPTS_NULL, STABLE);
        } else {
          f.add(declaration + ") boolean", TimeFunctions::overlaps, ACCEPTS_NULL);
        }
      }
    }
    f.add("isfinite(date) boolean", a -> DateTimes.isFinite((LocalDate) a.get(0)));
    f.add("isfinite(timestamp) boolean", a -> DateTimes.isFinite(micros(a, 0)));
    f.add("isfinite(timestamptz) boolean", a -> DateTimes.isFinite(micros(a, 0)));
    f.add("isfinite(interval) boolean", a -> ((Interval) a.get(0)).isFinite());
    Extraction.addTo(f);
    Truncation.addTo(f);
    CalendarFunctions.addTo(f);
  }

  /// A function of a `timestamptz` usually depends on the session's zone.
  static ScalarFunction.Trait[] traits(String type) {
    return type.equals("timestamptz")
        ? new ScalarFunction.Trait[] {STABLE}
        : new ScalarFunction.Trait[0];
  }

  static long micros(Arguments a, int index) {
    return DateTimes.micros(a.get(index));
  }

  /// As in PostgreSQL, a date converts to `timestamptz` where either timestamp would do.
  static Instant midnight(Arguments a, int index) {
    return DateTimes.instant(DateTimes.absolute(a.get(index), a.context()));
  }

  private static void addClock(Builtins f) {
    for (String clock :
        List.of(
            "now current_timestamp transaction_timestamp() timestamptz",
            "localtimestamp() timestamp",
            "current_date() date",
            "current_time() timetz",
            "localtime() time")) {
      f.add(clock, a -> Casts.assign(a.context().now(), a.resultType(), a.context()), STABLE);
    }
    f.add("statement_timestamp() timestamptz", a -> a.context().statementStart(), STABLE);
    f.add("clock_timestamp() timestamptz", TimeFunctions::clock, VOLATILE);
    f.add(
        "timeofday() text",
        a ->
            DateFormatter.format(
                DateTimes.micros(Instant.now()),
                a.context().zone(),
                DateTemplate.of("Dy Mon DD HH24:MI:SS.US YYYY TZ")),
        VOLATILE);
  }

  /// The starts of the transaction and the statement are read on first use, and must not be later.
  private static Object clock(Arguments a) {
    long start = DateTimes.micros(a.context().statementStart());
    return DateTimes.instant(Math.max(start, DateTimes.micros(Instant.now())));
  }

  private static void addZones(Builtins f) {
    for (String rest :
        List.of("timestamptz) timestamp", "timestamp) timestamptz", "timetz) timetz")) {
      f.add("timezone(text, " + rest, a -> atZone(a, zone(a, 0), a.get(1)));
      f.add("timezone(interval, " + rest, a -> atZone(a, zone(a, 0), a.get(1)));
      f.add("timezone(" + rest, a -> atZone(a, a.context().zone(), a.get(0)), STABLE);
    }
    f.add("timezone(text, date) timestamp", a -> atZone(a, zone(a, 0), midnight(a, 1)), STABLE);

    f.add("timezone(interval, date) timestamp", a -> atZone(a, zone(a, 0), midnight(a, 1)), STABLE);
    f.add("timezone(date) timestamp", a -> atZone(a, a.context().zone(), midnight(a, 0)), STABLE);
    f.add("first_local_time(timestamptz) timestamp", a -> localBound(a, true), STABLE);
    f.add("last_local_time(timestamptz) timestamp", a -> localBound(a, false), STABLE);
    for (String name : List.of("date_add", "date_subtract")) {
      f.add(name + "(timestamptz, interval) timestamptz", a -> moved(a, name), STABLE);
      f.add(name + "(timestamptz, interval, text) timestamptz", a -> moved(a, name));
    }
  }

  /// Returns the least or the greatest local time that may stand for an instant. They differ only
  /// near a change of the zone's offset.
  private static Object localBound(Arguments a, boolean first) {
    Zone zone = a.context().zone();
    long instant = micros(a, 0);
    if (!DateTimes.isFinite(instant)) {
      return DateTimes.timestamp(instant);
    }
    long second = Math.floorDiv(instant, 1_000_000);
    int before = zone.offsetAt(second - CHANGE_SECONDS_MAX);
    int after = zone.offsetAt(second + CHANGE_SECONDS_MAX);
    return DateTimes.timestamp(
        instant + 1_000_000L * (first ? Math.min(before, after) : Math.max(before, after)));
  }

  private static Zone zone(Arguments a, int index) {
    if (!(a.get(index) instanceof Interval east)) {
      return Zone.ofArgument(a.text(index), a.context().zone());
    }
    if (east.months() != 0 || east.days() != 0 || Math.abs(east.micros() / 3_600_000_000L) >= 168) {
      throw Builtins.invalid(
          "interval time zone \"" + east + "\" must be hours, minutes and seconds within a week");
    }
    return Zone.ofOffset((int) (east.micros() / 1_000_000));
  }

  private static Object atZone(Arguments a, Zone zone, Object value) {
    return switch (value) {
      case TimeTz time -> time.at(zone.offsetAt(a.context().now().getEpochSecond()));
      case Instant _ -> DateTimes.timestamp(zone.toLocal(DateTimes.micros(value)));
      default -> DateTimes.instant(zone.toInstant(DateTimes.micros(value)));
    };
  }

  private static Object moved(Arguments a, String name) {
    Interval step = (Interval) a.get(1);
    return DateTimes.instant(
        TimeArithmetic.plus(
            micros(a, 0),
            name.equals("date_add") ? step : step.negate(),
            a.count() > 2 ? zone(a, 2) : a.context().zone()));
  }

  private static void addFormats(Builtins f) {
    f.add("to_char(timestamp, text) text", a -> format(a.get(0), a.text(1), null));
    f.add(
        "to_char(timestamptz, text) text",
        a -> format(a.get(0), a.text(1), a.context().zone()),
        STABLE);
    f.add(
        "to_char(date, text) text",
        a -> format(midnight(a, 0), a.text(1), a.context().zone()),
        STABLE);
    f.add(
        "to_char(interval, text) text",
        a ->
            a.get(0) instanceof Interval span && span.isFinite() && !a.text(1).isEmpty()
                ? DateFormatter.format(span, DateTemplate.of(a.text(1)))
                : null);
    f.add("to_date(text, text) date", a -> scan(a).date());
    f.add(
        "to_timestamp(text, text) timestamptz", a -> DateTimes.instant(scan(a).instant()), STABLE);
  }

  private static @Nullable String format(Object timestamp, String template, @Nullable Zone zone) {
    long micros = DateTimes.micros(timestamp);
    return DateTimes.isFinite(micros) && !template.isEmpty()
        ? DateFormatter.format(micros, zone, DateTemplate.of(template))
        : null;
  }

  private static DateScanner scan(Arguments a) {
    return new DateScanner(a.text(0), DateTemplate.of(a.text(1)), a.context().zone());
  }

  /// Adds the functions that PostgreSQL lacks. Their counts since 1970 ignore the session's zone.
  private static void addShorthands(Builtins f) {
    Map.of("micros", 1L, "millis", 1000L, "secs", 1_000_000L)
        .forEach((unit, factor) ->
            f.add(
                "timestamp_" + unit + "(bigint) timestamp",
                a -> DateTimes.timestamp(DateTimes.checked(times(a.integer(0), factor)))));
    f.add(
        "timestamp_nanos(bigint) timestamptz",
        a -> DateTimes.instant(SeriesTimes.toMicros(a.integer(0), SqlType.BIGINT)));
    f.add(
        "to_nanos(timestamptz) bigint",
        a ->
            times(
                micros(a, 0), DateTimes.isFinite(micros(a, 0)) ? SeriesTimes.NANOS_PER_MICRO : 1));
    for (String type : List.of("timestamp", "timestamptz")) {
      f.add("to_micros(T) bigint".replace("T", type), a -> DateTimes.checked(micros(a, 0)));
      f.add(
          "date_diff datediff(T, T) bigint".replace("T", type),
          a -> difference(micros(a, 0), micros(a, 1)) / 1_000_000);
      f.add("date_add dateadd(T, bigint) T".replace("T", type), TimeFunctions::plusSeconds);
      for (String names :
          List.of("year", "month", "day day_of_month", "hour", "minute", "second")) {
        String field = names.split(" ", -1)[0];
        f.add(names + "(" + type + ") int", a -> wholeField(a, field), traits(type));
      }
      f.add("day_of_week dow(" + type + ") int", a -> wholeField(a, "isodow"), traits(type));
    }
  }

  private static long times(long value, long factor) {
    return Arithmetic.integers('*', value, factor, SqlType.BIGINT);
  }

  private static long difference(long a, long b) {
    return Arithmetic.integers('-', DateTimes.checked(a), DateTimes.checked(b), SqlType.BIGINT);
  }

  private static Object plusSeconds(Arguments a) {
    Interval step = new Interval(0, 0, times(a.integer(1), 1_000_000));
    return DateTimes.of(TimeArithmetic.plus(micros(a, 0), step, Zone.UTC), a.resultType());
  }

  private static @Nullable Long wholeField(Arguments a, String field) {
    BigDecimal value = Extraction.of(field, a.get(0), a.context());
    return value == null || !DateTimes.isFinite(micros(a, 0)) ? null : value.longValue();
  }

  /// A period includes its start and not its end, and its ends may come in either order. A null end
  /// makes the result null only if it matters.
  private static @Nullable Boolean overlaps(Arguments a) {
    @Nullable Object[] first = period(a, 0);
    @Nullable Object[] second = period(a, 2);
    if (first[0] == null || second[0] == null) {
      return null;
    }
    int order = Values.compare(first[0], second[0]);
    Object earlierEnd = order < 0 ? first[1] : second[1];
    boolean known = first[1] != null && second[1] != null;
    if (order != 0
        && earlierEnd != null
        && Values.compare(order < 0 ? second[0] : first[0], earlierEnd) < 0) {
      return true;
    }
    return known ? order == 0 : null;
  }

  private static @Nullable Object[] period(Arguments a, int index) {
    Object start = a.values()[index];
    Object end = a.values()[index + 1];
    if (end instanceof Interval length) {
      end =
          start == null
              ? null
              : Arithmetic.apply('+', start, length, Values.typeOf(start), a.context());
    }
    boolean swap = start == null || (end != null && Values.compare(start, end) > 0);
    return new @Nullable Object[] {swap ? end : start, swap ? start : end};
  }
}
