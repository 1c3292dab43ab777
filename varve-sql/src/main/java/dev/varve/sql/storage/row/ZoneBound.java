package dev.varve.sql.storage.row;

/// A value that a column must reach in every wanted row. A scan may skip rows that fail it.
///
/// @param upper true for `column <= value`, false for `column >= value`
/// @param nulls whether rows with a null are wanted too
public record ZoneBound(int column, boolean upper, Object value, boolean nulls) {
  /// Creates a bound that a null fails.
  public ZoneBound(int column, boolean upper, Object value) {
    this(column, upper, value, false);
  }
}
