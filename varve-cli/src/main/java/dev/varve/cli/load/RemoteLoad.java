package dev.varve.cli.load;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Progress;
import dev.varve.kv.Store;
import dev.varve.server.redis.client.RemoteImport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends entries to a keyspace of a running server in batches. It keeps no position, since sending
/// an entry again only replaces it.
///
/// @threads one at a time
public final class RemoteLoad {
  private static final int BATCH_BYTES = 256 << 10;

  private final Store store;
  private final Supplier<Keyspace> opener;
  private final int batchRows;
  private final List<Map.Entry<byte[], byte[]>> batch = new ArrayList<>();
  private @Nullable Keyspace keyspace;
  private long entriesBefore;
  private long bytes;

  /// @param opener creates or opens the keyspace, once there is something to write
  public RemoteLoad(Store store, Supplier<Keyspace> opener, int batchRows) {
    this.store = store;
    this.opener = opener;
    this.batchRows = batchRows;
  }

  /// Adds an entry, which is sent at the latest by [#flush].
  public void put(byte[] key, byte[] value) {
    batch.add(Map.entry(key, value));
    bytes += key.length + value.length;
    if (batch.size() >= batchRows || bytes >= BATCH_BYTES) {
      flush();
    }
  }

  /// Sends the remaining entries, and returns the keyspace once they are acknowledged.
  public Keyspace flush() {
    if (keyspace == null) {
      keyspace = opener.get();
      entriesBefore = keyspace.count();
    }
    new RemoteImport(store).put(keyspace.name(), batch);
    batch.clear();
    bytes = 0;
    return keyspace;
  }

  /// Sends all rows of a file. A strict load stops at the first malformed row or repeated key.
  public LoadReport run(LoadSource source, boolean isStrict, LoadJob.Listener listener)
      throws IOException {
    long begun = System.nanoTime();
    long loaded = 0;
    long rejected = 0;
    boolean complete = true;
    try (UniqueRows unique = new UniqueRows(source.rows(), () -> store.keyId().isPresent())) {
      RowReader rows = isStrict ? unique : source.rows();
      for (Row row; complete && (row = rows.next()) != null; ) {
        switch (row) {
          case Row.Loadable entry -> {
            put(entry.key(), entry.value());
            loaded++;
          }
          case Row.Malformed malformed -> {
            listener.malformed().accept(malformed);
            rejected++;
            complete = !isStrict && !malformed.isFatal();
          }
        }
        if ((loaded + rejected) % 1024 == 0
            && !listener
                .progress()
                .onProgress(
                    new Progress(
                        "load", "bytes", source.bytesRead(), source.size(), since(begun)))) {
          throw new CancellationException("interrupted");
        }
      }
    }
    long added = loaded == 0 && rejected > 0 ? 0 : flush().count() - entriesBefore;
    long replaced = Math.clamp(loaded - added, 0, loaded);
    return new LoadReport(
        loaded, replaced, rejected, 0, source.bytesRead(), complete, since(begun));
  }

  private static Duration since(long begun) {
    return Duration.ofNanos(System.nanoTime() - begun);
  }
}
