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

  private final Store store;
  private final long limit;
  private final Map<Key, Cached> chunks = new LinkedHashMap<>(16, 0.75f, true);
  private @Nullable MemoryReservation reservation;
  private long size;
  private int refused;

  public ColumnCache(Store store) {
    this.store = store;
    limit = store.options().memory().bytes() / 4;
  }

  synchronized @Nullable ColumnChunk get(Key key) {
    Cached cached = chunks.get(key);
    return cached == null ? null : cached.chunk;
  }

  synchronized void offer(Key key, ColumnChunk chunk, long bytes, boolean scanning) {
    if (bytes > limit / 4
        || chunks.containsKey(key)
        || (scanning && size + bytes > limit && ++refused % ADMISSION != 0)) {
      return;
    }
    shrink(limit - bytes);
    if (reservation == null) {
      reservation = store.memoryReservation();
    }
    if (reservation.tryReserve(bytes)) {
      chunks.put(key, new Cached(chunk, bytes));
      size += bytes;
    }
  }

  /// Frees at least some bytes for another use, or all. Returns false if the cache was empty.
  public synchronized boolean release(long bytes) {
    long before = size;
    shrink(size - bytes);
    return size < before;
  }

  private void shrink(long target) {
    Iterator<Cached> oldest = chunks.values().iterator();
    while (size > target && oldest.hasNext() && reservation != null) {
      long bytes = oldest.next().bytes;
      oldest.remove();
      reservation.release(Math.min(bytes, reservation.bytes()));
      size -= bytes;
    }
  }
}
