package dev.varve.cluster.site;

import dev.varve.cluster.storage.Layout;
import dev.varve.kv.Change;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A shard's store as sorted maps. Clients use one keyspace.
final class MapData implements Shard.Data, Shard.Table {
  static final String KEYS = "varve:layer:redis:keys";

  private final Map<String, NavigableMap<byte[], byte[]>> keyspaces = new HashMap<>();
  private long applied;

  NavigableMap<byte[], byte[]> map(String name) {
    return keyspaces.computeIfAbsent(name, _ -> new TreeMap<>(Arrays::compareUnsigned));
  }

  void apply(long index, List<Change> entry) {
    for (Change change : entry) {
      switch (change) {
        case Change.Put put -> map(put.keyspace()).put(put.key(), put.value());
        case Change.Delete delete -> map(delete.keyspace()).remove(delete.key());
        case Change.DeleteRange delete ->
            map(delete.keyspace()).keySet().removeIf(delete.range()::contains);
        default -> throw new AssertionError(change);
      }
    }
    applied = index;
  }

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public long storedIndex() {
    return applied;
  }

  /// Makes a chunk hold about eight changes.
  @Override
  public long memoryBytes() {
    return 32 << 10;
  }

  @Override
  public Layout layout() {
    return Layout.INITIAL;
  }

  @Override
  public byte @Nullable [] own(String name, byte[] key) {
    return map(Keyspaces.own(name)).get(key);
  }

  @Override
  public List<Shard.Table> shared() {
    return List.of(this);
  }

  @Override
  public String name() {
    return KEYS;
  }

  @Override
  public KeyspaceOptions options() {
    return KeyspaceOptions.of(EngineKind.LSM);
  }

  @Override
  public boolean isEmpty() {
    return map(KEYS).isEmpty();
  }

  @Override
  public void scan(KeyRange range, BiPredicate<byte[], Supplier<byte[]>> visitor) {
    for (Map.Entry<byte[], byte[]> entry : map(KEYS).entrySet()) {
      if (range.contains(entry.getKey()) && !visitor.test(entry.getKey(), entry::getValue)) {
        return;
      }
    }
  }
}
