package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// The body of a transaction. It may be retried, so it should have no other side effects.
@FunctionalInterface
public interface TransactionFunction<T> {
  /// Reads and writes through `transaction`, which is committed when the function returns and
  /// rolled back when it throws.
  @Nullable T apply(Transaction transaction);
}
