package dev.varve.sql.function.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.time.CalendarUnit;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.Zone;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;

/// The functions that round a time down: `date_trunc` and `date_bin`.
final class Truncation {
  private Truncation() {}

  static void addTo(Builtins f) {
    f.add("date_trunc(text, timestamp) timestamp", a -> truncate(a, Zone.UTC));
    for (String type : List.of("timestamptz", "date")) {
      f.add(
          "date_trunc(text, " + type + ") timestamptz",
          a -> truncate(a, a.context().zone()),
          ScalarFunction.Trait.STABLE);
    }
    f.add(
        "date_trunc(text, timestamptz, text) timestamptz",
        a -> truncate(a, Zone.ofArgument(a.text(2), a.context().zone())));
    f.add("date_trunc(text, interval) interval", a -> truncate(unit(a), (Interval) a.get(1)));
    for (String type : List.of("timestamp", "timestamptz")) {
      f.add("date_bin(interval, T, T) T".replace("T", type), Truncation::bin);
    }
    Buckets.addTo(f);
  }

  private static CalendarUnit unit(Arguments a) {
    CalendarUnit unit = CalendarUnit.named(TextCase.lower(a.text(0)));
    if (unit == null) {
      throw Extraction.unknown(a.text(0));
    }
    return unit;
  }

  /// An hour or less keeps the offset, so that the result is not moved across a change of it.
  private static Object truncate(Arguments a, Zone zone) {
    CalendarUnit unit = unit(a);
    long micros =
        DateTimes.micros(a.get(1) instanceof LocalDate ? TimeFunctions.midnight(a, 1) : a.get(1));
    if (!DateTimes.isFinite(micros)) {
      return DateTimes.of(micros, a.resultType());
    }
    long local = zone.toLocal(micros);
    if (unit.micros() != 0) {
      return DateTimes.of(micros - Math.floorMod(local, unit.micros()), a.resultType());
    }
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(local, MICROS_PER_DAY));
    LocalDate start =
        switch (unit) {
          case DAY -> date;
          case WEEK -> date.with(DayOfWeek.MONDAY);
          case CENTURY, MILLENNIUM -> startOfMonths(date, unit.months(), 2001);
          default -> startOfMonths(date, unit.months(), 2000);
        };
    return DateTimes.of(zone.toInstant(DateTimes.combine(start.toEpochDay(), 0)), a.resultType());
  }

  private static LocalDate startOfMonths(LocalDate date, int width, int originYear) {
    int months = (date.getYear() - originYear) * 12 + date.getMonthValue() - 1;
    return date.withDayOfMonth(1).minusMonths(Math.floorMod(months, width));
  }

  private static Interval truncate(CalendarUnit unit, Interval v) {
    if (unit == CalendarUnit.WEEK) {
      throw Extraction.unsupported("week", SqlType.INTERVAL);
    }
    if (!v.isFinite()) {
      return v;
    }
    if (unit.months() != 0) {
      return new Interval(v.months() - v.months() % unit.months(), 0, 0);
    }
    long micros = unit.micros() == 0 ? 0 : v.micros() - v.micros() % unit.micros();
    return new Interval(v.months(), v.days(), micros);
  }

  private static Object bin(Arguments a) {
    Interval stride = (Interval) a.get(0);
    long micros = DateTimes.micros(a.get(1));
    if (!DateTimes.isFinite(micros)) {
      return a.get(1);
    }
    long origin = DateTimes.checked(DateTimes.micros(a.get(2)));
    if (stride.isFinite() && stride.months() != 0) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "timestamps cannot be binned into intervals containing months or years");
    }
    try {
      long width =
          Math.addExact(Math.multiplyExact(stride.days(), MICROS_PER_DAY), stride.micros());
      if (width <= 0) {
        throw new SqlException(
            SqlState.DATETIME_FIELD_OVERFLOW, "stride must be greater than zero");
      }
      long excess = Math.floorMod(Math.subtractExact(micros, origin), width);
      return DateTimes.of(DateTimes.checked(Math.subtractExact(micros, excess)), a.resultType());
    } catch (ArithmeticException _) {
      throw DateTimes.outOfRange("interval");
    }
  }
}
