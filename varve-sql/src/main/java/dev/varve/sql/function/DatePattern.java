package dev.varve.sql.function;

import static java.time.temporal.ChronoField.AMPM_OF_DAY;
import static java.time.temporal.ChronoField.CLOCK_HOUR_OF_AMPM;
import static java.time.temporal.ChronoField.DAY_OF_MONTH;
import static java.time.temporal.ChronoField.DAY_OF_WEEK;
import static java.time.temporal.ChronoField.DAY_OF_YEAR;
import static java.time.temporal.ChronoField.HOUR_OF_DAY;
import static java.time.temporal.ChronoField.MICRO_OF_SECOND;
import static java.time.temporal.ChronoField.MILLI_OF_SECOND;
import static java.time.temporal.ChronoField.MINUTE_OF_HOUR;
import static java.time.temporal.ChronoField.MONTH_OF_YEAR;
import static java.time.temporal.ChronoField.SECOND_OF_MINUTE;
import static java.time.temporal.ChronoField.YEAR;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalField;
import java.time.temporal.WeekFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A template of `to_char`, `to_date` and `to_timestamp`, in PostgreSQL's notation.
final class DatePattern {
  private static final int LENGTH_MAX = 1000;
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"([^\"]*)\"|(FM)?(YYYY|YY|IYYY|IW|ID|MONTH|MON|MM|MI|MS|DAY|DY|DDD|DD|D|HH24|HH12|HH"
              + "|SS|US|AM|PM|Q)|([^A-SU-Z]|T(?![ZMH]))|.",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// A number of `width` digits, a name if `style` is set, or literal text if `field` is not.
  private record Part(
      String text,
      @Nullable TemporalField field,
      int width,
      @Nullable TextStyle style,
      boolean fill) {}

  private final String template;
  private final List<Part> parts = new ArrayList<>();

  DatePattern(String template) {
    this.template = template;
    if (template.length() > LENGTH_MAX) {
      throw Builtins.invalid("a date template may have at most 1,000 characters");
    }
    for (Matcher token = TOKEN.matcher(template); token.find(); ) {
      if (token.group(3) != null) {
        parts.add(part(token.group(3), token.group(2) == null));
      } else if (token.group(1) != null || token.group(4) != null) {
        parts.add(new Part(token.group(token.group(1) != null ? 1 : 4), null, 0, null, false));
      } else {
        throw Builtins.invalid(
            "unsupported pattern at "
                + Values.describe(template.substring(token.start()))
                + "; put literal letters in double quotes");
      }
    }
  }

  private static Part part(String text, boolean fill) {
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "YYYY", "YY" -> new Part(text, YEAR, text.length(), null, fill);
      case "IYYY" -> new Part(text, IsoFields.WEEK_BASED_YEAR, 4, null, fill);
      case "IW" -> new Part(text, IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2, null, fill);
      case "ID" -> new Part(text, DAY_OF_WEEK, 1, null, fill);
      case "Q" -> new Part(text, IsoFields.QUARTER_OF_YEAR, 1, null, fill);
      case "MM" -> new Part(text, MONTH_OF_YEAR, 2, null, fill);
      case "MONTH" -> new Part(text, MONTH_OF_YEAR, 9, TextStyle.FULL, fill);
      case "MON" -> new Part(text, MONTH_OF_YEAR, 3, TextStyle.SHORT, fill);
      case "DAY" -> new Part(text, DAY_OF_WEEK, 9, TextStyle.FULL, fill);
      case "DY" -> new Part(text, DAY_OF_WEEK, 3, TextStyle.SHORT, fill);
      case "DDD" -> new Part(text, DAY_OF_YEAR, 3, null, fill);
      case "DD" -> new Part(text, DAY_OF_MONTH, 2, null, fill);
      case "D" -> new Part(text, WeekFields.SUNDAY_START.dayOfWeek(), 1, null, fill);
      case "HH24" -> new Part(text, HOUR_OF_DAY, 2, null, fill);
      case "HH12", "HH" -> new Part(text, CLOCK_HOUR_OF_AMPM, 2, null, fill);
      case "MI" -> new Part(text, MINUTE_OF_HOUR, 2, null, fill);
      case "SS" -> new Part(text, SECOND_OF_MINUTE, 2, null, fill);
      case "MS" -> new Part(text, MILLI_OF_SECOND, 3, null, true);
      case "US" -> new Part(text, MICRO_OF_SECOND, 6, null, true);
      default -> new Part(text, AMPM_OF_DAY, 2, TextStyle.SHORT, fill);
    };
  }

  String format(LocalDateTime time) {
    StringBuilder out = new StringBuilder();
    for (Part part : parts) {
      if (part.field == null) {
        out.append(part.text);
      } else if (part.style == null) {
        String digits = Integer.toString(time.get(part.field) % (int) Math.pow(10, part.width));
        out.repeat('0', part.fill ? part.width - digits.length() : 0).append(digits);
      } else {
        String name =
            new DateTimeFormatterBuilder()
                .appendText(part.field, part.style)
                .toFormatter(Locale.US)
                .format(time);
        out.append(cased(name, part.text)).repeat(' ', part.fill ? part.width - name.length() : 0);
      }
    }
    return out.toString();
  }

  private static String cased(String name, String pattern) {
    if (Character.isLowerCase(pattern.charAt(0))) {
      return name.toLowerCase(Locale.ROOT);
    }
    return Character.isUpperCase(pattern.charAt(1)) ? name.toUpperCase(Locale.ROOT) : name;
  }

  /// Unlike PostgreSQL, this requires the separators to match, and no text to be left over.
  LocalDateTime parse(String text) {
    DateTimeFormatterBuilder parser = new DateTimeFormatterBuilder().parseCaseInsensitive();
    for (int i = 0; i < parts.size(); i++) {
      append(parser, parts.get(i), isNumber(i - 1) || isNumber(i + 1));
    }
    if (!has(DAY_OF_YEAR) && !has(IsoFields.WEEK_BASED_YEAR)) {
      parser.parseDefaulting(YEAR, 1).parseDefaulting(MONTH_OF_YEAR, 1);
      parser.parseDefaulting(DAY_OF_MONTH, 1);
    }
    parser.parseDefaulting(has(CLOCK_HOUR_OF_AMPM) ? AMPM_OF_DAY : HOUR_OF_DAY, 0);
    parser.parseDefaulting(MINUTE_OF_HOUR, 0);
    try {
      return LocalDateTime.parse(
          text.strip(), parser.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT));
    } catch (DateTimeException e) {
      throw new SqlException(
          SqlState.INVALID_DATETIME_FORMAT,
          Values.describe(text) + " is not a valid date of the form " + Values.describe(template),
          e);
    }
  }

  private static void append(DateTimeFormatterBuilder parser, Part part, boolean adjacent) {
    if (part.field == null) {
      parser.appendLiteral(part.text);
    } else if (part.style != null) {
      parser.appendText(part.field, part.style);
    } else if (part.field == MILLI_OF_SECOND || part.field == MICRO_OF_SECOND) {
      parser.appendFraction(ChronoField.NANO_OF_SECOND, 1, part.width, false);
    } else if (part.field == YEAR && part.width == 2) {
      parser.appendValueReduced(YEAR, 2, 2, 1970);
    } else {
      parser.appendValue(part.field, adjacent ? part.width : 1, part.width, SignStyle.NOT_NEGATIVE);
    }
  }

  private boolean isNumber(int index) {
    return index >= 0
        && index < parts.size()
        && parts.get(index).field != null
        && parts.get(index).style == null;
  }

  private boolean has(TemporalField field) {
    return parts.stream().anyMatch(part -> part.field == field);
  }
}
