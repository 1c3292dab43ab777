package dev.varve.sql.type.time;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A unit of an interval, of `date_trunc` or of `extract`, from the smallest to the largest.
public enum CalendarUnit {
  MICROSECOND(0, 0, 1, "us usec usecs usecond useconds microsecon"),
  MILLISECOND(0, 0, 1000, "ms msec msecs msecond mseconds millisecon"),
  SECOND(0, 0, 1_000_000, "s sec secs"),
  MINUTE(0, 0, 60_000_000, "m min mins"),
  HOUR(0, 0, 3_600_000_000L, "h hr hrs"),
  DAY(0, 1, 0, "d"),
  WEEK(0, 7, 0, "w"),
  MONTH(1, 0, 0, "mon mons"),
  QUARTER(3, 0, 0, "qtr"),
  YEAR(12, 0, 0, "y yr yrs"),
  DECADE(120, 0, 0, "dec decs"),
  CENTURY(1200, 0, 0, "c cent centuries"),
  MILLENNIUM(12_000, 0, 0, "mil mils millennia");

  private static final Map<String, CalendarUnit> NAMES = new HashMap<>();

  static {
    for (CalendarUnit unit : values()) {
      String name = unit.label;
      for (String alias : (name + " " + name + "s " + unit.aliases).split(" ", -1)) {
        NAMES.put(alias, unit);
      }
    }
  }

  private final int months;
  private final int days;
  private final long micros;
  private final String aliases;
  private final String label = name().toLowerCase(Locale.ROOT);

  CalendarUnit(int months, int days, long micros, String aliases) {
    this.months = months;
    this.days = days;
    this.micros = micros;
    this.aliases = aliases;
  }

  /// Returns the unit with this name or abbreviation in lower case, or null.
  public static @Nullable CalendarUnit named(String name) {
    return NAMES.get(name);
  }

  /// Returns every name and abbreviation.
  public static Set<String> names() {
    return Set.copyOf(NAMES.keySet());
  }

  /// Returns the name in lower case.
  public String label() {
    return label;
  }

  /// Returns the length in months, or 0 for a week and less.
  public int months() {
    return months;
  }

  /// Returns the length of a day or a week in days, and otherwise 0.
  public int days() {
    return days;
  }

  /// Returns the length in microseconds, or 0 for a day and more.
  public long micros() {
    return micros;
  }
}
