package dev.varve.server.shard;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Limits;
import dev.varve.kv.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A keyspace under the overlays of the batches that the store has not applied yet.
final class PendingTable implements Table {
  private final PendingView view;
  private final Keyspace keyspace;
  private final @Nullable ReadCache cache;
  private long cacheOwner;

  /// Overlays of submitted batches, newest first.
  private final Deque<Overlay> submitted = new ArrayDeque<>();

  private @Nullable Overlay open;

  /// @param cache null if others may write the keyspace
  PendingTable(PendingView view, Keyspace keyspace, @Nullable ReadCache cache) {
    this.view = view;
    this.keyspace = keyspace;
    this.cache = cache;
    invalidateCache();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] value = open == null ? null : open.get(key);
    if (value == null) {
      value = cache == null ? load(key) : loadThrough(cache, key);
    }
    return value == Overlay.ABSENT ? null : value;
  }

  private byte[] loadThrough(ReadCache through, byte[] key) {
    byte[] value = through.get(cacheOwner, key);
    if (value == null) {
      value = load(key);
      through.add(cacheOwner, key, value);
    }
    return value;
  }

  private byte[] load(byte[] key) {
    for (Overlay overlay : submitted) {
      byte[] value = overlay.get(key);
      if (value != null) {
        return value;
      }
    }
    byte[] stored = keyspace.get(key);
    return stored == null ? Overlay.ABSENT : stored;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    Limits.checkKey(key);
    Overlay overlay = writable();
    view.recordWrite(overlay, key, overlay.entries.put(key, value), value);
  }

  @Override
  public void delete(byte[] key) {
    put(key, Overlay.ABSENT);
  }

  @Override
  public void deleteRange(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    // An invalid range must fail this command, not the whole batch when it is committed.
    new WriteBatch().deleteRange(keyspace, range);
    Overlay overlay = writable();
    NavigableMap<byte[], byte[]> covered = overlay.within(range);
    for (var entry = covered.pollFirstEntry(); entry != null; entry = covered.pollFirstEntry()) {
      view.recordWrite(overlay, entry.getKey(), entry.getValue(), null);
    }
    overlay.deletedRanges.add(range);
    view.recordRangeDeletion(overlay);
  }

  @Override
  public Scan scan(KeyRange range, boolean reverse) {
    List<Overlay> overlays = new ArrayList<>(submitted);
    if (open != null) {
      overlays.addFirst(open);
    }
    return new MergedScan(keyspace, range.isEmpty() ? List.of() : overlays, range, reverse);
  }

  List<Overlay> submitted() {
    return List.copyOf(submitted);
  }

  private Overlay writable() {
    if (open == null) {
      open = new Overlay();
      view.recordTable(this);
    }
    return open;
  }

  void addTo(WriteBatch batch) {
    Objects.requireNonNull(open).addTo(batch, keyspace);
  }

  /// Closes the open overlay after the committer has accepted it.
  void submit() {
    Overlay overlay = Objects.requireNonNull(open);
    open = null;
    submitted.addFirst(overlay);
    if (!overlay.deletedRanges.isEmpty()) {
      invalidateCache();
    } else if (cache != null) {
      for (Map.Entry<byte[], byte[]> entry : overlay.entries.entrySet()) {
        cache.update(cacheOwner, entry.getKey(), entry.getValue());
      }
    }
  }

  /// Drops the oldest overlay, which the store has applied.
  void retire() {
    submitted.removeLast();
  }

  void discardOpen() {
    open = null;
  }

  void discardAll() {
    open = null;
    submitted.clear();
    invalidateCache();
  }

  private void invalidateCache() {
    cacheOwner = cache == null ? 0 : cache.newOwner();
  }
}
