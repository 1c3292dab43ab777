package dev.varve.sql.txn;

import org.jspecify.annotations.Nullable;

/// The keys that one transaction has written or locked in a range, in order.
public interface WriteScan extends AutoCloseable {
  /// Moves to the next key and returns it, or null at the end, after which the scan is only closed.
  byte @Nullable [] next();

  /// Returns the write to the current key that the scan's statement sees, or null.
  WriteSet.@Nullable Version version();

  @Override
  void close();
}
