package dev.varve.store;

import dev.varve.kv.EraseReport;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.store.commit.EngineSwitch;
import dev.varve.store.commit.Flusher;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Implements [Store#erase]. Compaction would leave deleted bytes in free slots, in the keys that
/// bound pages and files, and in recycled log segments, so this replaces whole files.
final class Erasure {
  private static final long NAP_NANOS = 10_000_000;

  /// Short reads, also a virus scanner's, end within this many naps.
  private static final int NAPS_FOR_READERS = 200;

  private final Store store;
  private final StoreCore core;
  private final ProgressListener listener;

  Erasure(Store store, StoreCore core, ProgressListener listener) {
    this.store = store;
    this.core = core;
    this.listener = listener;
  }

  EraseReport run(List<KeyspaceState> keyspaces) {
    long through = store.lastSequence();
    Flusher.ErasedLog erased = null;
    if (!core.isEphemeral()) {
      for (KeyspaceState keyspace : keyspaces) {
        // A flush writes all of an engine that is in memory.
        if (!keyspace.latest().options().engine().isResident()) {
          EngineSwitch.rewriting(core, keyspace, listener).run();
        }
      }
      erased = core.flusher().eraseLog(listener);
    }
    for (int naps = 0; naps < NAPS_FOR_READERS && core.spareEngines().areRead(); naps++) {
      LockSupport.parkNanos(NAP_NANOS);
      core.spareEngines().look();
    }
    boolean readers = core.spareEngines().areRead();
    boolean log = erased != null && erased.held();
    return new EraseReport(
        readers,
        log,
        !log
            ? List.of()
            : store.feedConsumers().stream()
                .filter(consumer -> consumer.position() < through)
                .map(FeedConsumer::name)
                .toList(),
        store.snapshots().stream().map(NamedSnapshot::name).toList(),
        erased == null ? List.of() : deleteLeftovers(erased));
  }

  private List<String> deleteLeftovers(Flusher.ErasedLog erased) {
    List<String> files = core.flusher().deleteLeftovers(erased);
    for (int naps = 0; naps < NAPS_FOR_READERS && !files.isEmpty(); naps++) {
      LockSupport.parkNanos(NAP_NANOS);
      files = core.flusher().deleteLeftovers(erased);
    }
    return files;
  }
}
