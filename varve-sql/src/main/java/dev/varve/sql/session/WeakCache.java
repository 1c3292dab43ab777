package dev.varve.sql.session;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/// A map that keeps each value for as long as some caller holds its [Entry].
///
/// @threads safe
final class WeakCache<K, V> {

  /// @param key null if the value is not in the cache
  record Entry<K, V>(@Nullable K key, V value) {}

  private final Map<K, WeakReference<Entry<K, V>>> entries = new WeakHashMap<>();

  synchronized @Nullable Entry<K, V> get(K key) {
    WeakReference<Entry<K, V>> known = entries.get(key);
    return known == null ? null : known.get();
  }

  /// Adds or replaces a value. A null key adds nothing.
  synchronized Entry<K, V> put(@Nullable K key, V value) {
    Entry<K, V> entry = new Entry<>(key, value);
    if (key != null) {
      entries.remove(key); // Otherwise the map would keep the key of the replaced entry.
      entries.put(key, new WeakReference<>(entry));
    }
    return entry;
  }
}
