package dev.varve.sql.type;

/// A value that knows its type. It is immutable, and its `toString` is its text in UTC.
public interface Datum {
  /// Returns the type, without modifiers.
  SqlType type();

  /// Estimates the steps of one pass over the value, for the [WorkMeter].
  default long steps() {
    return type().definition().size(this);
  }
}
