package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.commit.KeyCommits;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A write conflicts with an earlier snapshot even if it leaves the row's values as they were.
class RowVersionsTest {
  private static final List<String> REWRITES =
      List.of(
          "UPDATE t SET n = n WHERE id = 1",
          "UPDATE t SET n = n + 1 WHERE id = 1; UPDATE t SET n = n - 1 WHERE id = 1",
          "DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (1, 0)",
          "BEGIN; DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (1, 0); COMMIT",
          "BEGIN; UPDATE t SET n = n WHERE id = 1; UPDATE t SET n = n WHERE id > 2; COMMIT");

  private static final List<String> CLAIMS =
      List.of(
          "UPDATE t SET n = 5 WHERE id = 1",
          "DELETE FROM t WHERE id = 1",
          "SELECT n FROM t WHERE id = 1 FOR SHARE");

  private static void create(Session session, String definition) {
    run(session, "CREATE TABLE t " + definition);
    run(session, "INSERT INTO t SELECT g, 0 FROM generate_series(1, 200) g");
  }

  private static void begin(Session session) {
    run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    run(session, "SELECT 1");
  }

  private static void runAll(Session session, String script) {
    Stream.of(script.split(";")).forEach(sql -> run(session, sql));
  }

  private static String failure(Session session, String sql) {
    String code = assertThrows(SqlException.class, () -> run(session, sql), sql).code();
    session.rollback();
    return code;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(id int PRIMARY KEY, n int)",
        "(id int, n int) WITH (engine = lsm)",
        "(id int, n int) WITH (engine = columnar)",
        "(id int PRIMARY KEY, n int) DISTRIBUTE BY (id)"
      })
  void a_rewritten_row_conflicts_and_its_neighbor_does_not(String definition) {
    Tuning tuning = new Tuning(Map.of(Threshold.STAGED_BYTES, 8 << 10), Set.of());
    try (TestShards shards = new TestShards(2, Varve::inMemory, tuning)) {
      shards.move(0, HashSlots.COUNT - 1, 1);
      Session writer = shards.session();
      Session reader = shards.session();
      create(writer, definition);
      for (String rewrite : REWRITES) {
        for (String claim : CLAIMS) {
          begin(reader);
          runAll(writer, rewrite);
          run(reader, "UPDATE t SET n = 5 WHERE id = 2");
          assertEquals("40001", failure(reader, claim), rewrite);
          begin(reader);
          run(reader, claim);
          reader.rollback();
        }
      }
      assertTrue(tuning.marks.wasHit(Threshold.STAGED_BYTES));
    }
  }

  @Test
  void only_a_committed_write_of_a_row_that_the_snapshot_has_conflicts() {
    try (Database database = Database.inMemory()) {
      Session writer = database.session();
      Session reader = database.session();
      create(writer, "(id int PRIMARY KEY, n int)");
      begin(reader);
      runAll(writer, "BEGIN; UPDATE t SET n = n; ROLLBACK");
      runAll(writer, "BEGIN; SELECT * FROM t FOR UPDATE; UPDATE t SET n = n WHERE id = 1; COMMIT");
      runAll(writer, "INSERT INTO t VALUES (0, 0); DELETE FROM t WHERE id = 0");
      run(reader, "INSERT INTO t VALUES (0, 0)");
      run(reader, "UPDATE t SET n = 1 WHERE id <> 1");
      run(reader, "SELECT n FROM t WHERE id = 1 FOR KEY SHARE");
      assertEquals("23505", failure(reader, "INSERT INTO t VALUES (1, 0)"));
      begin(reader);
      run(writer, REWRITES.getFirst());
      assertEquals(
          "40001",
          failure(reader, "INSERT INTO t VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = 1"));
    }
  }

  @Test
  void a_transaction_that_was_prepared_before_a_restart_conflicts() {
    try (TestShards shards = new TestShards(1)) {
      create(shards.session(), "(id int PRIMARY KEY, n int)");
      runAll(shards.session(), "BEGIN; UPDATE t SET n = n; PREPARE TRANSACTION 'p'");
      shards.elect(0);
      Session reader = shards.session();
      begin(reader);
      run(shards.session(), "COMMIT PREPARED 'p'");
      assertEquals("40001", failure(reader, CLAIMS.getFirst()));
    }
  }

  @Test
  void a_write_of_equal_values_conflicts_after_any_number_of_others() {
    for (String engine : List.of("btree", "lsm", "rbtree", "columnar")) {
      try (Database database =
          Database.owning(
              Varve.builder(Path.of("/db"))
                  .fileSystem(new MemoryFileSystem())
                  .options(StoreOptions.defaults().with("memory", "16MiB"))
                  .open())) {
        Session writer = database.session();
        Session reader = database.session();
        create(writer, "(id int, n int) WITH (engine = " + engine + ")");
        begin(reader);
        run(writer, REWRITES.getFirst());
        for (int i = 0; i < 12; i++) {
          run(writer, "UPDATE t SET n = n + 1 WHERE id > 2");
        }
        assertEquals("40001", failure(reader, CLAIMS.getFirst()), engine);
      }
    }
  }

  @Test
  void the_bound_of_a_key_is_never_too_low() {
    KeyCommits keys = new KeyCommits(64);
    int[] last = new int[500];
    Random random = new Random(1);
    for (int commit = 1; commit < 20_000; commit++) {
      int id = random.nextInt(last.length);
      byte[] key = Keys.start(new Space(1, TableEngine.DEFAULT)).writeInt(id).toByteArray();
      assertTrue(keys.mayFollow(key, last[id] - 1));
      keys.note(Keys.hash(0, key), commit);
      assertFalse(keys.mayFollow(key, commit));
      last[id] = commit;
    }
  }
}
