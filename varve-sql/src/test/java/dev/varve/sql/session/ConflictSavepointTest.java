package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import java.util.stream.Stream;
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
}
