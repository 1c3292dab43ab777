package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Locks exclude what they should, and no correct program deadlocks.
class LockStressTest {
  private static final int WORKERS = 4;
  private static final int ROUNDS = 100;

  @AutoClose private final Database database = Database.inMemory();
  private final Session main = database.session();

  private void inParallel(BiConsumer<Session, Integer> work) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(WORKERS)) {
      List<Future<?>> results = new ArrayList<>();
      for (int i = 0; i < WORKERS; i++) {
        int worker = i;
        results.add(
            threads.submit(() -> {
              try (Session session = database.session()) {
                run(session, "SET lock_timeout = '2min'");
                work.accept(session, worker);
              }
            }));
      }
      for (Future<?> result : results) {
        result.get();
      }
    }
  }

  @Test
  void workers_take_each_job_once() throws Exception {
    run(main, "CREATE TABLE jobs (id int PRIMARY KEY, runs int)");
    run(main, "INSERT INTO jobs SELECT n, 0 FROM generate_series(1, 600) n");
    inParallel((session, _) -> {
      String taken;
      do {
        taken =
            run(
                session,
                "UPDATE jobs SET runs = runs + 1 WHERE id IN (SELECT id FROM jobs WHERE runs ="
                    + " 0 ORDER BY id LIMIT 3 FOR UPDATE SKIP LOCKED) RETURNING id");
        assertTrue(taken.split(";", -1).length <= 3, taken);
      } while (!taken.isEmpty());
    });
    assertEquals("1,1", run(main, "SELECT min(runs), max(runs) FROM jobs"));
  }

  /// Half of the workers add to both rows, and the others must never see them differ.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM t WHERE id = 0 FOR NO KEY UPDATE | SELECT * FROM t WHERE id = 0 FOR SHARE",
        "SELECT * FROM t WHERE id = 0 FOR UPDATE | SELECT * FROM t WHERE id = 0 FOR KEY SHARE",
        "LOCK t IN SHARE ROW EXCLUSIVE MODE | LOCK t IN SHARE MODE",
        "LOCK t | LOCK t IN ACCESS SHARE MODE",
        "SELECT pg_advisory_xact_lock(1) | SELECT pg_advisory_xact_lock_shared(1)"
      })
  void an_exclusive_lock_excludes_writers_and_sharers(String exclusive, String shared)
      throws Exception {
    run(main, "CREATE TABLE t (id int PRIMARY KEY, n int)");
    run(main, "INSERT INTO t VALUES (0, 0), (1, 0), (2, 0)");
    inParallel((session, worker) -> {
      for (int round = 0; round < ROUNDS; round++) {
        session.begin();
        run(session, worker % 2 == 0 ? exclusive : shared);
        String seen = run(session, "SELECT n FROM t WHERE id = 1");
        assertEquals(seen, run(session, "SELECT n FROM t WHERE id = 2"));
        if (worker % 2 == 0) {
          run(session, "UPDATE t SET n = ? WHERE id > 0", Integer.parseInt(seen) + 1);
        }
        session.commit();
      }
    });
    assertEquals("" + ROUNDS * WORKERS / 2, run(main, "SELECT max(n) FROM t"));
  }

  @Test
  void closing_a_session_releases_its_advisory_locks() {
    try (Session other = database.session()) {
      run(other, "SELECT pg_advisory_lock(1)");
      assertEquals("false", run(main, "SELECT pg_try_advisory_lock(1)"));
    }
    assertEquals("true", run(main, "SELECT pg_try_advisory_lock(1)"));
    assertTrue(
        outcome(main, "SELECT count(pg_advisory_lock(n)) FROM generate_series(1, 10001) n")
            .startsWith("!54000"));
  }

  @Test
  void locking_needs_the_privilege_to_change_what_it_locks() {
    for (String sql :
        List.of(
            "CREATE TABLE mine (n int)",
            "CREATE TABLE shown (n int)",
            "CREATE VIEW v AS SELECT * FROM shown",
            "CREATE ROLE ann",
            "GRANT SELECT, UPDATE ON mine TO ann",
            "GRANT SELECT ON shown, v TO ann")) {
      run(main, sql);
    }
    Session ann = PrivilegesTest.as(database, "ann");
    ann.begin();
    run(ann, "SELECT * FROM mine, shown FOR UPDATE OF mine");
    run(ann, "LOCK mine");
    run(ann, "LOCK v IN ACCESS SHARE MODE");
    for (String sql :
        List.of(
            "SELECT * FROM mine, shown FOR KEY SHARE",
            "SELECT (SELECT n FROM v FOR SHARE)",
            "WITH w AS (SELECT * FROM shown FOR UPDATE) UPDATE mine SET n = 1 FROM w",
            "DECLARE c CURSOR FOR SELECT * FROM shown FOR UPDATE",
            "LOCK shown IN SHARE MODE",
            "LOCK v")) {
      assertTrue(outcome(ann, sql).startsWith("!42501"), sql);
    }
  }
}
