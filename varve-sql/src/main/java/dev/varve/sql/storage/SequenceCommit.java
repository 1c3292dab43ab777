package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.txn.WriteSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The part of a commit that stores the positions of sequences: those that its rows have taken, and
/// those in the counters of the tables that it drops.
@NullMarked
final class SequenceCommit implements Contributor {
  private final TransactionCommit commit;
  private List<SequenceCounter.Stored> positions = List.of();

  SequenceCommit(TransactionCommit commit) {
    this.commit = commit;
  }

  @Override
  public void contribute(WriteBatch batch, long number) {
    positions =
        new SequenceRecords(commit.store)
            .put(batch, commit.transaction, commit.schema(), commit.dropped());
  }

  @Override
  public void applied() {
    for (WriteSet writes : commit.transaction.counted()) {
      SpaceState table = SpaceState.of(writes);
      table.position = table.positionAfterCommit();
    }
    positions.forEach(position -> position.counter().written(position.step()));
  }

  @Override
  public void ended() {
    commit.transaction.counted().forEach(table -> SpaceState.of(table).newPosition = null);
  }
}
