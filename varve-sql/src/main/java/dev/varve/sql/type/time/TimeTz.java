package dev.varve.sql.type.time;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlType;

/// A value of `time with time zone`.
///
/// @param micros the local time of day, up to and including 24 hours
/// @param offset seconds east of UTC
public record TimeTz(long micros, int offset) implements Datum {
  /// Returns the same moment of the day at another offset.
  public TimeTz at(int newOffset) {
    long moved = micros + (newOffset - offset) * 1_000_000L;
    return new TimeTz(Math.floorMod(moved, DateTimes.MICROS_PER_DAY), newOffset);
  }

  /// Returns the microseconds after midnight in UTC, which may lie outside the day.
  public long utcMicros() {
    return micros - offset * 1_000_000L;
  }

  @Override
  public SqlType type() {
    return TimeTzType.TYPE;
  }

  @Override
  public String toString() {
    return DateTimeText.time(micros) + DateTimeText.offset(offset);
  }
}
