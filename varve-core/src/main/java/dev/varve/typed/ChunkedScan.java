package dev.varve.typed;

import dev.varve.kv.Cursor;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;

/// Iterates over a range in chunks. Each chunk has a cursor of its own, so an abandoned iterator
/// holds nothing in the store. Chunks start small and grow, which keeps short scans cheap.
///
/// @threads one at a time
public final class ChunkedScan implements Iterator<Entry> {
  private static final int ENTRIES_MAX = 1024;
  private static final int BYTES_MAX = 256 << 10;
  private static final byte[] NO_VALUE = {};

  private final KeyspaceView view;
  private final boolean descending;
  private final boolean withValues;
  private final Queue<Entry> chunk = new ArrayDeque<>();
  private @Nullable KeyRange remaining;
  private int limit = 4;

  /// @param withValues false to return empty values instead of reading them
  public ChunkedScan(KeyspaceView view, KeyRange range, boolean descending, boolean withValues) {
    this.view = view;
    this.remaining = range;
    this.descending = descending;
    this.withValues = withValues;
  }

  /// Returns a spliterator without a size, which would cost a scan and could change.
  public static <T> Spliterator<T> spliterator(Iterator<T> iterator, int characteristics) {
    return Spliterators.spliteratorUnknownSize(
        iterator,
        characteristics | Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.CONCURRENT);
  }

  @Override
  public boolean hasNext() {
    if (chunk.isEmpty() && remaining != null) {
      readChunk(remaining);
    }
    return !chunk.isEmpty();
  }

  @Override
  public Entry next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return chunk.remove();
  }

  private void readChunk(KeyRange range) {
    try (Cursor cursor = view.cursor(range)) {
      long bytes = 0;
      boolean valid = descending ? cursor.seekToLast() : cursor.seekToFirst();
      for (; valid; valid = descending ? cursor.previous() : cursor.next()) {
        Entry entry = new Entry(cursor.key(), withValues ? cursor.value() : NO_VALUE);
        chunk.add(entry);
        bytes += entry.key().length + entry.value().length;
        if (chunk.size() == limit || bytes >= BYTES_MAX) {
          remaining =
              range.intersect(
                  descending ? KeyRange.lessThan(entry.key()) : KeyRange.greaterThan(entry.key()));
          limit = Math.min(4 * limit, ENTRIES_MAX);
          return;
        }
      }
      remaining = null;
    } catch (RuntimeException e) {
      // A retry reads the chunk again.
      chunk.clear();
      throw e;
    }
  }
}
