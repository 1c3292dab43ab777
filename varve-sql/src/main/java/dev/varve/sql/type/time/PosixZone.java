package dev.varve.sql.type.time;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Year;
import java.time.temporal.TemporalAdjusters;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A POSIX rule such as `CET-1CEST,M3.5.0,M10.5.0/3`. A rule counts hours west of Greenwich.
/// Without dates, daylight saving time follows the United States' current ones.
final class PosixZone extends Zone {
  private static final String CLOCK = "[+-]?\\d{1,3}(?::\\d\\d?){0,2}";
  private static final String DAY = "(M\\d\\d?\\.[1-5]\\.[0-6]|J?\\d{1,3})(?:/(" + CLOCK + "))?";
  private static final Pattern RULE =
      Pattern.compile(
          "(<[^>]*>|[^<\\d,+-]*)(%s)(?:(<[^>]+>|[^<\\d,:+-]+)(%s)?(?:,%s,%s)?)?"
              .formatted(CLOCK, CLOCK, DAY, DAY));
  private static final int NAME_MAX = 255;

  private final String standardName;
  private final int standard;
  private final Daylight daylight;

  private record Daylight(String name, int offset, Change start, Change end) {}

  /// A yearly change: week `day` of a month, or a day of the year if `month` is 0.
  private record Change(int month, int day, int weekday, boolean skipsLeapDay, int second) {
    static Change parse(String day, @Nullable String time) {
      int second = time == null ? 7200 : seconds(time);
      if (day.startsWith("M")) {
        String[] parts = day.substring(1).split("\\.", -1);
        return new Change(
            within(parts[0], 1, 12), within(parts[1], 1, 5), within(parts[2], 0, 6), false, second);
      }
      return day.startsWith("J")
          ? new Change(0, within(day.substring(1), 1, 365) - 1, 0, true, second)
          : new Change(0, within(day, 0, 365), 0, false, second);
    }

    long localSecond(int year) {
      LocalDate date;
      if (month == 0) {
        boolean leap = skipsLeapDay && day >= 59 && Year.isLeap(year);
        date = LocalDate.of(year, 1, 1).plusDays(leap ? day + 1 : day);
      } else {
        DayOfWeek name = DayOfWeek.SUNDAY.plus(weekday);
        date =
            LocalDate.of(year, month, 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(day == 5 ? -1 : day, name));
      }
      return date.toEpochDay() * 86_400 + second;
    }
  }

  private PosixZone(String name, String standardName, int standard, Daylight daylight) {
    super(name);
    this.standardName = standardName;
    this.standard = standard;
    this.daylight = daylight;
  }

  static @Nullable Zone parse(String rule) {
    Matcher m = RULE.matcher(rule);
    if (rule.length() > NAME_MAX || !m.matches()) {
      return null;
    }
    try {
      int standard = -seconds(m.group(2));
      if (m.group(3) == null) {
        return fixed(rule, unquoted(m.group(1)), standard);
      }
      boolean dated = m.group(5) != null;
      Daylight daylight =
          new Daylight(
              unquoted(m.group(3)),
              m.group(4) == null ? standard + 3600 : -seconds(m.group(4)),
              Change.parse(dated ? m.group(5) : "M3.2.0", m.group(6)),
              Change.parse(dated ? m.group(7) : "M11.1.0", m.group(8)));
      return new PosixZone(rule, unquoted(m.group(1)), standard, daylight);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static String unquoted(String name) {
    return name.startsWith("<") ? name.substring(1, name.length() - 1) : name;
  }

  private static int seconds(String clock) {
    String[] parts = clock.replaceFirst("[+-]", "").split(":", -1);
    int seconds = within(parts[0], 0, 167) * 3600;
    seconds += parts.length > 1 ? within(parts[1], 0, 59) * 60 : 0;
    seconds += parts.length > 2 ? within(parts[2], 0, 60) : 0;
    return clock.startsWith("-") ? -seconds : seconds;
  }

  private static int within(String digits, int min, int max) {
    int value = Integer.parseInt(digits);
    if (value < min || value > max) {
      throw new IllegalArgumentException(digits);
    }
    return value;
  }

  @Override
  public boolean isFixed() {
    return false;
  }

  @Override
  public int offsetAt(long epochSecond) {
    return applies(daylight, epochSecond) ? daylight.offset : standard;
  }

  @Override
  public String abbreviationAt(long epochSecond) {
    return applies(daylight, epochSecond) ? daylight.name : standardName;
  }

  private boolean applies(Daylight rule, long epochSecond) {
    int year = LocalDate.ofEpochDay(Math.floorDiv(epochSecond + standard, 86_400)).getYear();
    long start = rule.start.localSecond(year) - standard;
    long end = rule.end.localSecond(year) - rule.offset;
    return start <= end
        ? epochSecond >= start && epochSecond < end
        : epochSecond >= start || epochSecond < end;
  }

  @Override
  public int offsetOfLocal(long localSecond) {

    // At a gap or an overlap, the smaller offset gives the later instant, which is the one wanted.
    int smaller = Math.min(standard, daylight.offset);
    int larger = Math.max(standard, daylight.offset);
    return offsetAt(localSecond - smaller) != smaller && offsetAt(localSecond - larger) == larger
        ? larger
        : smaller;
  }
}
