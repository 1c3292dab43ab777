package dev.varve.sql.load;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.time.DateStyle;
import java.time.Instant;

/// Converts the values of a file, which mean the same whenever and wherever it is loaded: times are
/// in UTC, and a date whose order of fields would be a guess is rejected.
public final class FileValues {
  private static final TypeContext STRICT =
      new TypeContext() {
        @Override
        public DateStyle dateStyle() {
          throw new SqlException(
              SqlState.INVALID_DATETIME_FORMAT, "the date is ambiguous; expected YYYY-MM-DD");
        }

        @Override
        public Instant now() {
          throw new SqlException(
              SqlState.INVALID_DATETIME_FORMAT, "a date or time cannot be relative to the clock");
        }
      };

  private FileValues() {}

  /// Reads text as a value of a type, without its modifiers. A `timestamp` with an offset is
  /// converted to UTC.
  public static Object parse(Object text, SqlType type) {
    SqlType read =
        type.kind() == SqlType.Kind.TIMESTAMP ? SqlType.TIMESTAMPTZ : type.unconstrained();
    return Casts.convert(
        Casts.convert(text, SqlType.NULL, read, false, STRICT), type.unconstrained());
  }

  /// Converts a value for a column. Unlike in a cast, a float keeps all its digits as a `numeric`.
  public static Object convert(Object value, SqlType type) {
    boolean widens = type.kind() == SqlType.Kind.DECIMAL;
    return Casts.convert(widens && value instanceof Double d ? Casts.decimal(d) : value, type);
  }
}
