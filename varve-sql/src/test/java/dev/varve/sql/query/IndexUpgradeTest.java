package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Opens indexes that release 0.3.0 built with rules that have been corrected since.
final class IndexUpgradeTest {
  private static final Path EXPORT =
      Path.of("src/test/resources/dev/varve/sql/ddl/outdated-indexes.varve");
  private final MemoryFileSystem disk = new MemoryFileSystem();

  private StoreBuilder builder() {
    return Varve.builder(Path.of("/store")).fileSystem(disk);
  }

  @BeforeEach
  void load() throws IOException {
    try (Store store = builder().open();
        InputStream in = Files.newInputStream(EXPORT)) {
      store.importFrom(in, EXPORT, ImportMode.INTO_EMPTY, ProgressListener.NONE);
    }
  }

  private static void assertResults(TestDatabase db) {
    assertEquals(
        db.rows("VALUES (1), (2)"), db.rows("SELECT n FROM mark WHERE at > '0/9' ORDER BY at"));
    assertEquals(db.rows("VALUES (1)"), db.rows("SELECT n FROM mark WHERE at = '0/F'"));
    assertEquals(
        db.rows("VALUES (2)"),
        db.rows(
            "SELECT n FROM note JOIN mark USING (at) WHERE note.at = (SELECT max(at) FROM mark)"));
    assertEquals(
        db.rows("VALUES (1)"),
        db.rows("SELECT 1 FROM day WHERE d AT TIME ZONE interval '3 hours' = '2020-02-29 03:00'"));
    db.run("USE other");
    assertEquals(
        db.rows("VALUES (1)"), db.rows("SELECT id FROM tag WHERE id = 1 AND is_red(label)"));
    assertEquals(db.rows("VALUES (1)"), db.rows("SELECT id FROM tag WHERE echo(label) = 'RED'"));
    db.run("USE varve");
  }

  private static String failure(TestDatabase db, String sql) {
    return assertThrows(SqlException.class, () -> db.run(sql)).code();
  }

  @Test
  void a_read_only_store_ignores_them() {
    Database database = Database.owning(builder().readOnly().open());
    try (TestDatabase db = new TestDatabase(database)) {
      assertResults(db);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void they_are_rebuilt_once_and_a_failure_affects_only_its_table() {
    try (TestDatabase db = new TestDatabase(Database.owning(builder().open()))) {
      assertResults(db);
      assertEquals("23505", failure(db, "INSERT INTO mark VALUES ('0/F', 9)"));
      assertEquals("23505", failure(db, "INSERT INTO day TABLE day"));
      assertEquals("23503", failure(db, "DELETE FROM mark"));
      assertEquals("55000", failure(db, "INSERT INTO twice VALUES ('0/A', 3), ('0/B', 4)"));
      assertEquals(
          "55000",
          failure(
              db, "INSERT INTO twice SELECT '0/0'::pg_lsn + g, g FROM generate_series(1, 2000) g"));
      db.run(
          "DELETE FROM twice WHERE n = 1; REINDEX TABLE twice; INSERT INTO twice VALUES ('0/B',"
              + " 3)");
    }
    Database reopened = Database.owning(builder().readOnly().open());
    try (TestDatabase db = new TestDatabase(reopened)) {
      assertEquals(List.of(), reopened.verify().problems());
      db.run("USE other");
      assertTrue(
          db.rows("EXPLAIN SELECT id FROM tag WHERE echo(label) = 'RED'")
              .toString()
              .contains("echoed"));
    }
  }
}
