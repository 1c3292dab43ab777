package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class LockOrderTest {
  @AutoClose private final Database database = Database.inMemory();

  private Session session(String... statements) {
    Session session = database.session();
    run(session, "SET lock_timeout = 0");
    Stream.of(statements).forEach(sql -> run(session, sql));
    return session;
  }

  /// Runs a statement on a new thread, and returns once it waits for a lock.
  private static CompletableFuture<String> blocked(Session session, String sql) {
    CompletableFuture<String> result = new CompletableFuture<>();
    Thread thread = Thread.ofPlatform().start(() -> result.complete(outcome(session, sql)));
    while (!result.isDone() && !isWaiting(thread.getStackTrace())) {
      LockSupport.parkNanos(1_000_000);
    }
    return result;
  }

  private static boolean isWaiting(StackTraceElement[] stack) {
    return stack.length > 0
        && stack[0].getMethodName().startsWith("wait")
        && Arrays.toString(stack).contains("LockWaits.await");
  }

  @Test
  void writers_get_a_row_in_order_of_arrival_even_if_some_give_up() {
    Session holder = session("CREATE TABLE t AS SELECT '' s", "BEGIN", "UPDATE t SET s = '>'");
    List<Session> sessions = Stream.generate(this::session).limit(12).toList();
    List<CompletableFuture<String>> results =
        IntStream.range(0, 12)
            .mapToObj(
                i -> blocked(sessions.get(i), "UPDATE t SET s = s || '" + (char) ('a' + i) + "'"))
            .toList();
    for (int i : List.of(0, 5, 11)) {
      sessions.get(i).cancel();
      assertTrue(results.get(i).join().startsWith("!57014"));
    }
    CompletableFuture<String> late = blocked(session(), "UPDATE t SET s = s || 'z' RETURNING s");
    run(holder, "COMMIT");
    assertEquals(">bcdeghijkz", late.join());
  }

  @Test
  void a_deadlock_through_a_queue_is_detected() {
    Session first =
        session(
            "CREATE TABLE t (id INT PRIMARY KEY, n INT)",
            "INSERT INTO t VALUES (1, 0), (2, 0)",
            "BEGIN",
            "UPDATE t SET n = 1 WHERE id = 1");
    Session second = session("BEGIN", "UPDATE t SET n = 2 WHERE id = 2");
    CompletableFuture<String> between = blocked(session(), "UPDATE t SET n = n + 10 WHERE id = 1");
    CompletableFuture<String> queued =
        blocked(second, "UPDATE t SET n = n + 2 WHERE id = 1 RETURNING n");
    assertTrue(outcome(first, "UPDATE t SET n = 1 WHERE id = 2").startsWith("!40P01"));
    assertEquals("", between.join());
    assertEquals("12", queued.join());
  }

  @Test
  void a_statement_that_runs_again_takes_and_releases_each_session_lock_once() {
    Session holder =
        session(
            "CREATE TABLE t AS SELECT generate_series(1, 3) id, 0 n",
            "ALTER TABLE t ADD PRIMARY KEY (id)",
            "BEGIN",
            "UPDATE t SET id = 4 WHERE id = 3",
            "DELETE FROM t WHERE id = 4");
    Session worker =
        session("SELECT pg_advisory_lock(11), pg_advisory_lock(12), pg_advisory_lock(12)");
    CompletableFuture<String> claimed =
        blocked(
            worker,
            "UPDATE t SET n = 1 WHERE pg_try_advisory_lock(id) RETURNING pg_advisory_unlock(10 +"
                + " id)::int");
    run(holder, "COMMIT");
    assertEquals("1;1", claimed.join());
    run(worker, "SELECT pg_advisory_unlock(1), pg_advisory_unlock(2)");
    assertEquals("12", run(holder, "SELECT objid FROM pg_locks WHERE locktype = 'advisory'"));
  }

  @Test
  void a_statement_that_runs_again_keeps_no_session_lock_that_is_released_later() {
    Session holder =
        session(
            "CREATE TABLE t AS SELECT generate_series(1, 3) id, 0 n",
            "ALTER TABLE t ADD PRIMARY KEY (id)",
            "BEGIN",
            "UPDATE t SET id = 4 WHERE id = 3",
            "DELETE FROM t WHERE id = 4");
    Session worker = session("BEGIN");
    CompletableFuture<String> claimed =
        blocked(worker, "UPDATE t SET n = 1 WHERE pg_try_advisory_lock(id)");
    run(holder, "COMMIT");
    assertEquals("", claimed.join());
    run(worker, "SELECT pg_advisory_unlock(1)");
    assertEquals("2", run(holder, "SELECT objid FROM pg_locks WHERE locktype = 'advisory'"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UPDATE b SET n = 1", "LOCK b"})
  void a_savepoint_keeps_the_earlier_work_of_a_deadlock_victim(String closing) {
    Session victim =
        session(
            "CREATE TABLE a AS SELECT 0 n",
            "CREATE TABLE b AS TABLE a",
            "BEGIN",
            "INSERT INTO a VALUES (7)",
            "SAVEPOINT s",
            "UPDATE a SET n = 1");
    Session survivor = session("BEGIN", "UPDATE b SET n = 2");
    CompletableFuture<String> waiting = blocked(survivor, "UPDATE a SET n = n + 2 RETURNING n");
    assertTrue(outcome(victim, closing).startsWith("!40P01"));
    assertEquals("2", waiting.join());
    run(victim, "ROLLBACK TO s");
    run(victim, "COMMIT");
    assertEquals("2;7", run(survivor, "TABLE a ORDER BY 1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UPDATE b SET n = 1", "LOCK b"})
  void a_routine_can_catch_a_deadlock(String closing) {
    Session victim =
        session(
            "CREATE TABLE a AS SELECT 0 n",
            "CREATE TABLE b AS TABLE a",
            "BEGIN",
            "SAVEPOINT s",
            "UPDATE a SET n = 1");
    CompletableFuture<String> waiting =
        blocked(session("BEGIN", "UPDATE b SET n = 2"), "UPDATE a SET n = n + 2 RETURNING n");
    run(
        victim,
        "DO 'BEGIN "
            + closing
            + "; EXCEPTION WHEN deadlock_detected THEN UPDATE a SET n = n + 4; END'");
    run(victim, "COMMIT");
    assertEquals("7", waiting.join());
  }
}
