package dev.varve.sql.catalog;

/// The rows that are known to satisfy a constraint.
public enum Validity {
  /// All rows.
  VALID(""),
  /// The rows written since the constraint was added.
  NOT_VALID(" NOT VALID"),
  /// None, because the constraint is never checked.
  NOT_ENFORCED(" NOT ENFORCED");

  private final String sql;

  Validity(String sql) {
    this.sql = sql;
  }

  /// Returns the clause with a leading space, or nothing for the default.
  public String sql() {
    return sql;
  }

  /// Returns whether writes are checked.
  public boolean enforced() {
    return this != NOT_ENFORCED;
  }
}
