package dev.varve.sql.type.time;

import dev.varve.sql.type.Interval;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The fields of a type such as `interval day to minute`. The last one is the unit of a bare number
/// in the input, and smaller fields are dropped.
public enum IntervalFields {
  ALL(0x7fff, "second"),
  YEAR(4, "year"),
  MONTH(2, "month"),
  DAY(8, "day"),
  HOUR(1024, "hour"),
  MINUTE(2048, "minute"),
  SECOND(4096, "second"),
  YEAR_TO_MONTH(4 | 2, "month"),
  DAY_TO_HOUR(8 | 1024, "hour"),
  DAY_TO_MINUTE(8 | 1024 | 2048, "minute"),
  DAY_TO_SECOND(8 | 1024 | 2048 | 4096, "second"),
  HOUR_TO_MINUTE(1024 | 2048, "minute"),
  HOUR_TO_SECOND(1024 | 2048 | 4096, "second"),
  MINUTE_TO_SECOND(2048 | 4096, "second");

  private final int mask;
  private final String last;

  IntervalFields(int mask, String last) {
    this.mask = mask;
    this.last = last;
  }

  /// Returns the fields that SQL spells this way, such as `day to hour`, or null.
  public static @Nullable IntervalFields named(String words) {
    for (IntervalFields fields : values()) {
      if (fields != ALL && fields.sql().equals(words)) {
        return fields;
      }
    }
    return null;
  }

  /// Reverses [#mask]; any other number means all fields.
  public static IntervalFields ofMask(int mask) {
    for (IntervalFields fields : values()) {
      if (fields.mask == mask) {
        return fields;
      }
    }
    return ALL;
  }

  /// Returns the number that stands for these fields in PostgreSQL's type modifier.
  public int mask() {
    return mask;
  }

  /// Returns the name of the smallest field.
  public String last() {
    return last;
  }

  /// Returns the spelling in SQL.
  public String sql() {
    return this == ALL ? "" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Drops the smaller fields, and rounds the seconds to `digits` decimal places.
  Interval restrict(Interval v, int digits) {
    if (!v.isFinite()) {
      return v;
    }
    long micros = v.micros();
    try {
      return switch (last) {
        case "year" -> new Interval(v.months() / 12 * 12, 0, 0);
        case "month" -> new Interval(v.months(), 0, 0);
        case "day" -> new Interval(v.months(), v.days(), 0);
        case "hour" -> new Interval(v.months(), v.days(), micros - micros % 3_600_000_000L);
        case "minute" -> new Interval(v.months(), v.days(), micros - micros % 60_000_000);
        default -> new Interval(v.months(), v.days(), DateTimes.round(micros, digits));
      };
    } catch (ArithmeticException _) {
      throw DateTimes.outOfRange("interval");
    }
  }
}
