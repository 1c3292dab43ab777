package dev.varve.sql.txn;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Waits for locks, and detects deadlocks among the waiting sessions.
public final class LockWaits {
  private static final long POLL_MILLIS = 20;

  private final Map<LockOwner, List<LockOwner>> waitsFor = new ConcurrentHashMap<>();

  List<LockOwner> blockers(LockOwner waiter) {
    return waitsFor.getOrDefault(waiter, List.of());
  }

  /// Waits on `monitor`, which the caller holds, until `holders` returns nobody. The timeout counts
  /// from `start`.
  public void await(
      LockOwner waiter, Object monitor, long start, Supplier<List<LockOwner>> holders) {
    waiter.activity().noteProgress();
    long timeout = waiter.lockTimeoutMillis();
    boolean working = waiter.setWorking(false);
    try {
      for (List<LockOwner> others = holders.get(); !others.isEmpty(); others = holders.get()) {
        waiter.check();
        if (timeout > 0 && (System.nanoTime() - start) / 1_000_000 >= timeout) {
          throw new SqlException(
              SqlState.LOCK_NOT_AVAILABLE,
              "another transaction held a lock for more than "
                  + timeout
                  + " ms; end it or raise lock_timeout");
        }
        if (!others.equals(waitsFor.get(waiter))) {
          add(waiter, others);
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

  /// Notes whom a session waits for on other nodes, and throws if that completes a cycle.
  public void waitsElsewhere(LockOwner waiter, List<LockOwner> holders) {
    if (holders.isEmpty()) {
      remove(waiter);
    } else if (!holders.equals(waitsFor.get(waiter))) {
      add(waiter, holders);
    }
  }

  /// Returns the sessions that a session waits for, directly or through some that do not yield.
  public Set<LockOwner> allBlockers(LockOwner waiter) {
    return reachable(blockers(waiter));
  }

  private Set<LockOwner> reachable(List<LockOwner> holders) {
    Set<LockOwner> seen = new HashSet<>(holders);
    for (Deque<LockOwner> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      LockOwner next = open.remove();
      for (LockOwner further : next.yields() ? List.<LockOwner>of() : blockers(next)) {
        if (seen.add(further)) {
          open.add(further);
        }
      }
    }
    return seen;
  }

  private synchronized void add(LockOwner waiter, List<LockOwner> holders) {
    if (reachable(holders).contains(waiter)) {
      waiter.activity().deadlocks++;
      throw new SqlException(
          SqlState.DEADLOCK_DETECTED, "deadlock detected; roll back and retry the transaction");
    }
    waitsFor.put(waiter, holders);
  }

  private synchronized void remove(LockOwner waiter) {
    waitsFor.remove(waiter);
  }

  /// Forgets the waits for a session that has released locks, so that they cannot complete a cycle
  /// with its next wait. Those still blocked register again.
  public void released(LockOwner holder) {
    if (!waitsFor.isEmpty()) {
      synchronized (this) {
        waitsFor.values().removeIf(others -> others.contains(holder));
      }
    }
  }
}
