package dev.varve.txn;

import dev.varve.base.Bytes;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationWriter;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a transaction writes in one keyspace.
///
/// @threads one at a time
public final class KeyspaceWrites {
  /* What becomes of a key: its entry in the map says so, which is a value or DELETED. A key without
   * one that is in a deleted range is absent; to delete a range takes the entries in it out of the
   * map. So ranges come first when the commit is encoded, then keys. */

  /// Stands for the value of a key that is to be absent; known by identity.
  static final byte[] DELETED = {};

  private final NavigableMap<byte[], byte[]> keys = new TreeMap<>(Bytes::compare);
  private final RangeSet ranges = new RangeSet();

  /** The entries of `keys` that are puts. Built when a cursor first meets a delete. */
  private @Nullable NavigableMap<byte[], byte[]> puts;

  /** Ranges in which cursors found every entry of the engine hidden, as of `skippedVersion`. */
  private @Nullable RangeSet skipped;

  private long skippedVersion;
  private long undos;

  /// Whether nothing is written.
  public boolean isEmpty() {
    return keys.isEmpty() && ranges.isEmpty();
  }

  /// Whether it only takes away.
  public boolean isOnlyDeletes() {
    for (byte[] value : keys.values()) {
      if (value != DELETED) {
        return false;
      }
    }
    return true;
  }

  /// The keys that are put or deleted one by one, in order.
  public Iterable<byte[]> sortedKeys() {
    return keys.keySet();
  }

  /** Counts undone writes. Only an undo can uncover an entry of the engine. */
  long undos() {
    return undos;
  }

  /** The value, [#DELETED], or null when nothing is written there. */
  byte @Nullable [] find(byte[] key) {
    byte @Nullable [] value = keys.get(key);
    return value != null || ranges.isEmpty() || !isInRange(key) ? value : DELETED;
  }

  private boolean isInRange(byte[] key) {
    return ranges.find(key) != null;
  }

  /** Returns a range around `key` in which the engine has no visible entry, if one is known. */
  @Nullable KeyRange hiddenRange(byte[] key, long version) {
    KeyRange known = skipped != null && skippedVersion == version ? skipped.find(key) : null;
    return known != null ? known : ranges.find(key);
  }

  /** Remembers that every entry of this version of the engine in `range` is hidden. */
  void noteHidden(KeyRange range, long version) {
    if (skipped == null || skippedVersion != version) {
      skipped = new RangeSet();
      skippedVersion = version;
    }
    skipped.add(range);
  }

  /** Sets a key's entry, or removes it if `value` is null. Returns the previous entry, or null. */
  byte @Nullable [] set(byte[] key, byte @Nullable [] value) {
    if (puts != null && (value == null || value == DELETED)) {
      puts.remove(key);
    } else if (puts != null) {
      puts.put(key, value);
    }
    return value == null ? keys.remove(key) : keys.put(key, value);
  }

  /** Makes a key's entry what it was before [#set]. */
  void unset(byte[] key, byte @Nullable [] before) {
    undos++;
    if (before == null && skipped != null && skipped.find(key) != null) {
      skipped = null;
    }
    set(key, before);
  }

  /** Deletes a range and returns the action that undoes this. */
  Runnable setRange(KeyRange range) {
    NavigableMap<byte[], byte[]> before = new TreeMap<>(within(keys, range));
    before.keySet().forEach(key -> set(key, null));
    Runnable undoRange = ranges.add(range);
    return () -> {
      undos++;
      skipped = null;
      undoRange.run();
      before.forEach(this::set);
    };
  }

  static <V> NavigableMap<byte[], V> within(NavigableMap<byte[], V> map, KeyRange range) {
    byte[] from = RangeSet.from(range);
    byte @Nullable [] to = range.to();
    return to == null ? map.tailMap(from, true) : map.subMap(from, true, to, false);
  }

  /** Returns the first put after `key`, or at it if `inclusive`. A null key is before all. */
  Map.@Nullable Entry<byte[], byte[]> above(byte @Nullable [] key, boolean inclusive) {
    NavigableMap<byte[], byte[]> map = puts == null ? keys : puts;
    Map.Entry<byte[], byte[]> entry =
        key == null ? map.firstEntry() : inclusive ? map.ceilingEntry(key) : map.higherEntry(key);
    return entry != null && entry.getValue() == DELETED
        ? indexPuts().higherEntry(entry.getKey())
        : entry;
  }

  /** Returns the last put before `key`, or at it if `inclusive`. A null key is after all. */
  Map.@Nullable Entry<byte[], byte[]> below(byte @Nullable [] key, boolean inclusive) {
    NavigableMap<byte[], byte[]> map = puts == null ? keys : puts;
    Map.Entry<byte[], byte[]> entry =
        key == null ? map.lastEntry() : inclusive ? map.floorEntry(key) : map.lowerEntry(key);
    return entry != null && entry.getValue() == DELETED
        ? indexPuts().lowerEntry(entry.getKey())
        : entry;
  }

  private NavigableMap<byte[], byte[]> indexPuts() {
    NavigableMap<byte[], byte[]> index = new TreeMap<>(keys);
    index.values().removeIf(value -> value == DELETED);
    puts = index;
    return index;
  }

  /// Encodes it for a commit.
  public void encode(int keyspace, MutationWriter writer) {
    for (KeyRange range : ranges.ranges()) {
      writer.deleteRange(keyspace, range);
    }
    for (Map.Entry<byte[], byte[]> entry : keys.entrySet()) {
      if (entry.getValue() == DELETED) {
        writer.delete(keyspace, entry.getKey());
      } else {
        writer.put(keyspace, entry.getKey(), entry.getValue());
      }
    }
  }

  /** Whether a commit's write is of a key that this writes too. */
  boolean meets(CommittedWrite write) {
    byte @Nullable [] key = write.key();
    if (key != null) {
      return keys.containsKey(key) || isInRange(key);
    }
    KeyRange range = write.range();
    if (range == null || isEmpty()) {
      return false;
    }
    return ranges.overlaps(range) || !within(keys, range).isEmpty();
  }
}
