package dev.varve.typed;

import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.function.Predicate;

/// The values of a typed map.
final class MapValues<K, V> extends AbstractCollection<V> {
  private final KeyspaceMap<K, V> map;

  MapValues(KeyspaceMap<K, V> map) {
    this.map = map;
  }

  @Override
  public Iterator<V> iterator() {
    return map.valueIterator();
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean isEmpty() {
    return map.isEmpty();
  }

  @Override
  public void clear() {
    map.clear();
  }

  @Override
  public Spliterator<V> spliterator() {
    return ChunkedScan.spliterator(iterator(), 0);
  }

  @Override
  public boolean contains(Object value) {
    return map.containsValue(value);
  }

  @Override
  public boolean remove(Object value) {
    return map.stream()
        .anyMatch(
            entry -> map.sameValue(entry.getValue(), value) && map.remove(entry.getKey(), value));
  }

  @Override
  public boolean removeIf(Predicate<? super V> filter) {
    return map.entrySet().removeIf(entry -> filter.test(entry.getValue()));
  }
}
