package dev.varve.kv;

/// The outcome of a prepared transaction.
public enum Resolution {
  /// It is committed.
  COMMITTED,
  /// It was rolled back.
  ROLLED_BACK,
  /// The id was never prepared, or its outcome is no longer retained.
  UNKNOWN
}
