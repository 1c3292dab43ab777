package dev.varve.sql.storage.row;

import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A view whose other reads follow from `get` and `cursor`.
public interface SpaceView extends KeyspaceView {
  @Override
  default boolean contains(byte[] key) {
    return get(key) != null;
  }

  @Override
  default List<byte @Nullable []> getAll(Collection<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>();
    keys.forEach(key -> values.add(get(key)));
    return values;
  }

  @Override
  default long count() {
    return count(KeyRange.all());
  }
}
