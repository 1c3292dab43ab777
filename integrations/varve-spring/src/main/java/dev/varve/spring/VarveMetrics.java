package dev.varve.spring;

import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToDoubleFunction;

/// Publishes a store's statistics, under the same names as the server.
public final class VarveMetrics implements MeterBinder {
  private final Store store;
  private volatile StoreStats last;

  /// Creates the metrics of an open store.
  public VarveMetrics(Store store) {
    this.store = store;
    last = store.stats();
  }

  @Override
  public void bindTo(MeterRegistry to) {
    gauge(to, "store.failed", "1 if the store has failed.", s -> s.failed() ? 1 : 0);
    gauge(
        to,
        "store.flush.failed",
        "1 if the last flush failed.",
        s -> s.lastFlushFailure() == null ? 0 : 1);
    counter(to, "store.commits", "Commits.", StoreStats::commits);
    gauge(to, "store.memory.bytes", "Memory budget in use.", StoreStats::memoryBytes);
    gauge(to, "store.memory.limit.bytes", "The memory budget.", StoreStats::memoryBytesMax);
    gauge(to, "store.disk.bytes", "Size of the log and data files.", StoreStats::diskBytes);
    gauge(to, "store.snapshots", "Open snapshots and cursors.", StoreStats::snapshots);
    counter(to, "log.written.bytes", "Bytes appended to the log.", s -> s.log().bytes());
    counter(to, "log.syncs", "Log syncs.", s -> s.log().syncs());
    counter(to, "log.sync.seconds", "Time in log syncs.", s -> s.log().syncNanos() / 1e9);
    gauge(to, "log.unsynced.bytes", "Log bytes not synced yet.", s -> s.log().unsyncedBytes());
    counter(to, "cache.hits", "Block cache hits.", s -> s.cache().hits());
    counter(to, "cache.misses", "Block cache misses.", s -> s.cache().misses());
    gauge(to, "cache.bytes", "Block cache size.", s -> s.cache().bytes());
  }

  private void gauge(MeterRegistry to, String name, String help, ToDoubleFunction<StoreStats> of) {
    Gauge.builder("varve." + name, this, self -> of.applyAsDouble(self.stats()))
        .description(help)
        .register(to);
  }

  private void counter(
      MeterRegistry to, String name, String help, ToDoubleFunction<StoreStats> of) {
    FunctionCounter.builder("varve." + name, this, self -> of.applyAsDouble(self.stats()))
        .description(help)
        .register(to);
  }

  private StoreStats stats() {
    try {
      last = store.stats();
    } catch (StoreClosedException _) {
      // A registry that pushes reads its meters once more on shutdown.
    }
    return last;
  }
}
