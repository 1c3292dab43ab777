package dev.varve.kv;

import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.stream.Stream;

/// A keyspace as a sorted concurrent map. Keys sort by their encoding; null keys and values are
/// rejected. Each call that writes is one commit, including [#putAll] and [#clear]. Only bulk
/// operations that test each entry, such as `removeIf` and [#replaceAll], commit entry by entry.
///
/// Values are copies: changing one does not change the store. Iterators and streams are weakly
/// consistent and need no closing. [#size] may scan the map. Functions passed to [#compute] and
/// [#merge] run without locks, and run again if another writer intervenes.
///
/// @param <K> the type of keys
/// @param <V> the type of values
/// @threads safe; the view of a transaction one at a time
/// @lifetime as its keyspace, transaction or snapshot
public interface TypedMap<K, V> extends ConcurrentNavigableMap<K, V> {
  /// Sets a value. Faster than [#put], because it does not read the previous one.
  void set(K key, V value);

  /// Removes a key. Faster than [#remove(Object)], because it does not read the previous value.
  void delete(K key);

  /// Returns a view of this map that reads and writes through `transaction`.
  TypedMap<K, V> in(Transaction transaction);

  /// Returns a read-only view of this map as of `snapshot`.
  TypedMap<K, V> at(Snapshot snapshot);

  /// Returns a view of the entries whose tuple or composite key begins with the field `value`.
  ///
  /// @param codec the codec of the leading field, or a tuple codec for several leading fields
  <P> TypedMap<K, V> prefixMap(Codec<P> codec, P value);

  /// Returns the entries in this map's order.
  default Stream<Map.Entry<K, V>> stream() {
    return entrySet().stream();
  }

  /// Returns the keyspace that stores the map.
  Keyspace keyspace();

  @Override
  TypedMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive);

  @Override
  default TypedMap<K, V> subMap(K from, K to) {
    return subMap(from, true, to, false);
  }

  @Override
  TypedMap<K, V> headMap(K to, boolean inclusive);

  @Override
  default TypedMap<K, V> headMap(K to) {
    return headMap(to, false);
  }

  @Override
  TypedMap<K, V> tailMap(K from, boolean inclusive);

  @Override
  default TypedMap<K, V> tailMap(K from) {
    return tailMap(from, true);
  }

  @Override
  TypedMap<K, V> descendingMap();
}
