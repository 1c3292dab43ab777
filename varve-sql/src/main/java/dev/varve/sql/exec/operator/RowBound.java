package dev.varve.sql.exec.operator;

/// The values of a column that a consumer still wants.
///
/// @param upper true for values up to `value`, false for those from it on
/// @param nulls whether it also wants nulls
record RowBound(boolean upper, Object value, boolean nulls) {}
