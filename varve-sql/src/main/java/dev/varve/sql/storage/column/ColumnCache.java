package dev.varve.sql.storage.column;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps recently read chunks of segments, which the engines would read, check and decompress each
/// time. A chunk never changes, so no entry becomes stale.
///
/// @threads safe
public final class ColumnCache {
  /// A full cache admits one of this many chunks of a scan, so that a large scan leaves most of it.
  private static final int ADMISSION = 8;

  /// @param owner the database, of which a store may have several
  record Key(SegmentHost owner, int space, long segment, int part) {}

  private record Cached(ColumnChunk chunk, long bytes) {}

  private final long limit;
  private final Map<Key, Cached> chunks = new LinkedHashMap<>(16, 0.75f, true);
  private final MemoryReservation reservation;
  private long size;
  private int refused;

  public ColumnCache(Store store) {
    limit = store.options().memory().bytes() / 4;
    reservation = store.cacheReservation(this::release);
  }

  synchronized @Nullable ColumnChunk get(Key key) {
    Cached cached = chunks.get(key);
    return cached == null ? null : cached.chunk;
  }

  /// Reserves outside the lock, because that can evict from this cache.
  void offer(Key key, ColumnChunk chunk, long bytes, boolean scanning) {
    if (makeRoom(key, bytes, scanning) && reservation.tryReserve(bytes)) {
      add(key, new Cached(chunk, bytes));
    }
  }

  private synchronized boolean makeRoom(Key key, long bytes, boolean scanning) {
    if (bytes > limit / 4
        || chunks.containsKey(key)
        || (scanning && size + bytes > limit && ++refused % ADMISSION != 0)) {
      return false;
    }
    shrink(limit - bytes);
    return true;
  }

  private synchronized void add(Key key, Cached cached) {
    if (chunks.putIfAbsent(key, cached) == null) {
      size += cached.bytes;
      shrink(limit);
    } else {
      reservation.release(cached.bytes);
    }
  }

  /// Frees at least some bytes for another use, or all.
  public synchronized void release(long bytes) {
    shrink(size - bytes);
  }

  private void shrink(long target) {
    Iterator<Cached> oldest = chunks.values().iterator();
    while (size > target && oldest.hasNext()) {
      long bytes = oldest.next().bytes;
      oldest.remove();
      reservation.release(bytes);
      size -= bytes;
    }
  }
}
