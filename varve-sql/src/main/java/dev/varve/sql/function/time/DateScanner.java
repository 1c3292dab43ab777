package dev.varve.sql.function.time;

import dev.varve.sql.function.number.NumberTemplate;
import dev.varve.sql.function.time.DateTemplate.Code;
import dev.varve.sql.function.time.DateTemplate.Part;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimeText;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.Zone;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `to_date` and `to_timestamp`: collects the fields that a template finds, and then combines them.
///
/// Unless the template has `FX`, spaces around fields are skipped, and a separator matches any
/// separator or none. Input that ends early leaves the remaining fields at their defaults.
public final class DateScanner {
  private static final List<String> ROMAN_MONTHS =
      IntStream.rangeClosed(1, 12).mapToObj(NumberTemplate::roman).toList();
  private static final Set<Code> TIME_FIELDS =
      Set.of(Code.HH24, Code.MI, Code.SS, Code.SSSS, Code.MS, Code.US, Code.MERIDIEM);

  private final String text;
  private final Zone session;
  private final Map<Code, Integer> fields = new EnumMap<>(Code.class);
  private int at;
  private boolean exact;

  /// The spaces skipped since the last field, less the template's separators since then.
  private int slack;

  private boolean twelveHours;
  private int yearDigits;
  private int fractionDigits = 6;
  private int offsetSign;
  private @Nullable Zone zone;

  /// Whether the date is in ISO 8601's weeks; null until a field says.
  private @Nullable Boolean isoWeeks;

  public DateScanner(String text, DateTemplate template, Zone session) {
    this(text, template, session, false);
  }

  /// @param standard whether the whole text must match the whole template, as in a `jsonpath`
  public DateScanner(String text, DateTemplate template, Zone session, boolean standard) {
    exact = standard;
    this.text = text;
    this.session = session;
    List<Part> parts = template.parts;
    for (int i = 0; i < parts.size() && (standard || at < text.length()); i++) {
      Part part = parts.get(i);
      exact |= part.code() == Code.FX;
      if (standard
          && (at == text.length()
              || !(part.code().isPattern() || text.startsWith(part.text(), at)))) {
        throw invalid(part);
      }
      if (part.code().isPattern()) {
        skipSpaces();
        read(part, part.fill() || endsAtNonDigit(parts, i));
        at = part.ordinal().isEmpty() ? at : Math.min(at + 2, text.length());
        slack = 0;
        skipSpaces();
      } else {
        if (i == 0) {
          skipSpaces();
        }
        pass(part.code());
      }
    }
    if (standard && !text.substring(at).isBlank()) {
      throw error("trailing characters remain in input string after datetime format");
    }
  }

  private static boolean endsAtNonDigit(List<Part> parts, int index) {
    if (index + 1 == parts.size() || !parts.get(index).ordinal().isEmpty()) {
      return true;
    }
    Part next = parts.get(index + 1);
    return next.code().width == 0 && !isDigit(next.text().charAt(0));
  }

  private void skipSpaces() {
    for (; !exact && Character.isWhitespace(peek()); at++) {
      slack++;
    }
  }

  private void pass(Code code) {
    boolean consumes =
        exact || (code == Code.SEPARATOR ? DateTemplate.isSeparator(peek()) : slack <= 0);
    if (!consumes) {
      slack--;
    } else if (at < text.length()) {
      at = text.offsetByCodePoints(at, 1);
    }
  }

  private void read(Part part, boolean anyWidth) {
    Code code = part.code();
    checkConvention(code);
    int start = at;
    switch (code) {
      case FX -> {}
      case MERIDIEM, MERIDIEM_DOTTED -> {
        twelveHours = true;
        List<String> names = code == Code.MERIDIEM ? List.of("am", "pm") : List.of("a.m.", "p.m.");
        set(Code.MERIDIEM, name(part, names, 4), part);
      }
      case ERA -> set(Code.ERA, name(part, List.of("ad", "bc"), 2), part);
      case ERA_DOTTED -> set(Code.ERA, name(part, List.of("a.d.", "b.c."), 4), part);
      case MONTH, MON ->
          set(Code.MM, name(part, DateTimeText.MONTHS, code == Code.MON ? 3 : 9) + 1, part);
      case RM -> set(Code.MM, name(part, ROMAN_MONTHS, 4) + 1, part);
      case DAY, DY ->
          set(Code.D, name(part, DateTimeText.WEEKDAYS, code == Code.DY ? 3 : 9) + 1, part);
      case ID -> set(Code.D, integer(part, 1, anyWidth) % 7 + 1, part);
      case HH12, HH24 -> {
        twelveHours |= code == Code.HH12;
        set(Code.HH24, integer(part, 2, anyWidth), part);
      }
      case MS, US, FF1, FF2, FF3, FF4, FF5, FF6 -> {
        int value = integer(part, code.width, anyWidth);
        int places = code == Code.MS ? 3 : 6;
        fractionDigits = code == Code.MS || code == Code.US ? fractionDigits : code.width;
        int scaled = at - start < places ? value * Math.powExact(10, places - (at - start)) : value;
        set(code == Code.MS ? code : Code.US, scaled, part);
      }
      case YEAR_WITH_COMMA -> {
        long thousands = integer(part, 1, true);
        if (peek() != ',') {
          throw invalid(part);
        }
        at++;
        set(Code.YYYY, within(thousands * 1000 + integer(part, 3, false)), part);
        yearDigits = 4;
      }
      case YYYY, YYY, YY, Y, IYYY, IYY, IY, I -> {
        int year = integer(part, code.width, anyWidth);
        yearDigits = code.width;
        set(Code.YYYY, yearDigits < 4 && at - start < 4 ? nearestYear(year) : year, part);
      }
      case TZ, OF, TZH -> zone(part, anyWidth);
      case IW -> set(Code.WW, integer(part, 2, anyWidth), part);
      case IDDD -> set(Code.DDD, integer(part, 3, anyWidth), part);
      default -> {
        offsetSign = code == Code.TZM && offsetSign == 0 ? 1 : offsetSign;
        set(code, integer(part, code.width, anyWidth), part);
      }
    }
  }

  private void checkConvention(Code code) {
    Boolean iso =
        switch (code) {
          case IYYY, IYY, IY, I, IW, ID, IDDD -> true;
          case YEAR_WITH_COMMA, YYYY, YYY, YY, Y, MONTH, MON, MM, RM, WW, W, DDD, DD, D -> false;
          default -> isoWeeks;
        };
    if (isoWeeks != null && !isoWeeks.equals(iso)) {
      throw error("invalid combination of date conventions: Gregorian and ISO week fields");
    }
    isoWeeks = iso;
  }

  /// Completes a year of up to three digits to the one nearest 2020.
  private static int nearestYear(int year) {
    return year + (year < 70 ? 2000 : year < 100 ? 1900 : year < 520 ? 2000 : 1000);
  }

  private void zone(Part part, boolean anyWidth) {
    if (part.code() == Code.TZ && Character.isLetter(peek())) {
      for (int end = Math.min(text.length(), at + 10); end > at; end--) {
        zone = Zone.abbreviated(text.substring(at, end), session);
        if (zone != null) {
          at = end;
          return;
        }
      }
      throw invalid(part);
    }
    if (peek() == '+' || peek() == '-' || peek() == ' ') {
      offsetSign = text.charAt(at++) == '-' ? -1 : 1;
    } else {
      // A separator of the template may have taken the sign.
      offsetSign = slack > 0 && text.charAt(at - 1) == '-' ? -1 : 1;
    }
    set(Code.TZH, integer(part, 2, anyWidth), part);
    if (part.code() != Code.TZH && peek() == ':') {
      at++;
      set(Code.TZM, integer(part, 2, anyWidth), part);
    }
  }

  /// Returns the index of the longest name that follows, comparing at most `length` letters.
  private int name(Part part, List<String> names, int length) {
    int best = -1;
    int longest = 0;
    for (int i = 0; i < names.size(); i++) {
      int size = Math.min(length, names.get(i).length());
      if (size > longest && text.regionMatches(true, at, names.get(i), 0, size)) {
        best = i;
        longest = size;
      }
    }
    if (best < 0) {
      throw invalid(part);
    }
    at += longest;
    return best;
  }

  private int integer(Part part, int width, boolean anyWidth) {
    while (Character.isWhitespace(peek())) {
      at++;
    }
    int start = at;
    int limit = anyWidth ? text.length() : start + width;
    at += peek() == '-' || peek() == '+' ? 1 : 0;
    int firstDigit = at;
    while (at < limit && isDigit(peek())) {
      at++;
    }
    if (at == firstDigit || (!anyWidth && at < limit)) {
      at = start;
      throw invalid(part);
    }
    try {
      return Integer.parseInt(text, start, at, 10);
    } catch (NumberFormatException _) {
      throw outOfRange();
    }
  }

  private void set(Code code, int value, Part part) {
    if (code != Code.Q && get(code) != 0 && get(code) != value) {
      throw error("conflicting values for \"" + part.text() + "\" field in formatting string");
    }
    fields.put(code, value);
  }

  private int get(Code code) {
    return fields.getOrDefault(code, 0);
  }

  /// Returns the microseconds of the `timestamptz`.
  long instant() {
    long local = DateTimes.combine(date().toEpochDay(), DateTimes.round(time(), fractionDigits));
    if (offsetSign == 0) {
      return DateTimes.checked((zone != null ? zone : session).toInstant(local));
    }
    if (get(Code.TZH) < 0 || get(Code.TZH) > 15 || get(Code.TZM) < 0 || get(Code.TZM) > 59) {
      throw new SqlException(
          SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
          "time zone displacement out of range: " + Values.quoteInput(text));
    }
    return DateTimes.checked(
        local - offsetSign * (get(Code.TZH) * 60L + get(Code.TZM)) * 60_000_000);
  }

  /// Returns a date, a time or both, with or without an offset, as the fields found imply.
  public Temporal value() {
    boolean timed = fields.keySet().stream().anyMatch(TIME_FIELDS::contains);
    boolean dated =
        fields.keySet().stream()
            .anyMatch(code -> !TIME_FIELDS.contains(code) && code != Code.TZH && code != Code.TZM);
    boolean zoned = offsetSign != 0 || zone != null;
    if (!timed) {
      if (zoned || !dated) {
        throw error("the datetime format has no time for its zone, or no field at all");
      }
      return date();
    }
    long local = DateTimes.combine(date().toEpochDay(), DateTimes.round(time(), fractionDigits));
    LocalDateTime both = DateTimes.timestamp(local);
    if (!zoned) {
      return dated ? both : both.toLocalTime();
    }
    ZoneOffset offset = ZoneOffset.ofTotalSeconds((int) ((local - instant()) / 1_000_000));
    return dated ? both.atOffset(offset) : both.toLocalTime().atOffset(offset);
  }

  /// Returns the date, and checks the time too.
  LocalDate date() {
    time();
    try {
      return DateTimes.date(calendarDate().toEpochDay());
    } catch (DateTimeException _) {
      throw outOfRange();
    }
  }

  private LocalDate calendarDate() {
    boolean iso = Boolean.TRUE.equals(isoWeeks);
    int year = year();
    LocalDate base =
        get(Code.J) != 0
            ? LocalDate.ofEpochDay(get(Code.J) - DateTimes.JULIAN_1970)
            : LocalDate.of(year, 1, 1);
    long dayOfYear = get(Code.DDD);
    if (get(Code.WW) != 0) {
      dayOfYear =
          (get(Code.WW) - 1L) * 7 + 1 + (iso && get(Code.D) != 0 ? (get(Code.D) + 5) % 7 : 0);
    }
    int month = get(Code.MM) != 0 ? get(Code.MM) : base.getMonthValue();
    int day = get(Code.W) != 0 ? within((get(Code.W) - 1L) * 7 + 1) : get(Code.DD);
    day = day != 0 ? day : base.getDayOfMonth();
    if (dayOfYear == 0 || (month > 1 && day > 1)) {
      return LocalDate.of(base.getYear(), month, day);
    }
    if (year == 0 && get(Code.ERA) == 0 && !(iso && get(Code.WW) != 0)) {
      throw error("cannot calculate day of year without year information");
    }
    if (iso) {
      return LocalDate.of(year, 1, 4).with(DayOfWeek.MONDAY).plusDays(dayOfYear - 1);
    }
    LocalDate counted = LocalDate.ofYearDay(base.getYear(), within(dayOfYear));
    return LocalDate.of(
        base.getYear(),
        month > 1 ? month : counted.getMonthValue(),
        day > 1 ? day : counted.getDayOfMonth());
  }

  /// Returns the year, in which 0 is 1 BC.
  private int year() {
    int sign = get(Code.ERA) == 1 ? -1 : 1;
    long century = (long) get(Code.CC) * sign;
    long year = (long) get(Code.YYYY) * sign;
    if (century != 0 && year == 0) {
      return within(century > 0 ? century * 100 - 99 : century * 100 + 1);
    }
    if (century != 0 && yearDigits <= 2) {
      long inCentury = get(Code.YYYY) % 100 == 0 ? 100 : get(Code.YYYY) % 100;
      year = Long.signum(century) * ((Math.abs(century) - 1) * 100 + inCentury);
    }
    return within(year < 0 ? year + 1 : year);
  }

  private long time() {
    int total = get(Code.SSSS);
    long hour = get(Code.HH24) != 0 ? get(Code.HH24) : total / 3600;
    long minute = get(Code.MI) != 0 ? get(Code.MI) : total / 60 % 60;
    long second = get(Code.SS) != 0 ? get(Code.SS) : total % 60;
    long micros = get(Code.MS) * 1000L + get(Code.US);
    if (twelveHours) {
      if (hour < 1 || hour > 12) {
        throw error("hour \"" + hour + "\" is invalid for the 12-hour clock; use HH24");
      }
      hour = hour % 12 + 12L * get(Code.MERIDIEM);
    }
    if ((hour | minute | second | micros) < 0
        || hour > 23
        || minute > 59
        || second > 59
        || micros > 999_999) {
      throw outOfRange();
    }
    return ((hour * 60 + minute) * 60 + second) * 1_000_000 + micros;
  }

  private int within(long value) {
    if (value != (int) value) {
      throw outOfRange();
    }
    return (int) value;
  }

  private char peek() {
    return at < text.length() ? text.charAt(at) : 0;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private SqlException invalid(Part part) {
    return error(
        "invalid value " + Values.quoteInput(text.substring(at)) + " for \"" + part.text() + "\"");
  }

  private SqlException outOfRange() {
    return new SqlException(
        SqlState.DATETIME_FIELD_OVERFLOW,
        "date/time field value out of range: " + Values.quoteInput(text));
  }

  private static SqlException error(String message) {
    return new SqlException(SqlState.INVALID_DATETIME_FORMAT, message);
  }
}
