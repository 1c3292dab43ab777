package dev.varve.sql.txn;

/// A kind of step at which a test can make a session fail. Sessions report these steps only if
/// assertions are on.
public enum FaultPoint {
  /// A charge of memory that cannot spill. The test may throw.
  CHARGE,

  /// The growth of an operator's memory. The test may deny it, so that the operator spills.
  GROWTH,

  /// A check for cancellation. The test may cancel.
  CHECK
}
