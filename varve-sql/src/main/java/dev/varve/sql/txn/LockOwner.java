package dev.varve.sql.txn;

/// A session, as the holder of locks. It waits for at most one lock at a time.
public interface LockOwner {
  /// Throws if the running statement was cancelled or has timed out.
  void check();

  /// Reports a step to the test that injects faults, if any, and returns false if it is denied.
  boolean passes(FaultPoint point);

  /// Returns what other sessions see of this one.
  Activity activity();

  /// Returns the longest wait for one lock; 0 means no limit.
  long lockTimeoutMillis();

  /// Notes whether the session makes progress, and returns the previous state.
  boolean setWorking(boolean working);

  /// Returns whether the session ends a deadlock by its lock timeout, so that no other is a victim.
  default boolean yields() {
    return false;
  }
}
