package dev.varve.engine.lsm.sstable;

import dev.varve.base.Bytes;
import dev.varve.base.HeapLayout;
import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.kv.Limits;
import dev.varve.kv.Varints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The range tombstones of one file.
///
/// @threads immutable
public final class RangeTombstones {
  /// None.
  public static final RangeTombstones NONE = new RangeTombstones(List.of());

  private final List<RangeTombstone> tombstones;

  /**
   * The list is an implicit search tree whose root is the middle. This holds, for each subtree's
   * root, the tombstone in the subtree that ends last.
   */
  private final int[] furthest;

  RangeTombstones(List<RangeTombstone> tombstones) {
    this.tombstones = List.copyOf(tombstones);
    this.furthest = new int[tombstones.size()];
    int _ = index(0, furthest.length, 0);
  }

  /** Indexes a subtree; returns whichever ends last, one of its tombstones or {@code other}. */
  private int index(int low, int high, int other) {
    if (low == high) {
      return other;
    }
    int middle = (low + high) >>> 1;
    furthest[middle] = index(low, middle, index(middle + 1, high, middle));
    byte[] end = tombstones.get(furthest[middle]).to();
    return end != null && reaches(tombstones.get(other), end, 0, end.length)
        ? other
        : furthest[middle];
  }

  long memoryBytes() {
    long bytes = 0;
    for (RangeTombstone tombstone : tombstones) {
      byte[] to = tombstone.to();
      bytes +=
          HeapLayout.bytesOfObject(3, Long.BYTES + Integer.BYTES)
              + HeapLayout.bytesOf(tombstone.from())
              + (to == null ? 0 : HeapLayout.bytesOf(to));
    }
    return bytes;
  }

  /// All, ordered by their first key, then by sequence number, greatest first.
  public List<RangeTombstone> all() {
    return tombstones;
  }

  /// As the other `covering`, for a whole array.
  public long covering(byte[] key, long sequence) {
    return covering(key, 0, key.length, sequence);
  }

  /// Returns the newest tombstone up to `sequence` that covers a key, or 0. Takes O(log n) for each
  /// tombstone over the key, and a file has about one per snapshot that was open when it was
  /// written.
  public long covering(byte[] key, int offset, int length, long sequence) {
    return furthest.length == 0 ? 0 : covering(key, offset, length, sequence, null);
  }

  /// Returns the same, and narrows `around` to the boundaries next to the key.
  public long covering(
      byte[] key, int offset, int length, long sequence, @Nullable Coverage around) {
    return search(0, furthest.length, key, offset, length, sequence, around);
  }

  private long search(
      int low,
      int high,
      byte[] key,
      int offset,
      int length,
      long sequence,
      @Nullable Coverage around) {
    int middle = (low + high) >>> 1;
    if (low == high
        || isPassed(tombstones.get(furthest[middle]).to(), key, offset, length, around)) {
      return 0;
    }
    long found = search(low, middle, key, offset, length, sequence, around);
    RangeTombstone tombstone = tombstones.get(middle);
    if (!isPassed(tombstone.from(), key, offset, length, around)) {
      return found;
    }
    if (tombstone.sequence() <= sequence
        && !isPassed(tombstone.to(), key, offset, length, around)) {
      found = Math.max(found, tombstone.sequence());
    }
    return Math.max(found, search(middle + 1, high, key, offset, length, sequence, around));
  }

  /**
   * Returns whether a bound is at or before the key, and narrows {@code around} to the key's side.
   */
  private static boolean isPassed(
      byte @Nullable [] bound, byte[] key, int offset, int length, @Nullable Coverage around) {
    if (bound == null) {
      return false;
    }
    boolean passed = Bytes.compare(bound, 0, bound.length, key, offset, length) <= 0;
    if (around != null && passed) {
      around.beginAt(bound);
    } else if (around != null) {
      around.endAt(bound);
    }
    return passed;
  }

  private static boolean reaches(RangeTombstone tombstone, byte[] key, int offset, int length) {
    byte[] to = tombstone.to();
    return to == null || Bytes.compare(key, offset, length, to, 0, to.length) < 0;
  }

  static byte[] encode(List<RangeTombstone> tombstones) {
    long size = Varints.SIZE_MAX;
    for (RangeTombstone tombstone : tombstones) {
      byte[] to = tombstone.to();
      size += 3L * Varints.SIZE_MAX + tombstone.from().length + (to == null ? 0 : to.length);
    }
    byte[] bytes = new byte[Math.toIntExact(size)];
    int at = Varints.write(bytes, 0, tombstones.size());
    for (RangeTombstone tombstone : tombstones) {
      byte[] to = tombstone.to();
      at = writeKey(bytes, at, tombstone.from());
      at = writeKey(bytes, at, to == null ? new byte[0] : to);
      at = Varints.write(bytes, at, tombstone.sequence());
    }
    return Arrays.copyOf(bytes, at);
  }

  private static int writeKey(byte[] bytes, int offset, byte[] key) {
    int at = Varints.write(bytes, offset, key.length);
    System.arraycopy(key, 0, bytes, at, key.length);
    return at + key.length;
  }

  /// Reads the payload of a block of range tombstones; null when it is none.
  static @Nullable RangeTombstones decode(byte[] bytes, int length) {
    List<RangeTombstone> tombstones = new ArrayList<>();
    int at = 0;
    long count = Varints.read(bytes, at, length);
    if (count < 1 || count > length) {
      return null;
    }
    at += Varints.size(count);
    for (long i = 0; i < count; i++) {
      byte[] from = key(bytes, at, length);
      if (from == null || from.length == 0) {
        return null;
      }
      at += Varints.size(from.length) + from.length;
      byte[] to = key(bytes, at, length);
      if (to == null || (to.length > 0 && Bytes.compare(from, to) >= 0)) {
        return null;
      }
      at += Varints.size(to.length) + to.length;
      long sequence = Varints.read(bytes, at, length);
      if (sequence < 1 || sequence > Stamp.SEQUENCE_MAX) {
        return null;
      }
      at += Varints.size(sequence);
      RangeTombstone next = new RangeTombstone(from, to.length == 0 ? null : to, sequence);
      if (i > 0 && !isAfter(tombstones.getLast(), next)) {
        return null;
      }
      tombstones.add(next);
    }
    return at == length ? new RangeTombstones(tombstones) : null;
  }

  private static byte @Nullable [] key(byte[] bytes, int at, int limit) {
    long length = at < limit ? Varints.read(bytes, at, limit) : Varints.MALFORMED;
    if (length < 0 || length > Limits.KEY_BYTES_MAX) {
      return null;
    }
    int begin = at + Varints.size(length);
    if (length > limit - begin) {
      return null;
    }
    return Arrays.copyOfRange(bytes, begin, begin + (int) length);
  }

  /// Whether `next` may follow `before`.
  static boolean isAfter(RangeTombstone before, RangeTombstone next) {
    int order = Bytes.compare(before.from(), next.from());
    return order < 0 || (order == 0 && before.sequence() >= next.sequence());
  }
}
