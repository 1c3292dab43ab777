package dev.varve.sql.catalog;

/// A `CHECK` constraint.
public record Check(String name, String sql, Validity validity) {
  /// Creates a constraint that all rows satisfy.
  public Check(String name, String sql) {
    this(name, sql, Validity.VALID);
  }
}
