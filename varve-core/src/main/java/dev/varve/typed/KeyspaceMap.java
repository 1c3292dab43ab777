package dev.varve.typed;

import dev.varve.base.Bytes;
import dev.varve.kv.Codec;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyWriter;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.Transaction;
import dev.varve.kv.TypedMap;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A typed map over a range of a keyspace, in either direction.
///
/// @threads as [TypedMap]
public final class KeyspaceMap<K, V> extends AbstractMap<K, V> implements TypedMap<K, V> {
  private final Keyspace keyspace;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final Storage storage;
  private final KeyRange range;
  private final boolean descending;

  /// Creates the map of a whole keyspace.
  public KeyspaceMap(Store store, Keyspace keyspace, Codec<K> keys, Codec<V> values) {
    this.keyspace = keyspace;
    this.keys = keys.forKeys();
    this.values = Objects.requireNonNull(values);
    this.storage = new Storage.Direct(store, keyspace);
    this.range = KeyRange.all();
    this.descending = false;
  }

  private KeyspaceMap(
      KeyspaceMap<K, V> parent, Storage storage, KeyRange range, boolean descending) {
    this.keyspace = parent.keyspace;
    this.keys = parent.keys;
    this.values = parent.values;
    this.storage = storage;
    this.range = range;
    this.descending = descending;
  }

  // Encoding.

  @SuppressWarnings("unchecked") // The codec throws ClassCastException, as Map specifies.
  private byte[] encodeKey(@Nullable Object key) {
    return keys.encode((K) Objects.requireNonNull(key, "key"));
  }

  private byte[] keyInRange(K key) {
    byte[] encoded = encodeKey(key);
    requireInRange(range.contains(encoded));
    return encoded;
  }

  private static void requireInRange(boolean inRange) {
    if (!inRange) {
      throw new IllegalArgumentException("the key is outside the range of this map");
    }
  }

  private byte[] encode(V value) {
    return Objects.requireNonNull(
        values.encode(Objects.requireNonNull(value, "value")), "the codec returned null");
  }

  private @Nullable V decode(byte @Nullable [] value) {
    return value == null ? null : values.decode(value);
  }

  private Map.Entry<K, V> decodeEntry(dev.varve.kv.Entry entry) {
    return Map.entry(keys.decode(entry.key()), values.decode(entry.value()));
  }

  /** Compares encodings too, since a value type may lack `equals`. */
  @SuppressWarnings("unchecked") // Guarded by isInstance.
  boolean sameValue(@Nullable V stored, @Nullable Object other) {
    return stored != null
        && other != null
        && (stored.equals(other)
            || (stored.getClass().isInstance(other)
                && Arrays.equals(encode(stored), encode((V) other))));
  }

  // Reads.

  @Override
  public @Nullable V get(Object key) {
    byte[] encoded = encodeKey(key);
    return range.contains(encoded) ? decode(storage.view().get(encoded)) : null;
  }

  @Override
  public boolean containsKey(Object key) {
    byte[] encoded = encodeKey(key);
    return range.contains(encoded) && storage.view().contains(encoded);
  }

  @Override
  public boolean containsValue(Object value) {
    return values().stream().anyMatch(each -> sameValue(each, value));
  }

  @Override
  public int size() {
    return (int) Math.min(storage.view().count(range), Integer.MAX_VALUE);
  }

  @Override
  public boolean isEmpty() {
    return endKey(range, true) == null;
  }

  // Writes.

  @Override
  public void set(K key, V value) {
    storage.set(keyInRange(key), encode(value));
  }

  @Override
  public void delete(K key) {
    byte[] encoded = encodeKey(key);
    if (range.contains(encoded)) {
      storage.set(encoded, null);
    }
  }

  @Override
  public @Nullable V put(K key, V value) {
    return decode(storage.getAndSet(keyInRange(key), encode(value)));
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> entries) {
    storage.setAll(
        entries.entrySet().stream()
            .map(each -> new dev.varve.kv.Entry(keyInRange(each.getKey()), encode(each.getValue())))
            .toList());
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    byte[] encoded = encode(value);
    return decode(storage.update(keyInRange(key), current -> current == null ? encoded : current));
  }

  @Override
  public @Nullable V replace(K key, V value) {
    byte[] encoded = encode(value);
    return decode(storage.update(keyInRange(key), current -> current == null ? null : encoded));
  }

  @Override
  public boolean replace(K key, V expected, V value) {
    return swap(keyInRange(key), Objects.requireNonNull(expected), encode(value));
  }

  @Override
  public @Nullable V remove(Object key) {
    byte[] encoded = encodeKey(key);
    return range.contains(encoded) ? decode(storage.getAndSet(encoded, null)) : null;
  }

  @Override
  public boolean remove(Object key, Object expected) {
    byte[] encoded = encodeKey(key);
    return range.contains(encoded) && swap(encoded, expected, null);
  }

  private boolean swap(byte[] key, Object expected, byte @Nullable [] value) {
    byte[] previous =
        storage.update(key, current -> sameValue(decode(current), expected) ? value : current);
    return sameValue(decode(previous), expected);
  }

  @Override
  public void clear() {
    storage.deleteRange(range);
  }

  /* ConcurrentMap's defaults retry replace(key, old, new), which never succeeds if the function
   * changes the old value in place. These compare the stored bytes instead. */

  @Override
  public @Nullable V compute(
      K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
    AtomicReference<@Nullable V> result = new AtomicReference<>();
    storage.update(
        keyInRange(key),
        current -> {
          V value = function.apply(key, current == null ? null : decode(current.clone()));
          result.set(value);
          return value == null ? null : encode(value);
        });
    return result.get();
  }

  @Override
  public @Nullable V computeIfPresent(
      K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function);
    return range.contains(encodeKey(key))
        ? compute(key, (_, current) -> current == null ? null : function.apply(key, current))
        : null;
  }

  @Override
  public @Nullable V merge(
      K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(value);
    Objects.requireNonNull(function);
    return compute(key, (_, current) -> current == null ? value : function.apply(current, value));
  }

  @Override
  public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
    for (K key : keySet()) {
      computeIfPresent(key, (_, current) -> Objects.requireNonNull(function.apply(key, current)));
    }
  }

  // Navigation.

  /** Returns the keys after or before `key` in this map's order. */
  private KeyRange side(K key, boolean after, boolean inclusive) {
    byte[] encoded = encodeKey(key);
    if (after != descending) {
      return range.intersect(inclusive ? KeyRange.atLeast(encoded) : KeyRange.greaterThan(encoded));
    }
    return range.intersect(inclusive ? KeyRange.atMost(encoded) : KeyRange.lessThan(encoded));
  }

  private Map.@Nullable Entry<K, V> end(KeyRange part, boolean first) {
    var entry = first != descending ? storage.view().first(part) : storage.view().last(part);
    return entry == null ? null : decodeEntry(entry);
  }

  private @Nullable K endKey(KeyRange part, boolean first) {
    try (Cursor cursor = storage.view().cursor(part)) {
      boolean found = first != descending ? cursor.seekToFirst() : cursor.seekToLast();
      return found ? keys.decode(cursor.key()) : null;
    }
  }

  private Map.@Nullable Entry<K, V> poll(boolean first) {
    var entry = storage.pop(range, first != descending);
    return entry == null ? null : decodeEntry(entry);
  }

  @Override
  public Map.@Nullable Entry<K, V> lowerEntry(K key) {
    return end(side(key, false, false), false);
  }

  @Override
  public @Nullable K lowerKey(K key) {
    return endKey(side(key, false, false), false);
  }

  @Override
  public Map.@Nullable Entry<K, V> floorEntry(K key) {
    return end(side(key, false, true), false);
  }

  @Override
  public @Nullable K floorKey(K key) {
    return endKey(side(key, false, true), false);
  }

  @Override
  public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
    return end(side(key, true, true), true);
  }

  @Override
  public @Nullable K ceilingKey(K key) {
    return endKey(side(key, true, true), true);
  }

  @Override
  public Map.@Nullable Entry<K, V> higherEntry(K key) {
    return end(side(key, true, false), true);
  }

  @Override
  public @Nullable K higherKey(K key) {
    return endKey(side(key, true, false), true);
  }

  @Override
  public Map.@Nullable Entry<K, V> firstEntry() {
    return end(range, true);
  }

  @Override
  public K firstKey() {
    return Optional.ofNullable(endKey(range, true)).orElseThrow();
  }

  @Override
  public Map.@Nullable Entry<K, V> pollFirstEntry() {
    return poll(true);
  }

  @Override
  public Map.@Nullable Entry<K, V> lastEntry() {
    return end(range, false);
  }

  @Override
  public K lastKey() {
    return Optional.ofNullable(endKey(range, false)).orElseThrow();
  }

  @Override
  public Map.@Nullable Entry<K, V> pollLastEntry() {
    return poll(false);
  }

  @Override
  public Comparator<K> comparator() {
    Comparator<K> ascending = Comparator.comparing(keys::encode, Bytes::compare);
    return descending ? ascending.reversed() : ascending;
  }

  // Views.

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public TypedMap<K, V> in(Transaction transaction) {
    Storage other = new Storage.Transactional(transaction, keyspace, transaction.view(keyspace));
    return new KeyspaceMap<>(this, other, range, descending);
  }

  @Override
  public TypedMap<K, V> at(Snapshot snapshot) {
    return new KeyspaceMap<>(this, new Storage.Frozen(keyspace.at(snapshot)), range, descending);
  }

  @Override
  public <P> TypedMap<K, V> prefixMap(Codec<P> codec, P value) {
    KeyWriter prefix = new KeyWriter();
    codec.write(prefix, value);
    return narrowed(range.intersect(KeyRange.prefix(prefix.toByteArray())));
  }

  @Override
  public TypedMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
    if (comparator().compare(from, to) > 0) {
      throw new IllegalArgumentException("the lower bound is after the upper bound");
    }
    return narrowed(bound(from, true, fromInclusive).intersect(bound(to, false, toInclusive)));
  }

  @Override
  public TypedMap<K, V> headMap(K to, boolean inclusive) {
    return narrowed(bound(to, false, inclusive));
  }

  @Override
  public TypedMap<K, V> tailMap(K from, boolean inclusive) {
    return narrowed(bound(from, true, inclusive));
  }

  /** As in TreeMap, an exclusive bound may also equal an exclusive bound of this map. */
  private KeyRange bound(K key, boolean after, boolean inclusive) {
    byte[] encoded = encodeKey(key);
    boolean atEdge =
        Arrays.equals(encoded, range.to())
            || Arrays.equals(KeyRange.greaterThan(encoded).from(), range.from());
    requireInRange(range.contains(encoded) || (!inclusive && atEdge));
    return side(key, after, inclusive);
  }

  private TypedMap<K, V> narrowed(KeyRange part) {
    return new KeyspaceMap<>(this, storage, part, descending);
  }

  @Override
  public TypedMap<K, V> descendingMap() {
    return new KeyspaceMap<>(this, storage, range, !descending);
  }

  @Override
  public NavigableSet<K> keySet() {
    return new MapKeys<>(this);
  }

  @Override
  public NavigableSet<K> navigableKeySet() {
    return keySet();
  }

  @Override
  public NavigableSet<K> descendingKeySet() {
    return descendingMap().keySet();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new MapEntries<>(this);
  }

  @Override
  public Collection<V> values() {
    return new MapValues<>(this);
  }

  Iterator<K> keyIterator() {
    return iterator(false, entry -> keys.decode(entry.key()));
  }

  Iterator<V> valueIterator() {
    return iterator(true, entry -> values.decode(entry.value()));
  }

  Iterator<Map.Entry<K, V>> entryIterator() {
    return iterator(true, entry -> new MapEntries.WriteThrough<>(this, decodeEntry(entry)));
  }

  private <T> Iterator<T> iterator(boolean withValues, Function<dev.varve.kv.Entry, T> decoder) {
    ChunkedScan scan = new ChunkedScan(storage.view(), range, descending, withValues);
    return new Iterator<>() {
      private byte @Nullable [] lastKey;

      @Override
      public boolean hasNext() {
        return scan.hasNext();
      }

      @Override
      public T next() {
        var entry = scan.next();
        lastKey = entry.key();
        return decoder.apply(entry);
      }

      @Override
      public void remove() {
        if (lastKey == null) {
          throw new IllegalStateException("remove() must follow next()");
        }
        storage.set(lastKey, null);
        lastKey = null;
      }
    };
  }
}
