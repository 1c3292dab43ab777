package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.commit.Contributor;
import org.jspecify.annotations.NullMarked;

/// Stores a limit above the transaction ids in use, so that a reopened store repeats none.
@NullMarked
final class IdLimit implements Contributor {
  private final SqlStore store;
  private long limit;

  IdLimit(SqlStore store) {
    this.store = store;
  }

  /// Stores the limit if it is due, for ids whose transactions may never commit.
  static void reserve(SqlStore store) {
    if (store.ids.dueLimit() == 0 || store.isReadOnly()) {
      return;
    }
    store.committer.serially(() -> {
      IdLimit due = new IdLimit(store);
      WriteBatch batch = new WriteBatch().markFreesSpace();
      due.contribute(batch, 0);
      if (!batch.isEmpty()) {
        store.committer.write(batch);
        due.applied();
      }
    });
    store.committer.lastDurable().join();
  }

  @Override
  public void contribute(WriteBatch batch, long number) {
    limit = store.ids.dueLimit();
    if (limit != 0) {
      store.records().putTransactionLimit(batch, limit);
    }
  }

  @Override
  public void applied() {
    store.ids.stored(limit);
  }
}
