package dev.varve.sql.txn;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits for locks, and detects deadlocks among the waiting sessions.
///
/// A waiter names one holder at a time. If several share the lock, a cycle through another of them
/// is found when the named one has finished.
public final class LockWaits {
  private static final long POLL_MILLIS = 20;

  private final Map<LockOwner, LockOwner> waitsFor = new ConcurrentHashMap<>();

  /// Waits on `monitor`, which the caller holds, until `holder` returns null. The timeout counts
  /// from `start`.
  public void await(
      LockOwner waiter, Object monitor, long start, Supplier<@Nullable LockOwner> holder) {
    long timeout = waiter.lockTimeoutMillis();
    boolean working = waiter.setWorking(false);
    try {
      for (LockOwner other = holder.get(); other != null; other = holder.get()) {
        waiter.check();
        if (timeout > 0 && (System.nanoTime() - start) / 1_000_000 >= timeout) {
          throw new SqlException(
              SqlState.LOCK_NOT_AVAILABLE,
              "another transaction held a lock for more than "
                  + timeout
                  + " ms; end it or raise lock_timeout");
        }
        if (waitsFor.get(waiter) != other) {
          add(waiter, other);
        }
        monitor.wait(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SqlException(SqlState.QUERY_CANCELED, "interrupted while waiting for a lock", e);
    } finally {
      waiter.setWorking(working);
      remove(waiter);
    }
  }

  /// Returns the error for a request that must not wait.
  public static SqlException notAvailable(String what) {
    return new SqlException(SqlState.LOCK_NOT_AVAILABLE, "could not obtain lock on " + what);
  }

  private synchronized void add(LockOwner waiter, LockOwner holder) {
    for (LockOwner next = holder; next != null; next = waitsFor.get(next)) {
      if (next == waiter) {
        throw new SqlException(
            SqlState.DEADLOCK_DETECTED,
            "deadlock detected; the transaction was rolled back and can be retried");
      }
    }
    waitsFor.put(waiter, holder);
  }

  private synchronized void remove(LockOwner waiter) {
    waitsFor.remove(waiter);
  }

  /// Forgets the waits for a session that has released locks, so that they cannot complete a cycle
  /// with its next wait. Those still blocked register again.
  public void released(LockOwner holder) {
    if (!waitsFor.isEmpty()) {
      synchronized (this) {
        waitsFor.values().removeIf(other -> other == holder);
      }
    }
  }
}
