package dev.varve.sql.storage.write;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.RowVersions;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.syntax.Locking.Policy;
import dev.varve.sql.syntax.Locking.Strength;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.txn.WriteSet.Node;
import dev.varve.sql.type.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Takes the locks of `FOR UPDATE` and its weaker forms on rows of one table, for one statement.
public final class RowLocks {
  private final StatementContext context;
  private final SqlTransaction transaction;
  private final TableRows rows;
  private final Strength strength;
  private final Policy policy;
  private final boolean spansTables;

  /// Whether children lock the copies that other shards have of the rows.
  private boolean hasRemoteChildren;

  /// The secondary keys to which foreign keys refer. A child locks those and not the row.
  private final List<Index> referenced = new ArrayList<>(0);

  /// The locks of partitions, by the ids of their spaces.
  private final Map<Integer, RowLocks> partitions = new HashMap<>(0);

  /// Locks the table in `ROW SHARE` mode.
  public RowLocks(StatementContext context, Table table, Strength strength, Policy policy) {
    this.context = context;
    this.strength = strength;
    this.policy = policy;
    spansTables = table.spansTables();
    transaction = context.transaction();
    rows = transaction.rows(table.alone(), context.schema(), LockMode.ROW_SHARE);
    if (strength == Strength.UPDATE) {
      for (var reference : context.schema().referencesToRows(rows.table)) {
        hasRemoteChildren |=
            Distribution.isReference(table)
                && context.role() == ShardRole.COORDINATOR
                && Distribution.of(reference.child()) != null;
        Index index = rows.table.index(reference.key().parentIndexId());
        if (!index.primary() && !referenced.contains(index)) {
          referenced.add(index);
        }
      }
    }
  }

  /// Locks a row that the statement has read. Returns false if `SKIP LOCKED` leaves it out.
  public boolean lock(byte[] key) {
    if (RemoteRows.isRemote(key)) {
      return RemoteRows.of(context).lock(rows.table, key, strength, policy);
    }
    if (spansTables && Keys.spaceId(key) != rows.table.space().id()) {
      return partitions
          .computeIfAbsent(
              Keys.spaceId(key),
              space ->
                  new RowLocks(
                      context,
                      context.schema().catalog().partitions().inSpace(space),
                      strength,
                      policy))
          .lock(key);
    }
    long before = transaction.lockCount();
    Node node = lock(rows.writes, key, flags());
    boolean changed = node != null && isChanged(node);
    if (changed && transaction.hasFixedSnapshot()) {
      throw transaction.conflict();
    }
    // `SKIP LOCKED` skips a changed row that cannot be tested again, instead of restarting.
    if (node == null
        || (changed
            && policy == Policy.SKIP_LOCKED
            && (context.writes().onChange != StatementWrites.OnChange.REPORT
                || RowVersions.mayHaveMoved(context, key)))
        || !lockReferencedKeys(node)
        || !lockCopies(key)) {
      transaction.unlockAfter(before);
      return false;
    }
    if (changed && context.writes().onChange != StatementWrites.OnChange.ACCEPT) {
      rows.reportChange(context, node, before);
    }
    return true;
  }

  private boolean lockCopies(byte[] key) {
    return !hasRemoteChildren
        || RemoteRows.of(context).lockCopies(rows.table, key, strength, policy);
  }

  private int flags() {
    return switch (strength) {
      case KEY_SHARE -> WriteSet.REFERENCE;
      case SHARE -> WriteSet.SHARE;
      case NO_KEY_UPDATE -> WriteSet.WRITE;
      case UPDATE -> WriteSet.WRITE | WriteSet.REMOVE;
    };
  }

  private @Nullable Node lock(WriteSet set, byte[] key, int flags) {
    if (policy == Policy.WAIT) {
      return set.space.lock(set, key, flags);
    }
    Node node = set.space.tryLock(set, key, flags);
    if (node == null && policy == Policy.NOWAIT) {
      throw LockWaits.notAvailable("row in relation " + Names.quote(rows.table.name()));
    }
    return node;
  }

  /// `KEY SHARE` allows other changes than those of unique keys, so it must not count them.
  private boolean isChanged(Node node) {
    if (!RowVersions.isChanged(context, node)) {
      return false;
    }
    byte[] now = rows.writes.latest(node);
    byte[] then = context.view().get(rows.table.space(), node.key);
    if (strength != Strength.KEY_SHARE || now == null || then == null) {
      return true;
    }
    Object[] newRow = context.pieces().decodeKeys(rows.table, now);
    Object[] oldRow = context.pieces().decodeKeys(rows.table, then);
    return rows.table.indexes().stream()
        .anyMatch(index -> index.isKey() && TableRows.differ(oldRow, newRow, index.columns()));
  }

  private boolean lockReferencedKeys(Node node) {
    byte[] stored = referenced.isEmpty() ? null : rows.writes.latest(node);
    if (stored == null) {
      return true;
    }
    Object[] row = context.pieces().decodeKeys(rows.table, stored);
    for (Index index : referenced) {
      if (!Keys.hasNull(row, index.columns())) {
        byte[] key = Keys.of(rows.table, index, row, index.columns());
        if (lock(rows.writes(index), key, WriteSet.REMOVE) == null) {
          return false;
        }
      }
    }
    return true;
  }
}
