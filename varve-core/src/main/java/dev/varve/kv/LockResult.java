package dev.varve.kv;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The outcome of [Transaction#tryGetForUpdate].
public sealed interface LockResult {
  /// Returns whether the transaction has the lock.
  default boolean isLocked() {
    return this instanceof Locked;
  }

  /// The transaction has the lock until it ends.
  ///
  /// @param value the key's value, or null if absent
  record Locked(byte @Nullable [] value) implements LockResult {}

  /// The wait for the lock timed out. The transaction can continue.
  ///
  /// @param waited how long it waited
  record TimedOut(Duration waited) implements LockResult {}

  /// The transaction was rolled back to resolve a deadlock.
  record Deadlock() implements LockResult {}

  /// The key was written after the transaction's snapshot, so the transaction was rolled back.
  ///
  /// @param keyspace the name of the keyspace
  /// @param sequenceNumber the commit that wrote it
  record Conflict(String keyspace, long sequenceNumber) implements LockResult {}
}
