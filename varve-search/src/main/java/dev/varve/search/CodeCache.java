package dev.varve.search;

import dev.varve.kv.Store;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

/// The codes of the open segments of one index.
///
/// A segment is encoded once its searches have cost about as much as that does, so a short process
/// encodes nothing. The search that finds it due does the work, while others go on without codes.
final class CodeCache {
  private static final int COMPARISONS_PER_VECTOR = 2;

  private final VectorSpace space;
  private final Store store;
  private final Resources resources;
  private final Map<IndexReader.CacheKey, Entry> segments = new ConcurrentHashMap<>();

  CodeCache(VectorSpace space, Store store, Resources resources) {
    this.space = space;
    this.store = store;
    this.resources = resources;
  }

  /// Returns a segment's entry, which lasts as long as a reader has the segment open.
  Entry of(LeafReader segment) {
    IndexReader.CacheHelper core = segment.getCoreCacheHelper();
    return segments.computeIfAbsent(
        core.getKey(),
        _ -> {
          core.addClosedListener(this::drop);
          return new Entry(segment.maxDoc());
        });
  }

  private void drop(IndexReader.CacheKey segment) {
    Entry entry = segments.remove(segment);
    CodeTable table = entry == null ? null : entry.table;
    if (table != null) {
      table.close();
    }
  }

  /// The codes of one segment, or the progress towards them.
  final class Entry {
    private final AtomicLong comparisons = new AtomicLong();
    private final AtomicBoolean encoding = new AtomicBoolean();
    private volatile long due;
    private volatile @Nullable CodeTable table;

    private Entry(int vectors) {
      due = (long) COMPARISONS_PER_VECTOR * vectors;
    }

    /// Counts the work of a search without codes.
    void compared(long vectors) {
      comparisons.addAndGet(vectors);
    }

    @Nullable Codes codes(FloatVectorValues vectors, Runnable checkCancelled) throws IOException {
      if (table == null && comparisons.get() >= due && encoding.compareAndSet(false, true)) {
        try {
          // An attempt that fails or is cancelled is repeated ever more rarely.
          due = 4 * comparisons.get();
          Quantizer quantizer = table == null ? Quantizer.of(space, vectors) : null;
          if (quantizer != null) {
            table =
                CodeTable.of(quantizer, vectors, store, resources, (_, _) -> checkCancelled.run());
          }
        } finally {
          encoding.set(false);
        }
      }
      return table;
    }
  }
}
