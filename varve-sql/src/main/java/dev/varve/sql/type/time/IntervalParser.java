package dev.varve.sql.type.time;

import static dev.varve.sql.type.time.CalendarUnit.DAY;
import static dev.varve.sql.type.time.CalendarUnit.HOUR;
import static dev.varve.sql.type.time.CalendarUnit.MINUTE;
import static dev.varve.sql.type.time.CalendarUnit.MONTH;
import static dev.varve.sql.type.time.CalendarUnit.SECOND;
import static dev.varve.sql.type.time.CalendarUnit.WEEK;
import static dev.varve.sql.type.time.CalendarUnit.YEAR;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads intervals: `1 day 02:00:00 ago`, `5m`, the SQL standard's `1-2 3 4:05:06`, and ISO 8601's
/// `P1DT2H` and `P0001-02-03T04:05:06`.
public final class IntervalParser {
  private static final int LENGTH_MAX = 1000;
  private static final Pattern TOKEN =
      Pattern.compile("[\\s@,]*+(?:([+-]?)\\s*+(\\d++-\\d++(?![.:])|[\\d.][\\d.:]*+)|([a-z]++)|$)");
  private static final Pattern DECIMAL = Pattern.compile("\\d++\\.?\\d*+|\\.\\d++");
  private static final Pattern CLOCK = Pattern.compile("(\\d+):(\\d+)(?::(\\d+))?(\\.\\d*)?");
  private static final Pattern ISO_NUMBER =
      Pattern.compile("[+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:e[+-]?\\d{1,3})?");

  private long months;
  private long days;
  private long micros;

  /// A word, or a number with its sign, which is empty if none was written.
  private record Token(String sign, String text) {
    boolean isWord() {
      return DateTimeToken.isLetter(text.charAt(0));
    }
  }

  private IntervalParser() {}

  public static Interval parse(String text, IntervalFields fields, TypeContext context) {
    String lower = TextCase.lower(text.strip());
    IntervalParser parser = new IntervalParser();
    try {
      expect(lower.length() <= LENGTH_MAX);
      if (lower.equals("infinity") || lower.equals("+infinity")) {
        return Interval.INFINITY;
      } else if (lower.equals("-infinity")) {
        return Interval.MINUS_INFINITY;
      } else if (lower.startsWith("p")) {
        parser.iso(lower);
      } else {
        parser.traditional(tokens(lower), fields, context);
      }
    } catch (ArithmeticException _) {
      throw new SqlException(
          SqlState.INTERVAL_FIELD_OVERFLOW,
          "interval field value out of range: " + Values.quoteInput(text));
    } catch (IllegalArgumentException _) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          "invalid input syntax for type interval: " + Values.quoteInput(text));
    }
    if (parser.months != (int) parser.months) {
      throw DateTimes.outOfRange("interval");
    }
    return new Interval((int) parser.months, (int) parser.days, parser.micros);
  }

  private static List<Token> tokens(String text) {
    List<Token> tokens = new ArrayList<>();
    Matcher m = TOKEN.matcher(text);
    for (int at = 0; at < text.length(); at = m.end()) {
      expect(m.region(at, text.length()).lookingAt());
      if (m.group(2) != null) {
        tokens.add(new Token(m.group(1), m.group(2)));
      } else if (m.group(3) != null) {
        tokens.add(new Token("", m.group(3)));
      }
    }
    return tokens;
  }

  /// Reads from the right, since a unit follows its number, and a number before a time is days.
  private void traditional(List<Token> tokens, IntervalFields fields, TypeContext context) {
    boolean ago = !tokens.isEmpty() && tokens.getLast().text.equals("ago");
    int count = tokens.size() - (ago ? 1 : 0);
    expect(count > 0);
    // In the standard, a leading sign applies to all fields.
    boolean allNegative =
        tokens.getFirst().sign.equals("-")
            && tokens.stream().skip(1).allMatch(token -> token.sign.isEmpty())
            && !tokens.stream().skip(1).allMatch(Token::isWord)
            && context.intervalStyle() == IntervalStyle.SQL_STANDARD;
    CalendarUnit unit = requireNonNull(CalendarUnit.named(fields.last()));
    Set<CalendarUnit> seen = EnumSet.noneOf(CalendarUnit.class);
    boolean named = false;
    for (int i = count - 1; i >= 0; i--) {
      Token token = tokens.get(i);
      boolean negative = allNegative || token.sign.equals("-");
      if (token.isWord()) {
        CalendarUnit word = CalendarUnit.named(token.text);
        expect(word != null && !named && i > 0);
        unit = requireNonNull(word);
      } else if (token.text.contains(":")) {
        clock(token.text, negative, fields == IntervalFields.MINUTE_TO_SECOND);
        for (CalendarUnit part :
            List.of(HOUR, MINUTE, SECOND, CalendarUnit.MILLISECOND, CalendarUnit.MICROSECOND)) {
          expect(seen.add(part) || !Strict.isOn());
        }
        unit = DAY;
      } else if (token.text.contains("-")) {
        String[] parts = token.text.split("-", -1);
        inRange(new BigDecimal(parts[1]).intValueExact() < 12);
        expect(seen.add(MONTH));
        add(signed(parts[0], negative), YEAR);
        add(signed(parts[1], negative), MONTH);
        unit = MONTH;
      } else {
        expect(
            DECIMAL.matcher(token.text).matches() && (seen.add(unit) || (named && !Strict.isOn())));
        // A fraction of a second gives the smaller units too.
        expect(
            unit != SECOND
                || !token.text.matches(".*\\.0*+[1-9].*")
                || (seen.add(CalendarUnit.MILLISECOND) && seen.add(CalendarUnit.MICROSECOND))
                || !Strict.isOn());
        add(signed(token.text, negative), unit);
        unit = unit == HOUR ? DAY : unit;
      }
      named = token.isWord();
    }
    if (ago) {
      months = -months;
      days = Math.negateExact((int) days);
      micros = Math.negateExact(micros);
    }
  }

  private void clock(String text, boolean negative, boolean minutesFirst) {
    Matcher m = CLOCK.matcher(text);
    expect(m.matches());
    boolean noHours = m.group(3) == null && (minutesFirst || m.group(4) != null);
    String minutes = m.group(noHours ? 1 : 2);
    String seconds = noHours ? m.group(2) : m.group(3) == null ? "0" : m.group(3);
    inRange(new BigDecimal(minutes).intValueExact() < 60);
    inRange(new BigDecimal(seconds).intValueExact() <= 60);
    add(signed(noHours ? "0" : m.group(1), negative), HOUR);
    add(signed(minutes, negative), MINUTE);
    add(signed(seconds + (m.group(4) == null ? "" : m.group(4)), negative), SECOND);
  }

  private void iso(String text) {
    int t = text.indexOf('t');
    expect(text.length() > 1);
    isoPart(text.substring(1, t < 0 ? text.length() : t), "ymdw", List.of(YEAR, MONTH, DAY, WEEK));
    if (t >= 0) {
      isoPart(text.substring(t + 1), "hms", List.of(HOUR, MINUTE, SECOND));
    }
  }

  /// Reads the date or the time: numbers with letters, with separators, or run together.
  private void isoPart(String text, String letters, List<CalendarUnit> units) {
    boolean date = units.getFirst() == YEAR;
    if (text.matches(date ? "\\d{8}" : "\\d{6}(\\.\\d*)?")) {
      int lead = date ? 4 : 2;
      add(new BigDecimal(text.substring(0, lead)), units.get(0));
      add(new BigDecimal(text.substring(lead, lead + 2)), units.get(1));
      add(new BigDecimal(text.substring(lead + 2)), units.get(2));
      return;
    }
    boolean lettered = !text.isEmpty() && DateTimeToken.isLetter(text.charAt(text.length() - 1));
    Matcher number = ISO_NUMBER.matcher(text);
    for (int at = 0, field = 0; at < text.length(); at = number.end() + 1, field++) {
      expect(number.region(at, text.length()).lookingAt());
      boolean last = number.end() == text.length();
      int unit = lettered ? letters.indexOf(text.charAt(number.end())) : field;
      expect(
          lettered
              ? unit >= 0
              : field < 3
                  && (last
                      || (text.charAt(number.end()) == (date ? '-' : ':')
                          && number.end() < text.length() - 1)));
      add(new BigDecimal(number.group()), units.get(unit));
    }
  }

  private static BigDecimal signed(String digits, boolean negative) {
    return negative ? new BigDecimal(digits).negate() : new BigDecimal(digits);
  }

  /// A fraction of a year rounds to months. Any other fraction spills into the smaller fields.
  private void add(BigDecimal amount, CalendarUnit unit) {
    long whole = amount.toBigInteger().longValueExact();
    double fraction = amount.subtract(BigDecimal.valueOf(whole)).doubleValue();
    if (unit.micros() != 0) {
      micros = Math.addExact(micros, Math.multiplyExact(whole, unit.micros()));
      addMicros(fraction * unit.micros());
    } else if (unit.months() >= 12) {
      months += 12L * Math.toIntExact(Math.multiplyExact(whole, unit.months() / 12));
      months += (long) Math.rint(fraction * unit.months());
    } else {
      double spilled = fraction * unit.months();
      months += Math.toIntExact(Math.multiplyExact(whole, unit.months())) + (long) spilled;
      double rest = unit.days() != 0 ? fraction * unit.days() : spilled % 1 * 30;
      days += Math.toIntExact(Math.multiplyExact(whole, unit.days())) + (long) rest;
      inRange(days == (int) days);
      addMicros(rest % 1 * DateTimes.MICROS_PER_DAY);
    }
  }

  private void addMicros(double amount) {
    long whole = (long) amount;
    micros = Math.addExact(micros, whole + (long) Math.rint(amount - whole));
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
