package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.engine.btree.heap.StoredObject;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Varints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The entries of a run's next leaf, which wait until their common prefix is known.
///
/// @threads one at a time
final class PageDraft {
  /// The size of a cached record besides its key and value.
  private static final int RECORD_BYTES = 12;

  /// Each key, followed by its revision as a page has it.
  byte[] bytes = new byte[1 << 10];

  /// Where each entry starts, and after the last where it ends.
  int[] starts = {};

  int[] keyLengths = {};
  final List<LargeValue> values = new ArrayList<>();
  int keys;
  private int bytesMax;
  private long keyBytes;
  private long valueBytes;

  /// Sets the capacity of an empty draft.
  void limit(int keysMax, int size) {
    bytesMax = size;
    if (keyLengths.length != keysMax) {
      starts = new int[keysMax + 1];
      keyLengths = new int[keysMax];
    }
  }

  /// Returns whether the leaf can take an entry of this size.
  boolean fits(int size) {
    return keys == 0
        || (keys < keyLengths.length
            && starts[keys] + (keys + 1L) * RECORD_BYTES + size <= bytesMax);
  }

  void add(ByteSlice key, ByteSlice value) {
    int at = begin(key, 1 + 2L * value.length(), value.length());
    value.copyTo(bytes, at);
    valueBytes += value.length();
  }

  void add(ByteSlice key, LargeValue value) {
    int at = begin(key, 2 + 2L * value.length(), Long.BYTES);
    Bytes.putLong(bytes, at, value.number());
    values.add(value);
    valueBytes += value.length();
  }

  /// Returns where the revision's last `rest` bytes belong.
  private int begin(ByteSlice key, long kind, int rest) {
    int at = starts[keys];
    int end = at + key.length() + Varints.SIZE_MAX + rest;
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
    }
    at = Varints.write(bytes, at + key.copyTo(bytes, at), kind);
    keyLengths[keys++] = key.length();
    starts[keys] = at + rest;
    keyBytes += key.length();
    return at;
  }

  byte[] key(int index) {
    return Arrays.copyOfRange(bytes, starts[index], starts[index] + keyLengths[index]);
  }

  /// Describes the leaf that was stored as `object`, and starts the next.
  LoadedLeaf stored(StoredObject object) {
    LoadedLeaf leaf =
        new LoadedLeaf(
            object,
            key(keys - 1),
            keys,
            keyBytes,
            valueBytes,
            values.toArray(LeafEntries.NO_LARGE_VALUES));
    keys = 0;
    keyBytes = 0;
    valueBytes = 0;
    values.clear();
    return leaf;
  }
}
