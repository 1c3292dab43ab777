package dev.varve.server.writepath;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The writes of one batch to one table. Its range deletions precede its entries.
///
/// Entries are hashed, and sorted only from the first scan on.
///
/// @threads the shard's thread; once submitted, any thread may read it
final class Overlay {
  /// The value of a deleted key, compared by identity.
  static final byte[] ABSENT = new byte[0];

  /// The latest write of a key.
  static final class Write {
    final byte[] key;
    final long hash;

    /// Null if the write was undone.
    byte @Nullable [] value;

    /// Whether the read cache has this value, or else no entry for the key.
    boolean cached;

    private @Nullable Write next;

    private Write(byte[] key, long hash) {
      this.key = key;
      this.hash = hash;
    }
  }

  /// In the order of each key's first write.
  final List<Write> writes;

  final List<KeyRange> deletedRanges = new ArrayList<>();

  private @Nullable Write[] buckets;
  private volatile @Nullable NavigableMap<byte[], byte[]> sorted;

  /// @param expected about how many keys will be written
  Overlay(int expected) {
    writes = new ArrayList<>(expected);
    buckets = new Write[4 * Integer.highestOneBit(Math.max(2, expected))];
  }

  /// Returns the value, [#ABSENT], or null if the batch did not write the key.
  byte @Nullable [] get(byte[] key) {
    return get(key, KeyHash.of(key));
  }

  byte @Nullable [] get(byte[] key, long hash) {
    Write write = find(key, hash);
    byte[] value = write == null ? null : write.value;
    return value == null && rangeDeleting(key) != null ? ABSENT : value;
  }

  private @Nullable Write find(byte[] key, long hash) {
    Write write = buckets[(int) hash & (buckets.length - 1)];
    while (write != null && (write.hash != hash || !Arrays.equals(write.key, key))) {
      write = write.next;
    }
    return write;
  }

  /// Returns the entry of a key, which has no value if it is new.
  Write entry(byte[] key, long hash) {
    Write write = find(key, hash);
    if (write == null) {
      if (writes.size() >= buckets.length) {
        buckets = new Write[4 * buckets.length];
        writes.forEach(this::link);
      }
      write = new Write(key, hash);
      writes.add(write);
      link(write);
    }
    return write;
  }

  private void link(Write write) {
    int bucket = (int) write.hash & (buckets.length - 1);
    write.next = buckets[bucket];
    buckets[bucket] = write;
  }

  void set(Write write, byte @Nullable [] value) {
    write.value = value;
    write.cached = false;
    NavigableMap<byte[], byte[]> entries = sorted;
    if (entries != null) {
      var _ = value == null ? entries.remove(write.key) : entries.put(write.key, value);
    }
  }

  @Nullable KeyRange rangeDeleting(byte[] key) {
    for (int i = 0; i < deletedRanges.size(); i++) {
      if (deletedRanges.get(i).contains(key)) {
        return deletedRanges.get(i);
      }
    }
    return null;
  }

  /// Returns a live view, for reading, of the entries in a range that is not empty.
  NavigableMap<byte[], byte[]> within(KeyRange range) {
    NavigableMap<byte[], byte[]> entries = sorted;
    if (entries == null) {
      entries = new TreeMap<>(Arrays::compareUnsigned);
      for (Write write : writes) {
        if (write.value != null) {
          entries.put(write.key, write.value);
        }
      }
      sorted = entries;
    }
    byte[] from = range.from();
    byte[] to = range.to();
    NavigableMap<byte[], byte[]> tail = from == null ? entries : entries.tailMap(from, true);
    return to == null ? tail : tail.headMap(to, false);
  }

  void addTo(WriteBatch batch, Keyspace keyspace) {
    for (int i = 0; i < deletedRanges.size(); i++) {
      batch.deleteRange(keyspace, deletedRanges.get(i));
    }
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      if (write.value == ABSENT) {
        batch.delete(keyspace, write.key);
      } else if (write.value != null) {
        batch.put(keyspace, write.key, write.value);
      }
    }
  }
}
