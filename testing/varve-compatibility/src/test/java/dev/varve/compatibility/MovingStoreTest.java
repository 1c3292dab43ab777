package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens each release's stores from during and after a move between engines.
final class MovingStoreTest {
  static List<Release> releases() throws IOException {
    return Release.with(MovingStore.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void tables_are_whole_and_an_interrupted_move_can_be_repeated(
      Release release, @TempDir Path directory) throws Exception {
    release.unpack(MovingStore.FILE, directory);
    try (Store store = Varve.builder(directory.resolve(MovingStore.DURING)).mustExist().open()) {
      assertWhole(store, EngineKind.BTREE);
      store.switchEngine(MovingStore.tables(store), Storage.options("lsm"), ProgressListener.NONE);
    }
    for (String name : List.of(MovingStore.DURING, MovingStore.AFTER)) {
      try (Store store = Varve.builder(directory.resolve(name)).mustExist().open()) {
        assertWhole(store, EngineKind.LSM);
      }
    }
  }

  private static void assertWhole(Store store, EngineKind engine) throws SQLException {
    assertEquals(engine, MovingStore.tables(store).options().engine());
    assertEquals(List.of(), Standalone.verify(store));
    try (Database database = Database.on(store)) {
      assertEquals(
          List.of(MovingStore.ROWS + "|" + (400L * MovingStore.ROWS + 3600)),
          run(database, "SELECT count(*), sum(length(s)) FROM items"));
      assertEquals(
          List.of("1", "" + MovingStore.ROWS),
          run(database, "SELECT id FROM items WHERE n = -1 ORDER BY id"));
    }
  }
}
