package dev.varve.sql.storage;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.txn.BulkSink;
import dev.varve.sql.txn.WriteSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Does the slow part of a commit early, so that no other shard or writer waits for it.
///
/// @threads the transaction's
@NullMarked
public record Sealing(SqlTransaction transaction) {
  /// Up to these sizes, a replica takes a batch whole, so that it need not be staged.
  private static final int KEYED_WRITES_MAX = 128;

  private static final int KEYED_BYTES_MAX = 256 << 10;

  /// [#sealEarly] leaves at most this many writes to the commit.
  private static final int UNSEALED_WRITES_MAX = 1024;

  /// Returns whether an intent of the changes so far would need only their key locks.
  public boolean mayPrepareKeys() {
    return transaction.bulkWrites() == 0
        && transaction.writeCount() <= KEYED_WRITES_MAX
        && transaction.reserved() <= KEYED_BYTES_MAX
        && transaction.sequences.isEmpty()
        && !transaction.participants.any(Participant::hasChanges)
        && TransactionCommit.followsFromKeys(transaction)
        && transaction.store.tuning.allows(Shortcut.KEYED_INTENTS);
  }

  /// Returns whether [#seal] has work to do.
  public boolean needsSeal() {
    BulkSink sink = transaction.sink();
    return (sink != null && sink.needsRuns())
        || transaction.participants.any(Participant::needsSeal)
        || transaction.isStaged();
  }

  /// Writes the bulk inserts and applies earlier staged commits as the commit would, so that no
  /// other commit waits meanwhile. Only the commit or a rollback of the whole transaction may
  /// follow.
  public void seal() {
    transaction.runDeferred();
    boolean working = transaction.interrupts.setWorking(true);
    try {
      transaction.participants.forEach(Participant::seal);
      BulkSink sink = transaction.sink();
      if (sink != null && sink.needsRuns()) {
        boolean stages = sink.prepare(this::drops);
        boolean rejected = sink.areRunsRejected();
        // If the other writes made the batch too large, the commit would stage the runs as well.
        if (stages
            || rejected
            || (sink.adopts()
                && (sink.hasPuts() || transaction.written().size() > KEYED_WRITES_MAX)
                && transaction.isLarge())) {
          sink.stage(transaction.spill(), rejected, transaction.hasReaders());
        }
      }
      transaction.writeSets().stream()
          .filter(WriteSet::hasStagedWrites)
          .forEach(set ->
              transaction.store.staged.applyPending(set.space.space, transaction.interrupts));
    } finally {
      transaction.interrupts.setWorking(working);
    }
  }

  /// Like [#seal], so that the commit is short, but more writes may follow. Nothing but the whole
  /// transaction may be rolled back afterwards.
  public void sealEarly() {
    BulkSink sink = transaction.sink();
    transaction.forbidRestarts();
    transaction.sealedEarly =
        transaction.writeSets().stream().map(set -> set.space.space).collect(Collectors.toSet());
    transaction.sealedEarly.forEach(
        space -> transaction.store.staged.applyPending(space, transaction.interrupts));
    if (sink != null) {
      sink.preferRuns();
    }
    seal();
    if (transaction.written().size() > UNSEALED_WRITES_MAX
        && transaction.store.staged.isAvailable()) {
      transaction.spill();
    }
  }

  /// Returns whether the commit drops a space.
  boolean drops(Space space) {
    Schema own = transaction.changedSchema;
    return own != null
        && own.catalog().onto(transaction.store.schema().catalog()).entries().stream()
            .flatMap(entry -> entry.definition().spaces().stream())
            .noneMatch(kept -> kept.equals(space) || PieceReference.spaceOf(kept).equals(space));
  }
}
