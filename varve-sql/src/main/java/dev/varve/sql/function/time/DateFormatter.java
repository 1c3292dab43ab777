package dev.varve.sql.function.time;

import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.function.number.NumberTemplate;
import dev.varve.sql.function.time.DateTemplate.Code;
import dev.varve.sql.function.time.DateTemplate.Part;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.DateTimeText;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.Zone;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `to_char` for timestamps and intervals.
final class DateFormatter {
  private final StringBuilder out = new StringBuilder();

  /// Null for an interval, whose fields may be negative or large.
  private final @Nullable LocalDate date;

  private final int year;
  private final int month;
  private final int day;
  private final long time;
  private @Nullable Zone zone;
  private long epochSecond;

  private DateFormatter(@Nullable LocalDate date, int year, int month, int day, long time) {
    this.date = date;
    this.year = year;
    this.month = month;
    this.day = day;
    this.time = time;
  }

  /// Formats a finite `timestamptz` in a zone, or a `timestamp` if the zone is null.
  static String format(long micros, @Nullable Zone zone, DateTemplate template) {
    long local = zone == null ? micros : zone.toLocal(micros);
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(local, MICROS_PER_DAY));
    DateFormatter formatter =
        new DateFormatter(
            date,
            ofEra(date.getYear()),
            date.getMonthValue(),
            date.getDayOfMonth(),
            Math.floorMod(local, MICROS_PER_DAY));
    formatter.zone = zone;
    formatter.epochSecond = Math.floorDiv(micros, 1_000_000);
    return formatter.write(template);
  }

  static String format(Interval v, DateTemplate template) {
    return new DateFormatter(null, v.months() / 12, v.months() % 12, v.days(), v.micros())
        .write(template);
  }

  private static int ofEra(int year) {
    return year > 0 ? year : 1 - year;
  }

  private String write(DateTemplate template) {
    for (Part part : template.parts) {
      if (part.code().width == 0) {
        out.append(word(part));
      } else if (part.code() != Code.Q || month != 0) {
        number(part);
      }
    }
    return out.toString();
  }

  private void number(Part part) {
    long value = value(part.code());
    int start = out.length();
    out.append(value < 0 ? "-" : "");
    if (part.code() == Code.YEAR_WITH_COMMA) {
      DateTimeText.pad(out.append(Math.abs(value) / 1000).append(','), Math.abs(value) % 1000, 3);
    } else {
      int width =
          switch (part.code()) {
            case FF1, FF2, FF3, FF4, FF5, FF6, MS, US, TZM ->
                part.code().width - (value < 0 ? 1 : 0);
            case DD, DDD, WW -> part.fill() ? 0 : part.code().width - (value < 0 ? 1 : 0);
            case SSSS -> 0;
            default -> part.fill() ? 0 : part.code().width;
          };
      DateTimeText.pad(out, Math.abs(value), width);
    }
    if (!part.ordinal().isEmpty()) {
      out.append(NumberTemplate.ordinal(out.substring(start), part.ordinal().equals("th")));
    }
  }

  private long value(Code code) {
    long hour = time / 3_600_000_000L;
    return switch (code) {
      case HH24 -> hour;
      case HH12 -> hour % 12 == 0 ? 12 : hour % 12;
      case MI -> time / 60_000_000 % 60;
      case SS -> time / 1_000_000 % 60;
      case SSSS -> time / 1_000_000;
      case FF1, FF2, FF3, FF4, FF5, FF6, MS, US ->
          time % 1_000_000 / Math.powExact(10, 6 - code.width);
      case TZM -> Math.abs(offset()) / 60 % 60;
      case YYYY, YEAR_WITH_COMMA -> year;
      case YYY, YY, Y -> year % Math.powExact(10, code.width);
      case IYYY -> ofEra(date().get(IsoFields.WEEK_BASED_YEAR));
      case IYY, IY, I -> value(Code.IYYY) % Math.powExact(10, code.width);
      case CC -> date == null ? year / 100 : (year + 99) / 100 * (date.getYear() > 0 ? 1 : -1);
      case Q -> (month - 1) / 3 + 1;
      case MM -> month;
      case DD -> day;
      case DDD -> date == null ? (year * 12L + month) * 30 + day : date.getDayOfYear();
      case WW -> (value(Code.DDD) - 1) / 7 + 1;
      case W -> (day - 1L) / 7 + 1;
      case D -> date().getDayOfWeek().getValue() % 7 + 1;
      case ID -> date().getDayOfWeek().getValue();
      case IW -> date().get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case IDDD -> (value(Code.IW) - 1) * 7 + value(Code.ID);
      default -> date().toEpochDay() + DateTimes.JULIAN_1970;
    };
  }

  private String word(Part part) {
    boolean afternoon = time % MICROS_PER_DAY >= MICROS_PER_DAY / 2;
    return switch (part.code()) {
      case MERIDIEM -> cased(part, afternoon ? "PM" : "AM", 0);
      case MERIDIEM_DOTTED -> cased(part, afternoon ? "P.M." : "A.M.", 0);
      case ERA -> cased(part, date().getYear() > 0 ? "AD" : "BC", 0);
      case ERA_DOTTED -> cased(part, date().getYear() > 0 ? "A.D." : "B.C.", 0);
      case MONTH -> cased(part, monthName(), 9);
      case MON -> cased(part, monthName().substring(0, 3), 0);
      case DAY -> cased(part, dayName(), 9);
      case DY -> cased(part, dayName().substring(0, 3), 0);
      case RM -> month == 0 && year == 0 ? "" : cased(part, NumberTemplate.roman(romanMonth()), 4);
      case TZ -> {
        date();
        String name = zone == null ? "" : zone.abbreviationAt(epochSecond);
        yield part.text().equals("tz") ? name.toLowerCase(Locale.ROOT) : name;
      }
      case TZH -> DateTimeText.offset(offset()).substring(0, 3);
      case OF -> {
        String text = DateTimeText.offset(offset() / 60 * 60);
        yield part.fill() && text.charAt(1) == '0' ? text.charAt(0) + text.substring(2) : text;
      }
      case FX -> "";
      default -> part.text();
    };
  }

  /// The months of a negative interval count back from December.
  private int romanMonth() {
    return month > 0 ? month : month < 0 ? 13 + month : year > 0 ? 12 : 1;
  }

  private String monthName() {
    return DateTimeText.MONTHS.get(date().getMonthValue() - 1);
  }

  private String dayName() {
    return DateTimeText.WEEKDAYS.get(date().getDayOfWeek().getValue() % 7);
  }

  /// Gives a name the capitals of its pattern, and pads it.
  private static String cased(Part part, String name, int width) {
    String text =
        Character.isLowerCase(part.text().charAt(0))
            ? name.toLowerCase(Locale.ROOT)
            : Character.isLowerCase(part.text().charAt(1)) ? name : name.toUpperCase(Locale.ROOT);
    return part.fill() ? text : text + " ".repeat(Math.max(0, width - text.length()));
  }

  private int offset() {
    date();
    return zone == null ? 0 : zone.offsetAt(epochSecond);
  }

  private LocalDate date() {
    if (date == null) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          "invalid format specification for an interval value, which has no calendar date");
    }
    return date;
  }
}
