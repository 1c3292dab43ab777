package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The fixture of default tables that move to the LSM tree: a store that was killed during the
/// move, and one that was killed after it.
final class MovingStore {
  static final String FILE = "moving.zip.xz";
  static final String DURING = "during";
  static final String AFTER = "after";
  static final int ROWS = 12_000;

  /// The start of the names of the new engine's sorted files.
  static final String NEW_FILES = "ks-1000000.*\\.sst";

  private static final Path STORE = Path.of("/store");

  private MovingStore() {}

  static Keyspace tables(Store store) {
    return store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
  }

  static void write(Release release, Path scratch) throws Exception {
    MemoryFileSystem files = new MemoryFileSystem();
    List<MemoryFileSystem> images = new ArrayList<>();
    var options = Standalone.OPTIONS.withMemory(ByteSize.ofMebibytes(4)).withEngineMoves(false);
    try (Store store = Varve.builder(STORE).fileSystem(files).options(options).open();
        Database database = Database.on(store)) {
      run(
          database,
          """
          CREATE TABLE items (id int PRIMARY KEY, n int, s text);
          CREATE INDEX ON items (n);
          INSERT INTO items SELECT g, g %% 100, repeat('x', 400) FROM generate_series(1, %d) g;
          UPDATE items SET s = repeat('long', 1000) WHERE id = 1\
          """
              .formatted(ROWS));
      store.switchEngine(
          tables(store),
          Storage.options("lsm"),
          _ -> {
            if (images.isEmpty() && hasNewFiles(files)) {
              changeEnds(database);
              images.add(files.kill());
            }
            return true;
          });
      Release.copy(images.getFirst(), STORE, scratch.resolve(DURING));
      Release.copy(files.kill(), STORE, scratch.resolve(AFTER));
    }
    release.pack(FILE, scratch);
  }

  private static boolean hasNewFiles(MemoryFileSystem files) {
    try {
      return files.list(STORE).stream().anyMatch(name -> name.matches(NEW_FILES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Changes a row that the move has copied, and one that it has not.
  private static void changeEnds(Database database) {
    try {
      run(database, "UPDATE items SET n = -1 WHERE id IN (1, " + ROWS + ")");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
