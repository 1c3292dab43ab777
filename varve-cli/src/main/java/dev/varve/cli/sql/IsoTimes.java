package dev.varve.cli.sql;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the common dates and times of ISO 8601 without a pattern. [Notation#YMD] reads the others.
@NullMarked
final class IsoTimes {
  private static final int DATE_LENGTH = "2026-01-31".length();
  private static final int SECONDS_END = "2026-01-31 10:00:00".length();
  private static final int OFFSET_HOURS_MAX = 14;

  /// The nanoseconds of the last digit, for each length of a fraction that a timestamp holds.
  private static final int[] NANOS = {0, 100_000_000, 10_000_000, 1_000_000, 100_000, 10_000, 1000};

  private IsoTimes() {}

  /// Returns whether the text starts with a date such as `2026-01-31`.
  static boolean startsWithDate(String text) {
    return text.length() >= DATE_LENGTH
        && pair(text, 0) >= 0
        && pair(text, 2) >= 0
        && pairAfter('-', text, 4) >= 0
        && pairAfter('-', text, 7) >= 0;
  }

  /// Returns a date, a local time or an instant, or null if the text has another form.
  static @Nullable Object parse(String text) {
    if (!startsWithDate(text) || text.charAt(0) == '0') {
      return null;
    }
    try {
      LocalDate date =
          LocalDate.of(100 * pair(text, 0) + pair(text, 2), pair(text, 5), pair(text, 8));
      return text.length() == DATE_LENGTH ? date : withTime(date, text);
    } catch (DateTimeException _) {
      return null; // SQL also accepts 24:00:00 and leap seconds.
    }
  }

  private static @Nullable Object withTime(LocalDate date, String text) {
    if (text.length() < SECONDS_END) {
      return null;
    }
    int hour = pairAfter(text.charAt(DATE_LENGTH) == 'T' ? 'T' : ' ', text, DATE_LENGTH);
    int minute = pairAfter(':', text, 13);
    int second = pairAfter(':', text, 16);
    int digits = text.startsWith(".", SECONDS_END) ? Notation.digitsAt(text, SECONDS_END + 1) : 0;
    if (hour < 0 || minute < 0 || second < 0 || digits >= NANOS.length) {
      return null;
    }
    int end = digits == 0 ? SECONDS_END : SECONDS_END + 1 + digits;
    int nanos = digits == 0 ? 0 : Integer.parseInt(text, SECONDS_END + 1, end, 10) * NANOS[digits];
    LocalDateTime time = date.atTime(hour, minute, second, nanos);
    if (end == text.length()) {
      return time;
    }
    ZoneOffset offset = offset(text, end);
    return offset == null ? null : time.toInstant(offset);
  }

  /// Reads `Z`, `+01` or `+01:00` at the end of the text.
  private static @Nullable ZoneOffset offset(String text, int at) {
    int length = text.length() - at;
    if (length != 3 && length != 6) {
      return length == 1 && text.charAt(at) == 'Z' ? ZoneOffset.UTC : null;
    }
    int sign = text.charAt(at) == '-' ? -1 : 1;
    int hours = pairAfter(sign < 0 ? '-' : '+', text, at);
    int minutes = length == 3 ? 0 : pairAfter(':', text, at + 3);
    return hours < 0 || hours > OFFSET_HOURS_MAX || minutes < 0
        ? null
        : ZoneOffset.ofHoursMinutes(sign * hours, sign * minutes);
  }

  /// Returns the two digits after a separator, or -1.
  private static int pairAfter(char separator, String text, int at) {
    return text.charAt(at) == separator ? pair(text, at + 1) : -1;
  }

  /// Returns the value of two digits, or -1.
  private static int pair(String text, int at) {
    int tens = text.charAt(at) - '0';
    int ones = text.charAt(at + 1) - '0';
    return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? 10 * tens + ones : -1;
  }
}
