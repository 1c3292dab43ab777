package dev.varve.sql.type.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import org.jspecify.annotations.Nullable;

/// The operators `+ - * /` on dates, times and intervals.
public final class TimeArithmetic {
  private TimeArithmetic() {}

  /// Returns whether a type is `time` or `timetz`.
  public static boolean isTime(SqlType type) {
    return type.kind() == Kind.TIME || type.isSame(TimeTzType.TYPE);
  }

  /// Returns whether a type's modifier counts the decimal places of seconds.
  public static boolean hasSeconds(SqlType type) {
    return type.definition() instanceof ClockType || type.kind() == Kind.INTERVAL;
  }

  /// Returns whether a type is a date, time, timestamp or interval.
  public static boolean isTemporal(SqlType type) {
    return hasSeconds(type) || type.kind() == Kind.DATE;
  }

  /// Returns the type of `a op b`, or null. The caller tries the other order for `+` and `*`.
  public static @Nullable SqlType resultType(char op, SqlType a, SqlType b) {
    if (op != '+' && op != '-') {
      boolean span = a.kind() == Kind.INTERVAL || a.kind() == Kind.TIME;
      return span && op != '%' && b.isNumeric() ? SqlType.INTERVAL : null;
    }
    if (op == '-' && (a.isDateTime() ? b.isDateTime() : a.kind() == Kind.TIME && a.isSame(b))) {
      return a.kind() == Kind.DATE && b.kind() == Kind.DATE ? SqlType.INTEGER : SqlType.INTERVAL;
    }
    // A time counts as an interval after a date or a timestamp.
    if (b.kind() == Kind.INTERVAL || (b.kind() == Kind.TIME && a.isDateTime())) {
      boolean moves = a.isDateTime() || isTime(a) || a.kind() == Kind.INTERVAL;
      return !moves ? null : a.kind() == Kind.DATE ? SqlType.TIMESTAMP : a.unconstrained();
    }
    if (a.kind() == Kind.DATE && op == '+' && isTime(b)) {
      return SqlType.TIMESTAMPTZ;
    }
    if (a.kind() == Kind.INTERVAL && op == '-' && b.kind() == Kind.TIME) {
      return SqlType.INTERVAL;
    }
    return a.kind() == Kind.DATE && b.isInteger() ? SqlType.DATE : null;
  }

  /// Evaluates `a op b`, where `type` is the result type.
  public static Object apply(char op, Object a, Object b, SqlType type, TypeContext context) {
    boolean swap =
        op != '-'
            && (a instanceof Number
                || (a instanceof Interval && type.kind() != Kind.INTERVAL)
                || ((a instanceof LocalTime || a instanceof TimeTz) && type.isDateTime()));
    try {
      return ordered(op, swap ? b : a, swap ? a : b, type, context);
    } catch (ArithmeticException | DateTimeException _) {
      throw DateTimes.outOfRange(type.name());
    }
  }

  private static Object ordered(char op, Object a, Object b, SqlType type, TypeContext context) {
    if (b instanceof Number number) {
      if (!(a instanceof LocalDate date)) {
        Interval span = (Interval) Casts.convert(a, SqlType.INTERVAL);
        double factor = Decimals.toDouble(number);
        return op == '*' ? span.times(factor) : span.dividedBy(factor);
      }
      long days = op == '-' ? Math.negateExact((Long) b) : (Long) b;
      return DateTimes.isFinite(date) ? DateTimes.date(Math.addExact(date.toEpochDay(), days)) : a;
    }
    if (b instanceof TimeTz time) {
      return DateTimes.instant(
          plus(DateTimes.micros(a), new Interval(0, 0, time.utcMicros()), Zone.UTC));
    }
    if (b instanceof LocalTime time) {
      long micros = DateTimes.microsOfDay(time);
      return a instanceof LocalTime start
          ? new Interval(0, 0, DateTimes.microsOfDay(start) - micros)
          : move(op, a, new Interval(0, 0, micros), context);
    }
    if (b instanceof Interval step) {
      return move(op, a, step, context);
    }
    if (type.isInteger()) {
      if (!DateTimes.isFinite((LocalDate) a) || !DateTimes.isFinite((LocalDate) b)) {
        throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "cannot subtract infinite dates");
      }
      return ((LocalDate) a).toEpochDay() - ((LocalDate) b).toEpochDay();
    }
    return a instanceof Instant || b instanceof Instant
        ? between(DateTimes.absolute(a, context), DateTimes.absolute(b, context))
        : between(DateTimes.micros(a), DateTimes.micros(b));
  }

  private static Object move(char op, Object value, Interval step, TypeContext context) {
    if (value instanceof Interval span) {
      return op == '-' ? span.minus(step) : span.plus(step);
    }
    if (value instanceof LocalTime time) {
      return DateTimes.time(wrap(DateTimes.microsOfDay(time), op, step));
    }
    if (value instanceof TimeTz time) {
      return new TimeTz(wrap(time.micros(), op, step), time.offset());
    }
    Interval signed = op == '-' ? step.negate() : step;
    return value instanceof Instant
        ? DateTimes.instant(plus(DateTimes.micros(value), signed, context.zone()))
        : DateTimes.timestamp(plus(DateTimes.micros(value), signed, Zone.UTC));
  }

  private static long wrap(long micros, char op, Interval step) {
    if (!step.isFinite()) {
      throw new SqlException(
          SqlState.DATETIME_FIELD_OVERFLOW, "cannot move a time by an infinite interval");
    }
    return Math.floorMod(micros + (op == '-' ? -1 : 1) * step.microsOfDay(), MICROS_PER_DAY);
  }

  /// Adds months and days to the local date in a zone, and then the rest as elapsed time.
  public static long plus(long micros, Interval step, Zone zone) {
    if (!step.isFinite()) {
      long infinity = step.signum() > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY;
      if (!DateTimes.isFinite(micros) && micros != infinity) {
        throw DateTimes.outOfRange("timestamp");
      }
      return infinity;
    }
    if (!DateTimes.isFinite(micros)) {
      return micros;
    }
    long moved = micros;
    if (step.months() != 0) {
      moved = plusDate(moved, step.months(), 0, zone);
    }
    if (step.days() != 0) {
      moved = plusDate(moved, 0, step.days(), zone);
    }
    try {
      return DateTimes.checked(Math.addExact(moved, step.micros()));
    } catch (ArithmeticException _) {
      throw DateTimes.outOfRange("timestamp");
    }
  }

  private static long plusDate(long micros, int months, int days, Zone zone) {
    long local = zone.toLocal(micros);
    long day = Math.floorDiv(local, MICROS_PER_DAY) + days;
    day = months == 0 ? day : LocalDate.ofEpochDay(day).plusMonths(months).toEpochDay();
    return DateTimes.checked(
        zone.toInstant(DateTimes.combine(day, Math.floorMod(local, MICROS_PER_DAY))));
  }

  /// Returns `a - b` in days and less.
  public static Interval between(long a, long b) {
    if (!DateTimes.isFinite(a) || !DateTimes.isFinite(b)) {
      if (a == b) {
        throw DateTimes.outOfRange("interval");
      }
      return a > b ? Interval.INFINITY : Interval.MINUS_INFINITY;
    }
    long micros = Math.subtractExact(a, b);
    return Interval.of(0, micros / MICROS_PER_DAY, micros % MICROS_PER_DAY);
  }
}
