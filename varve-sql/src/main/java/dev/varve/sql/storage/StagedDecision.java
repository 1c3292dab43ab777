package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.commit.Contributor;
import org.jspecify.annotations.NullMarked;

/// The part of a commit that makes its staged writes count, by storing their record.
@NullMarked
record StagedDecision(TransactionCommit commit, StagedCommit staged) implements Contributor {
  @Override
  public void complete(WriteBatch batch, long number) {
    for (Space space : staged.spaces) {
      SpaceState state = commit.store.open(space);
      state.lastCommit = number;
      state.wasStaged = true;
    }
    commit.dropped().forEach(space -> staged.supersede(batch, space));
    commit.store.records().putStaged(batch, staged);
  }

  /// A commit that has failed may be visible nonetheless.
  @Override
  public void ended() {
    if (commit.store.records().hasStaged(staged.writes.id())) {
      commit.store.staged.publish(staged);
    }
  }
}
