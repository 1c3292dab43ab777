package dev.varve.sql.function.time;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.TimeTz;
import dev.varve.sql.type.time.TimeTzType;
import dev.varve.sql.type.time.Zone;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// The functions that build dates, times and intervals from fields: `make_*`, `age` and
/// `justify_*`.
final class CalendarFunctions {
  private static final String FIELDS = "int, int, int, int, int, double";

  private CalendarFunctions() {}

  static void addTo(Builtins f) {
    f.add("make_date(int, int, int) date", a -> DateTimes.date(day(a)));
    f.add("make_time(int, int, double) time", a -> DateTimes.time(clock(a, 0)));
    f.add("make_timestamp(" + FIELDS + ") timestamp", a -> DateTimes.timestamp(local(a)));
    f.add(
        "make_timestamptz(" + FIELDS + ") timestamptz",
        a -> DateTimes.instant(a.context().zone().toInstant(local(a))),
        STABLE);
    f.add(
        "make_timestamptz(" + FIELDS + ", text) timestamptz",
        a -> DateTimes.instant(zone(a.text(6), a.context().zone()).toInstant(local(a))));
    f.add(
        "make_interval(int?, int?, int?, int?, int?, int?, double?) interval",
        CalendarFunctions::interval);
    f.add("to_timestamp(double) timestamptz", a -> DateTimes.instant(sinceEpoch(a.number(0))));
    f.add("timestamp(date, time) timestamp", CalendarFunctions::combine);
    f.add("timestamptz(date, timetz) timestamptz", CalendarFunctions::combine);
    f.add("timestamptz(date, time) timestamptz", CalendarFunctions::combine, STABLE);
    for (String type : List.of("timestamptz", "timestamp")) {
      f.add(
          "age(T, T) interval".replace("T", type),
          a -> age(DateTimes.local(a.get(0), a.context()), DateTimes.local(a.get(1), a.context())),
          TimeFunctions.traits(type));
      f.add(
          "age(" + type + ") interval",
          a -> age(today(a.context()), DateTimes.local(a.get(0), a.context())),
          STABLE);
    }
    f.add("justify_hours(interval) interval", a -> justify((Interval) a.get(0), true, false));
    f.add("justify_days(interval) interval", a -> justify((Interval) a.get(0), false, true));
    f.add("justify_interval(interval) interval", a -> justify((Interval) a.get(0), true, true));
  }

  /// A negative year is a year BC.
  private static long day(Arguments a) {
    int year = (int) a.integer(0);
    try {
      if (year != 0) {
        return LocalDate.of(year < 0 ? year + 1 : year, (int) a.integer(1), (int) a.integer(2))
            .toEpochDay();
      }
    } catch (DateTimeException _) {
      throw fieldOutOfRange("date", year + "-" + a.integer(1) + "-" + a.integer(2));
    }
    throw fieldOutOfRange("date", "there is no year 0");
  }

  private static long clock(Arguments a, int first) {
    long hour = a.integer(first);
    long minute = a.integer(first + 1);
    double micros = Math.rint(a.number(first + 2) * 1e6);
    long total = (hour * 60 + minute) * 60_000_000 + (long) micros;
    if ((hour | minute) < 0
        || minute > 59
        || !(micros >= 0 && micros <= 6e7)
        || total > MICROS_PER_DAY) {
      throw fieldOutOfRange("time", hour + ":" + minute + ":" + a.number(first + 2));
    }
    return total;
  }

  private static SqlException fieldOutOfRange(String type, String value) {
    return new SqlException(
        SqlState.DATETIME_FIELD_OVERFLOW, type + " field value out of range: " + value);
  }

  private static long local(Arguments a) {
    return DateTimes.combine(day(a), clock(a, 3));
  }

  /// Unlike in `AT TIME ZONE`, `+02` is east of Greenwich here.
  private static Zone zone(String name, Zone session) {
    if (name.matches("\\d.*")) {
      throw Builtins.invalid("a numeric time zone must start with - or +");
    }
    return name.matches("[+-][\\d:]+")
        ? Zone.ofOffset(((TimeTz) Casts.convert("00:00" + name, TimeTzType.TYPE)).offset())
        : Zone.ofArgument(name, session);
  }

  private static Interval interval(Arguments a) {
    long[] fields = new long[6];
    for (int i = 0; i < Math.min(6, a.count()); i++) {
      fields[i] = a.integer(i);
    }
    double micros = a.count() > 6 ? Math.rint(a.number(6) * 1e6) : 0;
    if (!(micros >= -0x1p63 && micros < 0x1p63)) {
      throw DateTimes.outOfRange("interval");
    }
    return Interval.of(
            fields[0] * 12 + fields[1],
            fields[2] * 7 + fields[3],
            (fields[4] * 60 + fields[5]) * 60_000_000)
        .plus(new Interval(0, 0, (long) micros));
  }

  private static long sinceEpoch(double seconds) {
    if (Double.isNaN(seconds)) {
      throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "timestamp cannot be NaN");
    }
    // The conversion to `long` saturates, which gives the infinities.
    long micros = (long) Math.rint(seconds * 1e6);
    return Double.isInfinite(seconds) ? micros : DateTimes.checked(micros);
  }

  private static Object combine(Arguments a) {
    SqlType type = a.get(1) instanceof TimeTz ? SqlType.TIMESTAMPTZ : SqlType.TIMESTAMP;
    Object sum = Arithmetic.apply('+', a.get(0), a.get(1), type, a.context());
    return Casts.convert(sum, type, a.resultType(), true, a.context());
  }

  private static long today(FunctionContext context) {
    return DateTimes.micros(DateTimes.dateOf(DateTimes.local(context.now(), context)));
  }

  private static Interval age(long a, long b) {
    if (!DateTimes.isFinite(a) || !DateTimes.isFinite(b)) {
      return TimeArithmetic.between(a, b);
    }
    Interval age = elapsed(DateTimes.fields(Math.min(a, b)), DateTimes.fields(Math.max(a, b)));
    return a < b ? age.negate() : age;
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
        Math.floorMod(micros, MICROS_PER_DAY));
  }

  /// Carries 24 hours into a day and 30 days into a month, and gives those fields the same sign.
  private static Interval justify(Interval v, boolean hours, boolean months) {
    if (!v.isFinite()) {
      return v;
    }
    long days = v.days() + (months ? v.months() * 30L : 0);
    long micros = v.micros();
    if (hours) {
      days += micros / MICROS_PER_DAY;
      micros %= MICROS_PER_DAY;
      int borrow = Long.signum(days) == -Long.signum(micros) ? Long.signum(days) : 0;
      days -= borrow;
      micros += borrow * MICROS_PER_DAY;
    }
    return months
        ? Interval.of(days / 30, days % 30, micros)
        : Interval.of(v.months(), days, micros);
  }
}
