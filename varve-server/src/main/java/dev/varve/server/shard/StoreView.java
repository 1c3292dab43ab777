package dev.varve.server.shard;

import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [View] of a store that no shard serves. It reads a snapshot, or reads and writes the store
/// directly, without syncing.
public record StoreView(Store store, @Nullable Snapshot snapshot) implements View {
  @Override
  public Table table(String name, KeyspaceOptions options) {
    Keyspace keyspace = store.layerKeyspace(PendingView.LAYER, name, options);
    KeyspaceView source = snapshot == null ? keyspace : keyspace.at(snapshot);
    return new Table() {
      @Override
      public byte @Nullable [] get(byte[] key) {
        return source.get(key);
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
        return new MergedScan(source, List.of(), range, reverse);
      }
    };
  }

  private void write(WriteBatch batch) {
    if (snapshot != null) {
      throw new IllegalStateException("a snapshot cannot be written");
    }
    store.write(batch, Durability.NONE);
  }

  @Override
  public long epoch() {
    return 0;
  }
}
