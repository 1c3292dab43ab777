package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Session;
import dev.varve.sql.storage.shard.TestShards;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Waits that end as they do in PostgreSQL.
final class LockOrderTest {
  private final TestShards node = new TestShards(1);
  private final Session main =
      session(
          "CREATE TABLE a (id int PRIMARY KEY)",
          "CREATE TABLE b (id int REFERENCES a)",
          "CREATE TABLE c (id int)",
          "INSERT INTO a VALUES (1)");

  private Session session(String... statements) {
    Session session = node.session();
    Stream.of(statements).forEach(sql -> run(session, sql));
    return session;
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE INDEX ON c (id), true",
    "CREATE INDEX ON c (id), false",
    "ALTER TABLE c ADD n int, true",
    "ALTER TABLE c ADD n int, false"
  })
  void a_writer_passes_a_queued_schema_change_that_waits_for_it(String change, boolean queuesLast) {
    Session first = session("BEGIN", "SELECT FROM a FOR UPDATE");
    Session second = session("BEGIN", "INSERT INTO c VALUES (1)");
    CompletableFuture<String> migration = Waiting.start(main, session(), change);
    Supplier<CompletableFuture<String>> write =
        () -> Waiting.start(main, first, "INSERT INTO c VALUES (2)");
    CompletableFuture<String> early = queuesLast ? null : write.get();
    CompletableFuture<String> blocked = Waiting.start(main, second, "DELETE FROM a");
    assertEquals("", (queuesLast ? write.get() : early).join());
    run(first, "COMMIT");
    assertEquals("", blocked.join());
    run(second, "COMMIT");
    assertEquals("", migration.join());
    assertEquals("2", run(main, "SELECT count(*) FROM c WHERE id > 0"));
  }

  @Test
  void a_parent_deleted_after_the_snapshot_is_a_conflict() {
    Session child = session("BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE a");
    run(main, "DELETE FROM a");
    assertTrue(outcome(child, "INSERT INTO b VALUES (1)").startsWith("!40001"));
  }
}
