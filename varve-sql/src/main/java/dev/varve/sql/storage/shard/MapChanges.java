package dev.varve.sql.storage.shard;

import dev.varve.kv.Isolation;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.remote.LeaderBranches;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs a series of transactions that change the [SlotMap]. They yield to those of clients.
///
/// @threads one at a time, except for [#waitsFor]
final class MapChanges {
  private static final int BLOCKERS_MAX = 8;

  /// How long a change waits for open transactions. Each failure doubles it, so that long ones
  /// delay it but cannot prevent it.
  private static final long FIRST_WAIT_MILLIS = 250;

  private static final long WAIT_MILLIS_MAX = 4000;

  private final ShardCoordinator coordinator;

  /// Stays between the attempts at a change.
  private final AtomicReference<@Nullable String> obstacle = new AtomicReference<>();

  private volatile Interrupts session = new Interrupts();
  private long waitMillis = FIRST_WAIT_MILLIS;

  MapChanges(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  SqlTransaction begin() {
    session = new Interrupts();
    session.settings().set(SettingTable.LOCK_TIMEOUT, waitMillis, false);
    waitMillis = Math.min(WAIT_MILLIS_MAX, 2 * waitMillis);
    session.yieldInDeadlocks();
    return coordinator.store.begin(Isolation.READ_COMMITTED, false, session);
  }

  /// Prepares the running transaction for another attempt at its locks.
  void waitLonger(SqlException failure) {
    failed(failure);
    waitAtLeast(session, 2 * session.lockTimeoutMillis());
  }

  static void waitAtLeast(Interrupts session, long millis) {
    session
        .settings()
        .set(
            SettingTable.LOCK_TIMEOUT,
            Math.clamp(millis, session.lockTimeoutMillis(), WAIT_MILLIS_MAX),
            false);
  }

  void commit(SqlTransaction transaction, UnaryOperator<SlotMap> change) {
    LeaderBranches.of(transaction).changeSlots(change);
    coordinator.link.reached("sql-moved");
    transaction.commit();
    waitMillis = FIRST_WAIT_MILLIS;
    obstacle.set(null);
  }

  /// Commits a change that moves no rows.
  void change(BitSet locked, UnaryOperator<SlotMap> change) {
    try (SqlTransaction transaction = begin()) {
      LeaderBranches.of(transaction).lockSlots(locked, true);
      // The first snapshot after an upgrade starts the numbering of commits.
      transaction.run(0, _ -> true);
      commit(transaction, change);
    }
  }

  static boolean isForLock(RuntimeException failure) {
    return failure instanceof SqlException sql
        && (sql.state() == SqlState.LOCK_NOT_AVAILABLE
            || sql.state() == SqlState.DEADLOCK_DETECTED);
  }

  void failed(RuntimeException failure) {
    if (isForLock(failure)) {
      obstacle.compareAndSet(null, "an open transaction");
    } else {
      obstacle.set("another attempt, after: " + failure.getMessage());
    }
  }

  /// Returns why the last attempt failed, or null. It names sessions that a call has seen in the
  /// way.
  @Nullable String waitsFor() {
    String sessions =
        coordinator.store.lockWaits.allBlockers(session).stream()
            .filter(other -> !other.yields())
            .map(other -> "pid " + other.activity().pid() + " (" + other.activity().state() + ")")
            .sorted()
            .limit(BLOCKERS_MAX)
            .collect(Collectors.joining(", "));
    return obstacle.updateAndGet(
        last -> last == null || sessions.isEmpty() ? last : "the transaction of " + sessions);
  }
}
