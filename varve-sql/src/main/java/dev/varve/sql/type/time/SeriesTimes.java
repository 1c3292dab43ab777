package dev.varve.sql.type.time;

import dev.varve.sql.type.SqlType;

/// Converts the times of a time series. They are stored as *ticks* since 1970: microseconds for a
/// timestamp column, and nanoseconds for a `bigint`.
public final class SeriesTimes {
  /// The ticks of a `bigint` in a microsecond.
  public static final int NANOS_PER_MICRO = 1000;

  private SeriesTimes() {}

  /// Returns whether a column of this type can be the time of a series.
  public static boolean allows(SqlType type) {
    return type.kind() == SqlType.Kind.BIGINT
        || (type.isDateTime() && type.kind() != SqlType.Kind.DATE);
  }

  /// Returns the ticks of a time column's value.
  public static long ticks(Object value) {
    return value instanceof Long nanos ? nanos : DateTimes.micros(value);
  }

  /// Returns the value that has these ticks.
  public static Object value(long ticks, SqlType type) {
    return type.isInteger() ? ticks : DateTimes.of(ticks, type);
  }

  /// Converts microseconds to ticks. Times beyond the range become its ends.
  public static long fromMicros(long micros, SqlType type) {
    if (!type.isInteger()) {
      return micros;
    }
    long nanos = micros * NANOS_PER_MICRO;
    return nanos / NANOS_PER_MICRO == micros ? nanos : micros < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
  }

  /// Rounds ticks down to microseconds. The ends of the range stand for the infinities.
  public static long toMicros(long ticks, SqlType type) {
    return type.isInteger() && DateTimes.isFinite(ticks)
        ? Math.floorDiv(ticks, NANOS_PER_MICRO)
        : ticks;
  }
}
