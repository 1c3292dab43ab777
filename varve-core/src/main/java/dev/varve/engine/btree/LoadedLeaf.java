package dev.varve.engine.btree;

import dev.varve.engine.btree.heap.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A leaf of a sorted run. Its object is named after its first key.
///
/// @param values the large values that it refers to
record LoadedLeaf(
    StoredObject object, byte[] last, int keys, long keyBytes, long valueBytes, LargeValue[] values)
    implements PageCodec.LargeValues {
  byte[] first() {
    return object.name();
  }

  /// Returns the objects of the values, and then the leaf's own.
  List<StoredObject> objects() {
    List<StoredObject> objects = new ArrayList<>(values.length + 1);
    for (LargeValue value : values) {
      objects.add(Objects.requireNonNull(value.stored()));
    }
    objects.add(object);
    return objects;
  }

  @Override
  public @Nullable LargeValue find(long number, int length) {
    // A run numbers its values consecutively.
    long index = values.length == 0 ? -1 : number - values[0].number();
    return index >= 0 && index < values.length && values[(int) index].length() == length
        ? values[(int) index]
        : null;
  }
}
