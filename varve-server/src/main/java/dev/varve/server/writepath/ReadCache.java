package dev.varve.server.writepath;

import dev.varve.server.tuning.Threshold;
import dev.varve.sql.tuning.Marks;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches small entries, and the absence of keys, in a queue of segments that grows with use.
///
/// Records are appended to the newest segment. The oldest is reused at the size limit, or when most
/// records have been replaced, so the garbage collector has nothing to trace. The index is
/// set-associative: colliding keys evict each other and cannot make a lookup slow.
final class ReadCache {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// Longer records, such as the chunks of strings, are [LargeEntries].
  private static final int RECORD_BYTES_MAX = 2048;

  private static final int SEGMENT_SHIFT = 16;
  private static final int SEGMENT_BYTES = 1 << SEGMENT_SHIFT;
  private static final int WAYS = 8;
  private static final int BYTES_PER_SLOT = 64;

  // A record is its owner, the space for its value, the lengths of key and value, key and value.
  private static final int SPACE_BITS = 16;
  private static final int LENGTHS = 8;
  private static final int HEADER = 12;
  private static final int NO_VALUE = 0xffff;

  /// A slot holds a record's position in the stream of records, then the low bits of its hash.
  private static final int HASH_BITS = 24;

  private static final long HASH_MASK = (1 << HASH_BITS) - 1;
  private static final long POSITION_MAX = 1L << (Long.SIZE - 1 - HASH_BITS);
  private static final byte[] UNUSED = {};

  private final Marks marks;
  private final LargeEntries large = new LargeEntries();
  private final int segmentsMax;
  private final int slotsMax;

  /// A ring, indexed by the high bits of a position.
  private final byte[][] segments;

  private final long[] prefetched = new long[32];
  private long[] slots = new long[128 * WAYS];

  /// Records lie between these positions. An empty slot refers to position 0, which is before them.
  private long tail = SEGMENT_BYTES;

  private long head = SEGMENT_BYTES;
  private int segmentCount;
  private int usedSlots;
  private long replacedBytes;
  private long owners;
  private volatile long bytes;

  /// Creates a cache whose records take at most `bytesMax`, but at least 128 KiB. Large entries may
  /// take an eighth of that, and up to half while the segments leave it free.
  ReadCache(long bytesMax, Marks marks) {
    this.marks = marks;
    segmentsMax = Math.clamp(bytesMax >> SEGMENT_SHIFT, 2, 1 << 12);
    slotsMax = Integer.highestOneBit(segmentsMax) * (SEGMENT_BYTES / BYTES_PER_SLOT);
    segments = new byte[2 * Integer.highestOneBit(segmentsMax)][];
    Arrays.fill(segments, UNUSED);
    measure();
  }

  /// Returns the heap bytes in use. Any thread may ask.
  long bytes() {
    return bytes + large.bytes();
  }

  /// Returns an unused namespace for keys. A table drops its entries by taking a new one.
  long newOwner() {
    return ++owners;
  }

  /// Returns the value, [Overlay#ABSENT], or null if the key is not cached.
  byte @Nullable [] get(long owner, byte[] key, long hash) {
    int slot = find(owner, key, hash);
    if (slot < 0) {
      return large.get(owner, key, hash);
    }
    long position = slots[slot] >>> HASH_BITS;
    byte[] segment = segment(position);
    int length = valueLength(segment, offset(position));
    int start = offset(position) + HEADER + key.length;
    return length == NO_VALUE ? Overlay.ABSENT : Arrays.copyOfRange(segment, start, start + length);
  }

  /// Loads the records of some keys into the processor's cache. Each loop is short and has no
  /// dependent loads, so the processor waits for all of its misses at once.
  void prefetch(long owner, byte[][] keys, int count) {
    long[] found = prefetched;
    int wanted = Math.min(count, found.length);
    for (int i = 0; i < wanted; i++) {
      found[i] = mix(owner, KeyHash.of(keys[i]));
    }
    long sum = 0;
    for (int i = 0; i < wanted; i++) {
      sum += slots[firstSlot(found[i])] + slots[firstSlot(found[i]) + WAYS - 1];
    }
    for (int i = 0; i < wanted; i++) {
      long entry = 0;
      for (int way = 0, first = firstSlot(found[i]); way < WAYS; way++) {
        entry = ((slots[first + way] ^ found[i]) & HASH_MASK) == 0 ? slots[first + way] : entry;
      }
      found[i] = entry >>> HASH_BITS;
    }
    for (int i = 0; i < wanted; i++) {
      if (found[i] >= tail) {
        byte[] segment = segment(found[i]);
        int at = offset(found[i]);
        sum += segment[at] + segment[offset(at + 64L)] + segment[offset(at + 128L)];
      }
    }
    found[0] = sum; // The compiler would drop loads whose results are unused.
  }

  /// Replaces the value of a key if it is cached.
  void update(long owner, byte[] key, long hash, byte[] value) {
    int slot = find(owner, key, hash);
    if (slot < 0) {
      if (large.remove(hash)) {
        add(owner, key, hash, value);
      }
      return;
    }
    long position = slots[slot] >>> HASH_BITS;
    int stored = valueLength(segment(position), offset(position));
    int space = (char) (long) LONG.get(segment(position), offset(position));
    if (value.length <= space) {
      int change = Boolean.compare(value == Overlay.ABSENT, stored == NO_VALUE);
      replacedBytes += (long) change * (HEADER + key.length + space);
      writeValue(segment(position), offset(position), key, value);
    } else {
      if (position + HEADER + key.length + space == head) {
        head = position; // Usually the command has just found the key to be absent.
      } else {
        replacedBytes += stored == NO_VALUE && space > 0 ? 0 : HEADER + key.length + space;
      }
      slots[slot] = 0;
      usedSlots--;
      // A value that has grown will probably grow again.
      int wanted = Math.min(space + space / 2, RECORD_BYTES_MAX - HEADER - key.length);
      add(owner, key, hash, value, Math.max(value.length, wanted));
    }
  }

  void remove(long owner, byte[] key, long hash) {
    int slot = find(owner, key, hash);
    if (slot < 0) {
      var _ = large.remove(hash);
    } else {
      slots[slot] = 0;
      usedSlots--;
    }
  }

  /// Adds a key that is not cached.
  void add(long owner, byte[] key, long hash, byte[] value) {
    add(owner, key, hash, value, value.length);
  }

  private void add(long owner, byte[] key, long hash, byte[] value, int space) {
    long size = (long) HEADER + key.length + space;
    if (size > RECORD_BYTES_MAX) {
      large.add(owner, key, hash, value);
      return;
    }
    if (head + size > end()) {
      addSegment();
    }
    if (usedSlots > slots.length / 8 * 3 && slots.length < slotsMax) {
      growIndex();
    }
    byte[] segment = segment(head);
    int at = offset(head);
    LONG.set(segment, at, owner << SPACE_BITS | space);
    System.arraycopy(key, 0, segment, at + HEADER, key.length);
    writeValue(segment, at, key, value);
    place((head << HASH_BITS) | (mix(owner, hash) & HASH_MASK));
    head += size;
    assert tail < head && head <= end() && segmentCount <= segmentsMax
        : "a record lies outside the segments";
  }

  private long end() {
    return tail + ((long) segmentCount << SEGMENT_SHIFT);
  }

  private void addSegment() {
    if (end() + SEGMENT_BYTES >= POSITION_MAX) {
      clear();
    }
    head = end();
    if (segmentCount < segmentsMax - segmentsMax / 8 && 3 * replacedBytes <= 2 * (head - tail)) {
      segments[index(head)] = new byte[SEGMENT_BYTES];
      segmentCount++;
      measure();
    } else {
      assert marks.hit(Threshold.READ_CACHE_BYTES);
      segments[index(head)] = segment(tail);
      segments[index(tail)] = UNUSED;
      tail += SEGMENT_BYTES;
      replacedBytes = Math.clamp(replacedBytes - SEGMENT_BYTES, 0, head - tail);
    }
  }

  private void clear() {
    Arrays.fill(segments, UNUSED);
    Arrays.fill(slots, 0);
    tail = SEGMENT_BYTES;
    segmentCount = 0;
    usedSlots = 0;
    replacedBytes = 0;
  }

  private void growIndex() {
    long[] old = slots;
    slots = new long[2 * old.length];
    usedSlots = 0;
    for (long entry : old) {
      if (entry >>> HASH_BITS >= tail) {
        place(entry);
      }
    }
    measure();
  }

  private void measure() {
    large.setLimit((long) Math.min(segmentsMax / 2, segmentsMax - segmentCount) << SEGMENT_SHIFT);
    bytes = (end() - tail) + (long) Long.BYTES * slots.length;
  }

  /// Puts an entry in the place of the oldest one of its set.
  private void place(long entry) {
    int first = firstSlot(entry);
    int oldest = first;
    for (int slot = first + 1; slot < first + WAYS; slot++) {
      oldest = slots[slot] < slots[oldest] ? slot : oldest;
    }
    usedSlots += slots[oldest] == 0 ? 1 : 0;
    slots[oldest] = entry;
  }

  private static void writeValue(byte[] segment, int at, byte[] key, byte[] value) {
    int length = value == Overlay.ABSENT ? NO_VALUE : value.length;
    INT.set(segment, at + LENGTHS, length << Short.SIZE | key.length);
    System.arraycopy(value, 0, segment, at + HEADER + key.length, value.length);
  }

  private static int valueLength(byte[] segment, int at) {
    return (int) INT.get(segment, at + LENGTHS) >>> Short.SIZE;
  }

  private int find(long owner, byte[] key, long keyHash) {
    long hash = mix(owner, keyHash);
    int first = firstSlot(hash);
    for (int slot = first; slot < first + WAYS; slot++) {
      long entry = slots[slot];
      if (((entry ^ hash) & HASH_MASK) == 0 && matches(entry >>> HASH_BITS, owner, key)) {
        return slot;
      }
    }
    return -1;
  }

  private boolean matches(long position, long owner, byte[] key) {
    if (position < tail) {
      return false;
    }
    byte[] segment = segment(position);
    int at = offset(position);
    int end = at + HEADER + (char) (int) INT.get(segment, at + LENGTHS);
    return (long) LONG.get(segment, at) >>> SPACE_BITS == owner
        && Arrays.equals(segment, at + HEADER, end, key, 0, key.length);
  }

  private byte[] segment(long position) {
    return segments[index(position)];
  }

  private int index(long position) {
    return (int) (position >>> SEGMENT_SHIFT) & (segments.length - 1);
  }

  private static int offset(long position) {
    return (int) position & (SEGMENT_BYTES - 1);
  }

  private int firstSlot(long hash) {
    return ((int) hash * WAYS) & (slots.length - 1);
  }

  private static long mix(long owner, long hash) {
    return (hash >>> 32) + owner * 0x9E3779B9L;
  }
}
