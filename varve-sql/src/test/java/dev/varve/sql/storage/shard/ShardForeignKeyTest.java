package dev.varve.sql.storage.shard;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Foreign keys among distributed, reference and ordinary tables must act as on one store.
class ShardForeignKeyTest {
  private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}");
  private static final String ACTIONS =
      "ON DELETE {CASCADE|CASCADE|CASCADE|SET NULL|SET DEFAULT|NO ACTION} ON UPDATE"
          + " {CASCADE|CASCADE|CASCADE|CASCADE|SET NULL|NO ACTION} {||DEFERRABLE INITIALLY"
          + " DEFERRED}";
  private static final List<String> TABLES = List.of("r", "s", "d", "e", "plain");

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
    while (CHOICE.matcher(text).find()) {
      text =
          CHOICE
              .matcher(text)
              .replaceAll(
                  found -> {
                    String[] options = found.group(1).split("\\|", -1);
                    return options[random.nextInt(options.length)];
                  });
    }
    return text;
  }

  static IntStream seeds() {
    return IntStream.range(0, Samples.size(60, 300));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void random_changes_leave_the_same_rows_on_every_shard(int seed) {
    Random random = new Random(seed);
    List<String> script = new ArrayList<>(choose(SCHEMA, random).lines().toList());
    TABLES.forEach(
        table -> script.add("INSERT INTO " + table + " SELECT k, k / 2, k FROM everywhere"));
    try (TestShards shards = new TestShards(3);
        Database twin = Database.inMemory()) {
      Session many = shards.session();
      Session one = twin.session();
      script.forEach(sql -> assertEquals(run(one, sql), run(many, sql)));
      for (int step = 0; step < 10; step++) {
        String sql = choose(CHANGES.get(random.nextInt(CHANGES.size())), random);
        String expected = outcome(one, sql);
        String actual = outcome(many, sql);
        assertEquals(errorClass(expected), errorClass(actual), sql + expected + actual);
        for (String table : TABLES) {
          String rows =
              "SELECT t.*, count(*) FROM everywhere, "
                  + table
                  + " t GROUP BY 1, 2, 3 ORDER BY 1, 2, 3";
          assertEquals(run(one, rows), run(many, rows), table + " after " + sql);
        }
      }
    }
  }

  /// A statement may violate several constraints.
  private static String errorClass(String outcome) {
    return outcome.isEmpty() ? "" : outcome.substring(0, 3);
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
}
