package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Functions on dates, timestamps and intervals, in UTC.
final class TimeFunctions {
  private static final long DAY = DateTimes.MICROS_PER_DAY;

  /// Monday, 3 January 2000, so that weekly buckets start on Mondays.
  private static final long BUCKET_ORIGIN = 10_959 * DAY;

  private static final Map<String, Interval> UNITS =
      Stream.of(
              "microsecond",
              "millisecond",
              "second",
              "minute",
              "hour",
              "day",
              "week",
              "month",
              "quarter",
              "year")
          .collect(Collectors.toMap(unit -> unit, unit -> Interval.parse("1 " + unit)));

  private TimeFunctions() {}

  static void addTo(Builtins f) {
    for (String clock :
        List.of(
            "now current_timestamp() timestamptz",
            "localtimestamp() timestamp",
            "current_date() date",
            "current_time localtime() time")) {
      f.add(clock, a -> Casts.convert(a.context().now(), a.resultType()), STABLE);
    }
    f.add(
        "clock_timestamp() timestamptz",
        _ -> Values.of(Instant.now()),
        ScalarFunction.Trait.VOLATILE);
    f.add("timestamp_micros(bigint) timestamp", a -> DateTimes.timestamp(a.integer(0)));
    f.add(
        "timestamp_millis(bigint) timestamp", a -> DateTimes.timestamp(times(a.integer(0), 1000)));
    f.add(
        "timestamp_secs(bigint) timestamp",
        a -> DateTimes.timestamp(times(a.integer(0), 1_000_000)));
    f.add(
        "to_timestamp(double) timestamptz",
        a -> Casts.convert(Casts.convert(a.number(0) * 1e6, SqlType.BIGINT), a.resultType()));
    f.add("to_micros(timestamp) bigint", a -> DateTimes.micros(a.get(0)));
    f.add("date(timestamp) date", a -> Casts.convert(a.get(0), SqlType.DATE));
    f.add(
        "make_date(int, int, int) date",
        a ->
            Casts.convert(
                String.format(Locale.ROOT, "%04d-%d-%d", a.integer(0), a.integer(1), a.integer(2)),
                SqlType.DATE));
    Map.of(
            "year",
            "year",
            "month",
            "month",
            "day day_of_month",
            "day",
            "hour",
            "hour",
            "minute",
            "minute",
            "second",
            "second",
            "day_of_week dow",
            "isodow")
        .forEach(
            (names, field) ->
                f.add(
                    names + "(timestamp) int",
                    a -> ofTimestamp(field, (LocalDateTime) a.get(0)).longValue()));
    f.add(
        "extract date_part(text, timestamp) numeric",
        a -> ofTimestamp(field(a), (LocalDateTime) a.get(1)));
    f.add(
        "extract date_part(text, interval) numeric",
        a -> ofInterval(field(a), (Interval) a.get(1)));
    f.add(
        "extract date_part(text, time) numeric",
        a -> ofClock(field(a), SqlType.TIME.toLong(a.get(1))));
    f.add(
        "date_diff datediff(timestamp, timestamp) bigint",
        a -> (DateTimes.micros(a.get(0)) - DateTimes.micros(a.get(1))) / 1_000_000);
    for (String type : List.of("timestamp", "timestamptz")) {
      f.add(
          "date_add dateadd(T, bigint) T".replace("T", type),
          a ->
              Arithmetic.apply(
                  '+',
                  a.get(0),
                  new Interval(0, 0, times(a.integer(1), 1_000_000)),
                  a.resultType()));
      f.add("time_bucket(interval, T) T".replace("T", type), a -> bucket((Interval) a.get(0), a));
      f.add("date_trunc(text, T) T".replace("T", type), a -> bucket(unit(field(a)), a));
    }
    CalendarFunctions.addTo(f);
  }

  private static long times(long value, long factor) {
    return Arithmetic.integers('*', value, factor, SqlType.BIGINT);
  }

  private static String field(Arguments a) {
    String field = a.text(0).toLowerCase(Locale.ROOT);
    return field.endsWith("s") ? field.substring(0, field.length() - 1) : field;
  }

  private static SqlException unknown(String field) {
    return Builtins.invalid(
        "unsupported unit " + Values.describe(field) + Names.suggest(field, UNITS.keySet()));
  }

  private static Interval unit(String field) {
    Interval unit = UNITS.get(field);
    if (unit == null) {
      throw unknown(field);
    }
    return unit;
  }

  private static BigDecimal ofTimestamp(String field, LocalDateTime t) {
    return switch (field) {
      case "year" -> BigDecimal.valueOf(t.getYear());
      case "isoyear" -> BigDecimal.valueOf(t.get(IsoFields.WEEK_BASED_YEAR));
      case "quarter" -> BigDecimal.valueOf(t.get(IsoFields.QUARTER_OF_YEAR));
      case "month" -> BigDecimal.valueOf(t.getMonthValue());
      case "week" -> BigDecimal.valueOf(t.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case "day" -> BigDecimal.valueOf(t.getDayOfMonth());
      case "doy" -> BigDecimal.valueOf(t.getDayOfYear());
      case "dow" -> BigDecimal.valueOf(t.getDayOfWeek().getValue() % 7);
      case "isodow" -> BigDecimal.valueOf(t.getDayOfWeek().getValue());
      case "epoch" -> BigDecimal.valueOf(DateTimes.micros(t), 6);
      default -> ofClock(field, SqlType.TIME.toLong(t.toLocalTime()));
    };
  }

  private static BigDecimal ofInterval(String field, Interval i) {
    long years = i.months() / 12;
    return switch (field) {
      case "year" -> BigDecimal.valueOf(years);
      case "month" -> BigDecimal.valueOf(i.months() % 12);
      case "day" -> BigDecimal.valueOf(i.days());
      case "epoch" ->
          BigDecimal.valueOf(years * 31_557_600 + (i.months() % 12 * 30L + i.days()) * 86_400)
              .add(ofClock(field, i.micros()));
      default -> ofClock(field, i.micros());
    };
  }

  private static BigDecimal ofClock(String field, long micros) {
    return switch (field) {
      case "hour" -> BigDecimal.valueOf(micros / 3_600_000_000L);
      case "minute" -> BigDecimal.valueOf(micros / 60_000_000 % 60);
      case "second" -> BigDecimal.valueOf(micros % 60_000_000, 6);
      case "millisecond" -> BigDecimal.valueOf(micros % 60_000_000, 3);
      case "microsecond" -> BigDecimal.valueOf(micros % 60_000_000);
      case "epoch" -> BigDecimal.valueOf(micros, 6);
      default -> throw unknown(field);
    };
  }

  private static Object bucket(Interval width, Arguments a) {
    long micros = DateTimes.micros(a.get(1));
    long fixed = Arithmetic.integers('+', times(width.days(), DAY), width.micros(), SqlType.BIGINT);
    if (width.months() == 0 && fixed > 0) {
      return DateTimes.of(micros - Math.floorMod(micros - BUCKET_ORIGIN, fixed), a.resultType());
    }
    if (width.months() <= 0 || fixed != 0) {
      throw Builtins.invalid(
          "a bucket width must be positive and cannot mix months with smaller units");
    }
    LocalDate month = DateTimes.timestamp(micros).toLocalDate().withDayOfMonth(1);
    int excess =
        Math.floorMod((month.getYear() - 2000) * 12 + month.getMonthValue() - 1, width.months());
    return Casts.convert(month.minusMonths(excess), a.resultType());
  }
}
