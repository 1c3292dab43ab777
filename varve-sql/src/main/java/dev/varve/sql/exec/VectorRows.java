package dev.varve.sql.exec;

import dev.varve.sql.type.ColumnVector;

/// The rows of some vectors from `start` up to `end`.
///
/// @lifetime until the next call of the result that returned them
public record VectorRows(ColumnVector[] columns, int start, int end) {}
