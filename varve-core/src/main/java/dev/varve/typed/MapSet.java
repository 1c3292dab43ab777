package dev.varve.typed;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Map;
import java.util.Spliterator;

/// A set view of a typed map. Unlike [AbstractSet] it avoids `size()`, which may scan the map.
abstract class MapSet<E> extends AbstractSet<E> {
  private final Map<?, ?> owner;

  MapSet(Map<?, ?> owner) {
    this.owner = owner;
  }

  @Override
  public int size() {
    return owner.size();
  }

  @Override
  public boolean isEmpty() {
    return owner.isEmpty();
  }

  @Override
  public void clear() {
    owner.clear();
  }

  @Override
  public Spliterator<E> spliterator() {
    return ChunkedScan.spliterator(iterator(), Spliterator.DISTINCT);
  }

  @Override
  public Object[] toArray() {
    return stream().toArray();
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    boolean changed = false;
    for (Object element : elements) {
      changed |= remove(element);
    }
    return changed;
  }
}
