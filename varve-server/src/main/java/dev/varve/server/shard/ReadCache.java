package dev.varve.server.shard;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Caches small entries, and the absence of keys, in a ring buffer of fixed size.
///
/// New records overwrite the oldest, so the garbage collector has nothing to trace. The index is
/// set-associative: colliding keys evict each other and cannot make a lookup slow.
final class ReadCache {
  private static final int RECORD_BYTES_MAX = 2048;
  private static final int WAYS = 8;
  private static final int RING_BYTES_PER_SLOT = 64;

  // A record is its owner, the key's length, the value's length (-1 if absent), key and value.
  private static final int KEY_LENGTH = 8;
  private static final int VALUE_LENGTH = 10;
  private static final int HEADER = 12;

  /// A slot holds a record's position in the endless stream of records, then bits of its hash.
  private static final int TAG_BITS = 8;

  private static final int TAG_MASK = (1 << TAG_BITS) - 1;

  private final byte[] ring;
  private final ByteBuffer fields;
  private final long[] slots;
  private long head;
  private long owners;

  /// Creates a cache whose ring has at most `bytes`, but at least 64 KiB.
  ReadCache(long bytes) {
    ring = new byte[Integer.highestOneBit(Math.clamp(bytes, 1 << 16, 1 << 30))];
    fields = ByteBuffer.wrap(ring);
    slots = new long[ring.length / RING_BYTES_PER_SLOT];
    head = 2L * ring.length; // An empty slot then refers to an overwritten position.
  }

  long bytes() {
    return ring.length + (long) Long.BYTES * slots.length;
  }

  /// Returns an unused namespace for keys. A table drops its entries by taking a new one.
  long newOwner() {
    return ++owners;
  }

  /// Returns the value, [Overlay#ABSENT], or null if the key is not cached.
  byte @Nullable [] get(long owner, byte[] key) {
    int slot = find(owner, key);
    if (slot < 0) {
      return null;
    }
    int at = offset(slots[slot] >>> TAG_BITS);
    int length = fields.getShort(at + VALUE_LENGTH);
    int start = at + HEADER + key.length;
    return length < 0 ? Overlay.ABSENT : Arrays.copyOfRange(ring, start, start + length);
  }

  /// Replaces the value of a key if it is cached.
  void update(long owner, byte[] key, byte[] value) {
    int slot = find(owner, key);
    if (slot < 0) {
      return;
    }
    int at = offset(slots[slot] >>> TAG_BITS);
    if (value.length <= fields.getShort(at + VALUE_LENGTH)) {
      writeValue(at, key, value);
    } else {
      slots[slot] = 0;
      add(owner, key, value);
    }
  }

  /// Adds a key that is not cached.
  void add(long owner, byte[] key, byte[] value) {
    int size = HEADER + key.length + value.length;
    if (size > RECORD_BYTES_MAX) {
      return;
    }
    if (offset(head) + size > ring.length) {
      head += ring.length - offset(head);
    }
    int at = offset(head);
    fields.putLong(at, owner).putShort(at + KEY_LENGTH, (short) key.length).put(at + HEADER, key);
    writeValue(at, key, value);
    long hash = hash(owner, key);
    int first = firstSlot(hash);
    int oldest = first;
    for (int slot = first + 1; slot < first + WAYS; slot++) {
      oldest = slots[slot] < slots[oldest] ? slot : oldest;
    }
    slots[oldest] = (head << TAG_BITS) | (hash & TAG_MASK);
    head += size;
  }

  private void writeValue(int at, byte[] key, byte[] value) {
    fields.putShort(at + VALUE_LENGTH, (short) (value == Overlay.ABSENT ? -1 : value.length));
    fields.put(at + HEADER + key.length, value);
  }

  private int find(long owner, byte[] key) {
    long hash = hash(owner, key);
    int first = firstSlot(hash);
    for (int slot = first; slot < first + WAYS; slot++) {
      long position = slots[slot] >>> TAG_BITS;
      if (((slots[slot] ^ hash) & TAG_MASK) == 0
          && head - position <= ring.length
          && matches(offset(position), owner, key)) {
        return slot;
      }
    }
    return -1;
  }

  private boolean matches(int at, long owner, byte[] key) {
    int end = at + HEADER + fields.getShort(at + KEY_LENGTH);
    return fields.getLong(at) == owner && Arrays.equals(ring, at + HEADER, end, key, 0, key.length);
  }

  private int offset(long position) {
    return (int) position & (ring.length - 1);
  }

  private int firstSlot(long hash) {
    return (int) (hash >>> TAG_BITS) & (slots.length - WAYS);
  }

  private static long hash(long owner, byte[] key) {
    CRC32C crc = new CRC32C(); // `Arrays.hashCode` collides on keys made of small numbers.
    crc.update(key, 0, key.length);
    return ((crc.getValue() + (owner << 32)) * 0x9E3779B97F4A7C15L) >>> 28;
  }
}
