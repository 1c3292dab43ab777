package dev.varve.sql.storage;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ValueCodec;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction's table, role and advisory locks. Its row locks are in its write sets.
public final class TransactionLocks {
  /// The numbers of locks at a savepoint.
  public record Mark(int tables, int advisory) {
    static final Mark NONE = new Mark(0, 0);
  }

  private final SqlTransaction transaction;
  private List<ModeLock.Hold> holds = Lazy.list();

  /// Null unless a statement of this transaction has used advisory locks.
  private @Nullable AdvisoryLocks advisory;

  private boolean blocksReaders;

  /// Ends the exclusion of other nodes' transactions.
  private List<Runnable> exclusions = Lazy.list();

  TransactionLocks(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  /// Executes `LOCK TABLE`. It takes no snapshot, so the transaction can then read the table's
  /// latest state at any isolation level. Returns false if the table has been replaced.
  public boolean lock(Table table, LockMode mode, boolean wait) {
    transaction.requireOpen();
    OpenTables.requireStored(table);
    SpaceState state = transaction.store.find(table.space());
    if (state == null) {
      if (isCurrent(table) && transaction.hasFixedSnapshot()) {
        throw transaction.conflict();
      }
      return false;
    }
    excludeDeputies(state.space, mode, wait);
    blockReaders(mode);
    if (find(state, mode) == null && acquire(state, mode, wait) == null) {
      throw LockWaits.notAvailable("relation " + Names.quote(table.name()));
    }
    // Joining the table's writers keeps schema changes out.
    boolean waits = transaction.waits;
    transaction.waits = wait;
    try {
      transaction.writes(state);
    } finally {
      transaction.waits = waits;
    }
    return isCurrent(table);
  }

  /// Takes the lock of a schema change that leaves a table's spaces in place.
  public void lockForChange(SpaceState table, LockMode mode) {
    if (find(table, mode) == null) {
      var _ = acquire(table, mode, true);
    }
  }

  /// Precedes a strong lock on a table, and keeps the conflicting transactions of other nodes out.
  public void excludeDeputies(Space rows, LockMode mode, boolean wait) {
    ShardWork.Source shards = transaction.store.shards;
    if (shards != null && mode.conflictsWith(LockMode.ROW_EXCLUSIVE)) {
      exclusions = Lazy.add(exclusions, shards.exclude(transaction, rows, mode, wait));
    }
  }

  private boolean isCurrent(Table table) {
    Table latest = transaction.schema().findTable(table.id());
    return latest != null && latest.space().equals(table.space());
  }

  /// Takes the lock that a statement needs to change or lock rows.
  ///
  /// @param last the transaction's latest lock on the table, if known
  ModeLock.Hold forStatement(SpaceState table, LockMode mode, ModeLock.@Nullable Hold last) {
    if (last != null
        && (last.is(table.tableLock, mode) || last.is(table.tableLock, LockMode.ROW_EXCLUSIVE))) {
      return last;
    }
    ModeLock.Hold hold = find(table, mode);
    if (hold != null) {
      return hold;
    }
    hold = acquire(table, mode, transaction.waits);
    if (hold == null) {
      throw LockWaits.notAvailable("a table");
    }
    if (hold.waited()) {
      refreshSnapshot();
    }
    return hold;
  }

  private ModeLock.@Nullable Hold find(SpaceState table, LockMode mode) {
    for (int i = holds.size() - 1; i >= 0; i--) {
      if (holds.get(i).is(table.tableLock, mode)) {
        return holds.get(i);
      }
    }
    return null;
  }

  private ModeLock.@Nullable Hold acquire(SpaceState table, LockMode mode, boolean wait) {
    ModeLock.Hold hold =
        wait
            ? table.tableLock.acquire(transaction.interrupts, mode, transaction.store.lockWaits)
            : table.tableLock.tryAcquire(transaction.interrupts, mode);
    if (hold != null) {
      holds = Lazy.add(holds, hold);
    }
    return hold;
  }

  void awaitReadable(List<Table> tables) {
    for (Table table : tables) {
      SpaceState state = table.isVirtual() ? null : transaction.store.find(table.space());
      if (state != null
          && state.tableLock.awaitReadable(transaction.interrupts, transaction.store.lockWaits)) {
        refreshSnapshot();
      }
    }
  }

  /// At `READ COMMITTED`, a statement that waited for a table must see what its holder committed.
  private void refreshSnapshot() {
    if (!transaction.hasFixedSnapshot()) {
      throw transaction.conflict();
    }
  }

  /// Returns the modes in which a table is locked.
  List<LockMode> modes(SpaceState table) {
    return Stream.of(LockMode.values()).filter(mode -> find(table, mode) != null).toList();
  }

  /// Takes a lock from a holder that is about to release it.
  void inherit(SpaceState table, LockMode mode) {
    excludeDeputies(table.space, mode, false);
    blockReaders(mode);
    holds = Lazy.add(holds, table.tableLock.inherit(transaction.interrupts, mode));
  }

  private void blockReaders(LockMode mode) {
    if (mode == LockMode.ACCESS_EXCLUSIVE && !blocksReaders) {
      blocksReaders = true;
      transaction.store.readBlockers.incrementAndGet();
    }
  }

  /// Takes locks of [WriteSet] on the name of a role.
  public void lockRole(String name, int modes) {
    SpaceState catalog = transaction.store.catalog();
    catalog.lock(transaction.writes(catalog), ValueCodec.toBytes("r" + name), modes);
  }

  /// Keeps others from dropping or renaming a role.
  ///
  /// @param seen the committed catalog of the statement
  public void keepRole(Catalog seen, String name) {
    boolean stored = Role.stored(seen, name) != null || isStored(name);
    lockRole(name, WriteSet.REFERENCE);
    if (stored && !isStored(name)) {
      throw transaction.conflict();
    }
    if (!stored && transaction.store.storage.role() != ShardRole.DATA_SHARD) {
      // The session may have lost its role since the check that precedes a statement.
      Identity identity = transaction.interrupts.identity(transaction.store);
      if (identity.isLoggedIn() && name.equals(identity.user())) {
        identity.verify();
      }
    }
  }

  private boolean isStored(String role) {
    return Role.stored(transaction.store.schema().catalog(), role) != null;
  }

  AdvisoryLocks advisory() {
    if (advisory == null) {
      transaction.store.requireLeader("advisory locks");
      advisory = transaction.store.advisoryLocks(transaction.interrupts);
    }
    advisory.transactionEnded(transaction.isEnded());
    return advisory;
  }

  /// See [AdvisoryLocks#restore].
  Runnable restore(AdvisoryLocks.Counts earlier) {
    return advisory == null ? () -> {} : advisory().restore(earlier);
  }

  Mark mark() {
    return holds.isEmpty() && advisory == null
        ? Mark.NONE
        : new Mark(holds.size(), advisory == null ? 0 : advisory.mark());
  }

  void rollbackTo(Mark mark) {
    while (holds.size() > mark.tables()) {
      holds.removeLast().release();
    }
    if (advisory != null) {
      advisory.rollbackTo(mark.advisory());
    }
  }

  /// Releases all locks when the transaction ends.
  void release() {
    rollbackTo(Mark.NONE);
    exclusions.forEach(Runnable::run);
    if (blocksReaders) {
      transaction.store.readBlockers.decrementAndGet();
    }
  }
}
