package dev.varve.sql.storage;

import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits for locks, and detects deadlocks among the waiting transactions.
final class LockWaits {
  private static final long POLL_MILLIS = 20;

  private final Map<SqlTransaction, SqlTransaction> waitsFor = new ConcurrentHashMap<>();

  /// Waits on `monitor`, which the caller holds, until `holder` returns null. The timeout counts
  /// from `start`.
  void await(
      SqlTransaction waiter,
      Object monitor,
      long start,
      Supplier<@Nullable SqlTransaction> holder) {
    long timeout = waiter.interrupts.settings().get(SettingTable.LOCK_TIMEOUT);
    boolean working = waiter.interrupts.working;
    waiter.interrupts.working = false;
    try {
      for (SqlTransaction other = holder.get(); other != null; other = holder.get()) {
        waiter.interrupts.check();
        if (!waiter.waits || (timeout > 0 && (System.nanoTime() - start) / 1_000_000 >= timeout)) {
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
      waiter.interrupts.working = working;
      remove(waiter);
    }
  }

  private synchronized void add(SqlTransaction waiter, SqlTransaction holder) {
    for (SqlTransaction next = holder; next != null; next = waitsFor.get(next)) {
      if (next == waiter) {
        throw new SqlException(
            SqlState.DEADLOCK_DETECTED,
            "deadlock detected; the transaction was rolled back and can be retried");
      }
    }
    waitsFor.put(waiter, holder);
  }

  private synchronized void remove(SqlTransaction waiter) {
    waitsFor.remove(waiter);
  }

  /// Forgets the waits for a transaction that released some of its locks. Those still blocked
  /// register again.
  synchronized void released(SqlTransaction holder) {
    waitsFor.values().removeIf(other -> other == holder);
  }
}
