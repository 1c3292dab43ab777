package dev.varve.store;

import dev.varve.kv.CommitResult;
import dev.varve.kv.ConflictCause;
import dev.varve.kv.ConflictException;
import dev.varve.kv.DeadlockException;
import dev.varve.kv.LimitException;
import dev.varve.kv.LockResult;
import dev.varve.kv.LockTimeoutException;
import dev.varve.kv.VarveException;
import java.time.Duration;

/// What was in the way of a transaction, as exceptions for those who ask for them.
///
/// @threads stateless
final class Refusals {
  private static final String AGAIN =
      "; nothing was written. Retry it, directly or with Store.transact";

  private Refusals() {}

  /// Of a commit that was none.
  static VarveException of(CommitResult refused) {
    return switch (refused) {
      case CommitResult.Conflict conflict -> new ConflictException(text(conflict));
      case CommitResult.Deadlock _ -> deadlock();
      case CommitResult.LockTimeout timeout ->
          new LockTimeoutException(
              "the transaction timed out after "
                  + millis(timeout.waited())
                  + " waiting for a lock at commit"
                  + AGAIN
                  + ", or with a longer TransactionOptions.withLockTimeout");
      case CommitResult.TimedOut timedOut -> timedOut(timedOut.timeout());
      case CommitResult.Committed committed ->
          throw new IllegalArgumentException("nothing was in the way of " + committed);
    };
  }

  /// Of a lock that was not given.
  static VarveException of(LockResult refused) {
    return switch (refused) {
      case LockResult.TimedOut timedOut ->
          new LockTimeoutException(
              "the transaction timed out after "
                  + millis(timedOut.waited())
                  + " waiting for a lock; it can continue. Try again, or begin it with a longer"
                  + " TransactionOptions.withLockTimeout");
      case LockResult.Deadlock _ -> deadlock();
      case LockResult.Conflict conflict ->
          new ConflictException(
              "conflict: commit "
                  + conflict.sequenceNumber()
                  + " changed data in keyspace '"
                  + conflict.keyspace()
                  + "' that the transaction depends on"
                  + AGAIN);
      case LockResult.Locked locked ->
          throw new IllegalArgumentException("nothing was in the way of " + locked);
    };
  }

  private static String text(CommitResult.Conflict conflict) {
    if (conflict.cause() == ConflictCause.HISTORY) {
      return "more was committed during the transaction than the conflict history holds"
          + AGAIN
          + ", and keep it shorter";
    }
    String what =
        switch (conflict.cause()) {
          case WRITTEN -> "writes too";
          case READ -> "has read";
          case LOCKED -> "has locked";
          case HISTORY -> "depends on";
        };
    return "conflict: commit "
        + conflict.sequenceNumber()
        + " changed data in keyspace '"
        + conflict.keyspace()
        + "' that the transaction "
        + what
        + AGAIN;
  }

  private static DeadlockException deadlock() {
    return new DeadlockException("the transaction was rolled back to resolve a deadlock" + AGAIN);
  }

  /// Of a transaction that ran for too long.
  static LimitException timedOut(Duration timeout) {
    return new LimitException(
        "the transaction has run for longer than "
            + millis(timeout)
            + " and was rolled back; keep it shorter, or begin it with a longer"
            + " TransactionOptions.withTimeout");
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }
}
