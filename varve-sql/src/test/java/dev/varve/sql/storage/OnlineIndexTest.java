package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Session;
import dev.varve.sql.storage.shard.TestShards;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An index that is built or dropped online stays right whatever its writers know of it.
final class OnlineIndexTest {
  private final TestShards node = new TestShards(1);
  private final Session main =
      session(
          "CREATE TABLE t (id int PRIMARY KEY, n int)",
          "INSERT INTO t SELECT g, g FROM generate_series(1, 100) g");

  private Session session(String... statements) {
    Session session = node.session();
    Stream.of(statements).forEach(sql -> run(session, sql));
    return session;
  }

  @AfterEach
  void verify() {
    try (node) {
      assertEquals(100, node.rows(0));
    }
  }

  @Test
  void a_statement_from_before_the_build_changes_a_row_that_a_later_one_has_written() {
    Session holder = session("BEGIN", "UPDATE t SET n = 0 WHERE id = 1");
    CompletableFuture<String> early = Waiting.start(main, session(), "UPDATE t SET n = -n");
    CompletableFuture<String> build =
        Waiting.start(main, session(), "CREATE UNIQUE INDEX CONCURRENTLY ON t (n)");
    run(main, "UPDATE t SET n = 500 WHERE id = 50");
    run(holder, "COMMIT");
    assertEquals("", early.join() + build.join());
    run(main, "UPDATE t SET n = 500 WHERE id = 51");
  }

  @Test
  void a_build_that_gives_up_leaves_no_index() {
    Session holder = session("BEGIN", "UPDATE t SET n = 0 WHERE id = 1");
    assertTrue(
        outcome(session("SET lock_timeout = 20"), "CREATE INDEX CONCURRENTLY i ON t (n)")
            .startsWith("!55P03"));
    run(holder, "UPDATE t SET n = 0 WHERE id = 2");
    run(holder, "COMMIT");
    assertTrue(outcome(main, "CREATE UNIQUE INDEX CONCURRENTLY i ON t (n)").startsWith("!23505"));
    run(main, "CREATE INDEX i ON t (n)");
  }

  @Test
  void a_row_lock_from_before_an_index_does_not_allow_a_write_without_it() {
    Session locker =
        session("BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT FROM t WHERE id = 1 FOR UPDATE");
    session("BEGIN", "CREATE INDEX ON t (n)", "COMMIT");
    assertTrue(outcome(locker, "UPDATE t SET n = 0 WHERE id = 1").startsWith("!40001"));
  }

  @Test
  void a_prepared_transaction_outlasts_an_index_whose_drop_was_interrupted() {
    run(main, "CREATE UNIQUE INDEX i ON t (n)");
    Session writer = session("BEGIN", "UPDATE t SET n = 0 WHERE id = 1");
    Session dropper = session();
    CompletableFuture<String> drop = Waiting.start(main, dropper, "DROP INDEX CONCURRENTLY i");
    run(writer, "PREPARE TRANSACTION 'p'");
    dropper.cancel();
    assertTrue(drop.join().startsWith("!57014"));
    node.elect(0);
    session("COMMIT PREPARED 'p'", "DROP INDEX CONCURRENTLY i");
  }

  @Test
  @Tag("slow")
  void indexes_come_and_go_beside_writers() {
    AtomicBoolean done = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      run(main, "CREATE SEQUENCE s START 1000");
      List<CompletableFuture<Void>> writers =
          IntStream.range(0, 3)
              .mapToObj(
                  seed -> CompletableFuture.runAsync(() -> write(new Random(seed), done), threads))
              .toList();
      try {
        for (int round = 0; round < 25; round++) {
          for (String sql :
              List.of(
                  "CREATE UNIQUE INDEX CONCURRENTLY i ON t (n)",
                  "REINDEX TABLE CONCURRENTLY t",
                  "DROP INDEX CONCURRENTLY i")) {
            run(main, sql);
            assertEquals(100, node.rows(0));
          }
        }
      } finally {
        done.set(true);
      }
      writers.forEach(CompletableFuture::join);
    }
  }

  private void write(Random random, AtomicBoolean done) {
    try (Session session = session()) {
      while (!done.get()) {
        run(session, "BEGIN");
        for (int id = random.nextInt(60); id <= 100; id += 5 + random.nextInt(60)) {
          run(session, "UPDATE t SET n = nextval('s') WHERE id BETWEEN " + id + " AND " + (id + 4));
        }
        run(session, random.nextInt(4) == 0 ? "ROLLBACK" : "COMMIT");
      }
    }
  }

  @Test
  void a_drop_that_an_event_trigger_rejects_leaves_the_index_in_force() {
    run(main, "CREATE UNIQUE INDEX i ON t (n)");
    run(
        main,
        "CREATE FUNCTION veto() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no';"
            + " END$$");
    run(main, "CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION veto()");
    assertTrue(outcome(main, "DROP INDEX CONCURRENTLY i").startsWith("!P0001"));
    assertTrue(outcome(main, "UPDATE t SET n = 2 WHERE id = 1").startsWith("!23505"));
  }
}
