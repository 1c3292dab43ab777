package dev.varve.sql.type;

/// A value that knows its type. It is immutable, and its `toString` is its text in UTC.
public interface Datum {
  /// Returns the type, without modifiers.
  SqlType type();
}
