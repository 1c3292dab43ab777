package dev.varve.sql.storage.row;

/// A value that a column must reach in every wanted row. A scan may skip rows that fail it.
///
/// @param upper true for `column <= value`, false for `column >= value`
public record ZoneBound(int column, boolean upper, Object value) {}
