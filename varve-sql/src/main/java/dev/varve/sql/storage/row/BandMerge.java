package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Space;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries of several [bands][Bands], in the order of their keys after the band.
///
/// @threads one at a time
public class BandMerge implements Entries {
  private static final class Head {
    final Entries entries;
    ByteSlice key = new ByteSlice();

    Head(Entries entries) {
      this.entries = entries;
    }
  }

  private final List<? extends Entries> parts;
  private final int skipped;
  private final boolean reverse;

  /// A binary heap of the parts that have not ended.
  private final Head[] heap;

  private int size = -1;

  public BandMerge(Space space, List<? extends Entries> parts, boolean reverse) {
    this.parts = parts;
    this.reverse = reverse;
    skipped = Keys.prefixLength(space);
    heap = new Head[parts.size()];
  }

  @Override
  public boolean next() {
    if (size < 0) {
      start();
    } else if (size > 0) {
      sink(0, advance(heap[0]) ? heap[0] : heap[--size]);
    }
    return size > 0;
  }

  private void start() {
    size = 0;
    for (Entries part : parts) {
      heap[size] = new Head(part);
      size += advance(heap[size]) ? 1 : 0;
    }
    for (int at = size / 2 - 1; at >= 0; at--) {
      sink(at, heap[at]);
    }
  }

  private static boolean advance(Head head) {
    if (!head.entries.next()) {
      return false;
    }
    head.key = head.entries.borrowKey();
    return true;
  }

  private void sink(int from, Head head) {
    int at = from;
    for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
      child += child + 1 < size && precedes(heap[child + 1].key, heap[child].key) ? 1 : 0;
      if (!precedes(heap[child].key, head.key)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = head;
  }

  private boolean precedes(ByteSlice a, ByteSlice b) {
    int order =
        Arrays.compareUnsigned(
            a.array(),
            a.offset() + skipped,
            a.offset() + a.length(),
            b.array(),
            b.offset() + skipped,
            b.offset() + b.length());
    return reverse ? order > 0 : order < 0;
  }

  @Override
  public byte[] key() {
    return heap[0].entries.key();
  }

  @Override
  public ByteSlice borrowKey() {
    return heap[0].key;
  }

  @Override
  public ByteSlice value() {
    return heap[0].entries.value();
  }

  @Override
  public boolean readRow(@Nullable Object[] into, int offset) {
    return heap[0].entries.readRow(into, offset);
  }

  @Override
  public void close() {
    parts.forEach(Entries::close);
  }
}
