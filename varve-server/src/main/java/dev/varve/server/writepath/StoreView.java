package dev.varve.server.writepath;

import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [View] of a store that no shard serves. It reads and writes directly, without syncing.
public record StoreView(Store store) implements View {
  @Override
  public Table table(String name, KeyspaceOptions options) {
    Keyspace keyspace = store.layerKeyspace(PendingView.LAYER, name, options);
    return new Table() {
      @Override
      public byte @Nullable [] get(byte[] key) {
        return keyspace.get(key);
      }

      @Override
      public void put(byte[] key, byte[] value) {
        write(new WriteBatch().put(keyspace, key, value));
      }

      @Override
      public void delete(byte[] key) {
        write(new WriteBatch().delete(keyspace, key));
      }

      @Override
      public void deleteRange(KeyRange range) {
        write(new WriteBatch().deleteRange(keyspace, range));
      }

      @Override
      public Scan scan(KeyRange range, boolean reverse) {
        return new MergedScan(keyspace, List.of(), range, reverse);
      }
    };
  }

  private void write(WriteBatch batch) {
    store.write(batch, Durability.NONE);
  }

  @Override
  public long epoch() {
    return 0;
  }
}
