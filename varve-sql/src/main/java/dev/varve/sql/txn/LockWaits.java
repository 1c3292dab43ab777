package dev.varve.sql.txn;

import dev.varve.sql.monitor.Incident;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Waits for locks, and detects deadlocks among the waiting sessions.
public final class LockWaits {
  private static final long POLL_MILLIS = 20;
  private static final int LOGGED_MAX = 8;

  private final Map<LockOwner, List<LockOwner>> waitsFor = new ConcurrentHashMap<>();

  /// The sessions that wait only for earlier requests, each with the start of its wait.
  private final Map<LockOwner, Long> queued = new ConcurrentHashMap<>();

  List<LockOwner> blockers(LockOwner waiter) {
    return waitsFor.getOrDefault(waiter, List.of());
  }

  /// Waits on `monitor`, which the caller holds, until `holders` returns nobody. The timeout counts
  /// from `start`.
  public void await(
      LockOwner waiter, Object monitor, long start, Supplier<List<LockOwner>> holders) {
    await(waiter, monitor, start, holders, () -> false);
  }

  /// Like the other form, for a lock with a queue. A request passes the queue if staying in it
  /// would be a deadlock.
  ///
  /// @param onlyQueued tests whether none of `holders` has been granted the lock
  void await(
      LockOwner waiter,
      Object monitor,
      long start,
      Supplier<List<LockOwner>> holders,
      BooleanSupplier onlyQueued) {
    Activity activity = waiter.activity();
    activity.noteProgress();
    boolean reported = false;
    long timeout = waiter.lockTimeoutMillis();
    boolean working = waiter.setWorking(false);
    try {
      for (List<LockOwner> others = holders.get(); !others.isEmpty(); others = holders.get()) {
        waiter.check();
        long millis = (System.nanoTime() - start) / 1_000_000;
        if (activity.waitingSince == null) {
          activity.waitingSince = Instant.ofEpochMilli(System.currentTimeMillis() - millis);
        }
        if (!reported && millis >= activity.settings().get(SettingTable.DEADLOCK_TIMEOUT)) {
          reported = true;
          report(Incident.LOCK_WAIT, activity, millis, others);
        }
        if (timeout > 0 && millis >= timeout) {
          report(Incident.LOCK_TIMEOUT, activity, millis, others);
          throw new SqlException(
              SqlState.LOCK_NOT_AVAILABLE,
              "another transaction held a lock for more than "
                  + timeout
                  + " ms; end it or raise lock_timeout");
        }
        if (onlyQueued.getAsBoolean()) {
          if (passesQueue(waiter, start, others)) {
            return;
          }
        } else if (queued.containsKey(waiter) || !others.equals(waitsFor.get(waiter))) {
          add(waiter, others);
        }
        monitor.wait(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SqlException(SqlState.QUERY_CANCELED, "interrupted while waiting for a lock", e);
    } finally {
      activity.waitingSince = null;
      waiter.setWorking(working);
      remove(waiter);
    }
  }

  private static void report(Incident kind, Activity waiter, long millis, List<LockOwner> holders) {
    waiter.report(
        kind,
        !waiter.settings().get(SettingTable.LOG_LOCK_WAITS)
            ? null
            : () ->
                (kind == Incident.LOCK_WAIT ? "still waiting for a lock" : "lock timeout")
                    + " after "
                    + millis
                    + " ms; "
                    + describe(waiter, holders.stream()));
  }

  private static String describe(Activity waiter, Stream<LockOwner> holders) {
    return waiter.describe()
        + holders
            .map(LockOwner::activity)
            .distinct()
            .limit(LOGGED_MAX)
            .map(each -> "; blocked by " + each.describe())
            .collect(Collectors.joining());
  }

  /// Returns the error for a request that must not wait.
  public static SqlException notAvailable(String what) {
    return new SqlException(SqlState.LOCK_NOT_AVAILABLE, "could not obtain lock on " + what);
  }

  /// Notes whom a session waits for on other nodes, and throws if that completes a cycle.
  public void waitsElsewhere(LockOwner waiter, List<LockOwner> holders) {
    if (holders.isEmpty()) {
      if (waitsFor.containsKey(waiter)) {
        remove(waiter);
      }
    } else if (!holders.equals(waitsFor.get(waiter))) {
      add(waiter, holders);
    }
  }

  /// Returns the sessions that a session waits for, directly or through some that do not yield.
  public Set<LockOwner> allBlockers(LockOwner waiter) {
    return reachable(blockers(waiter), true);
  }

  /// Returns whether a session that does not yield waits for this one.
  public boolean isAwaited(LockOwner holder) {
    return waitsFor.entrySet().stream()
        .anyMatch(wait -> !wait.getKey().yields() && wait.getValue().contains(holder));
  }

  /// Returns whether a session is in a cycle, and has been queued longer than any other in it.
  private synchronized boolean passesQueue(LockOwner waiter, long start, List<LockOwner> ahead) {
    queued.put(waiter, start);
    waitsFor.put(waiter, ahead);
    Set<LockOwner> awaited = allBlockers(waiter);
    return awaited.contains(waiter)
        && awaited.stream()
            .noneMatch(
                other ->
                    queued.getOrDefault(other, start) - start < 0
                        && allBlockers(other).contains(waiter));
  }

  private Set<LockOwner> reachable(List<LockOwner> holders, boolean throughQueues) {
    Set<LockOwner> seen = new HashSet<>(holders);
    for (Deque<LockOwner> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      LockOwner next = open.remove();
      boolean stops = next.yields() || (!throughQueues && queued.containsKey(next));
      for (LockOwner further : stops ? List.<LockOwner>of() : blockers(next)) {
        if (seen.add(further)) {
          open.add(further);
        }
      }
    }
    return seen;
  }

  private synchronized void add(LockOwner waiter, List<LockOwner> holders) {
    queued.remove(waiter);
    if (reachable(holders, false).contains(waiter)) {
      waiter.activity().deadlocks++;
      waiter
          .activity()
          .report(
              Incident.DEADLOCK,
              () ->
                  "deadlock detected; "
                      + describe(
                          waiter.activity(),
                          reachable(holders, false).stream()
                              .filter(
                                  each ->
                                      !each.equals(waiter)
                                          && reachable(blockers(each), false).contains(waiter))));
      throw new SqlException(
          SqlState.DEADLOCK_DETECTED, "deadlock detected; roll back and retry the transaction");
    }
    waitsFor.put(waiter, holders);
  }

  private synchronized void remove(LockOwner waiter) {
    waitsFor.remove(waiter);
    queued.remove(waiter);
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
