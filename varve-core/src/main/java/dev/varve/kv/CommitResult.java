package dev.varve.kv;

import java.time.Duration;

/// The outcome of a commit attempt. The transaction has ended in every case, and has no effect
/// unless the outcome is [Committed].
public sealed interface CommitResult {
  /// Returns whether it was committed.
  default boolean isCommitted() {
    return this instanceof Committed;
  }

  /// It is committed, visible to others, and as durable as was asked for.
  ///
  /// @param sequenceNumber of the commit, or 0 when it wrote nothing
  record Committed(long sequenceNumber) implements CommitResult {}

  /// Another commit wrote data that the transaction depends on. A retry may succeed.
  ///
  /// @param cause the kind of dependency
  /// @param keyspace the name of the keyspace, empty for [ConflictCause#HISTORY]
  /// @param sequenceNumber the commit that wrote it, 0 for [ConflictCause#HISTORY]
  record Conflict(ConflictCause cause, String keyspace, long sequenceNumber)
      implements CommitResult {}

  /// The transaction was aborted to resolve a deadlock. A retry may succeed.
  record Deadlock() implements CommitResult {}

  /// The transaction timed out waiting for the lock of a key it writes. A retry may succeed.
  ///
  /// @param waited the time waited
  record LockTimeout(Duration waited) implements CommitResult {}

  /// The transaction exceeded its timeout.
  ///
  /// @param timeout the timeout
  record TimedOut(Duration timeout) implements CommitResult {}
}
