package dev.varve.kv;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A keyspace whose entries have a time to live. Reads never return an expired entry, and a
/// background thread deletes expired entries while the store is open for writing.
///
/// Deadlines are stored as wall-clock milliseconds, so time also passes while the store is closed.
/// Each write is one commit at the store's durability. A time to live must be positive, or the call
/// throws [IllegalArgumentException].
///
/// @param <K> the type of keys
/// @param <V> the type of values
/// @threads safe
/// @lifetime until it is dropped or its store is closed
public interface ExpiringKeyspace<K, V> {
  /// The time to live of an entry that never expires.
  Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  /// Returns the value of `key`, or null if it is absent or expired.
  @Nullable V get(K key);

  /// Returns the time that `key` has left, or null if it is absent or expired.
  @Nullable Duration timeToLive(K key);

  /// Sets the value and the time to live of `key`.
  void put(K key, V value, Duration timeToLive);

  /// Atomically sets `key` if it is absent or expired. Returns its live value, or null if it was
  /// set.
  @Nullable V putIfAbsent(K key, V value, Duration timeToLive);

  /// Gives a live entry a new time to live, counted from now. Returns false if there is none.
  boolean expireAfter(K key, Duration timeToLive);

  /// Removes `key`. Returns its value, or null if it was absent or expired.
  @Nullable V remove(K key);

  /// Removes all entries. A store's keyspace does so atomically, in one commit; the default
  /// implementation removes them one by one.
  default void clear() {
    stream().forEach(entry -> remove(entry.getKey()));
  }

  /// Returns the live entries in key order. The stream is weakly consistent and needs no closing.
  Stream<Map.Entry<K, V>> stream();

  /// As [#stream()], for the keys from `from` inclusive to `to` exclusive.
  Stream<Map.Entry<K, V>> stream(K from, K to);

  /// Deletes the expired entries now instead of waiting for the background thread, even after a
  /// jump of the clock.
  void removeExpired();

  /// Returns the statistics of the storage, which include the deadline index.
  KeyspaceStats stats();
}
