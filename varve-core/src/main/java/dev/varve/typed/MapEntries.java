package dev.varve.typed;

import java.util.AbstractMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;

/// The entries of a typed map.
final class MapEntries<K, V> extends MapSet<Map.Entry<K, V>> {
  private final KeyspaceMap<K, V> map;

  MapEntries(KeyspaceMap<K, V> map) {
    super(map);
    this.map = map;
  }

  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    return map.entryIterator();
  }

  @Override
  public boolean contains(Object other) {
    return other instanceof Map.Entry<?, ?> entry
        && map.sameValue(map.get(entry.getKey()), entry.getValue());
  }

  @Override
  public boolean remove(Object other) {
    return other instanceof Map.Entry<?, ?> entry && map.remove(entry.getKey(), entry.getValue());
  }

  /// Keeps an entry whose value changed after the filter saw it.
  @Override
  public boolean removeIf(Predicate<? super Map.Entry<K, V>> filter) {
    boolean changed = false;
    for (Map.Entry<K, V> entry : this) {
      changed |= filter.test(entry) && map.remove(entry.getKey(), entry.getValue());
    }
    return changed;
  }

  /// An entry whose [#setValue] writes to the map.
  static final class WriteThrough<K, V> extends AbstractMap.SimpleEntry<K, V> {
    private static final long serialVersionUID = 1;

    private final transient KeyspaceMap<K, V> map;

    WriteThrough(KeyspaceMap<K, V> map, Map.Entry<K, V> entry) {
      super(entry);
      this.map = map;
    }

    @Override
    public V setValue(V value) {
      map.set(getKey(), value);
      return super.setValue(value);
    }
  }
}
