package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A commit that is visible but whose sync failed must not be revealed.
class DurableReadsTest {
  private static final class FailingSync implements Storage {
    private final Store store = Varve.inMemory();
    boolean failing;

    @Override
    public Store store() {
      return store;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      store.write(batch);
      return failing
          ? CompletableFuture.failedFuture(new IOException("sync"))
          : CompletableFuture.completedFuture(null);
    }
  }

  private static boolean mayReveal(String write, String read) {
    FailingSync storage = new FailingSync();
    try (Store _ = storage.store();
        Database database = Database.through(storage)) {
      Session admin = database.session();
      for (String sql :
          List.of(
              "CREATE TABLE t (id INT PRIMARY KEY, n INT UNIQUE, p POINT)",
              "CREATE INDEX ON t USING spatial (p)",
              "CREATE TABLE child (id INT REFERENCES t)",
              "CREATE TABLE other (n INT)",
              "INSERT INTO t VALUES (1, 1, point(1, 1)), (2, 2, point(2, 2)), (3, 3, NULL)",
              "INSERT INTO child VALUES (3)",
              "CREATE ROLE ann",
              "GRANT ALL ON ALL TABLES IN SCHEMA public TO ann")) {
        run(admin, sql);
      }
      storage.failing = true;
      assertTrue(outcome(admin, write).startsWith("!58030"));
      Session reader = PrivilegesTest.as(database, "ann");
      run(reader, "BEGIN");
      outcome(reader, read);
      try {
        reader.awaitDurable();
        return true;
      } catch (SqlException e) {
        assertEquals(SqlState.IO_ERROR, e.state());
        return false;
      }
    }
  }

  @Test
  void every_way_to_see_a_commit_waits_for_its_sync() {
    for (String read :
        List.of(
            "SELECT * FROM t WHERE id = 1",
            "SELECT count(*) FROM t",
            "SELECT max(id) FROM t",
            "SELECT id FROM t WHERE n = 1",
            "SELECT id FROM t WHERE st_within(p, 0, 0, 5, 5)",
            "UPDATE t SET n = 9 WHERE id = 1",
            "INSERT INTO t VALUES (1, 7, NULL)",
            "INSERT INTO t VALUES (7, 1, NULL)",
            "INSERT INTO child VALUES (1)")) {
      assertFalse(mayReveal("DELETE FROM t WHERE id = 1", read), read);
    }
    assertFalse(mayReveal("DELETE FROM child", "DELETE FROM t WHERE id = 3"));
    assertFalse(mayReveal("CREATE TABLE fresh (n INT)", "SELECT * FROM pg_tables"));
    assertFalse(mayReveal("CREATE TABLE fresh (n INT)", "DESCRIBE fresh"));
    assertFalse(
        mayReveal(
            "INSERT INTO t (id) SELECT * FROM generate_series(10, 1000)",
            "SELECT * FROM t WHERE id = 500"));
  }

  @Test
  void other_rows_and_tables_do_not_wait() {
    for (String read :
        List.of(
            "SELECT * FROM t WHERE id = 2",
            "UPDATE t SET p = NULL WHERE id = 2",
            "SELECT * FROM other")) {
      assertTrue(mayReveal("DELETE FROM t WHERE id = 1", read), read);
    }
  }
}
