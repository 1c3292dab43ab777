package dev.varve.server.writepath;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The entries of a [ReadCache] that are too large to copy for each read, such as the chunks and
/// blocks of strings. It holds the arrays that commands use, and evicts the least recently used.
final class LargeEntries {
  private static final int ENTRY_OVERHEAD = 144;
  private static final int ENTRY_BYTES_MAX = 34 << 10;

  private record Cached(long owner, byte[] key, byte[] value) {
    long bytes() {
      return (long) ENTRY_OVERHEAD + key.length + value.length;
    }
  }

  /// By hash. Colliding keys evict each other.
  private final SequencedMap<Long, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long bytesMax;
  private volatile long bytes;

  /// Returns the heap bytes in use. Any thread may ask.
  long bytes() {
    return bytes;
  }

  byte @Nullable [] get(long owner, byte[] key, long hash) {
    Cached found = entries.isEmpty() ? null : entries.get(hash);
    return found != null && found.owner == owner && Arrays.equals(found.key, key)
        ? found.value
        : null;
  }

  /// Removes the entry with this hash, and returns whether there was one.
  boolean remove(long hash) {
    Cached old = entries.isEmpty() ? null : entries.remove(hash);
    if (old != null) {
      resize(bytes - old.bytes());
    }
    return old != null;
  }

  void add(long owner, byte[] key, long hash, byte[] value) {
    Cached added = new Cached(owner, key, value);
    if (added.bytes() <= ENTRY_BYTES_MAX) {
      Cached old = entries.put(hash, added);
      resize(bytes + added.bytes() - (old == null ? 0 : old.bytes()));
    }
  }

  void setLimit(long limit) {
    bytesMax = limit;
    resize(bytes);
  }

  private void resize(long wanted) {
    long total = wanted;
    while (total > bytesMax) {
      total -= entries.pollFirstEntry().getValue().bytes();
    }
    bytes = total;
  }
}
