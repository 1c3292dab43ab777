package dev.varve.cli.sql;

import dev.varve.kv.UsageException;
import dev.varve.sql.type.Values;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The two-digit years of a column. The clock decides whether their century is doubtful, but never
/// which one it is.
public final class TwoDigitYears {
  /// Two digits mean a year from 1969 to 2068, as in POSIX.
  static final int USUAL_FIRST = 1969;

  private static final int YEARS_AHEAD_MAX = 10;
  private static final Pattern BIRTH =
      Pattern.compile(
          "(?i).*(birth|born|geb(urt|oren|_?dat)|naissance|nacimiento|nascita|(\\b|_)dob(\\b|_)).*");

  private final int now = Year.now(ZoneOffset.UTC).getValue();
  private int earliest = Integer.MAX_VALUE;
  private int latest;
  private String latestText = "";
  private long latestLine;

  TwoDigitYears() {}

  /// Returns the value of `--first-year`, or throws if it is invalid.
  public static @Nullable Integer check(@Nullable Integer firstYear) {
    if (firstYear != null && (firstYear < 1500 || firstYear > 2100)) {
      throw new UsageException("--first-year must be 1500 to 2100, not " + firstYear);
    }
    return firstYear;
  }

  /// Expands a year of two digits to one of the 100 years from `first` on.
  static String expand(String year, int first) {
    return year.length() > 2
        ? year
        : String.valueOf(first + Math.floorMod(Integer.parseInt(year) - first, 100));
  }

  static int yearOf(Object date) {
    return Integer.parseInt(Values.toText(date), 0, 4, 10);
  }

  void add(String text, Object date, long line) {
    int year = yearOf(date);
    earliest = Math.min(earliest, year);
    if (year > latest) {
      latest = year;
      latestText = text;
      latestLine = line;
    }
  }

  /// Throws if the latest of the years may belong to the century before.
  void requireCertain(String column) {
    requireCertain(column, latestText, latest, latestLine);
  }

  /// Throws if a year lies far ahead, or lies ahead although the column is about the past.
  void requireCertain(String column, String text, int year, long line) {
    if (year > now
        && (year > now + YEARS_AHEAD_MAX
            || (earliest < 2000 && year > now + 1)
            || BIRTH.matcher(column).matches())) {
      throw new UsageException(
          ("line %d: %s in column %s is ambiguous: it can be in %d or %d; add --first-year %d if no"
               + " date is after this year, or --first-year 2000 or another first of the 100 years"
               + " that two digits mean")
              .formatted(line, Values.describe(text), column, year - 100, year, now - 99));
    }
  }
}
