package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// At `READ COMMITTED`, a statement tests a changed row again and keeps its snapshot for all else.
final class RecheckTest {
  /// Each has another transaction's change, the statement that waits for it, and its sorted rows.
  /// The other transaction also inserts row 0, which only a new snapshot would show.
  private static final String CASES =
      """
      UPDATE t SET n = 5 WHERE id = 2 | UPDATE t SET n = n + 1 RETURNING n | 2;2;6
      UPDATE t SET n = 5 WHERE id = 2 | UPDATE t SET n = n + 1 WHERE id = 2 RETURNING old.n + new.n | 11
      UPDATE t SET n = 5 WHERE id = 2 | UPDATE t SET n = 0 WHERE n = 1 RETURNING id | 1;3
      UPDATE t SET n = 5 WHERE id = 2 | DELETE FROM t RETURNING n | 1;1;5
      DELETE FROM t WHERE id = 2 | UPDATE t SET n = nextval('s') RETURNING id | 1;3
      UPDATE t SET n = 5 WHERE id = 2 | UPDATE t SET n = n + 0 * nextval('s') RETURNING n | 1;1;5
      UPDATE t SET n = 2 WHERE id = 2 | UPDATE t SET n = 9 FROM u WHERE u.k = t.n RETURNING id | 1;3
      UPDATE t SET n = 2 WHERE id = 2 | UPDATE t SET n = n + k FROM u WHERE k = id RETURNING n | 2;4;4
      UPDATE t SET n = 2 WHERE id = 2 | DELETE FROM t WHERE id IN (SELECT k FROM u) RETURNING n | 1;1;2
      UPDATE t SET n = 3 * id - 1 | DELETE FROM t WHERE id > 0 AND n IN (SELECT k FROM u) RETURNING n | 2
      UPDATE t SET n = id | UPDATE v SET n = twice RETURNING n | 2;4
      UPDATE t SET n = id | SELECT twice FROM v FOR UPDATE | 2;4
      UPDATE t SET n = id | SELECT id FROM (SELECT * FROM t FOR SHARE) x WHERE n = 1 | 1
      UPDATE t SET n = 5 WHERE id = 1 | SELECT id FROM t WHERE n = 1 ORDER BY id LIMIT 1 FOR UPDATE | 2
      UPDATE t SET n = id | SELECT coalesce(k, 9) FROM t LEFT JOIN u ON k = n FOR UPDATE OF t | 1;9;9
      UPDATE t SET n = id | SELECT a.n + b.n FROM t a JOIN t b USING (id) FOR UPDATE | 2;4;6
      UPDATE t SET n = id | WITH w AS (UPDATE t SET n = n * 2 RETURNING n) SELECT sum(n) FROM w | 12
      DELETE FROM t WHERE id = 2 | MERGE INTO t USING u ON k = id WHEN MATCHED THEN DELETE \
      WHEN NOT MATCHED AND k > 0 THEN INSERT VALUES (k, 7) RETURNING n | 1;1;7
      UPDATE t SET n = id | MERGE INTO t USING u ON k = id WHEN MATCHED AND n = 1 THEN DELETE \
      WHEN MATCHED THEN UPDATE SET n = n + 3 RETURNING n | 1;5;6
      UPDATE t SET n = 5 WHERE id = 2; DELETE FROM t WHERE id = 3 | MERGE INTO t USING (VALUES (2)) x (k) \
      ON k = id AND n = 1 WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (8, 8) \
      WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = n + 1 RETURNING n | 2;6;8
      """;

  private static void runAll(Session session, String script) {
    Stream.of(script.split(";")).forEach(sql -> run(session, sql));
  }

  private static String sorted(CompletableFuture<String> result) {
    return Stream.of(result.join().split(";")).sorted().collect(Collectors.joining(";"));
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "(id int PRIMARY KEY, n int)",
        "(id int, n int) WITH (engine = lsm)",
        "(id int, n int) WITH (engine = columnar)",
        "(id int PRIMARY KEY, n int) DISTRIBUTE BY (id)",
        "(id int, n int) PARTITION BY RANGE (id); CREATE TABLE p (n int, id int); ALTER TABLE t"
            + " ATTACH PARTITION p DEFAULT"
      })
  void only_the_changed_row_is_read_again(String definition) {
    try (TestShards shards = new TestShards(2)) {
      shards.move(0, HashSlots.COUNT - 1, 1);
      Session other = shards.session();
      Session waiter = shards.session();
      runAll(other, "CREATE TABLE t " + definition);
      runAll(other, "CREATE SEQUENCE s; CREATE TABLE u AS SELECT generate_series(0, 3) k");
      run(other, "CREATE VIEW v AS SELECT id, n, 2 * n AS twice FROM t WHERE n < 3");
      assertAll(
          CASES
              .lines()
              .map(
                  line ->
                      () -> {
                        String[] parts = line.split(" \\| ", -1);
                        runAll(other, "DELETE FROM t; INSERT INTO t VALUES (1, 1), (2, 1), (3, 1)");
                        runAll(other, "BEGIN; " + parts[0] + "; INSERT INTO t VALUES (0, 1)");
                        CompletableFuture<String> result = Waiting.start(other, waiter, parts[1]);
                        run(other, "COMMIT");
                        assertEquals(parts[2], sorted(result), line);
                      }));
      assertTrue(shards.rows(0) + shards.rows(1) > 0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "UPDATE t SET id = 9 WHERE id = 1 | UPDATE t SET n = 2 RETURNING id | 2;9",
        "UPDATE t SET id = 3 - id, n = id | UPDATE t SET n = 7 WHERE n = 1 RETURNING id | 2",
        "UPDATE t SET n = 0 WHERE id = 1 | DELETE FROM t WHERE ctid = (SELECT ctid FROM t WHERE n >"
            + " 0 LIMIT 1) RETURNING id | 2",
        "INSERT INTO t VALUES (3, 3), (4, 4) | INSERT INTO t SELECT max(id) + 1, 0 FROM t ON"
            + " CONFLICT (id) DO UPDATE SET n = t.n + 1 RETURNING n | 4"
      })
  void a_row_keeps_its_identity(String change, String statement, String expected) {
    try (Database database = Database.inMemory()) {
      Session other = database.session();
      runAll(
          other,
          "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2); BEGIN; "
              + change);
      CompletableFuture<String> result = Waiting.start(other, database.session(), statement);
      run(other, "COMMIT");
      assertEquals(expected, sorted(result));
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 20000, 3", "DISTRIBUTE BY (d), 200, 33"})
  @Tag("slow")
  void a_statement_ends_beside_a_client_that_keeps_changing_keys(
      String distribution, int rows, int runsMax) {
    try (TestShards database = new TestShards(2)) {
      database.move(0, HashSlots.COUNT - 1, 1);
      Session session = database.session();
      run(session, "CREATE SEQUENCE runs");
      run(
          session,
          "CREATE TABLE t (id int, n int, d int DEFAULT 1, PRIMARY KEY (id, d))" + distribution);
      run(session, "INSERT INTO t SELECT generate_series(1, " + rows + "), 0");
      AtomicBoolean done = new AtomicBoolean();
      Semaphore started = new Semaphore(0);
      CompletableFuture<Void> client =
          CompletableFuture.runAsync(
              () -> {
                try (Session mover = database.session()) {
                  run(mover, "SET lock_timeout = 0");
                  for (int id = rows; !done.get(); id++) {
                    run(mover, "UPDATE t SET id = id + 1 WHERE id = " + id);
                    started.release();
                  }
                } finally {
                  started.release();
                }
              });
      started.acquireUninterruptibly();
      try {
        run(session, "SET statement_timeout = '60s'");
        run(session, "UPDATE t SET n = n + 1 + CASE id WHEN 1 THEN 0 * nextval('runs') ELSE 0 END");
      } finally {
        done.set(true);
        client.join();
      }
      assertEquals("" + rows, run(session, "SELECT count(*) FROM t WHERE n = 1"));
      assertTrue(Integer.parseInt(run(session, "SELECT currval('runs')")) <= runsMax);
    }
  }
}
