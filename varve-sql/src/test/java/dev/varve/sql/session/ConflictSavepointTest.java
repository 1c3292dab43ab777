package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Frameworks roll back to their savepoint before they report an error. If that failed, the
/// application would never see the conflict, and so not retry.
@ParameterizedClass
@ValueSource(strings = {"", "DISTRIBUTE BY (id)"})
class ConflictSavepointTest {
  @Parameter String layout;

  private void afterConflict(String script) {
    try (TestShards shards = new TestShards(2)) {
      shards.move(0, HashSlots.COUNT - 1, 1);
      Scripts.check(
          shards.coordinator(),
          """
          CREATE TABLE t (id int PRIMARY KEY, n int) %s
          INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)
          BEGIN ISOLATION LEVEL REPEATABLE READ
          UPDATE t SET n = 1 WHERE id = 1
          SAVEPOINT s
          UPDATE t SET n = 1 WHERE id = 2
          b: UPDATE t SET n = 2 WHERE id = 3
          UPDATE t SET n = 1 WHERE id = 3 => !40001
          """
                  .formatted(layout)
              + script);
    }
  }

  @Test
  void a_rollback_to_the_savepoint_keeps_earlier_work_and_the_snapshot() {
    afterConflict(
        """
        ROLLBACK TO s
        SELECT n FROM t ORDER BY id => 1;0;0
        DELETE FROM t WHERE id = 3 => !40001
        ROLLBACK TO s
        COMMIT
        SELECT n FROM t ORDER BY id => 1;0;2
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMMIT", "PREPARE TRANSACTION 'x'"})
  void nothing_commits_without_that_rollback(String end) {
    afterConflict(
        """
        SELECT 1 => !25P02
        SAVEPOINT other => !25P02
        RELEASE s
        %s => !25P02
        SELECT n FROM t ORDER BY id => 0;0;2
        """
            .formatted(end));
  }

  @Test
  void no_savepoint_hides_that_a_shard_has_lost_earlier_work() {
    try (TestShards shards = new TestShards(2)) {
      shards.move(0, HashSlots.COUNT - 1, 1);
      Session session = shards.session();
      Stream.of(
              "CREATE TABLE t (id int) " + layout,
              "CREATE TABLE local (id int)",
              "BEGIN",
              "INSERT INTO t VALUES (1)",
              "INSERT INTO local VALUES (1)",
              "SAVEPOINT s")
          .forEach(sql -> Scripts.run(session, sql));
      shards.elect(1);
      boolean lost = !layout.isEmpty();
      assertEquals(lost, Scripts.outcome(session, "TABLE t").startsWith("!40001"));
      Scripts.run(session, "ROLLBACK TO s");
      assertEquals(lost, Scripts.outcome(session, "COMMIT").startsWith("!40001"));
      assertEquals(lost ? "" : "1;1", Scripts.run(session, "TABLE t UNION ALL TABLE local"));
    }
  }

  @Test
  void a_conflict_of_a_deferred_trigger_ends_the_transaction() {
    afterConflict(
        """
        ROLLBACK TO s
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM t; RETURN NULL; END'
        CREATE TABLE log (n int)
        CREATE CONSTRAINT TRIGGER f AFTER INSERT ON log INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f()
        INSERT INTO log VALUES (1)
        COMMIT => !40001
        SELECT n FROM t ORDER BY id => 0;0;2
        """);
  }

  /// Each transaction adds to random rows, and goes on after a conflict or a deadlock.
  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  @Tag("slow")
  void exactly_the_steps_that_were_not_rolled_back_commit(String level) throws Exception {
    try (TestShards shards = new TestShards(3);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      Session observer = shards.session();
      Scripts.run(observer, "CREATE TABLE t (id int PRIMARY KEY, n int) " + layout);
      Scripts.run(observer, "INSERT INTO t SELECT generate_series(0, 7), 0");
      AtomicIntegerArray expected = new AtomicIntegerArray(8);
      List<Future<?>> workers = new ArrayList<>();
      for (int seed = 0; seed < 3; seed++) {
        Session session = shards.session();
        Random random = new Random(seed);
        Scripts.run(session, "SET lock_timeout = '2min'");
        workers.add(
            threads.submit(
                () -> {
                  for (int i = 0; i < Samples.size(3, 40); i++) {
                    increment(session, level, random).forEach(expected::incrementAndGet);
                  }
                }));
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
      assertEquals(
          expected.toString(),
          "[" + Scripts.run(observer, "SELECT n FROM t ORDER BY id").replace(";", ", ") + "]");
    }
  }

  /// Returns the rows whose increments have committed.
  private static List<Integer> increment(Session session, String level, Random random) {
    List<Integer> kept = new ArrayList<>();
    Scripts.run(session, "BEGIN ISOLATION LEVEL " + level);
    for (int step = 0; step < 3; step++) {
      int low = random.nextInt(4);
      int high = random.nextInt(4, 8);
      Scripts.run(session, "SAVEPOINT s");
      if (succeeds(session, "UPDATE t SET n = n + 1 WHERE id IN (%d, %d)".formatted(low, high))) {
        Collections.addAll(kept, low, high);
      } else {
        Scripts.run(session, "ROLLBACK TO s");
      }
    }
    return succeeds(session, "COMMIT") ? kept : List.of();
  }

  private static boolean succeeds(Session session, String sql) {
    String outcome = Scripts.outcome(session, sql);
    assertTrue(outcome.matches("|!40[0P]01 .*"), outcome);
    return outcome.isEmpty();
  }
}
