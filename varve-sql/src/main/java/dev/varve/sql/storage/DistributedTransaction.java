package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.LockOwner;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.txn.Transaction;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The part of a transaction that lets it have branches on data shards, or be such a branch.
public abstract sealed class DistributedTransaction extends Transaction permits SqlTransaction {
  /// The schema with this transaction's changes, if it has made any.
  @Nullable Schema changedSchema;

  /// Null until a statement on the coordinator uses a distributed table.
  @Nullable Branches branches;

  /// Commits the batch of a branch in two phases, in place of the storage.
  @Nullable Function<WriteBatch, CompletableFuture<Void>> vote;

  /// Whether it has read a table of this store.
  boolean hasRead;

  /// Whether it only moves rows between shards.
  boolean movesRows;

  boolean importedSnapshot;

  DistributedTransaction(LockOwner session, LockWaits lockWaits, Tuning tuning) {
    super(session, lockWaits, tuning);
  }

  /// Returns whether a commit would change rows or the schema.
  public final boolean hasChanges() {
    return hasLocalChanges() || (branches != null && branches.hasChanges());
  }

  final boolean hasLocalChanges() {
    return hasWrites() || ((SqlTransaction) this).tables.hasAppended() || changedSchema != null;
  }

  final Branches branches() {
    if (branches == null) {
      SqlTransaction self = (SqlTransaction) this;
      branches = new Branches(requireNonNull(self.store.coordinator), self);
    }
    return branches;
  }

  final void startStatement(boolean nested) {
    if (branches != null && !nested) {
      branches.floor = branches.position;
    }
  }

  final void pinBranches() {
    if (branches != null) {
      branches.pinned = branches.position;
    }
  }

  final void undoBranches(long position, boolean releasesLocks) {
    if (branches != null) {
      branches.undoAfter(position, releasesLocks);
    }
  }

  /// Returns the batch of the commit, which also decides that of the branches.
  final WriteBatch newBatch() {
    WriteBatch batch = new WriteBatch();
    if (branches != null) {
      branches.addRecords(batch);
    }
    return batch;
  }

  final void endBranches() {
    if (branches != null) {
      branches.end();
    }
  }
}
