package dev.varve.foreign;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.env.Cursor;
import jetbrains.exodus.env.Environment;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;
import jetbrains.exodus.io.DataReader;
import jetbrains.exodus.io.FileDataReader;
import jetbrains.exodus.log.LogConfig;
import org.jspecify.annotations.Nullable;

/// Environments of Xodus: a keyspace of each store.
public final class XodusFormat implements ImportFormat {
  /// Made by [java.util.ServiceLoader].
  public XodusFormat() {}

  @Override
  public String name() {
    return "xodus";
  }

  @Override
  public ImportFormat.Opened open(Path path, @Nullable String types) throws IOException {
    Types.requireNone(types, "Xodus");
    if (!StoreFiles.has(path, "*.xd")) {
      // It would make one.
      throw new IOException("no Xodus environment in " + path);
    }
    StoreFiles.requireFree(path, path.resolve("xd.lck"));
    EnvironmentConfig config =
        new EnvironmentConfig()
            .setEnvIsReadonly(true)
            .setLogCacheShared(false)
            .setGcEnabled(false)
            .setManagementEnabled(false);
    DataReader reader = new FileDataReader(path.toFile());
    LogConfig log = LogConfig.create(reader, new XodusReadOnlyWriter(reader));
    try {
      return new Opened(Environments.newInstance(log, config));
    } catch (ExodusException e) {
      throw failed(e);
    }
  }

  private static IOException failed(ExodusException e) {
    return new IOException("Xodus: " + e.getMessage(), e);
  }

  /** An environment, as of the moment when it was opened. */
  private static final class Opened implements ImportFormat.Opened {
    private final Environment environment;
    private final Transaction txn;
    private final List<ImportSource> sources;

    Opened(Environment environment) {
      this.environment = environment;
      this.txn = environment.beginReadonlyTransaction();
      this.sources =
          environment.getAllStoreNames(txn).stream()
              .sorted()
              .<ImportSource>map(this::source)
              .toList();
    }

    private ImportSource source(String name) {
      Store store = environment.openStore(name, StoreConfig.USE_EXISTING, txn);
      return new Entries(name, store, txn);
    }

    @Override
    public List<ImportSource> sources() {
      return sources;
    }

    @Override
    public void close() {
      txn.abort();
      environment.close();
    }
  }

  /** A store of an environment. */
  private record Entries(String keyspace, Store store, Transaction txn) implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public long count() {
      return store.count(txn);
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) throws IOException {
      try (Cursor cursor = store.openCursor(txn)) {
        while (cursor.getNext()) {
          receiver.put(copy(cursor.getKey()), copy(cursor.getValue()));
        }
      } catch (ExodusException e) {
        throw failed(e);
      }
    }

    private static byte[] copy(ByteIterable bytes) {
      return Arrays.copyOf(bytes.getBytesUnsafe(), bytes.getLength());
    }
  }
}
