package dev.varve.cli.sqlite;

import dev.varve.sql.load.ExactValues;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.TimeTzType;
import dev.varve.sql.type.time.Zone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds what a date or time type would lose of a text. SQL's input functions accept more than
/// their types hold: `date` ignores a time, and `time` a date and an offset. The methods throw a
/// `SqlException` for text that is no date or time.
final class SqliteTimes {
  private static final Pattern PLAIN = Pattern.compile("\\d{4}-\\d\\d-\\d\\d([ T][\\d:.]+)?");
  private static final Pattern OFFSET = Pattern.compile(".*:.*(Z|[+-]\\d\\d(:?\\d\\d)?)");

  /// Nanoseconds and leap seconds.
  private static final Pattern ROUNDED = Pattern.compile("\\.\\d{6}0*[1-9]|:\\d\\d:60");

  private static final Pattern TIME_ALONE =
      Pattern.compile("(?i)\\s*T?[\\d:.]+\\s*([AP]M)?\\s*(Z|UTC|GMT|[+-][\\d:]+)?\\s*");

  private SqliteTimes() {}

  static boolean isTemporal(SqlType type) {
    return isTime(type) || type.kind() == SqlType.Kind.DATE || isTimestamp(type);
  }

  static boolean isTimestamp(SqlType type) {
    return type.kind() == SqlType.Kind.TIMESTAMP || type.kind() == SqlType.Kind.TIMESTAMPTZ;
  }

  private static boolean isTime(SqlType type) {
    return type.kind() == SqlType.Kind.TIME || type.unconstrained().equals(TimeTzType.TYPE);
  }

  /// Returns the type, or a wider one, that suits how the text is written; null if there is none.
  static @Nullable SqlType widen(String text, SqlType type) {
    SqlType wider = type;
    if (isTime(type)) {
      wider = OFFSET.matcher(text).matches() || !holds(type, text) ? TimeTzType.TYPE : type;
    } else if (OFFSET.matcher(text).matches() || isShifted(text)) {
      wider = SqlType.TIMESTAMPTZ;
    } else if (type.equals(SqlType.DATE) && (text.contains(":") || !holds(type, text))) {
      wider = SqlType.TIMESTAMP;
    }
    return holds(wider, text) ? wider : null;
  }

  /// Returns whether a type holds all of the text. A timestamp needs to hold only the instant.
  static boolean holds(SqlType type, String text) {
    if (ROUNDED.matcher(text).find() || (isTime(type) && !TIME_ALONE.matcher(text).matches())) {
      return false;
    }
    SqlType widest =
        switch (type.kind()) {
          case DATE -> text.length() <= "YYYY-MM-DD".length() ? null : SqlType.TIMESTAMP;
          case TIME -> TimeTzType.TYPE;
          default -> null;
        };
    return widest == null
        || Values.compare(Casts.convert(read(text, type), widest), parse(text, widest)) == 0;
  }

  private static Object read(String text, SqlType type) {
    return new ExactValues(Zone.UTC, true).convert(text, SqlType.NULL, type.unconstrained());
  }

  /// Reads text as [ExactValues] does. That rejects any `timetz`, whose zone can depend on the
  /// clock; a fixed offset does not.
  static Object parse(String text, SqlType type) {
    return type.unconstrained().equals(TimeTzType.TYPE) && TIME_ALONE.matcher(text).matches()
        ? Casts.convert(text, TimeTzType.TYPE)
        : read(text, type);
  }

  /// Returns whether a timestamp is written in another zone than UTC.
  static boolean isShifted(String text) {
    return !PLAIN.matcher(text).matches()
        && Values.compare(read(text, SqlType.TIMESTAMP), Casts.convert(text, SqlType.TIMESTAMP))
            != 0;
  }
}
