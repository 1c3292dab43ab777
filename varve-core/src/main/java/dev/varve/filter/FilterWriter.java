package dev.varve.filter;

import java.util.ArrayList;
import java.util.List;

/// Gathers the hashes of keys, then makes a filter of their real number.
///
/// @threads one at a time
public final class FilterWriter {
  private static final int CHUNK = 1024;

  private final FilterShape shape;

  /// The hashes in chunks, because one array of megabytes would fragment a small heap.
  private final List<long[]> chunks = new ArrayList<>();

  private long[] last = {};
  private int count;

  /// A filter of this shape.
  public FilterWriter(FilterShape shape) {
    this.shape = shape;
  }

  /// Adds a key by its [KeyHash].
  public void add(long hash) {
    if (count % CHUNK == 0) {
      last = new long[CHUNK];
      chunks.add(last);
    }
    last[count % CHUNK] = hash;
    count = Math.incrementExact(count);
  }

  /// How many keys were added.
  public int count() {
    return count;
  }

  /// How many bytes of memory the hashes take.
  public long memoryBytes() {
    return 8L * CHUNK * chunks.size();
  }

  /// How many bytes the filter has, were it made now.
  public long byteSize() {
    return (long) shape.lines(count) * FilterShape.LINE_BYTES;
  }

  /// How many bits a key sets.
  public int probes() {
    return shape.probes();
  }

  /// The filter's lines, one behind the other; empty without keys.
  ///
  /// @throws IllegalStateException when that is more than an array holds
  public byte[] finish() {
    int lines = shape.lines(count);
    if (lines > (Integer.MAX_VALUE - 16) / FilterShape.LINE_BYTES) {
      throw new IllegalStateException(count + " keys are too many for one filter");
    }
    byte[] filter = new byte[lines * FilterShape.LINE_BYTES];
    for (int i = 0; i < count; i++) {
      long hash = chunks.get(i / CHUNK)[i % CHUNK];
      int line = FilterShape.line(hash, lines);
      FilterShape.set(filter, line * FilterShape.LINE_BYTES, hash, shape.probes());
    }
    return filter;
  }
}
