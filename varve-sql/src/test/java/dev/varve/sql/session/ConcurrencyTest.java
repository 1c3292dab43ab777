package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Isolation;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Invariants hold while several threads write.
class ConcurrencyTest {
  private final int rounds = Integer.getInteger("rounds", defaultRounds());

  Database database;
  Session main;

  @BeforeEach
  void start() {
    use(open());
  }

  Database open() {
    return Database.inMemory();
  }

  final void use(Database opened) {
    database = opened;
    main = opened.session();
  }

  int defaultRounds() {
    return 250;
  }

  /// Returns the size of a table whose indexes take several transactions to build.
  int indexedRows() {
    return 20_000;
  }

  /// Runs before and after each concurrent phase.
  void pause() {}

  @AfterEach
  void verify() {
    try (Database last = database) {
      assertEquals(List.of(), last.verify().problems());
    }
  }

  final void parallel(int threads, Isolation level, BiConsumer<Session, Integer> body)
      throws Exception {
    pause();
    try (ExecutorService pool = Executors.newCachedThreadPool()) {
      List<Callable<Object>> tasks =
          IntStream.range(0, threads)
              .mapToObj(id ->
                  Executors.callable(() -> {
                    try (Session session = database.session()) {
                      session.modes(level, false);
                      run(session, "SET lock_timeout = '2 min'");
                      body.accept(session, id);
                    }
                  }))
              .toList();
      for (Future<Object> task : pool.invokeAll(tasks)) {
        task.get();
      }
    }
    pause();
  }

  static void retry(Session session, Runnable transaction) {
    while (true) {
      try {
        session.atomically(transaction);
        return;
      } catch (SqlException e) {
        if (!e.state().code().startsWith("40")) {
          throw e;
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"READ_COMMITTED", "SNAPSHOT", "SERIALIZABLE"})
  @Tag("slow")
  void no_update_is_lost(Isolation level) throws Exception {
    Scripts.check(
        database,
        """
        CREATE TABLE account (id INT PRIMARY KEY, balance INT, touched INT)
        CREATE INDEX ON account (balance)
        CREATE TABLE hits (name TEXT UNIQUE, n INT)
        INSERT INTO account VALUES (0, 0, 0), (1, 0, 0), (2, 0, 0)
        """);
    parallel(
        4,
        level,
        (session, id) -> {
          Random random = new Random(id);
          for (int i = 0; i < rounds; i++) {
            retry(
                session,
                () -> {
                  run(
                      session,
                      "UPDATE account SET balance = balance - 7 WHERE id = ?",
                      random.nextInt(3));
                  run(
                      session,
                      "UPDATE account SET balance = balance + 7 WHERE id = ?",
                      random.nextInt(3));
                  assertEquals("0", run(session, "SELECT sum(balance) FROM account"));
                });
            retry(session, () -> run(session, "UPDATE account SET touched = touched + 1"));
            retry(
                session,
                () ->
                    run(
                        session,
                        "INSERT INTO hits VALUES (?, 1) ON CONFLICT (name) DO UPDATE SET n = hits.n"
                            + " + 1",
                        "k" + random.nextInt(3)));
          }
        });
    assertEquals(
        "0," + 12 * rounds + "," + 4 * rounds,
        run(main, "SELECT sum(balance), sum(touched), (SELECT sum(n) FROM hits) FROM account"));
  }

  @ParameterizedTest
  @EnumSource(names = {"READ_COMMITTED", "SNAPSHOT", "SERIALIZABLE"})
  @Tag("slow")
  void every_snapshot_satisfies_the_constraints(Isolation level) throws Exception {
    Scripts.check(
        database,
        """
        CREATE TABLE p (id INT PRIMARY KEY, u INT UNIQUE)
        CREATE TABLE c (id INT PRIMARY KEY, p INT REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE)
        CREATE TABLE d (id INT UNIQUE, u INT REFERENCES p (u) ON DELETE SET NULL)
        CREATE INDEX ON d (u)
        """);
    List<String> statements =
        List.of(
            "INSERT INTO p VALUES (?, ?)",
            "INSERT INTO p VALUES (?, ?) ON CONFLICT (u) DO UPDATE SET id = excluded.id",
            "INSERT INTO c VALUES (?, ?)",
            "INSERT INTO d VALUES (?, ?)",
            "UPDATE p SET id = ? WHERE id = ?",
            "UPDATE p SET u = ? WHERE id = ?",
            "UPDATE c SET id = ? WHERE id = ?",
            "UPDATE c SET p = ? WHERE id > ?",
            "UPDATE d SET u = ? WHERE id = ?",
            "DELETE FROM p WHERE id = ? AND u > ?",
            "DELETE FROM d WHERE id IN (?, ?)");
    parallel(
        4,
        level,
        (session, id) -> {
          Random random = new Random(id);
          for (int i = 0; i < rounds; i++) {
            session.begin();
            for (int n = random.nextInt(4); n >= 0; n--) {
              String result =
                  outcome(
                      session,
                      statements.get(random.nextInt(statements.size())),
                      random.nextInt(6),
                      random.nextInt(6));
              assertTrue(result.matches("|!(23|40|25P02).*"), result);
              LockSupport.parkNanos(1);
            }
            outcome(session, random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
            assertEquals(List.of(), database.verify().problems());
          }
        });
  }

  @Test
  @Tag("slow")
  void indexes_are_built_while_the_table_is_written() throws Exception {
    run(main, "CREATE TABLE t (id SERIAL PRIMARY KEY, a INT, u UUID DEFAULT gen_random_uuid())");
    main.atomically(() ->
        IntStream.range(0, indexedRows())
            .forEach(i -> run(main, "INSERT INTO t (a) VALUES (?)", i)));
    AtomicBoolean built = new AtomicBoolean();
    parallel(
        3,
        Isolation.READ_COMMITTED,
        (session, id) -> {
          try {
            if (id == 0) {
              run(session, "CREATE INDEX ON t (a DESC)");
              run(session, "CREATE UNIQUE INDEX ON t (u)");
            }
            for (Random random = new Random(id); id > 0 && !built.get(); ) {
              run(session, "INSERT INTO t (a) VALUES (1)");
              run(
                  session,
                  "UPDATE t SET a = a + 1, u = DEFAULT WHERE id = ?",
                  random.nextInt(indexedRows()));
              run(session, "DELETE FROM t WHERE id = ?", random.nextInt(indexedRows()));
            }
          } finally {
            built.set(true);
          }
        });
    assertEquals(3, main.schema().table("t").readableIndexes().size());
  }

  @Test
  void schema_changes_lose_no_concurrent_insert() throws Exception {
    run(main, "CREATE TABLE t (id SERIAL PRIMARY KEY, a INT)");
    List<String> changes =
        List.of(
            "ADD b INT DEFAULT 3",
            "ALTER a TYPE numeric",
            "SET (engine = lsm)",
            "DROP b",
            "ALTER a TYPE int",
            "SET (engine = btree)");
    parallel(
        3,
        Isolation.READ_COMMITTED,
        (session, id) -> {
          for (int i = 0; i < (id == 0 ? 60 : rounds); i++) {
            run(
                session,
                id == 0 ? "ALTER TABLE t " + changes.get(i % 6) : "INSERT INTO t (a) VALUES (1)");
            assertEquals("true", run(session, "SELECT count(a) >= ? FROM t", id == 0 ? 0 : i + 1));
          }
        });
    assertEquals("" + 2 * rounds, run(main, "SELECT sum(a) FROM t"));
  }

  @Test
  void deadlock_aborts_exactly_one_transaction() throws Exception {
    run(main, "CREATE TABLE t (id INT PRIMARY KEY)");
    var bothLocked = new java.util.concurrent.Phaser(2);
    List<String> outcomes = new CopyOnWriteArrayList<>();
    parallel(
        2,
        Isolation.READ_COMMITTED,
        (session, id) -> {
          session.begin();
          run(session, "INSERT INTO t VALUES (?)", id);
          bothLocked.arriveAndAwaitAdvance();
          outcomes.add(outcome(session, "INSERT INTO t VALUES (?)", 1 - id).split(" ", -1)[0]);
        });
    assertEquals(Set.of("", "!40P01"), Set.copyOf(outcomes));
  }
}
