package dev.varve.server.shard;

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
final class Overlay {
  /// The value of a deleted key, compared by identity.
  static final byte[] ABSENT = new byte[0];

  final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
  final List<KeyRange> deletedRanges = new ArrayList<>();

  /// Returns the value, [#ABSENT], or null if the batch did not write the key.
  byte @Nullable [] get(byte[] key) {
    byte[] value = entries.isEmpty() ? null : entries.get(key);
    return value == null && rangeDeleting(key) != null ? ABSENT : value;
  }

  @Nullable KeyRange rangeDeleting(byte[] key) {
    for (int i = 0; i < deletedRanges.size(); i++) {
      if (deletedRanges.get(i).contains(key)) {
        return deletedRanges.get(i);
      }
    }
    return null;
  }

  /// Returns a live view of the entries in a range that is not empty.
  NavigableMap<byte[], byte[]> within(KeyRange range) {
    byte[] from = range.from();
    byte[] to = range.to();
    NavigableMap<byte[], byte[]> tail = from == null ? entries : entries.tailMap(from, true);
    return to == null ? tail : tail.headMap(to, false);
  }

  void addTo(WriteBatch batch, Keyspace keyspace) {
    deletedRanges.forEach(range -> batch.deleteRange(keyspace, range));
    entries.forEach(
        (key, value) -> {
          if (value == ABSENT) {
            batch.delete(keyspace, key);
          } else {
            batch.put(keyspace, key, value);
          }
        });
  }
}
