package dev.varve.server.writepath;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.server.tuning.Tuning;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A read-only [View] that later writes do not change: a snapshot of the store, under the batches
/// that had been submitted to it.
///
/// @lifetime closing it closes the snapshot
public final class FrozenView implements View, AutoCloseable {
  private final Store store;
  private final StoreReads reads;
  private final Tuning tuning;
  private final Snapshot snapshot;
  private final Map<Integer, List<Overlay>> overlays;

  /// @param overlays by keyspace id, newest first
  FrozenView(
      Store store,
      Snapshot snapshot,
      Map<Integer, List<Overlay>> overlays,
      StoreReads reads,
      Tuning tuning) {
    this.tuning = tuning;
    this.store = store;
    this.reads = reads;
    this.overlays = overlays;
    this.snapshot = snapshot;
  }

  /// Returns a view of the caller's snapshot.
  public static FrozenView of(Store store, Snapshot snapshot) {
    return new FrozenView(
        store, snapshot, Map.of(), new StoreReads(Tuning.STANDARD), Tuning.STANDARD);
  }

  @Override
  public Table table(String name, KeyspaceOptions options) {
    Keyspace keyspace = store.layerKeyspace(PendingView.LAYER, name, options);
    return new FrozenTable(
        keyspace.at(snapshot), overlays.getOrDefault(keyspace.id(), List.of()), reads);
  }

  /// Returns whether the store has applied nothing since.
  public boolean isCurrent() {
    return snapshot.sequenceNumber() == store.lastSequence();
  }

  private record FrozenTable(KeyspaceView stored, List<Overlay> overlays, StoreReads reads)
      implements Table {
    @Override
    public byte @Nullable [] get(byte[] key) {
      for (Overlay overlay : overlays) {
        byte[] value = overlay.get(key);
        if (value != null) {
          return value == Overlay.ABSENT ? null : value;
        }
      }
      return reads.get(stored, key);
    }

    @Override
    public Scan scan(KeyRange range, boolean reverse) {
      return new MergedScan(stored, range.isEmpty() ? List.of() : overlays, range, reverse);
    }

    @Override
    public void put(byte[] key, byte[] value) {
      throw readOnly();
    }

    @Override
    public void delete(byte[] key) {
      throw readOnly();
    }

    @Override
    public void deleteRange(KeyRange range) {
      throw readOnly();
    }

    private static IllegalStateException readOnly() {
      return new IllegalStateException("a snapshot cannot be written");
    }
  }

  @Override
  public Tuning tuning() {
    return tuning;
  }

  @Override
  public long epoch() {
    return 0;
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
