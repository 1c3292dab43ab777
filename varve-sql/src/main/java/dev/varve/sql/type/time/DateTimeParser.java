package dev.varve.sql.type.time;

import static dev.varve.sql.type.time.DateTimeToken.isDigit;
import static dev.varve.sql.type.time.DateTimeToken.isLetter;
import static dev.varve.sql.type.time.DateTimes.MICROS_PER_DAY;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateStyle.Order;
import dev.varve.sql.type.time.DateTimeToken.Shape;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads dates, times and timestamps in the forms that PostgreSQL accepts.
///
/// The text is split into [tokens][DateTimeToken]. Each token supplies some fields, and a field may
/// be supplied only once. A bare number is the next missing field of the date, in the order of
/// `DateStyle`; once the date is complete, it is a time without colons.
final class DateTimeParser {
  private static final int YEAR = 1;
  private static final int MONTH = 2;
  private static final int DAY = 4;
  private static final int DATE = YEAR | MONTH | DAY;
  private static final int TIME = 8;
  private static final int ZONE = 16;
  private static final int DAYLIGHT = 32;
  private static final int WEEKDAY = 64;
  private static final int MERIDIEM = 128;
  private static final int ERA = 256;

  private static final Map<String, Integer> MONTHS = new HashMap<>(Map.of("sept", 9));
  private static final Set<String> WEEKDAYS =
      Set.of(
          "sun",
          "sunday",
          "mon",
          "monday",
          "tue",
          "tues",
          "tuesday",
          "wed",
          "weds",
          "wednesday",
          "thu",
          "thur",
          "thurs",
          "thursday",
          "fri",
          "friday",
          "sat",
          "saturday");
  private static final Set<String> OTHER_WORDS =
      Set.of(
          "t",
          "j",
          "jd",
          "julian",
          "am",
          "pm",
          "ad",
          "bc",
          "at",
          "on",
          "dst",
          "now",
          "today",
          "tomorrow",
          "yesterday",
          "allballs",
          "epoch",
          "infinity",
          "+infinity",
          "-infinity",
          "y",
          "m",
          "d",
          "h",
          "mm",
          "s");

  static {
    for (int i = 0; i < 12; i++) {
      String name = DateTimeText.MONTHS.get(i).toLowerCase(Locale.ROOT);
      MONTHS.put(name, i + 1);
      MONTHS.put(name.substring(0, 3), i + 1);
    }
  }

  private final TypeContext context;
  private final boolean timeOnly;

  /// The fields supplied so far.
  private int seen;

  /// `t` or `j` while that word waits for its number, otherwise 0.
  private char label;

  private int year;
  private int month;
  private int day;
  private int dayOfYear;
  private long time;
  private boolean shortYear;
  private boolean namedMonth;
  private boolean absoluteYear;
  private boolean bc;
  private boolean pm;
  private boolean addsHour;
  private int offset;

  /// The zone if the text names one whose offset depends on the date.
  private @Nullable Zone zone;

  /// The microseconds of `epoch`, `now` or an infinity.
  private @Nullable Long special;

  private DateTimeParser(TypeContext context, boolean timeOnly) {
    this.context = context;
    this.timeOnly = timeOnly;
  }

  static LocalDate date(String text, TypeContext context) {
    DateTimeParser parser = read(text, "date", context, false);
    return parser.special != null && !parser.absoluteYear
        ? DateTimes.dateOf(parser.special)
        : DateTimes.date(parser.epochDay());
  }

  /// Returns the microseconds of a `timestamp`. A zone in the text is checked and ignored.
  static long timestamp(String text, TypeContext context) {
    DateTimeParser parser = read(text, "timestamp", context, false);
    return parser.special != null && !parser.absoluteYear
        ? parser.special
        : DateTimes.checked(parser.local());
  }

  static long timestampTz(String text, TypeContext context) {
    DateTimeParser parser = read(text, "timestamp with time zone", context, false);
    if (parser.special != null) {
      return parser.special;
    }
    long local = parser.local();
    return DateTimes.checked(local - parser.offsetAt(local) * 1_000_000L);
  }

  static long time(String text, TypeContext context) {
    return read(text, "time", context, true).time;
  }

  static TimeTz timeTz(String text, TypeContext context) {
    DateTimeParser parser = read(text, "time with time zone", context, true);
    if (!parser.has(DATE) && !parser.has(ZONE)) {
      parser.setToday(0);
    }
    int offset = parser.offsetAt(parser.month == 0 ? 0 : parser.local());
    if (Math.abs(offset) >= 16 * 3600) {
      throw displacement(text);
    }
    return new TimeTz(parser.time, offset);
  }

  private static DateTimeParser read(
      String text, String type, TypeContext context, boolean timeOnly) {
    DateTimeParser parser = new DateTimeParser(context, timeOnly);
    try {
      List<DateTimeToken> tokens = DateTimeToken.split(text, DateTimeParser::isKeyword);
      for (int i = 0; i < tokens.size(); i++) {
        parser.accept(tokens.get(i), i == 0 && startsWithDate(tokens));
      }
      parser.finish();
      return parser;
    } catch (DateTimeException | ArithmeticException _) {
      throw new SqlException(
          SqlState.DATETIME_FIELD_OVERFLOW,
          "date/time field value out of range: " + Values.quoteInput(text));
    } catch (IllegalArgumentException _) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          "invalid input syntax for type " + type + ": " + Values.quoteInput(text));
    }
  }

  private static boolean isKeyword(String word) {
    return OTHER_WORDS.contains(word) || MONTHS.containsKey(word) || WEEKDAYS.contains(word);
  }

  /// A time may follow a date, which decides the offset of a named zone.
  private static boolean startsWithDate(List<DateTimeToken> tokens) {
    return tokens.size() > 1
        && (tokens.getLast().shape() == Shape.COMPOUND
            || tokens.get(1).shape() == Shape.CLOCK
            || tokens.get(1).text().equals("t"));
  }

  private void accept(DateTimeToken token, boolean leadingDate) {
    String text = token.text();
    char labelled = label;
    label = 0;
    switch (token.shape()) {
      case WORD -> {
        expect(labelled == 0);
        word(text);
      }
      case OFFSET -> {
        expect(labelled == 0);
        offset(text);
      }
      case CLOCK -> {
        expect(labelled != 'j');
        clock(text);
      }
      case COMPOUND -> compound(text, labelled, leadingDate);
      case NUMBER -> {
        if (labelled == 'j') {
          julian(text);
        } else if (labelled == 't') {
          runTogether(text, true);
        } else {
          number(text, leadingDate);
        }
      }
    }
  }

  private void compound(String text, char labelled, boolean leadingDate) {
    if (labelled == 0 && (timeOnly ? leadingDate : !has(MONTH | DAY))) {
      date(text);
    } else if (labelled != 0 || isDigit(text.charAt(0))) {
      int minus = text.indexOf('-');
      expect(minus > 0);
      offset(text.substring(minus));
      if (labelled == 'j') {
        julian(text.substring(0, minus));
        supply(TIME);
      } else {
        runTogether(text.substring(0, minus), timeOnly);
      }
    } else {
      zone = Zone.find(text);
      if (zone == null) {
        throw Zone.unknown(text);
      }
      supply(ZONE | DAYLIGHT);
    }
  }

  private void number(String text, boolean leadingDate) {
    int point = text.indexOf('.');
    if (point >= 0 && (timeOnly ? leadingDate && point <= 4 : (seen & DATE) == 0)) {
      date(text);
    } else if (timeOnly
        || point > 2
        || (text.length() >= 6 && point < 0 && ((seen & DATE) == 0 || !has(TIME)))) {
      runTogether(text, timeOnly);
    } else {
      expect(point < 0);
      field(text);
    }
  }

  private void date(String text) {
    List<String> numbers = new ArrayList<>(3);
    boolean named = namedMonth;
    namedMonth = false;
    for (int start = 0, end; start < text.length(); start = end + 1) {
      while (!isDigit(text.charAt(start)) && !isLetter(text.charAt(start))) {
        expect(++start < text.length());
      }
      boolean digits = isDigit(text.charAt(start));
      end = start;
      while (end < text.length()
          && (digits ? isDigit(text.charAt(end)) : isLetter(text.charAt(end)))) {
        end++;
      }
      String part = text.substring(start, end);
      if (digits) {
        numbers.add(part);
      } else {
        month = MONTHS.getOrDefault(part, 0);
        expect(month != 0);
        namedMonth = true;
        supply(MONTH);
      }
    }
    for (String number : numbers) {
      field(number);
    }
    namedMonth = named;
    expect((seen & ~(ZONE | DAYLIGHT)) == DATE);
  }

  /// Takes a number as the next missing field of the date.
  private void field(String text) {
    int value = integer(text, 0, text.length());
    int known = seen & DATE;
    if (known == DATE) {
      runTogether(text, true);
      return;
    }
    if (known == YEAR && text.length() == 3 && value >= 1 && value <= 366) {
      dayOfYear = value;
      supply(MONTH | DAY);
      return;
    }
    if (known == (YEAR | MONTH) && namedMonth && shortYear && text.length() >= 3) {
      // In `08-Jan-1999` under YMD, the number taken for the year was the day.
      day = year;
      seen ^= YEAR | DAY;
      known = MONTH | DAY;
    }
    int field =
        switch (known) {
          case 0 -> isYear(text) ? YEAR : context.dateStyle().order() == Order.DMY ? DAY : MONTH;
          case YEAR, DAY -> MONTH;
          case MONTH -> namedMonth && isYear(text) ? YEAR : DAY;
          case YEAR | MONTH -> DAY;
          case MONTH | DAY -> YEAR;
          default -> throw new IllegalArgumentException();
        };
    supply(field);
    switch (field) {
      case YEAR -> {
        year = value;
        shortYear = text.length() <= 2;
      }
      case MONTH -> month = value;
      default -> day = value;
    }
  }

  private boolean isYear(String firstNumber) {
    return firstNumber.length() >= 3 || context.dateStyle().order() == Order.YMD;
  }

  /// Reads `yymmdd` or `yyyymmdd` if the date is missing, and otherwise `hhmm` or `hhmmss`.
  private void runTogether(String text, boolean isTime) {
    int point = text.indexOf('.');
    int length = point < 0 ? text.length() : point;
    if (!isTime && point < 0 && !has(DATE) && length >= 6) {
      supply(DATE);
      year = integer(text, 0, length - 4);
      month = integer(text, length - 4, length - 2);
      day = integer(text, length - 2, length);
      shortYear = length == 6;
      return;
    }
    expect(length == 4 || length == 6);
    long second = length == 6 ? integer(text, 4, 6) : 0;
    setTime(integer(text, 0, 2), integer(text, 2, 4), second, fraction(text, point, 1_000_000));
  }

  private void clock(String text) {
    int first = text.indexOf(':');
    int second = text.indexOf(':', first + 1);
    int point = text.indexOf('.');
    int end = point < 0 ? text.length() : point;
    expect(end > first && end > second);
    int lead = integer(text, 0, first);
    int middle = integer(text, first + 1, second < 0 ? end : second);
    long micros = fraction(text, point, 1_000_000);
    if (second >= 0) {
      setTime(lead, middle, integer(text, second + 1, end), micros);
    } else if (point >= 0) {
      setTime(0, lead, middle, micros);
    } else {
      setTime(lead, middle, 0, 0);
    }
  }

  private void setTime(long hour, long minute, long second, long micros) {
    supply(TIME);
    time = ((hour * 60 + minute) * 60 + second) * 1_000_000 + micros;
    inRange(minute < 60 && second <= 60 && time <= MICROS_PER_DAY);
  }

  private void julian(String text) {
    int point = text.indexOf('.');
    supply(point < 0 ? DATE : DATE | TIME);
    setDate(integer(text, 0, point < 0 ? text.length() : point) - DateTimes.JULIAN_1970);
    time = point < 0 ? time : fraction(text, point, MICROS_PER_DAY);
  }

  private void offset(String text) {
    supply(ZONE);
    offset = parseOffset(text, timeOnly ? 16 * 3600 - 1 : 18 * 3600);
  }

  /// Reads `+h`, `+hhmm`, `+h:m` or `+h:m:s` as seconds east of UTC.
  private static int parseOffset(String text, int max) {
    String[] parts = text.substring(1).split(":", -1);
    expect(parts.length <= 3);
    long hours = integer(parts[0], 0, parts[0].length());
    long minutes =
        parts.length > 1 && !parts[1].isEmpty() ? integer(parts[1], 0, parts[1].length()) : 0;
    long seconds =
        parts.length > 2 && !parts[2].isEmpty() ? integer(parts[2], 0, parts[2].length()) : 0;
    if (parts.length == 1 && text.length() > 3) {
      minutes = hours % 100;
      hours /= 100;
    }
    long total = (hours * 60 + minutes) * 60 + seconds;
    if (minutes > 59 || seconds > 59 || total > max) {
      throw displacement(text);
    }
    return (int) (text.charAt(0) == '-' ? -total : total);
  }

  private static SqlException displacement(String text) {
    return new SqlException(
        SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
        "time zone displacement out of range: " + Values.quoteInput(text));
  }

  private void word(String word) {
    switch (word) {
      case "at", "on" -> {}
      case "t" -> {
        expect(timeOnly || has(DATE));
        label = 't';
      }
      case "j", "jd", "julian" -> label = 'j';
      case "am", "pm" -> {
        supply(MERIDIEM);
        pm = word.equals("pm");
      }
      case "ad", "bc" -> {
        supply(ERA);
        bc = word.equals("bc");
      }
      case "dst" -> {
        supply(DAYLIGHT);
        addsHour = true;
      }
      case "allballs" -> supply(TIME | ZONE);
      case "now" -> {
        supply(DATE | TIME | ZONE);
        long now = DateTimes.micros(context.now());
        long local = context.zone().toLocal(now);
        setDate(Math.floorDiv(local, MICROS_PER_DAY));
        time = Math.floorMod(local, MICROS_PER_DAY);
        offset = (int) ((local - now) / 1_000_000);
        special = now;
      }
      default -> {
        if (timeOnly || !dateWord(word)) {
          zoneWord(word);
        }
      }
    }
  }

  private boolean dateWord(String word) {
    switch (word) {
      case "yesterday", "today", "tomorrow" -> {
        supply(DATE);
        setToday(word.equals("today") ? 0 : word.equals("tomorrow") ? 1 : -1);
      }
      case "epoch", "infinity", "+infinity", "-infinity" -> {
        supply(DATE | TIME | ZONE);
        special =
            word.equals("epoch")
                ? 0
                : word.startsWith("-") ? DateTimes.MINUS_INFINITY : DateTimes.INFINITY;
      }
      default -> {
        if (WEEKDAYS.contains(word)) {
          supply(WEEKDAY);
        } else if (MONTHS.containsKey(word)) {
          // In `8 January`, the number taken for the month was the day.
          boolean wasDay = has(MONTH) && !namedMonth && !has(DAY) && month >= 1 && month <= 31;
          supply(wasDay ? DAY : MONTH);
          day = wasDay ? month : day;
          month = MONTHS.get(word);
          namedMonth = true;
        } else {
          return false;
        }
      }
    }
    return true;
  }

  private void zoneWord(String word) {
    boolean utc = word.equals("z") || word.equals("utc");
    Zone abbreviated = utc ? Zone.UTC : ZoneAbbreviations.find(word, context.zone());
    if (abbreviated != null && abbreviated.isFixed()) {
      supply(utc || ZoneAbbreviations.isStandard(word) ? ZONE : ZONE | DAYLIGHT);
      offset = abbreviated.offsetAt(0);
      return;
    }
    zone = abbreviated != null ? abbreviated : Zone.find(word);
    expect(zone != null);
    supply(ZONE | DAYLIGHT);
    if (abbreviated != null && timeOnly && !has(DATE)) {
      offset = abbreviated.offsetAt(context.now().getEpochSecond());
      zone = null;
    }
  }

  private void setToday(int days) {
    long local = context.zone().toLocal(DateTimes.micros(context.now()));
    setDate(Math.floorDiv(local, MICROS_PER_DAY) + days);
  }

  private void setDate(long epochDay) {
    LocalDate date = LocalDate.ofEpochDay(epochDay);
    year = date.getYear();
    month = date.getMonthValue();
    day = date.getDayOfMonth();
    absoluteYear = true;
  }

  private void finish() {
    expect(label == 0);
    if (special != null) {
      return;
    }
    if (has(YEAR) && !absoluteYear) {
      inRange(year > 0 || (shortYear && !bc));
      year = bc ? 1 - year : shortYear ? year + (year < 70 ? 2000 : 1900) : year;
    }
    if (dayOfYear != 0) {
      setDate(LocalDate.of(year, 1, 1).toEpochDay() + dayOfYear - 1);
    }
    inRange(!has(MONTH) || (month >= 1 && month <= 12));
    inRange(!has(DAY) || (day >= 1 && day <= 31));
    inRange(!has(DATE) || day <= LocalDate.of(year, month, 1).lengthOfMonth());
    if (has(MERIDIEM)) {
      long half = MICROS_PER_DAY / 2;
      inRange(time < half + 3_600_000_000L);
      time = time % half + (pm ? half : 0);
    }
    expect(timeOnly ? has(TIME) && (has(DATE) || (seen & DATE) == 0) : has(DATE));
    expect(!addsHour || has(ZONE));
    expect(zone == null || zone.isFixed() || has(DATE));
  }

  private long epochDay() {
    return LocalDate.of(year, month, day).toEpochDay();
  }

  private long local() {
    return DateTimes.combine(epochDay(), time);
  }

  private int offsetAt(long local) {
    if (zone == null && has(ZONE)) {
      return addsHour ? offset + 3600 : offset;
    }
    return (zone != null ? zone : context.zone()).offsetOfLocal(Math.floorDiv(local, 1_000_000));
  }

  private boolean has(int fields) {
    return (seen & fields) == fields;
  }

  private void supply(int fields) {
    expect((seen & fields) == 0);
    seen |= fields;
  }

  private static int integer(String text, int start, int end) {
    expect(start < end);
    int value = 0;
    for (int i = start; i < end; i++) {
      expect(isDigit(text.charAt(i)));
      value = Math.addExact(Math.multiplyExact(value, 10), text.charAt(i) - '0');
    }
    return value;
  }

  /// Returns the fraction that starts at `point`, if any, as a number of `unit`'s parts.
  private static long fraction(String text, int point, long unit) {
    if (point < 0 || point == text.length() - 1) {
      return 0;
    }
    for (int i = point + 1; i < text.length(); i++) {
      expect(isDigit(text.charAt(i)));
    }
    return (long) Math.rint(Double.parseDouble(text.substring(point)) * unit);
  }

  private static void expect(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException();
    }
  }

  private static void inRange(boolean condition) {
    if (!condition) {
      throw new ArithmeticException();
    }
  }
}
