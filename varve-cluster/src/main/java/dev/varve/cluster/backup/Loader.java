package dev.varve.cluster.backup;

import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.io.InputStream;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Loads a shard's runs and archived log into an empty store.
///
/// @param files opens a run by its name
/// @param cancellation runs often, and throws to stop the work
public record Loader(
    Function<String, InputStream> files, @Nullable KeyProvider keys, Runnable cancellation) {
  private static final String LAYER_PREFIX = "varve:layer:";

  /// Small enough for the B+Tree leaves of one batch to fit any memory budget.
  private static final int BATCH_BYTES = 128 << 10;

  /// Selects the entries to load.
  @FunctionalInterface
  public interface Filter {
    /// Is called in the order of keyspace names and keys.
    boolean accepts(String keyspace, byte[] key, byte[] value);
  }

  /// Loads everything.
  public void load(Manifest.Part part, Store store) {
    load(part, store, (_, _, _) -> true);
  }

  /// Creates all keyspaces, and loads the accepted entries durably. After a failure, the store must
  /// be discarded. A part with a log is loaded whole, since a filter can depend on values that the
  /// log changes.
  public void load(Manifest.Part part, Store store, Filter filter) {
    if (part.logs().isEmpty()) {
      loadRuns(part, store, filter);
    } else {
      loadRuns(part, store, (_, _, _) -> true);
      ShardStore data = new ShardStore(store);
      ShardLog.replay(
          part,
          this,
          entry -> {
            cancellation.run();
            data.applyInPieces(0, entry);
          });
    }
    store.flush();
  }

  private void loadRuns(Manifest.Part part, Store store, Filter filter) {
    try (Chain chain = new Chain(part.runs(), files, keys)) {
      for (var section = chain.openNext(); section != null; section = chain.openNext()) {
        Keyspace keyspace = create(store, section);
        if (keyspace.options().engine() == EngineKind.LSM) {
          try (BulkLoad load = keyspace.bulkLoad()) {
            copy(chain, keyspace, filter, load::put);
            load.commit();
          }
        } else {
          Batches batches = new Batches(store, keyspace);
          copy(chain, keyspace, filter, batches::put);
          batches.write();
        }
      }
      var _ = chain.finish();
    }
  }

  private static Keyspace create(Store store, RunReader.Section section) {
    KeyspaceOptions options = KeyspaceOptions.parse(section.options());
    if (!section.name().startsWith(LAYER_PREFIX)) {
      return store.keyspace(section.name(), options);
    }
    String[] parts = section.name().substring(LAYER_PREFIX.length()).split(":", 2);
    return store.layerKeyspace(parts[0], parts[1], options);
  }

  private void copy(
      Chain chain, Keyspace keyspace, Filter filter, BiConsumer<byte[], byte[]> target) {
    for (; chain.key != null; chain.next()) {
      cancellation.run();
      if (filter.accepts(keyspace.name(), chain.key, chain.value)) {
        target.accept(chain.key, chain.value);
      }
    }
  }

  private static final class Batches {
    private final Store store;
    private final Keyspace keyspace;
    private WriteBatch batch = new WriteBatch();

    Batches(Store store, Keyspace keyspace) {
      this.store = store;
      this.keyspace = keyspace;
    }

    void put(byte[] key, byte[] value) {
      if (batch.put(keyspace, key, value).byteSize() >= BATCH_BYTES) {
        write();
      }
    }

    void write() {
      store.write(batch, Durability.NONE);
      batch = new WriteBatch();
    }
  }
}
