package dev.varve.server.writepath;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Limits;
import dev.varve.kv.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A keyspace under the overlays of the batches that the store has not applied yet.
final class PendingTable implements Table {
  private static final int EXPECTED_WRITES_MAX = 1024;

  private final PendingView view;
  private final Keyspace keyspace;
  private final @Nullable ReadCache cache;
  private long cacheOwner;

  /// Overlays of submitted batches, newest first.
  private final Deque<Overlay> submitted = new ArrayDeque<>();

  private @Nullable Overlay open;

  /// How many keys the previous overlay had, up to a limit.
  private int lastWrites;

  /// @param cache null if there is none, as when others may write the keyspace
  PendingTable(PendingView view, Keyspace keyspace, @Nullable ReadCache cache) {
    this.view = view;
    this.keyspace = keyspace;
    this.cache = cache;
    invalidateCache();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return read(key, true);
  }

  @Override
  public byte @Nullable [] getOnce(byte[] key) {
    return read(key, false);
  }

  private byte @Nullable [] read(byte[] key, boolean caches) {
    long hash = KeyHash.of(key);
    byte[] value = known(key, hash);
    if (value == null) {
      value = load(key, hash);
      if (caches && cache != null) {
        cache.add(cacheOwner, key, hash, value);
      }
    }
    return value == Overlay.ABSENT ? null : value;
  }

  @Override
  public byte @Nullable [] peek(byte[] key) {
    byte[] value = known(key, KeyHash.of(key));
    return value == Overlay.ABSENT ? null : value;
  }

  private byte @Nullable [] known(byte[] key, long hash) {
    byte[] value = open == null ? null : open.get(key, hash);
    return value == null && cache != null ? cache.get(cacheOwner, key, hash) : value;
  }

  @Override
  public void prefetch(byte[][] keys, int count) {
    if (cache != null) {
      cache.prefetch(cacheOwner, keys, count);
    }
  }

  private byte[] load(byte[] key, long hash) {
    byte[] value = null;
    for (var newer = submitted.iterator(); value == null && newer.hasNext(); ) {
      value = newer.next().get(key, hash);
    }
    if (value == null) {
      value = Objects.requireNonNullElse(view.read(keyspace, key), Overlay.ABSENT);
    }

    return value;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    Limits.checkKey(key);
    Overlay overlay = writable();
    Overlay.Write write = overlay.entry(key, KeyHash.of(key));
    boolean first = write.value == null;
    view.write(this, overlay, write, value);
    // The entry is now in the processor's cache. A key that is written again waits for `submit`.
    if (first && cache != null) {
      cache.update(cacheOwner, key, write.hash, value);
      write.cached = true;
    }
  }

  /// Removes the key of a write that was undone from the cache.
  void uncache(Overlay.Write write) {
    if (cache != null) {
      cache.remove(cacheOwner, write.key, write.hash);
    }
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
    for (byte[] key : List.copyOf(overlay.within(range).keySet())) {
      view.write(this, overlay, overlay.entry(key, KeyHash.of(key)), null);
    }
    overlay.deletedRanges.add(range);
    view.recordRangeDeletion(this, overlay);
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
      open = new Overlay(lastWrites);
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
    lastWrites = Math.min(overlay.writes.size(), EXPECTED_WRITES_MAX);
    if (!overlay.deletedRanges.isEmpty()) {
      invalidateCache();
    } else if (cache != null) {
      for (int i = 0; i < overlay.writes.size(); i++) {
        Overlay.Write write = overlay.writes.get(i);
        if (write.value != null && !write.cached) {
          cache.update(cacheOwner, write.key, write.hash, write.value);
        }
      }
    }
  }

  /// Drops the oldest overlay, which the store has applied.
  void retire() {
    submitted.removeLast();
  }

  void discardOpen() {
    if (open != null) {
      open.writes.forEach(this::uncache);
    }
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
