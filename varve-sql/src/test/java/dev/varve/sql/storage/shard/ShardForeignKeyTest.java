package dev.varve.sql.storage.shard;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Isolation;
import dev.varve.sql.script.Choices;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Foreign keys among distributed, reference and ordinary tables must act as on one store.
class ShardForeignKeyTest {

  private static final String ACTIONS =
      "ON DELETE {CASCADE|CASCADE|CASCADE|SET NULL|SET DEFAULT|NO ACTION} ON UPDATE"
          + " {CASCADE|CASCADE|CASCADE|CASCADE|SET NULL|NO ACTION} {||DEFERRABLE INITIALLY"
          + " DEFERRED}";
  private static final List<String> TABLES = List.of("r", "s", "d", "e", "plain");

  /// The join reads each shard's copy of a reference table.
  private static final String COPIES =
      "SELECT t.*, count(*) FROM everywhere, %s t GROUP BY 1, 2, 3 %s";

  /// `{a|b}` is a random choice, `@` random actions, `#` a small number and `$` a table.
  private static final String SCHEMA =
      """
      CREATE TABLE r (id int PRIMARY KEY, up int DEFAULT 0 {|REFERENCES r @}, k int {|UNIQUE}) DISTRIBUTE BY REPLICATION
      CREATE TABLE s (id int PRIMARY KEY {|REFERENCES r ON DELETE CASCADE ON UPDATE CASCADE}, up int DEFAULT 0 REFERENCES r @, k int) DISTRIBUTE BY REPLICATION
      CREATE TABLE d (id int, up int DEFAULT 0 REFERENCES {r|s} @, k int, PRIMARY KEY (k, id)) DISTRIBUTE BY (k)
      CREATE TABLE e (id int, up int DEFAULT 0 REFERENCES {r|s} @, k int, FOREIGN KEY (k, id) REFERENCES d ON DELETE {CASCADE|SET NULL (id)} ON UPDATE CASCADE) DISTRIBUTE BY (k)
      CREATE TABLE plain (id int, up int DEFAULT 0 REFERENCES {r|s} @, k int)
      CREATE TABLE everywhere (k int) DISTRIBUTE BY (k)
      INSERT INTO everywhere SELECT generate_series(0, 7)
      CREATE FUNCTION same(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN PERFORM count(*) FROM e; RETURN n; END'
      CREATE TABLE log (id int, up int, k int)
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (old.id, new.id, CASE tg_when WHEN ''AFTER'' THEN (SELECT sum(up) FROM $) END); RETURN coalesce(new, old); END'
      CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN IF pg_trigger_depth() < 2 THEN {UPDATE $ SET up = 0 WHERE id = #|DELETE FROM $ WHERE id = 7|INSERT INTO $ VALUES (60, 0, 2) ON CONFLICT DO NOTHING}; END IF; RETURN NULL; END'
      """;

  private static final List<String> CHANGES =
      """
      UPDATE $ SET id = {7 - id|id + 1|id - 1|(id + 1) % 8|same(7 - id)}
      UPDATE {r|s} SET id = {7 - id|id + 1|id - 1|id + 10} WHERE id {=|>|<>} #
      UPDATE $ SET up = {#|NULL|id} WHERE id {=|>} #
      UPDATE r SET k = 7 - k{|, id = 7 - id}
      DELETE FROM $ WHERE {id|same(id)} = #
      INSERT INTO $ VALUES (#, #, #) ON CONFLICT DO NOTHING
      INSERT INTO {r|s} VALUES (#, #, NULL) ON CONFLICT (id) DO UPDATE SET id = excluded.id + 10
      WITH x AS (DELETE FROM r WHERE id = # RETURNING *) INSERT INTO r TABLE x
      WITH x AS (UPDATE {r|s} SET id = 7 - id RETURNING *) INSERT INTO {d|plain} SELECT id + 20, id, id FROM x
      WITH x AS (INSERT INTO r VALUES (3#) RETURNING id) INSERT INTO {s|d} SELECT id, id, # FROM x
      WITH x AS (INSERT INTO r VALUES (40)) INSERT INTO {s|d} VALUES (40, 40, #)
      WITH x AS (INSERT INTO d VALUES (50, 0, 2)) INSERT INTO e VALUES (50, 0, 2)
      WITH x AS (DELETE FROM {d|e|s} WHERE up = 3) DELETE FROM r WHERE id = 3
      CREATE OR REPLACE TRIGGER n# {BEFORE|AFTER} {INSERT|UPDATE|DELETE|INSERT OR UPDATE OR DELETE} ON {r|$} FOR EACH {ROW|STATEMENT} EXECUTE FUNCTION note()
      CREATE OR REPLACE TRIGGER t# AFTER {INSERT|UPDATE|DELETE|INSERT OR UPDATE OR DELETE} ON {r|$} FOR EACH {ROW|STATEMENT} EXECUTE FUNCTION touch()
      {BEGIN|BEGIN|BEGIN ISOLATION LEVEL REPEATABLE READ|BEGIN ISOLATION LEVEL SERIALIZABLE}
      {SAVEPOINT a|ROLLBACK TO a|COMMIT|SET CONSTRAINTS ALL {IMMEDIATE|DEFERRED}}
      WITH x AS ({UPDATE $ SET up = 1|DELETE FROM $} WHERE id = 7 RETURNING *) UPDATE $ SET up = (SELECT count(*) FROM x)
      UPDATE $ t SET up = 2 FROM $ u WHERE t.{id|k} = u.{up|k}
      DELETE FROM $ t USING $ u WHERE t.{id|k} = u.{up|k} AND t.id {= #|> 5}
      INSERT INTO d SELECT id, up, coalesce(k, 0) FROM $ ON CONFLICT (k, id) DO UPDATE SET {up = 0|id = d.id + 100|up = same(1)}
      INSERT INTO $ SELECT id + 200, up, k + 200 FROM $
      MERGE INTO {d|e} t USING $ u ON t.k = u.k AND t.id = u.id WHEN MATCHED AND t.id = # THEN DELETE WHEN MATCHED THEN UPDATE SET up = u.up WHEN NOT MATCHED THEN INSERT VALUES (u.id, u.up, u.k)
      DO 'BEGIN {DELETE FROM $ WHERE id = #|UPDATE $ SET up = 99|INSERT INTO $ VALUES (70, 99, 2)}; EXCEPTION WHEN OTHERS THEN INSERT INTO log VALUES (1); END'
      ALTER TABLE $ {ALTER {id|up} TYPE {bigint|smallint|numeric}|SET (engine = {lsm|btree})|ALTER {up|id} TYPE int USING {up|id|7 - id}|DISTRIBUTE BY {NONE|REPLICATION|(k)|(id)}}
      {TRUNCATE {e|d|s} CASCADE|CREATE INDEX ON $ (up)|ALTER TABLE $ ADD FOREIGN KEY (up) REFERENCES {r|s} @}
      SELECT count(*) FROM (SELECT * FROM $ {|WHERE k = #} FOR {UPDATE|SHARE}) x
      MERGE INTO {r|s} t USING (VALUES (#)) v (n) ON id >= n WHEN MATCHED AND id = n THEN DELETE WHEN MATCHED THEN UPDATE SET id = id - 1
      """
          .lines()
          .toList();

  private static String choose(String template, Random random) {
    String text =
        template
            .replace("@", ACTIONS)
            .replace("#", "{0|1|2|3|4|5|6|7}")
            .replace("$", "{" + String.join("|", TABLES) + "}");
    return Choices.expand(text, random);
  }

  /// A third each have the usual thresholds, stage their changes, or insert in bulk.
  private static TestShards shards(int seed) {
    List<Map<Threshold, Integer>> forced =
        List.of(
            Map.of(),
            Map.of(Threshold.STAGED_BYTES, 1, Threshold.BACKLOG_BYTES, 1),
            Map.of(Threshold.BULK_WRITES, 1, Threshold.RUN_BYTES, 1, Threshold.BATCH_ROWS, 2));
    return new TestShards(
        3, Varve::inMemory, new Tuning(forced.get(seed % forced.size()), Set.of()));
  }

  static IntStream seeds() {
    return IntStream.range(0, Samples.size(6, 120));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void random_changes_leave_the_same_rows_on_every_shard(int seed) {
    Random random = new Random(seed);
    List<String> setup = setup(SCHEMA, random);
    try (TestShards shards = shards(seed);
        Database twin = Database.inMemory()) {
      Session many = shards.session();
      Session one = ToolSession.open(twin);
      setup.forEach(sql -> assertEquals(run(one, sql), run(many, sql)));
      for (int step = 0; step < 30; step++) {
        String sql = change(random);
        // One store rejects a new trigger while a deferred key is violated; shards do not.
        if (!(one.inTransaction() && sql.contains("TRIGGER"))) {
          compare(one, many, sql);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE r SET id = 7 - id",
        "MERGE INTO r USING (VALUES (2)) v (n) ON id >= n WHEN MATCHED AND id = n THEN DELETE WHEN"
            + " MATCHED THEN UPDATE SET id = id - 1",
        "WITH x AS (INSERT INTO d SELECT 50, 0, k FROM everywhere) INSERT INTO e SELECT 50, 0, k"
            + " FROM everywhere"
      })
  void actions_and_checks_keep_their_order(String sql) {
    String schema =
        SCHEMA.replace("{|REF", "{REF").replace("@", "ON DELETE CASCADE ON UPDATE CASCADE");
    try (TestShards shards = new TestShards(3);
        Database twin = Database.inMemory()) {
      Session many = shards.session();
      Session one = ToolSession.open(twin);
      setup(schema, new Random(1)).forEach(each -> assertEquals(run(one, each), run(many, each)));
      assertEquals("", compare(one, many, sql));
    }
  }

  static IntStream races() {
    return IntStream.range(0, Samples.size(1, 40));
  }

  @ParameterizedTest
  @MethodSource("races")
  @Tag("slow")
  void concurrent_changes_leave_equal_copies_and_no_orphan(int seed) {
    try (TestShards shards = shards(seed);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      Session observer = shards.session();
      setup(SCHEMA, new Random(seed)).forEach(sql -> run(observer, sql));
      IntStream.range(0, 3)
          .mapToObj(i ->
              CompletableFuture.runAsync(() -> race(shards, new Random(3L * seed + i)), threads))
          .toList()
          .forEach(CompletableFuture::join);
      for (String table : TABLES) {
        assertEquals("", run(observer, COPIES.formatted(table, "HAVING count(*) % 8 <> 0")), table);
      }
      assertTrue(IntStream.range(0, 3).mapToLong(shards::rows).sum() > 0);
    }
  }

  private static void race(TestShards shards, Random random) {
    try (Session session = shards.session()) {
      run(session, "SET lock_timeout = '2min'");
      for (int step = 0; step < 30; step++) {
        String sql = change(random);
        String outcome = outcome(session, sql);
        assertFalse(outcome.matches("(?s)!(XX|55P03|42704|08).*"), sql + outcome);
        if (outcome.startsWith("!40")) {
          session.rollback();
        }
      }
      outcome(session, "COMMIT");
    }
  }

  private static List<String> setup(String schema, Random random) {
    return Stream.concat(
            choose(schema, random).lines(),
            TABLES.stream()
                .map(table -> "INSERT INTO " + table + " SELECT k, k / 2, k FROM everywhere"))
        .toList();
  }

  private static String change(Random random) {
    return choose(CHANGES.get(random.nextInt(CHANGES.size())), random);
  }

  private static String compare(Session one, Session many, String sql) {
    String expected = outcome(one, sql);
    String actual = outcome(many, sql);
    assertEquals(errorClass(expected), errorClass(actual), sql + expected + actual);
    for (String table : Stream.concat(TABLES.stream(), Stream.of("log")).toList()) {
      String rows = COPIES.formatted(table, "ORDER BY 1, 2, 3");
      assertEquals(run(one, rows), run(many, rows), table + " after " + sql);
    }
    return actual;
  }

  /// A statement may violate several constraints.
  private static String errorClass(String outcome) {
    return outcome.startsWith("!") ? outcome.substring(0, 3) : outcome;
  }

  @Test
  void a_rewrite_repairs_a_copy_that_differs() {
    try (TestShards shards = new TestShards(3)) {
      Session session = shards.session();
      setup(SCHEMA, new Random(1)).forEach(sql -> run(session, sql));
      String differences = COPIES.formatted("r", "HAVING count(*) <> 8");
      shards.awaitIntents(1);
      SqlStore store = Scripts.tables(shards.database(1).session());
      try (SqlTransaction damage = store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
        damage.run(
            0,
            context -> {
              new RowTransfer(context)
                  .put(
                      store.schema().table(new Name("r", -1)),
                      List.<Object[]>of(new Object[] {9L, 0L, 9L}));
              return true;
            });
        damage.commit();
      }
      assertNotEquals("", run(session, differences));
      run(session, "ALTER TABLE r SET (engine = lsm)");
      assertEquals("", run(session, differences));
    }
  }

  /// The shard has not yet applied the move that brings the child back.
  @Test
  void an_old_snapshot_cannot_write_in_a_slot_that_has_left_and_returned() {
    try (TestShards shards = new TestShards(3)) {
      int slot = HashSlots.of(1L);
      shards.move(slot, slot, 1);
      Session old = shards.session();
      run(old, "CREATE TABLE r (id int PRIMARY KEY) DISTRIBUTE BY REPLICATION");
      run(old, "CREATE TABLE d (k int REFERENCES r) DISTRIBUTE BY (k)");
      run(old, "INSERT INTO r VALUES (1)");
      run(old, "BEGIN ISOLATION LEVEL REPEATABLE READ");
      run(old, "TABLE d");
      shards.move(slot, slot, 2);
      run(shards.session(), "INSERT INTO d VALUES (1)");
      shards.awaitIntents(1);
      CompletableFuture<Boolean> deleted = new CompletableFuture<>();
      shards.onStep =
          (shard, step) -> {
            if (shard == 1 && step.equals("sql-resolving")) {
              deleted.join();
            }
          };
      try {
        shards.move(slot, slot, 1);
        shards.awaitIntents(2);
        assertEquals("!40", errorClass(outcome(old, "DELETE FROM r")));
      } finally {
        deleted.complete(true);
      }
    }
  }

  @Test
  void locks_cover_the_work_of_data_shards() {
    try (TestShards shards = new TestShards(2)) {
      shards.move(0, HashSlots.COUNT - 1, 1);
      Scripts.check(
          shards.coordinator(),
          """
          CREATE TABLE r (id int PRIMARY KEY) DISTRIBUTE BY REPLICATION
          CREATE TABLE d (k int PRIMARY KEY, r int REFERENCES r ON DELETE CASCADE) DISTRIBUTE BY (k)
          CREATE TABLE e (k int REFERENCES d ON DELETE CASCADE ON UPDATE CASCADE) DISTRIBUTE BY (k)
          INSERT INTO r VALUES (1), (2)
          INSERT INTO d VALUES (1, 1)
          INSERT INTO e VALUES (1)
          BEGIN
          SELECT * FROM r WHERE id = 2 FOR UPDATE
          b: INSERT INTO d VALUES (2, 2) => !55P03
          LOCK e IN SHARE MODE
          b: DELETE FROM d WHERE k = 1 => !55P03
          b: DELETE FROM r WHERE id = 1 => !55P03
          b: UPDATE d SET r = 1
          LOCK d IN EXCLUSIVE MODE
          b: SELECT * FROM d WHERE k = 1 FOR UPDATE => !55P03
          b: EXPLAIN DELETE FROM d
          ROLLBACK
          """);
    }
  }

  @Test
  void a_rewrite_treats_all_copies_alike() {
    try (TestShards shards = new TestShards(3, Varve::inMemory)) {
      Scripts.check(
          shards.coordinator(),
"""
CREATE FUNCTION rate() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 2; END'
CREATE TABLE r (id int PRIMARY KEY, cost int GENERATED ALWAYS AS (id * rate()) STORED) DISTRIBUTE BY REPLICATION
CREATE TABLE d (k int) DISTRIBUTE BY (k)
INSERT INTO d SELECT generate_series(0, 29)
INSERT INTO r VALUES (1)
CREATE OR REPLACE FUNCTION rate() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 3; END'
ALTER TABLE r SET (engine = lsm)
SELECT max(cost) - min(cost) FROM d, r => 0
""");
    }
  }
}
