package dev.varve.server.http;

import dev.varve.kv.BtreeStats;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LsmStats;
import dev.varve.kv.StallStats;
import dev.varve.kv.Store;
import dev.varve.kv.StoreStats;
import dev.varve.kv.WriteVolume;
import dev.varve.server.admin.StoreWatch;

/// The metrics of the store and its engines.
final class StoreMetrics {
  private StoreMetrics() {}

  static void record(Samples samples, Store store) {
    StoreStats stats = store.stats();
    samples.flag("store.failed", "1 if the store has failed.", stats.failed());
    samples.flag(
        "store.flush.failed", "1 if the last flush failed.", stats.lastFlushFailure() != null);
    samples.counter("store.commits", "Commits.", stats.commits());
    samples.gauge("store.memory.bytes", "Memory budget in use.", stats.memoryBytes());
    samples.gauge("store.memory.limit.bytes", "The memory budget.", stats.memoryBytesMax());
    samples.gauge("store.disk.bytes", "Size of the log and data files.", stats.diskBytes());
    WriteVolume written = store.writeVolume();
    samples.counter("store.written.bytes", "Estimated bytes written to disk.", written.bytes());
    samples.gauge(
        "store.written.daily.bytes",
        "Bytes written to disk per day, at the average rate since opening.",
        written.bytesPerDay());
    samples.gauge("store.snapshots", "Open snapshots and cursors.", stats.snapshots());
    samples.counter("log.written.bytes", "Bytes appended to the log.", stats.log().bytes());
    samples.counter("log.syncs", "Log syncs.", stats.log().syncs());
    samples.time("log.sync", "Time in log syncs.", stats.log().syncNanos());
    samples.gauge("log.unsynced.bytes", "Log bytes not synced yet.", stats.log().unsyncedBytes());
    samples.counter("cache.hits", "Block cache hits.", stats.cache().hits());
    samples.counter("cache.misses", "Block cache misses.", stats.cache().misses());
    samples.gauge("cache.bytes", "Block cache size.", stats.cache().bytes());
    for (KeyspaceStats each : StoreWatch.keyspaces(store, stats)) {
      keyspace(samples.with("keyspace", each.name()).with("engine", each.engine()), each);
    }
  }

  private static void keyspace(Samples samples, KeyspaceStats stats) {
    samples.gauge("keyspace.entries", "Entries; an estimate for LSM.", stats.entries());
    samples.gauge("keyspace.memory.bytes", "Memory in use.", stats.memoryBytes());
    samples.gauge("keyspace.disk.bytes", "Size of the data files.", stats.fileBytes());
    LsmStats lsm = stats.lsm();
    if (lsm != null) {
      writes(
          samples,
          lsm.stalls(),
          lsm.flushes().count(),
          lsm.flushes().failed() + lsm.compactions().failed());
      lsm(samples, lsm);
    }
    BtreeStats btree = stats.btree();
    if (btree != null) {
      writes(samples, btree.stalls(), btree.flushes().count(), btree.flushes().failed());
      samples.gauge("btree.leaves", "Leaves.", btree.tree().leaves());
      samples.gauge("btree.dirty.bytes", "Leaves not flushed yet.", btree.cache().dirtyBytes());
      samples.gauge("btree.live.bytes", "Live data in heap files.", btree.heap().liveBytes());
      samples.counter("btree.cache.hits", "Leaf cache hits.", btree.cache().hits());
      samples.counter("btree.cache.misses", "Leaf cache misses.", btree.cache().misses());
    }
  }

  private static void writes(Samples samples, StallStats stalls, long flushes, long failures) {
    samples.time("keyspace.stall", "Time that writers were throttled.", stalls.nanos());
    samples.counter("keyspace.flushes", "Flushes.", flushes);
    samples.counter("keyspace.failures", "Failed flushes and compactions.", failures);
  }

  private static void lsm(Samples samples, LsmStats lsm) {
    for (LsmStats.Level level : lsm.levels()) {
      samples.with("level", level.level()).gauge("lsm.level.files", "Files.", level.files());
      samples.with("level", level.level()).gauge("lsm.level.bytes", "File size.", level.bytes());
    }
    samples.counter("lsm.gets", "Point reads.", lsm.reads().gets());
    samples.counter("lsm.get.blocks", "Blocks that point reads searched.", lsm.reads().blocks());
    samples.counter("lsm.flushed.bytes", "Bytes that flushes wrote.", lsm.flushes().bytes());
    samples.counter("lsm.compactions", "Completed compactions.", lsm.compactions().succeeded());
    samples.counter(
        "lsm.compacted.bytes", "Bytes that compactions wrote.", lsm.compactions().bytesWritten());
  }
}
