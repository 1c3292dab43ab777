package dev.varve.cluster.control;

import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A shard's tables as sorted maps. It records its writes, for the log.
final class MapView implements View {
  record Write(String table, byte[] key, byte @Nullable [] value) {}

  private final Map<String, NavigableMap<byte[], byte[]>> tables = new HashMap<>();
  private final List<Write> written = new ArrayList<>();

  MapView copy() {
    MapView copy = new MapView();
    tables.forEach((name, table) -> copy.map(name).putAll(table));
    return copy;
  }

  NavigableMap<byte[], byte[]> map(String name) {
    return tables.computeIfAbsent(name, _ -> new TreeMap<>(Arrays::compareUnsigned));
  }

  void apply(Write write) {
    map(write.table).compute(write.key, (_, _) -> write.value);
  }

  List<Write> takeWrites() {
    List<Write> taken = List.copyOf(written);
    written.clear();
    return taken;
  }

  @Override
  public long epoch() {
    return 0;
  }

  @Override
  public Table table(String name, KeyspaceOptions options) {
    NavigableMap<byte[], byte[]> map = map(name);
    return new Table() {
      @Override
      public byte @Nullable [] get(byte[] key) {
        return map.get(key);
      }

      @Override
      public void put(byte[] key, byte @Nullable [] value) {
        written.add(new Write(name, key, value));
        apply(written.getLast());
      }

      @Override
      public void delete(byte[] key) {
        put(key, null);
      }

      @Override
      public void deleteRange(KeyRange range) {
        keys(range).forEach(this::delete);
      }

      private List<byte[]> keys(KeyRange range) {
        List<byte[]> keys =
            new ArrayList<>(
                map.tailMap(Objects.requireNonNullElse(range.from(), new byte[0])).keySet());
        keys.removeIf(key -> !range.contains(key));
        return keys;
      }

      @Override
      public Scan scan(KeyRange range, boolean reverse) {
        List<byte[]> keys = reverse ? keys(range).reversed() : keys(range);
        return new Scan() {
          private int at = -1;

          @Override
          public boolean next() {
            return ++at < keys.size();
          }

          @Override
          public byte[] key() {
            return keys.get(at);
          }

          @Override
          public byte[] value() {
            return map.get(key());
          }

          @Override
          public void close() {}
        };
      }
    };
  }
}
