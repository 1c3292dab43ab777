package dev.varve.foreign;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/// Files of H2's MVStore: a keyspace of each map. How its keys and values were written only the
/// program knows that did it; what does not fit is noticed ([ExactType]).
public final class MvStoreFormat implements ImportFormat {
  /** A map that H2's transactions keep, and with them every database of H2. */
  private static final String OF_TRANSACTIONS = "openTransactions";

  /// Made by [java.util.ServiceLoader].
  public MvStoreFormat() {}

  @Override
  public String name() {
    return "mvstore";
  }

  @Override
  public ImportFormat.Opened open(Path path, @Nullable String types) throws IOException {
    Types written = Types.parse(types);
    StoreFiles.requireNotOpenHere(path, path);
    MVStore store;
    try {
      store = new MVStore.Builder().fileName(path.toString()).readOnly().open();
    } catch (MVStoreException e) {
      if (e.getErrorCode() == DataUtils.ERROR_FILE_LOCKED) {
        throw new StoreLockedException(path, -1, null, e);
      }
      throw failed(e);
    }
    if (store.hasMap(OF_TRANSACTIONS)) {
      store.closeImmediately();
      throw new UsageException(
          path
              + " belongs to an H2 database or transaction store; export its tables with CSVWRITE"
              + " and use varve load");
    }
    try {
      return new Opened(store, written);
    } catch (MVStoreException e) {
      store.closeImmediately();
      throw failed(e);
    }
  }

  private static IOException failed(MVStoreException e) {
    return new IOException("MVStore: " + e.getMessage(), e);
  }

  /** What went wrong, or that the types do not fit when that is why. */
  private static IOException failed(MVStoreException e, String map) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof ExactType.MismatchException) {
        throw new UsageException(
            "the map '"
                + map
                + "' was written with other types; set them with --types, such as --types bytes or"
                + " --types string,bytes, or select other maps with --only",
            e);
      }
    }
    return failed(e);
  }

  /** A file. */
  private record Opened(MVStore store, List<ImportSource> sources) implements ImportFormat.Opened {
    Opened(MVStore store, Types types) {
      this(
          store,
          store.getMapNames().stream()
              .sorted()
              .<ImportSource>map(name -> new Entries(name, store, types, new KeyOrder(false)))
              .toList());
    }

    private static MVMap<Object, Object> open(MVStore store, String name, Types types) {
      return store.openMap(
          name,
          new MVMap.Builder<Object, Object>()
              .keyType(ExactType.of(types.key(), false))
              .valueType(ExactType.of(types.value(), true)));
    }

    @Override
    public void close() {
      store.closeImmediately();
    }
  }

  /** A map. */
  private record Entries(String keyspace, MVStore store, Types types, KeyOrder order)
      implements ImportSource {
    @Override
    public List<String> warnings() {
      return order.warnings();
    }

    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public long count() {
      try {
        return Opened.open(store, keyspace, types).sizeAsLong();
      } catch (MVStoreException e) {
        throw new StoreIoException(
            "the map '" + keyspace + "' cannot be read", failed(e, keyspace));
      }
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) throws IOException {
      String where = "the map '" + keyspace + "'";
      try {
        Cursor<Object, Object> cursor = Opened.open(store, keyspace, types).cursor(null);
        order.restart();
        while (cursor.hasNext()) {
          byte[] key = Encoding.of(cursor.next(), where);
          order.next(key);
          receiver.put(key, Encoding.of(cursor.getValue(), where));
        }
      } catch (MVStoreException e) {
        throw failed(e, keyspace);
      }
    }
  }
}
