package dev.varve.sql.type;

import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.IntervalFields;
import dev.varve.sql.type.time.IntervalParser;
import dev.varve.sql.type.time.IntervalStyle;

/// A span of months, days and microseconds. In comparisons a month is 30 days and a day 24 hours.
public record Interval(int months, int days, long micros) {
  /// Longer than every other interval.
  public static final Interval INFINITY =
      new Interval(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  /// Shorter than every other interval.
  public static final Interval MINUS_INFINITY =
      new Interval(Integer.MIN_VALUE, Integer.MIN_VALUE, Long.MIN_VALUE);

  private static final long DAY = DateTimes.MICROS_PER_DAY;

  /// Parses forms such as `1 day 02:00:00`, `5m`, `2 weeks ago` and `P1DT2H`.
  public static Interval parse(String text) {
    return IntervalParser.parse(text, IntervalFields.ALL, TypeContext.DEFAULT);
  }

  /// Returns a finite interval, or throws if a field is too large.
  public static Interval of(long months, long days, long micros) {
    Interval interval = new Interval((int) months, (int) days, micros);
    if (months != (int) months || days != (int) days || !interval.isFinite()) {
      throw overflow();
    }
    return interval;
  }

  private static SqlException overflow() {
    return DateTimes.outOfRange("interval");
  }

  /// Returns whether this is neither [#INFINITY] nor [#MINUS_INFINITY].
  public boolean isFinite() {
    return DateTimes.isFinite(micros) || (!equals(INFINITY) && !equals(MINUS_INFINITY));
  }

  /// Returns -1, 0 or 1 as this is less than, equal to or greater than zero.
  public int signum() {
    return wholeDays() != 0 ? Long.signum(wholeDays()) : Long.signum(microsOfDay());
  }

  /// Adds field by field.
  public Interval plus(Interval other) {
    return combine(other, 1);
  }

  /// Subtracts field by field.
  public Interval minus(Interval other) {
    return combine(other, -1);
  }

  private Interval combine(Interval other, long sign) {
    if (!other.isFinite()) {
      Interval result = infinity(other.signum() * (double) sign);
      if (!isFinite() && !equals(result)) {
        throw overflow();
      }
      return result;
    }
    if (!isFinite()) {
      return this;
    }
    try {
      return of(
          months + sign * other.months,
          days + sign * other.days,
          sign > 0
              ? Math.addExact(micros, other.micros)
              : Math.subtractExact(micros, other.micros));
    } catch (ArithmeticException _) {
      throw overflow();
    }
  }

  /// Negates every field.
  public Interval negate() {
    return new Interval(0, 0, 0).minus(this);
  }

  /// Multiplies. Fractions of months and days carry into the next smaller field.
  public Interval times(double factor) {
    if (!isFinite() || !Double.isFinite(factor)) {
      return infinity(signum() * factor);
    }
    return carried(months * factor, days * factor, micros * factor);
  }

  /// Divides. Fractions of months and days carry into the next smaller field.
  public Interval dividedBy(double divisor) {
    if (divisor == 0) {
      throw Arithmetic.divisionByZero();
    }
    return isFinite()
        ? carried(months / divisor, days / divisor, micros / divisor)
        : infinity(signum() / divisor);
  }

  private static Interval infinity(double sign) {
    if (sign == 0 || Double.isNaN(sign)) {
      throw overflow();
    }
    return sign > 0 ? INFINITY : MINUS_INFINITY;
  }

  /// The carried fractions are rounded to six places, so that a third of 3 months is a month.
  private static Interval carried(double months, double days, double micros) {
    double monthDays = Math.rint(months % 1 * 30 * 1e6) / 1e6;
    double seconds = Math.rint((days % 1 + monthDays - (long) monthDays) * 86_400 * 1e6) / 1e6;
    long secondDays = (long) (seconds / 86_400);
    double total = Math.rint(micros + (seconds - secondDays * 86_400) * 1e6);
    if (!(total >= -0x1p63 && total < 0x1p63) || !(Math.abs(days) < 0x1p32)) {
      throw overflow();
    }
    return of((long) months, (long) days + (long) monthDays + secondDays, (long) total);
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
    return IntervalStyle.POSTGRES.format(this);
  }
}
