package dev.varve.sql.storage.commit;

import dev.varve.kv.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Committer] needs of a transaction. Its conditions are tested under the commit lock.
public interface Commit {
  /// Returns the writes that were encoded before the commit lock, to which the contributors add.
  WriteBatch batch();

  /// Returns the parts of this commit, in order.
  List<Contributor> contributors();

  /// Returns the cluster's protocol of which this is a step, or null.
  default @Nullable CommitGate gate() {
    return null;
  }

  /// Returns whether the batch follows from locked keys and counters in memory alone, so that it
  /// can be built while earlier ones are being replicated.
  default boolean followsFromKeys() {
    return false;
  }

  /// Returns whether all readers of the batch's keys see the [pending][Committer#pending] batches.
  default boolean isReadThroughViews() {
    return false;
  }

  /// Returns whether a snapshot needs state in memory that changes with this batch.
  default boolean excludesSnapshots() {
    return false;
  }

  /// Returns whether no other transaction is writing, so that none could share the sync.
  default boolean isAlone() {
    return false;
  }
}
