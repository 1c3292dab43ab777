package dev.varve.sql.table;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.TimeArithmetic;

/// The values that a query of files may round, as its option `round` selects them.
public enum FileRounding {
  /// A value that its type would change is an error.
  NONE,
  /// Dates, times and intervals are rounded, and numbers stay exact.
  TIMES,
  /// Every value is rounded as SQL rounds it.
  ALL;

  /// Returns whether a column's values are rounded.
  ///
  /// @param from their type in the file, or [SqlType#NULL] if they are text
  public boolean covers(SqlType from, SqlType to) {
    return switch (this) {
      case NONE -> false;
      case ALL -> true;
      case TIMES ->
          TimeArithmetic.isTemporal(to.isArray() ? to.element() : to)
              && (from.kind() == SqlType.Kind.NULL || from.kind() == to.kind());
    };
  }
}
