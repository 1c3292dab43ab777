package dev.varve.sql.setting;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.Setting.Format;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.Zone;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The common formats of settings.
final class Formats {
  /// @param size in the setting's base unit
  private record Unit(String name, double size) {}

  private static final List<Unit> TIME_UNITS =
      List.of(
          new Unit("d", 86_400_000),
          new Unit("h", 3_600_000),
          new Unit("min", 60_000),
          new Unit("s", 1000),
          new Unit("ms", 1),
          new Unit("us", 0.001));
  private static final List<Unit> MEMORY_UNITS =
      List.of(
          new Unit("TB", 1 << 30),
          new Unit("GB", 1 << 20),
          new Unit("MB", 1 << 10),
          new Unit("kB", 1),
          new Unit("B", 1.0 / 1024));
  private static final Pattern QUANTITY =
      Pattern.compile("([+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d{1,3})?) *([a-zA-Z]*)");

  static final Format<String> TEXT = Format.of(text -> text, value -> value);
  static final Format<Boolean> FLAG = Format.of(Formats::flag, value -> value ? "on" : "off");
  static final Format<Long> MILLISECONDS =
      Format.of(Formats::milliseconds, value -> show(value, TIME_UNITS));
  static final Format<Long> KILOBYTES =
      Format.of(Formats::kilobytes, value -> show(value, MEMORY_UNITS));

  static final Format<Long> MILLISECONDS_OR_OFF = orOff(MILLISECONDS);
  static final Format<Long> KILOBYTES_OR_OFF = orOff(KILOBYTES);
  static final Format<Integer> SECONDS =
      Format.of(
          text ->
              (int)
                  Math.min(
                      Integer.MAX_VALUE,
                      milliseconds(text.matches("\\d+") ? text + "s" : text) / 1000),
          String::valueOf);
  static final Format<Double> COST =
      Format.of(
          Formats::cost, value -> BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
  static final Format<Isolation> ISOLATION =
      Format.of(
          Formats::isolation,
          value -> words(value == Isolation.SNAPSHOT ? Isolation.REPEATABLE_READ : value));

  static final Format<Zone> ZONE = Format.of(Formats::zone, Zone::name);
  static final Format<DateStyle> DATE_STYLE = new Format<>(Formats::dateStyle, DateStyle::toString);

  private Formats() {}

  static final Format<String> LANGUAGE = Format.of(Formats::language, name -> name);

  /// A session checks the name of a user's configuration.
  private static String language(String text) {
    Language language = Language.find(text, false);
    return language == null ? text : "pg_catalog." + language.name();
  }

  static Format<Double> real(int min, int max) {
    return Format.of(
        text -> {
          Double value = quantity(text, List.of());
          if (value == null || value < min || value > max) {
            throw new IllegalArgumentException("a number from " + min + " to " + max);
          }
          return value;
        },
        COST.show());
  }

  private static Zone zone(String text) {
    Zone zone = Zone.ofSetting(text);
    if (zone == null) {
      throw new IllegalArgumentException("a time zone such as Europe/Berlin, or hours east of UTC");
    }
    return zone;
  }

  private static DateStyle dateStyle(String text, DateStyle current) {
    DateStyle style = current.with(text);
    if (style == null) {
      throw new IllegalArgumentException("ISO, SQL, Postgres or German, with MDY, DMY or YMD");
    }
    return style;
  }

  static Format<Integer> integer(int min, int max) {
    return Format.of(
        text -> {
          Double value = quantity(text, List.of());
          if (value == null || Math.rint(value) < min || Math.rint(value) > max) {
            throw new IllegalArgumentException("from " + min + " to " + max);
          }
          return (int) Math.rint(value);
        },
        String::valueOf);
  }

  /// Accepts the given words in any case.
  static Format<String> oneOf(String... choices) {
    return Format.of(
        text -> {
          for (String choice : choices) {
            if (choice.equalsIgnoreCase(text)) {
              return choice;
            }
          }
          throw new IllegalArgumentException("one of " + String.join(", ", choices));
        },
        value -> value);
  }

  /// Accepts the constants' names in any case, and shows them in lower case.
  static <E extends Enum<E>> Format<E> oneOf(Class<E> type) {
    Format<String> names =
        oneOf(
            List.of(type.getEnumConstants()).stream()
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toArray(String[]::new));
    return Format.of(
        text -> Enum.valueOf(type, names.parse().apply(text, "").toUpperCase(Locale.ROOT)),
        value -> value.name().toLowerCase(Locale.ROOT));
  }

  /// Accepts only spellings of one value.
  static Format<String> always(String value, String spellings) {
    return Format.of(
        text -> {
          if (!text.matches("(?i)" + spellings)) {
            throw new IllegalArgumentException(value.isEmpty() ? "empty" : value);
          }
          return value;
        },
        same -> same);
  }

  private static boolean flag(String text) {
    String word = text.toLowerCase(Locale.ROOT);
    if (word.matches("t(r(ue?)?)?|y(es?)?|on|1")) {
      return true;
    }
    if (word.matches("f(a(l(se?)?)?)?|no?|off?|0")) {
      return false;
    }
    throw new IllegalArgumentException("on or off");
  }

  private static Isolation isolation(String text) {
    for (Isolation level : Isolation.values()) {
      if (words(level).equalsIgnoreCase(text)) {
        return level;
      }
    }
    throw new IllegalArgumentException("read committed, repeatable read or serializable");
  }

  private static String words(Isolation level) {
    return level.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Also accepts any interval, such as `5 seconds`.
  private static long milliseconds(String text) {
    Double value = quantity(text, TIME_UNITS);
    if (value == null) {
      try {
        Interval time = Interval.parse(text);
        value = time.wholeDays() * 86_400_000.0 + time.microsOfDay() / 1000.0;
      } catch (SqlException _) {
        value = -1.0;
      }
    }
    if (value < 0 || value > 1e15) {
      throw new IllegalArgumentException("a time that is not negative, such as 500ms or 5s");
    }
    return value > 0 ? Math.max(1, (long) Math.rint(value)) : 0;
  }

  private static long kilobytes(String text) {
    Double value = quantity(text, MEMORY_UNITS);
    if (value == null || value < 0 || value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("a size such as 512kB or 64MB");
    }
    return (long) Math.rint(value);
  }

  private static double cost(String text) {
    Double value = quantity(text, List.of());
    if (value == null || value < -1 || value.isInfinite()) {
      throw new IllegalArgumentException("a number that is not negative");
    }
    return value;
  }

  /// Reads a number with an optional unit, or returns null.
  private static @Nullable Double quantity(String text, List<Unit> units) {
    Matcher parts = QUANTITY.matcher(text.strip());
    if (!parts.matches()) {
      return null;
    }
    double number = Double.parseDouble(parts.group(1));
    for (Unit unit : units) {
      if (unit.name().equals(parts.group(2))) {
        return number * unit.size();
      }
    }
    return parts.group(2).isEmpty() ? number : null;
  }

  /// Uses the largest unit that leaves a whole number.
  private static String show(long value, List<Unit> units) {
    for (Unit unit : units) {
      if (value > 0 && value % (long) unit.size() == 0) {
        return value / (long) unit.size() + unit.name();
      }
    }
    return Long.toString(value);
  }

  private static Format<Long> orOff(Format<Long> format) {
    return Format.of(
        text -> text.equals("-1") ? -1L : format.parse().apply(text, 0L), format.show());
  }
}
