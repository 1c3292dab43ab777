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
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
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
      return !waits(reader);
    }
  }

  private static boolean waits(Session reader) {
    try {
      reader.awaitDurable();
      return false;
    } catch (SqlException e) {
      assertEquals(SqlState.IO_ERROR, e.state());
      return true;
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
            "SELECT * FROM t WHERE id BETWEEN 2 AND 9",
            "SELECT * FROM t WHERE id IN (2, 3)",
            "SELECT * FROM t WHERE n > 1",
            "SELECT * FROM other")) {
      assertTrue(mayReveal("DELETE FROM t WHERE id = 1", read), read);
    }
  }

  private static String randomRead(Random random) {
    int low = random.nextInt(40);
    int high = low + random.nextInt(4);
    return pick(
            random,
            "SELECT * FROM r WHERE a BETWEEN $L AND $H",
            "SELECT * FROM r WHERE a IN ($L, $H) ORDER BY a DESC, b DESC",
            "SELECT * FROM r WHERE k BETWEEN $L AND $H ORDER BY a, b",
            "SELECT count(*) FROM r WHERE k = $L",
            "SELECT sum(v) FROM r WHERE k IN ($L, $H)",
            "SELECT max(k) FROM r WHERE k < $H",
            "SELECT DISTINCT k FROM r WHERE k > $L ORDER BY k",
            "SELECT a, b FROM r WHERE v > 30 AND b = $L ORDER BY a",
            "SELECT y.* FROM r x JOIN r y ON y.k = x.b WHERE x.a = $L ORDER BY x.b, y.a, y.b",
            "SELECT EXISTS (SELECT FROM r WHERE k = $L AND v > 20)",
            "UPDATE r SET v = v WHERE k = $L AND v > 20")
        .replace("$L", "" + low)
        .replace("$H", "" + high);
  }

  private static String randomWrite(Random random) {
    return pick(
            random,
            "DELETE FROM r WHERE a = $A",
            "UPDATE r SET v = $B WHERE a = $A",
            "UPDATE r SET k = $B WHERE a = $A",
            "UPDATE r SET a = $B, b = b + 100 WHERE a = $A",
            "INSERT INTO r VALUES ($A, 99, $B, $A)",
            "INSERT INTO r SELECT $A, g, $B, g FROM generate_series(200, 230) g")
        .replace("$A", "" + random.nextInt(40))
        .replace("$B", "" + random.nextInt(40));
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Test
  void ranges_wait_whenever_an_unsynced_commit_changes_their_result() {
    Random random = new Random(1);
    int changed = 0;
    int spared = 0;
    for (int round = 0; round < 24; round++) {
      FailingSync storage = new FailingSync();
      try (Store _ = storage.store();
          Database database = Database.through(storage)) {
        Session admin = database.session();
        run(admin, "CREATE TABLE r (a INT, b INT, k INT, v INT, PRIMARY KEY (a, b))");
        run(admin, "CREATE INDEX ON r (k)");
        run(admin, "CREATE INDEX ON r (b) WHERE v > 30");
        run(
            admin,
            "INSERT INTO r SELECT g / 4, g % 37, g % 41, g % 43 FROM generate_series(0, 159) g");
        run(admin, "CREATE ROLE ann SUPERUSER");
        List<String> reads = Stream.generate(() -> randomRead(random)).limit(30).toList();
        List<String> before = reads.stream().map(read -> outcome(admin, read)).toList();
        storage.failing = true;
        String write = randomWrite(random);
        assertTrue(outcome(admin, write).startsWith("!58030"), write);
        for (int i = 0; i < reads.size(); i++) {
          try (Session reader = PrivilegesTest.as(database, "ann")) {
            run(reader, "BEGIN");
            boolean differs = !outcome(reader, reads.get(i)).equals(before.get(i));
            boolean waits = waits(reader);
            assertTrue(waits || !differs, write + "; " + reads.get(i));
            changed += differs ? 1 : 0;
            spared += waits ? 0 : 1;
          }
        }
      }
    }
    assertTrue(changed > 30 && spared > 300, changed + " changed, " + spared + " spared");
  }
}
