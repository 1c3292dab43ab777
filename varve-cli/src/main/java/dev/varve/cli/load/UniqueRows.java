package dev.varve.cli.load;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Rejects rows whose key appeared earlier in the same input. Keys that do not fit in a small map
/// go to a temporary store, so memory stays bounded.
final class UniqueRows implements RowReader, AutoCloseable {
  private static final long MEMORY_BYTES = 4 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final RowReader rows;
  private final BooleanSupplier isSecret;
  private final Map<ByteBuffer, Long> firstLines = new HashMap<>();
  private long bytes;
  private @Nullable TemporaryDirectory directory;
  private @Nullable Store store;
  private @Nullable Keyspace overflow;

  /// @param isSecret whether the temporary store must be encrypted, like the load's target
  UniqueRows(RowReader rows, BooleanSupplier isSecret) {
    this.isSecret = isSecret;
    this.rows = rows;
  }

  @Override
  public @Nullable Row next() throws IOException {
    Row row = rows.next();
    if (row instanceof Row.Loadable loadable) {
      Long first = remember(loadable.key(), row.line());
      if (first != null) {
        return new Row.Malformed(row.line(), "duplicate key, first seen on line " + first);
      }
    }
    return row;
  }

  private @Nullable Long remember(byte[] key, long line) throws IOException {
    if (bytes < MEMORY_BYTES) {
      bytes += key.length + ENTRY_OVERHEAD_BYTES;
      return firstLines.putIfAbsent(ByteBuffer.wrap(key), line);
    }
    byte[] earlier =
        overflow().getAndPut(key, ByteBuffer.allocate(Long.BYTES).putLong(line).array());
    if (earlier != null) {
      return ByteBuffer.wrap(earlier).getLong();
    }
    return firstLines.get(ByteBuffer.wrap(key));
  }

  private Keyspace overflow() throws IOException {
    if (overflow == null) {

      directory = TemporaryDirectory.make("varve-keys");
      StoreBuilder builder = Varve.builder(directory.path());
      if (isSecret.getAsBoolean()) {
        builder.key(EncryptionKey.generate());
      }
      store =
          builder
              .options(
                  StoreOptions.defaults()
                      .withDurability(Durability.NONE)
                      .withMemory(
                          ByteSize.ofBytes(
                              Math.max(MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 8))))
              .open();
      overflow = store.keyspace("keys");
    }
    return overflow;
  }

  @Override
  public void close() throws IOException {
    try (TemporaryDirectory _ = directory) {
      if (store != null) {
        store.close();
      }
    }
  }
}
