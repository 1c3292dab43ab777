package dev.varve.sync.base;

import dev.varve.sql.type.SqlType;

/// Decides which column types keep all values of which others.
final class Widening {
  private Widening() {}

  /// Returns whether a column keeps every value of a type.
  static boolean holds(SqlType column, SqlType sent) {
    if (column.equals(sent) || column.equals(sent.unconstrained())) {
      return true;
    }
    if (column.isArray() || sent.isArray()) {
      return column.isArray() && sent.isArray() && holds(column.element(), sent.element());
    }
    boolean unlimited = column.precision() == 0;
    boolean longer = unlimited || (sent.precision() > 0 && column.precision() >= sent.precision());
    return switch (column.kind()) {
      case SMALLINT, INTEGER, BIGINT -> sent.isInteger() && digits(column) >= digits(sent);
      case REAL -> sent.equals(SqlType.SMALLINT);
      case DOUBLE -> sent.isFloat() || (sent.isInteger() && !sent.equals(SqlType.BIGINT));
      case DECIMAL ->
          isExact(sent)
              && (unlimited || (digits(column) >= digits(sent) && column.scale() >= sent.scale()));
      case TEXT ->
          unlimited
              ? sent.isString() || isExact(sent) || sent.equals(SqlType.UUID)
              : sent.kind() == SqlType.Kind.TEXT && longer;
      case TIME, TIMESTAMP, TIMESTAMPTZ ->
          column.isSame(sent) && sent.precision() > 0 && column.scale() >= sent.scale();
      default -> false;
    };
  }

  /// Returns whether two types differ only in their range or precision.
  static boolean isSameFamily(SqlType a, SqlType b) {
    return (a.isArray() && b.isArray())
        ? isSameFamily(a.element(), b.element())
        : a.isSame(b)
            || (a.isInteger() && b.isInteger())
            || (a.isFloat() && b.isFloat())
            || (a.isString() && b.isString());
  }

  private static boolean isExact(SqlType type) {
    return type.isInteger() || type.kind() == SqlType.Kind.DECIMAL;
  }

  /// Returns the most digits before the point.
  private static int digits(SqlType type) {
    return switch (type.kind()) {
      case SMALLINT -> 5;
      case INTEGER -> 10;
      case BIGINT -> 19;
      default -> type.precision() == 0 ? Integer.MAX_VALUE : type.precision() - type.scale();
    };
  }
}
