package dev.varve.foreign;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.mapdb.DB;
import org.mapdb.DBException;
import org.mapdb.DBMaker;
import org.mapdb.MapExtra;

/// Files of MapDB: a keyspace of each tree map and hash map, read by the serializers that its
/// catalog names.
public final class MapDbFormat implements ImportFormat {
  /// Made by [java.util.ServiceLoader].
  public MapDbFormat() {}

  @Override
  public String name() {
    return "mapdb";
  }

  @Override
  public ImportFormat.Opened open(Path path, @Nullable String types) throws IOException {
    Types.requireNone(types, "MapDB");
    StoreFiles.requireFree(path, path);
    requireWhole(path);
    try {
      DB db = DBMaker.fileDB(path.toFile()).fileChannelEnable().readOnly().make();
      try {
        return new Opened(db, new MapDbExpiry(path));
      } catch (RuntimeException e) {
        db.close();
        throw e;
      }
    } catch (DBException e) {
      throw failed(e);
    }
  }

  /** What its log holds gets into the file when MapDB opens it to write. */
  private static void requireWhole(Path path) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory == null) {
      return;
    }
    try (DirectoryStream<Path> logs =
        Files.newDirectoryStream(
            directory, file -> file.getFileName().toString().startsWith(logName(path)))) {
      if (logs.iterator().hasNext()) {
        throw new IOException(
            "its write-ahead log has not been applied; open and close the file with MapDB first");
      }
    }
  }

  private static String logName(Path path) {
    return path.getFileName() + ".wal.";
  }

  private static IOException failed(DBException e) {
    return new IOException("MapDB: " + e.getMessage(), e);
  }

  /** A file. */
  private static final class Opened implements ImportFormat.Opened {
    private final DB db;
    private final List<ImportSource> sources = new ArrayList<>();
    private final MapDbExpiry expiry;

    Opened(DB db, MapDbExpiry expiry) {
      this.db = db;
      this.expiry = expiry;
      Map<String, String> catalog = db.nameCatalogLoad();
      for (String name : db.getAllNames()) {
        String type = catalog.get(name + "#type");
        if ("TreeMap".equals(type) || "HashMap".equals(type)) {
          sources.add(new Entries(name, db, catalog, new KeyOrder(false), expiry));
        } else {
          // An import of everything then fails before it has copied anything.
          sources.addFirst(new Unsupported(name, String.valueOf(type)));
        }
      }
    }

    @Override
    public List<ImportSource> sources() {
      return sources;
    }

    @Override
    public void close() {
      db.close();
      expiry.close();
    }
  }

  /// A collection that is not a map.
  private record Unsupported(String keyspace, String type) implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public long count() {
      return -1;
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) {
      throw new UsageException(
          "the collection '"
              + keyspace
              + "' is of type "
              + type
              + ", but only tree maps and hash maps can be imported; select the maps with --only");
    }
  }

  /** A map. */
  private record Entries(
      String keyspace, DB db, Map<String, String> catalog, KeyOrder order, MapDbExpiry expiry)
      implements ImportSource {
    /// The catalog omits custom serializers, and MapDB would silently use its default instead.
    private MapExtra<?, ?> map() {
      if (!catalog.containsKey(keyspace + "#keySerializer")
          || !catalog.containsKey(keyspace + "#valueSerializer")) {
        throw new UsageException(
            "the map '"
                + keyspace
                + "' uses a custom or wrapped serializer that the file does not record; select"
                + " other maps with --only, or convert it in your own program");
      }
      return expires() ? expiry.withoutExpired(keyspace) : db.get(keyspace);
    }

    @Override
    public long count() {
      try {
        return map().sizeLong();
      } catch (DBException e) {
        throw new StoreIoException("the map '" + keyspace + "' cannot be read", failed(e));
      }
    }

    @Override
    public List<String> warnings() {
      if ("TreeMap".equals(catalog.get(keyspace + "#type"))) {
        return order.warnings();
      }
      if (!expires()) {
        return List.of();
      }
      MapExtra<?, ?> stored = db.get(keyspace);
      return List.of(
          "expiry is dropped: expired entries are left out ("
              + (stored.sizeLong() - count())
              + "), and the others no longer expire");
    }

    private boolean expires() {
      return Stream.of("Create", "Update", "Get")
          .anyMatch(event ->
              !catalog.getOrDefault(keyspace + "#expire" + event + "TTL", "0").equals("0"));
    }

    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) throws IOException {
      order.restart();
      String where = "the map '" + keyspace + "'";
      try {
        for (Map.Entry<?, ?> each : map().entrySet()) {
          byte[] key = Encoding.of(each.getKey(), where);
          order.next(key);
          receiver.put(key, Encoding.of(each.getValue(), where));
        }
      } catch (DBException e) {
        throw failed(e);
      }
    }
  }
}
