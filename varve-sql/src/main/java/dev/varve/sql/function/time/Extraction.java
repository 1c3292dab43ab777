package dev.varve.sql.function.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.CalendarUnit;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeTz;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `extract`, which returns `numeric`, and `date_part`, which returns `double precision`.
final class Extraction {
  private static final Set<String> OTHER_FIELDS =
      Set.of(
          "epoch",
          "dow",
          "isodow",
          "doy",
          "isoyear",
          "julian",
          "timezone",
          "timezone_hour",
          "timezone_minute");

  /// The fields that grow with a timestamp. The others have no value at infinity.
  private static final Set<String> GROWING =
      Set.of("year", "decade", "century", "millennium", "julian", "isoyear", "epoch");

  private final String field;
  private final Object value;

  private Extraction(String name, Object value) {
    String lower = TextCase.lower(name);
    CalendarUnit unit = CalendarUnit.named(lower);
    if (unit == null && !OTHER_FIELDS.contains(lower)) {
      throw unknown(name);
    }
    field = unit == null ? lower : unit.label();
    this.value = value;
  }

  static void addTo(Builtins f) {
    for (String type : List.of("timestamp", "timestamptz", "date", "interval", "time", "timetz")) {
      ScalarFunction.Trait[] traits = TimeFunctions.traits(type);
      f.add("extract(text, " + type + ") numeric", Extraction::extract, traits);
      f.add(
          "date_part(text, " + type + ") double",
          a -> Casts.assign(extract(a), SqlType.DOUBLE),
          traits);
    }
  }

  private static @Nullable BigDecimal extract(Arguments a) {
    return of(a.text(0), a.get(1), a.context());
  }

  static @Nullable BigDecimal of(String name, Object value, FunctionContext context) {
    Extraction e = new Extraction(name, value);
    return switch (value) {
      case Interval span -> e.ofInterval(span);
      case LocalTime time -> e.ofClock(DateTimes.microsOfDay(time));
      case TimeTz time ->
          e.field.startsWith("timezone")
              ? e.ofOffset(time.offset())
              : e.ofClock(e.field.equals("epoch") ? time.utcMicros() : time.micros());
      case LocalDate date ->
          DateTimes.isFinite(date) ? e.ofDate(date, null) : e.ofInfinity(date.getYear());
      default -> e.ofTimestamp(DateTimes.micros(value), DateTimes.local(value, context));
    };
  }

  static SqlException unknown(String name) {
    return Builtins.invalid(
        "unit "
            + Values.describe(name)
            + " not recognized"
            + Names.suggest(name, CalendarUnit.names()));
  }

  static SqlException unsupported(String name, SqlType type) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "unit " + Values.describe(name) + " not supported for type " + type);
  }

  private @Nullable BigDecimal ofTimestamp(long micros, long local) {
    if (!DateTimes.isFinite(micros)) {
      return ofInfinity(micros);
    }
    if (field.equals("epoch")) {
      return BigDecimal.valueOf(micros, 6);
    }
    if (value instanceof Instant && field.startsWith("timezone")) {
      return ofOffset((local - micros) / 1_000_000);
    }
    return ofDate(
        LocalDate.ofEpochDay(Math.floorDiv(local, MICROS_PER_DAY)),
        Math.floorMod(local, MICROS_PER_DAY));
  }

  private @Nullable BigDecimal ofInfinity(long sign) {
    boolean grows =
        GROWING.contains(field)
            || (value instanceof Interval && (field.equals("hour") || field.equals("day")));
    return !grows ? null : sign > 0 ? Decimals.INFINITY : Decimals.MINUS_INFINITY;
  }

  /// There is no year 0: the year before 1 is -1, and likewise for centuries and millennia.
  private BigDecimal ofDate(LocalDate date, @Nullable Long time) {
    return switch (field) {
      case "millennium" -> counted(Math.ceilDiv(date.getYear(), 1000));
      case "century" -> counted(Math.ceilDiv(date.getYear(), 100));
      case "decade" -> BigDecimal.valueOf(Math.floorDiv(date.getYear(), 10));
      case "year" -> counted(date.getYear());
      case "isoyear" -> counted(date.get(IsoFields.WEEK_BASED_YEAR));
      case "quarter" -> BigDecimal.valueOf((date.getMonthValue() + 2) / 3);
      case "month" -> BigDecimal.valueOf(date.getMonthValue());
      case "week" -> BigDecimal.valueOf(date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case "day" -> BigDecimal.valueOf(date.getDayOfMonth());
      case "doy" -> BigDecimal.valueOf(date.getDayOfYear());
      case "dow" -> BigDecimal.valueOf(date.getDayOfWeek().getValue() % 7);
      case "isodow" -> BigDecimal.valueOf(date.getDayOfWeek().getValue());
      case "epoch" -> BigDecimal.valueOf(date.toEpochDay() * 86_400);
      case "julian" ->
          BigDecimal.valueOf(date.toEpochDay() + DateTimes.JULIAN_1970)
              .add(
                  time == null
                      ? BigDecimal.ZERO
                      : Decimals.apply(
                          '/', BigDecimal.valueOf(time), BigDecimal.valueOf(MICROS_PER_DAY)));
      default -> ofClock(time == null ? 0 : time);
    };
  }

  private static BigDecimal counted(int number) {
    return BigDecimal.valueOf(number > 0 ? number : number - 1);
  }

  private @Nullable BigDecimal ofInterval(Interval span) {
    long years = span.months() / 12;
    long months = span.months() % 12;
    BigDecimal result =
        switch (field) {
          case "millennium" -> BigDecimal.valueOf(years / 1000);
          case "century" -> BigDecimal.valueOf(years / 100);
          case "decade" -> BigDecimal.valueOf(years / 10);
          case "year" -> BigDecimal.valueOf(years);
          case "quarter" -> BigDecimal.valueOf(months / 3 + (span.months() < 0 ? -1 : 1));
          case "month" -> BigDecimal.valueOf(months);
          case "week" -> BigDecimal.valueOf(span.days() / 7);
          case "day" -> BigDecimal.valueOf(span.days());
          case "epoch" ->
              BigDecimal.valueOf(years * 31_557_600 + (months * 30 + span.days()) * 86_400)
                  .add(ofClock(span.micros()));
          default -> ofClock(span.micros());
        };
    return span.isFinite() ? result : ofInfinity(span.signum());
  }

  private BigDecimal ofOffset(long seconds) {
    return BigDecimal.valueOf(
        field.equals("timezone")
            ? seconds
            : field.equals("timezone_hour") ? seconds / 3600 : seconds / 60 % 60);
  }

  private BigDecimal ofClock(long micros) {
    return switch (field) {
      case "hour" -> BigDecimal.valueOf(micros / 3_600_000_000L);
      case "minute" -> BigDecimal.valueOf(micros / 60_000_000 % 60);
      case "second" -> BigDecimal.valueOf(micros % 60_000_000, 6);
      case "millisecond" -> BigDecimal.valueOf(micros % 60_000_000, 3);
      case "microsecond" -> BigDecimal.valueOf(micros % 60_000_000);
      case "epoch" -> BigDecimal.valueOf(micros, 6);
      default -> throw unsupported(field, Values.typeOf(value));
    };
  }
}
