package dev.varve.sql.storage;

import dev.varve.kv.LimitException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.storage.commit.CommitGate;
import dev.varve.sql.txn.BulkSink;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.Spill;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Ends a transaction with its commit: prepares the participants, chooses between one batch and
/// staged writes, waits for durability, and then starts the upkeep that is due.
///
/// @threads the transaction's
@NullMarked
final class CommitSteps {
  private final SqlTransaction transaction;
  private final SqlStore store;

  /// The place of the transaction's notifications, if it has any.
  private Channels.@Nullable Ticket ticket;

  CommitSteps(SqlTransaction transaction) {
    this.transaction = transaction;
    store = transaction.store;
  }

  /// See [SqlTransaction#commit()].
  void run() {
    boolean durable = false;
    try {
      if (transaction.hasChanges() || transaction.intent() != CommitGate.Intent.NONE) {
        // A procedure commits under its caller's check, which must not stop the commit halfway.
        WorkMeter.runUnchecked(this::commitChanges);
      } else {
        commitNothing();
      }
      if (ticket != null) {
        // A message may speak of anything that the transaction has read.
        store.observeAll(transaction.interrupts);
        store.awaitDurable(transaction.interrupts);
      }
      durable = true;
    } finally {
      if (ticket != null) {
        ticket.decide(durable);
      }
    }
  }

  private void takeTicket() {
    SessionResources resources = SessionResources.find(transaction);
    ticket = resources == null ? null : resources.takeTicket();
  }

  /// Ends a transaction that has nothing to store.
  private void commitNothing() {
    try {
      takeTicket();
      transaction.succeeded = true;
    } finally {
      transaction.close();
    }
  }

  private void commitChanges() {
    CompletableFuture<Void> durable;
    boolean working = transaction.interrupts.setWorking(true);
    try {
      Schema own = transaction.changedSchema;
      if (own != null) {
        var _ = transaction.id();
        SchemaCommit.prefetchDrops(store, own);
      }
      transaction.participants.forEach(Participant::prepare);
      transaction.tables().prefetchSeries();
      takeTicket();
      durable = transaction.participants.commit(this::apply);
    } catch (OutOfMemoryError e) {
      if (!transaction.submitted) {
        throw e;
      }
      durable = null;
    } finally {
      transaction.close();
      transaction.interrupts.setWorking(working);
    }
    if (durable == null) {
      throw new SqlException(
          SqlState.STATEMENT_COMPLETION_UNKNOWN,
          "the heap ran out during the commit, which may or may not have taken effect");
    }
    try {
      durable.join();
    } catch (CompletionException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "the commit may not be durable: " + e.getMessage(), e);
    }
    if (transaction.changedSchema != null) {
      store.derivedIndexes.close(false);
    }
    if (transaction.recordedChanges) {
      transaction.tables().reportChanges();
    }
    if (transaction.retentionDue || transaction.changedSchema != null) {
      store.maintain();
    }
    if (transaction.changedSchema != null) {
      store.features.forEach(Feature::schemaChanged);
    }
  }

  private CompletableFuture<Void> apply() {
    BulkSink sink = transaction.sink();
    if (transaction.hasReaders() && transaction.reserves(0.5)) {
      throw new SqlException(
          SqlState.OUT_OF_MEMORY,
          "uncommitted changes above half of the store's memory cannot commit while their"
              + " transaction has an open result; the transaction was rolled back");
    }

    // The engines need not keep old values for this snapshot.
    if (transaction.reads == null) {
      transaction.releaseView();
    }

    boolean stages =
        (sink != null && sink.prepare(transaction.sealing()::drops)) || transaction.isStaged();
    // A batch cannot change the keys of the runs that it adopts.
    stages |=
        !transaction.sealedEarly.isEmpty()
            && transaction.adoptsRuns()
            && !transaction.written().isEmpty();
    stages |=
        transaction.gate == null
            && store.staged.sparesOthers(
                transaction, transaction.divisibleBytes(), transaction.writingSince);
    if (transaction.intent() != CommitGate.Intent.KEYS) {
      transaction.watchReads();
    }
    try {
      if (stages) {
        return commitStaged(false);
      }
      WriteBatch batch = transaction.participants.newBatch();
      return new TransactionCommit(transaction, batch, transaction.addWrites(batch), null).run();
    } catch (LimitException e) {
      // Several batches may pass where one is too large, or changes too many leaves.
      long divisible =
          stages
              ? 0
              : transaction.bulkWrites()
                  + transaction.written().stream()
                      .filter(node -> node.set.space != store.catalog())
                      .count();
      if ((divisible < 2 && !transaction.adoptsRuns())
          || !store.staged.isAvailable()
          || transaction.intent() == CommitGate.Intent.KEYS) {
        throw e;
      }
      transaction.submitted = false;
      return commitStaged(true);
    }
  }

  /// @param all whether even the runs that could be adopted are staged
  private CompletableFuture<Void> commitStaged(boolean all) {
    BulkSink sink = transaction.sink();
    Spill spill = transaction.spill();
    if (sink != null) {
      sink.stage(spill, all, transaction.hasReaders());
    }
    WriteBatch batch = transaction.participants.newBatch();
    return store.staged.decide(
        transaction, transaction.keptForReaders(spill), batch, transaction.addWrites(batch));
  }
}
