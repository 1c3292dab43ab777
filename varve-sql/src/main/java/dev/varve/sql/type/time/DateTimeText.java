package dev.varve.sql.type.time;

import dev.varve.sql.type.time.DateStyle.Format;
import dev.varve.sql.type.time.DateStyle.Order;
import java.time.LocalDate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes dates, times and timestamps as text.
public final class DateTimeText {
  public static final List<String> MONTHS =
      List.of(
          "January",
          "February",
          "March",
          "April",
          "May",
          "June",
          "July",
          "August",
          "September",
          "October",
          "November",
          "December");

  public static final List<String> WEEKDAYS =
      List.of("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday");

  private DateTimeText() {}

  /// Returns the text of a date.
  public static String date(LocalDate date, DateStyle style) {
    if (!DateTimes.isFinite(date)) {
      return infinity(date.getYear());
    }
    return era(day(new StringBuilder(16), date, style), date).toString();
  }

  /// Returns the text of a time of day.
  public static String time(long micros) {
    return clock(new StringBuilder(16), micros).toString();
  }

  /// Returns the text of a `timestamptz` in a zone, or of a `timestamp` if the zone is null.
  public static String timestamp(long micros, @Nullable Zone zone, DateStyle style) {
    if (!DateTimes.isFinite(micros)) {
      return infinity(micros);
    }
    long second = Math.floorDiv(micros, 1_000_000);
    int offset = zone == null ? 0 : zone.offsetAt(second);
    long local = micros + offset * 1_000_000L;
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(local, DateTimes.MICROS_PER_DAY));
    long time = Math.floorMod(local, DateTimes.MICROS_PER_DAY);
    StringBuilder text = new StringBuilder(36);
    if (style.format() == Format.POSTGRES) {
      String month = MONTHS.get(date.getMonthValue() - 1).substring(0, 3);
      text.append(WEEKDAYS.get(date.getDayOfWeek().getValue() % 7), 0, 3).append(' ');
      if (style.order() == Order.DMY) {
        pad(text, date.getDayOfMonth(), 2).append(' ').append(month);
      } else {
        pad(text.append(month).append(' '), date.getDayOfMonth(), 2);
      }
      year(clock(text.append(' '), time).append(' '), date);
    } else {
      clock(day(text, date, style).append(' '), time);
    }
    if (zone != null) {
      text.append(
          style.format() == Format.ISO ? offset(offset) : " " + zone.abbreviationAt(second));
    }
    return era(text, date).toString();
  }

  /// Returns a timestamp in the form that JSON uses, such as `2024-07-01T10:00:00+02:00`.
  public static String iso8601(long micros, @Nullable Zone zone) {
    if (!DateTimes.isFinite(micros)) {
      return infinity(micros);
    }
    int offset = zone == null ? 0 : zone.offsetAt(Math.floorDiv(micros, 1_000_000));
    long local = micros + offset * 1_000_000L;
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(local, DateTimes.MICROS_PER_DAY));
    StringBuilder text = day(new StringBuilder(36), date, DateStyle.DEFAULT).append('T');
    clock(text, Math.floorMod(local, DateTimes.MICROS_PER_DAY));
    if (zone != null) {
      text.append(offset(offset)).append(offset % 3600 == 0 ? ":00" : "");
    }
    return era(text, date).toString();
  }

  /// Returns an offset as `+02`, with minutes and seconds if it has any.
  public static String offset(int seconds) {
    int size = Math.abs(seconds);
    StringBuilder text = pad(new StringBuilder(seconds < 0 ? "-" : "+"), size / 3600, 2);
    if (size % 3600 != 0) {
      pad(text.append(':'), size / 60 % 60, 2);
    }
    return (size % 60 == 0 ? text : pad(text.append(':'), size % 60, 2)).toString();
  }

  private static String infinity(long sign) {
    return sign > 0 ? "infinity" : "-infinity";
  }

  private static StringBuilder day(StringBuilder text, LocalDate date, DateStyle style) {
    int month = date.getMonthValue();
    int day = date.getDayOfMonth();
    if (style.format() == Format.ISO) {
      return pad(pad(year(text, date).append('-'), month, 2).append('-'), day, 2);
    }
    boolean dayFirst = style.format() == Format.GERMAN || style.order() == Order.DMY;
    char gap = style.format() == Format.SQL ? '/' : style.format() == Format.GERMAN ? '.' : '-';
    pad(text, dayFirst ? day : month, 2).append(gap);
    return year(pad(text, dayFirst ? month : day, 2).append(gap), date);
  }

  private static StringBuilder year(StringBuilder text, LocalDate date) {
    return pad(text, date.getYear() > 0 ? date.getYear() : 1 - date.getYear(), 4);
  }

  private static StringBuilder era(StringBuilder text, LocalDate date) {
    return date.getYear() > 0 ? text : text.append(" BC");
  }

  private static StringBuilder clock(StringBuilder text, long micros) {
    long seconds = micros / 1_000_000;
    pad(pad(text, seconds / 3600, 2).append(':'), seconds / 60 % 60, 2).append(':');
    return fraction(pad(text, seconds % 60, 2), micros % 1_000_000);
  }

  /// Appends a fraction of a second without trailing zeros, or nothing.
  static StringBuilder fraction(StringBuilder text, long micros) {
    int digits = 6;
    long rest = micros;
    for (; rest != 0 && rest % 10 == 0; rest /= 10) {
      digits--;
    }
    return rest == 0 ? text : pad(text.append('.'), rest, digits);
  }

  /// Appends a number that is not negative, with leading zeros up to `width` digits.
  public static StringBuilder pad(StringBuilder text, long value, int width) {
    long limit = 10;
    for (int digits = 1; digits < width; digits++, limit *= 10) {
      if (value < limit) {
        text.append('0');
      }
    }
    return text.append(value);
  }
}
