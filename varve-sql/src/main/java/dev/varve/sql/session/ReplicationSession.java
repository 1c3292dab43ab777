package dev.varve.sql.session;

import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.ExportedSnapshots;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.SlotReader;
import dev.varve.sql.storage.changes.Slots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the commands of a replication connection in its SQL session.
public record ReplicationSession(Session session, Cancellation cancellation) {
  /// What becomes of the snapshot at which a new slot starts.
  public enum SnapshotUse {
    EXPORT,
    USE,
    NOTHING
  }

  /// A new slot's position, and the name of its snapshot if that was exported.
  public record Created(long position, @Nullable String snapshot, Runnable withdraw) {}

  /// Throws unless the session's role may replicate.
  public void requirePrivilege() {
    ChangeLog.of(session.store).slots.requirePrivilege(session.interrupts);
  }

  /// Returns the store's log, if the session may read it on this node.
  public ChangeLog log() {
    ChangeLog log = ChangeLog.of(session.store);
    session.interrupts.identity(session.store).verify();
    log.slots.authorize(session.interrupts);
    return log;
  }

  private <T> T run(Supplier<T> command) {
    synchronized (session) {
      return session.guarded("", cancellation, command);
    }
  }

  /// Creates a slot. The caller withdraws an exported snapshot.
  public Created create(
      String name, String plugin, boolean temporary, boolean failover, SnapshotUse use) {
    return run(
        () -> {
          checkTransaction(use);
          Slots.Start start =
              log().slots.create(session.interrupts, name, plugin, temporary, failover);
          ExportedSnapshots snapshots = session.store.exportedSnapshots;
          String id = snapshots.add(List.of(), start.view()).getFirst();
          start.view().release();
          if (use == SnapshotUse.EXPORT) {
            return new Created(start.position(), id, () -> snapshots.remove(id));
          }
          try {
            if (use == SnapshotUse.USE) {
              session.transactions.require().importSnapshot(id);
            }
            return new Created(start.position(), null, () -> {});
          } finally {
            snapshots.remove(id);
          }
        });
  }

  private void checkTransaction(SnapshotUse use) {
    if (use == SnapshotUse.EXPORT && session.inTransaction()) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "a slot's snapshot cannot be exported inside a transaction");
    }
    if (use == SnapshotUse.USE) {
      SqlTransaction transaction = session.transactions.require();
      if (transaction.isStarted() || !transaction.hasFixedSnapshot()) {
        throw new SqlException(
            SqlState.ACTIVE_SQL_TRANSACTION,
            "a slot's snapshot can be used only at the start of a REPEATABLE READ transaction");
      }
    }
  }

  /// Drops a slot, optionally after waiting for the session that uses it.
  public void drop(String name, boolean waits) {
    run(
        () -> {
          log().slots.drop(session.interrupts, name, waits);
          return name;
        });
  }

  /// Starts to read a slot. The cancellation applies to the reader, and `statement_timeout` does
  /// not.
  public SlotReader read(String name, long start, Map<String, String> options) {
    return run(() -> new SlotReader(log(), session.interrupts, name, start, options, true));
  }
}
