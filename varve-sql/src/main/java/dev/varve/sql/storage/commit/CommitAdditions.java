package dev.varve.sql.storage.commit;

import dev.varve.kv.WriteBatch;
import java.util.function.Consumer;

/// Writes outside the tables that must be atomic with a transaction. A replicated [CommitTarget]
/// does not apply them, because they go to keyspaces of the local store.
public final class CommitAdditions {
  private static final ScopedValue<Consumer<WriteBatch>> WRITER = ScopedValue.newInstance();

  private CommitAdditions() {}

  /// Runs `commit`, and lets `writer` add to each batch that this thread commits meanwhile. There
  /// is no batch if the transaction changes nothing, and retention can cause further ones.
  public static void during(Runnable commit, Consumer<WriteBatch> writer) {
    ScopedValue.where(WRITER, writer).run(commit);
  }

  /// Commits batches that do not decide the transaction.
  public static void without(Runnable commit) {
    during(commit, _ -> {});
  }

  static void addTo(WriteBatch batch) {
    if (WRITER.isBound()) {
      WRITER.get().accept(batch);
    }
  }
}
