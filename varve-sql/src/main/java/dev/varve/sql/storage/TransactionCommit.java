package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.commit.Commit;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The commit of one transaction. It contributes the rows and their counters itself, which is all
/// that a plain commit needs, and adds a contributor for each feature that the transaction has
/// used.
///
/// @threads the transaction's
@NullMarked
final class TransactionCommit implements Commit, Contributor {
  final SqlStore store;
  final SqlTransaction transaction;
  private final WriteBatch batch;
  private final List<WriteSet.Node> lastWrites;
  private final @Nullable SchemaCommit schemaChange;
  private final @Nullable StagedCommit staged;
  private final List<Contributor> contributors = new ArrayList<>(2);

  /// @param lastWrites the greatest key that the batch writes in each space
  /// @param staged the transaction's staged writes, if the batch does not hold them
  TransactionCommit(
      SqlTransaction transaction,
      WriteBatch batch,
      List<WriteSet.Node> lastWrites,
      @Nullable StagedCommit staged) {
    store = transaction.store;
    this.transaction = transaction;
    this.batch = batch;
    this.lastWrites = lastWrites;
    this.staged = staged;
    Schema own = transaction.changedSchema;
    schemaChange = own == null ? null : new SchemaCommit(transaction, own);
    if (transaction.reads != null && transaction.intent() != CommitGate.Intent.KEYS) {
      contributors.add(new ReadValidation());
    }
    transaction.tables().addContributors(this, contributors);
    if (!transaction.sequences.isEmpty() || own != null) {
      contributors.add(new SequenceCommit(this));
    }
    // Later parts may delete the counters that this one stores.
    contributors.add(this);
    if (schemaChange != null) {
      contributors.add(schemaChange);
    }
    if (own != null || !transaction.tables().seriesChanges().isEmpty()) {
      contributors.add(new FeatureRecords());
    }
    transaction.participants.addContributors(contributors);
    if (store.ids.dueLimit() != 0) {
      contributors.add(new IdLimit(store));
    }
    if (staged != null) {
      contributors.add(new StagedDecision(this, staged));
    }
  }

  /// Validates the transaction and applies its batch. Returns when that will be durable.
  CompletableFuture<Void> run() {
    CommitGate gate = transaction.gate;
    try {
      if (gate != null) {
        gate.written(batch);
      } else if (!excludesSnapshots()) {
        awaitDiskSpace();
      }
      return store.committer.commit(this);
    } catch (RuntimeException | Error e) {
      if (gate != null) {
        gate.failed(e);
      }
      throw e;
    }
  }

  /// Under the commit lock, this wait would hold up deletes and a server's readers for seconds.
  private void awaitDiskSpace() {
    if (store.storage.isLocal() && !batch.freesSpace() && !transaction.mayUseReserve()) {
      store.storage.store().awaitDiskSpace(batch.byteSize());
    }
  }

  /// Returns the schema after the commit, once that has been validated.
  Schema schema() {
    return schemaChange == null ? store.schema() : schemaChange.merged();
  }

  /// Returns the spaces that the commit drops, once it has been validated.
  Set<Space> dropped() {
    return schemaChange == null ? Set.of() : schemaChange.dropped;
  }

  private List<Catalog.Change> changes() {
    return schemaChange == null ? List.of() : schemaChange.changes;
  }

  @Override
  public WriteBatch batch() {
    return batch;
  }

  @Override
  public List<Contributor> contributors() {
    return contributors;
  }

  @Override
  public @Nullable CommitGate gate() {
    return transaction.gate;
  }

  @Override
  public boolean followsFromKeys() {
    return staged == null
        && transaction.intent() != CommitGate.Intent.BATCH
        && followsFromKeys(transaction);
  }

  /// Returns whether a transaction's batch follows from its locked keys and the counters.
  static boolean followsFromKeys(SqlTransaction transaction) {
    if (transaction.changedSchema != null
        || transaction.isLarge()
        || transaction.adoptsRuns()
        || transaction.tables().dropsBands()
        || !transaction.store.staged.pending.isEmpty()
        || !transaction.interrupts.zoneLags.isEmpty()
        || !transaction.tables().seriesChanges().isEmpty()) {
      return false;
    }
    for (WriteSet writes : transaction.writeSets()) {
      SpaceState state = SpaceState.of(writes);
      if (state.space.columnar() || state.onLeave != null || state.space.id() == 0) {
        return false;
      }
    }
    return true;
  }

  /// Derived indexes and copies of databases also read the keyspaces themselves.
  @Override
  public boolean isReadThroughViews() {
    return !transaction.recordedChanges && store.borrowed.current.isEmpty();
  }

  @Override
  public boolean excludesSnapshots() {
    return schemaChange != null || staged != null;
  }

  @Override
  public boolean isAlone() {
    return schemaChange == null && store.writers.get() == 1;
  }

  @Override
  public void contribute(WriteBatch records, long number) {
    for (int i = 0; i < lastWrites.size(); i++) {
      WriteSet.Node last = lastWrites.get(i);
      last.set.space.lastCommit = number;
      last.set.space.raiseCeiling(last.key);
    }
    for (WriteSet writes : transaction.counted()) {
      store.records().putCounters(records, writes);
    }
  }

  @Override
  public void complete(WriteBatch records, long number) {
    store.staged.supersede(records, transaction.writeSets(), dropped());
    if (transaction.usesReserve
        || (staged != null
            ? transaction.onlyRemoves()
            : !transaction.tables().hasAppended()
                && Removals.mayUseReserve(transaction, changes()))) {
      records.markFreesSpace();
    }
  }

  @Override
  public void storing(long number) {
    store.unsynced.starting(
        number,
        transaction.written(),
        excludesSnapshots() || transaction.tables().hasAppended() || transaction.bulkWrites() > 0);
    store.versions.committing(transaction, number);
    if (!store.watchers.isEmpty()) {
      store.watchers.forEach(watcher -> watcher.noteWrites(transaction));
    }
    lastWrites.clear();
    transaction.submit();
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // The commit lock orders the updates.
  public void applied() {
    for (WriteSet writes : transaction.counted()) {
      writes.space.rows += writes.rowDelta;
    }
  }

  private final class ReadValidation implements Contributor {
    @Override
    public void validate() {
      transaction.validateReads();
    }
  }

  private final class FeatureRecords implements Contributor {
    @Override
    public void contribute(WriteBatch records, long number) {
      Feature.Commit commit = new Feature.Commit(transaction, records, schema(), changes(), staged);
      store.features.forEach(feature -> feature.committing(commit));
    }
  }
}
