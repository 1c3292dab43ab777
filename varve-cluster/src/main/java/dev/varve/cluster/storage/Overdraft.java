package dev.varve.cluster.storage;

import dev.varve.kv.Durability;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.StoreStats;
import dev.varve.kv.WriteBatch;

/// Writes what a replica cannot reject: its log, its votes and committed entries.
///
/// These may exceed the node's memory budget by half, because a statement that holds the memory may
/// be waiting for them.
final class Overdraft {
  private Overdraft() {}

  static void write(Store store, WriteBatch batch, Durability durability) {
    try {
      store.write(batch, durability);
    } catch (LimitException e) {
      StoreStats stats = store.stats();
      if (stats.memoryBytes() + batch.byteSize() > stats.memoryBytesMax() / 2 * 3) {
        throw e;
      }
      store.write(batch.markFreesSpace(), durability);
    }
  }
}
