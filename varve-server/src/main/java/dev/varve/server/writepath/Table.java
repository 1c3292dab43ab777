package dev.varve.server.writepath;

import dev.varve.kv.KeyRange;
import org.jspecify.annotations.Nullable;

/// One keyspace of a [View]. Reads include all earlier writes.
///
/// Arrays are shared, not copied: never modify one that was passed in or returned. A key has 1 to
/// 65,536 bytes; any other throws [dev.varve.kv.LimitException], as does a write that makes the
/// current batch too large.
///
/// @threads the shard's thread only
public interface Table {
  /// Returns the value of `key`, or null.
  byte @Nullable [] get(byte[] key);

  /// Like [#get], for a caller that keeps the value itself, so that the table need not cache it.
  default byte @Nullable [] getOnce(byte[] key) {
    return get(key);
  }

  /// Returns the value of `key` if that needs no read of the store, and otherwise null.
  default byte @Nullable [] peek(byte[] key) {
    return null;
  }

  /// Announces reads of the first `count` keys, so that the waits for main memory can overlap.
  default void prefetch(byte[][] keys, int count) {}

  /// Sets the value of `key`.
  void put(byte[] key, byte[] value);

  /// Removes `key` if it exists.
  void delete(byte[] key);

  /// Removes all keys in `range` without reading them.
  void deleteRange(KeyRange range);

  /// Opens a scan of `range`, in descending key order if `reverse`.
  Scan scan(KeyRange range, boolean reverse);
}
