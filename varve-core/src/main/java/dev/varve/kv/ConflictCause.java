package dev.varve.kv;

/// The dependency of a transaction that another commit wrote.
public enum ConflictCause {
  /// A key, or a key of a range, that it writes.
  WRITTEN,
  /// A key, or a key of a range, that it has read.
  READ,
  /// A key that it has locked.
  LOCKED,
  /// Unknown: more was committed during the transaction than the conflict history holds.
  HISTORY
}
