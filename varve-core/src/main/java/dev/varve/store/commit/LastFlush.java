package dev.varve.store.commit;

import dev.varve.kv.BtreeStats;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LsmStats;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreStats;
import dev.varve.kv.VarveException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.LayerName;
import java.util.List;
import java.util.concurrent.CancellationException;

/// Has a store that closes write to files what the next opening would have to read from the log.
///
/// @threads one at a time
final class LastFlush {
  /** Less than this is read in no time, and many short files would make reads slower. */
  static final long BYTES_MIN = 4 << 20;

  private LastFlush() {}

  /// Whether it is worth its while.
  static boolean isDue(StoreStats stats, List<KeyspaceStats> keyspaces, long logBytes) {
    long waiting = 0;
    long resident = 0;
    boolean hasFiles = false;
    for (KeyspaceStats keyspace : keyspaces) {
      LsmStats lsm = keyspace.lsm();
      BtreeStats btree = keyspace.btree();
      hasFiles |= lsm != null || btree != null;
      if (lsm != null) {
        waiting += lsm.memtables().activeBytes() + lsm.memtables().sealedBytes();
      } else if (btree != null) {
        waiting += btree.cache().dirtyBytes();
      } else if (keyspace.flushedThrough() < stats.visibleThrough()) {
        // If it changed, all that it has is written.
        resident += keyspace.keyBytes() + keyspace.valueBytes();
      }
    }
    // An engine may have flushed by itself, while one change in memory keeps all the log after it.
    waiting = hasFiles ? Math.max(waiting, logBytes - resident) : waiting;
    // Whoever only reads a store writes nothing when it closes.
    waiting = Math.min(waiting, stats.log().bytes());
    return waiting >= BYTES_MIN && resident <= waiting;
  }

  /// Flushes if it is, and has the log go on in short segments if files have all of it. What cannot
  /// be written is in the log.
  static void run(StoreCore store) {
    Flusher flusher = store.flusher();
    if (store.isEphemeral() || flusher.isFlushing()) {
      return;
    }
    try {
      List<KeyspaceStats> keyspaces =
          store.keyspaceTable().all().stream()
              .filter(each -> LayerName.holdsData(each.name()))
              .map(KeyspaceState::stats)
              .toList();
      if (isDue(store.stats(), keyspaces, store.log().usedBytes())) {
        flusher.flush(ProgressListener.NONE);
      }
    } catch (VarveException | CancellationException e) {
      // Nothing depends on it; what fails the store has failed it by now.
      return;
    }
    flusher.rest();
  }
}
