package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Schema changes on a device, rows that its base rejects, and the comparison of both.
@NullMarked
class MigrationTest {
  private static final String KEYED = "(n INT PRIMARY KEY, ts TIMESTAMPTZ, v INT, m mood)";
  private static final String KEYLESS = "(n INT, ts TIMESTAMPTZ, v INT, m mood)";
  private static final String SERIES = KEYLESS + " TIMESERIES(ts)";

  private final Node device = new Node();
  private final Node base = new Node();

  @AfterEach
  void close() {
    assertEquals(List.of(), device.database.verify().problems());
    assertEquals(List.of(), base.database.verify().problems());
    device.close();
    base.close();
  }

  private Sync open() {
    return device.open(Node.builder("r1", "t"), message -> base.receive("NONE", message));
  }

  private void create(String definition, int rows) {
    device.run("CREATE TYPE mood AS ENUM ('m0')", "CREATE TABLE t " + definition);
    device.run(
        "INSERT INTO t SELECT g, to_timestamp(g), g, 'm0' FROM generate_series(1, " + rows + ") g");
  }

  private void assertSame(Sync sync, String message) {
    sync.once();
    String query = "SELECT n, ts, v, m FROM t ORDER BY n";
    assertEquals(device.rows(query), base.rows(query), message);
    assertEquals(false, sync.check().getFirst().differs(), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  @Tag("slow")
  void the_base_follows_random_schema_changes(String definition) {
    long seed = Long.getLong("varve.seed", 1);
    Random random = new Random(seed);
    create(definition, 20);
    int label = 0;
    try (Sync sync = open()) {
      for (int step = 0; step < Integer.getInteger("varve.steps", 40); step++) {
        String script =
            switch (random.nextInt(8)) {
              case 0 ->
                  "ALTER TABLE t ADD w INT;UPDATE t SET w = -v;ALTER TABLE t DROP v;ALTER TABLE t"
                      + " RENAME w TO v";
              case 1 -> "ALTER TABLE t DROP v;ALTER TABLE t ADD v INT";
              case 2 ->
                  "ALTER TABLE t RENAME v TO x;UPDATE t SET x = n + #;ALTER TABLE t RENAME x TO v";
              case 3 -> "ALTER TABLE t ALTER v TYPE BIGINT;ALTER TABLE t ALTER n TYPE BIGINT";
              case 4 -> "ALTER TYPE mood RENAME VALUE 'm%d' TO 'm%d'".formatted(label, ++label);
              case 5 ->
                  "CREATE TABLE u "
                      + definition
                      + ";INSERT INTO u SELECT n, ts, v, m FROM t WHERE n <> # + 2;DROP TABLE"
                      + " t&ALTER TABLE u RENAME TO t";
              case 6 -> "DELETE FROM t WHERE n = # + 2";
              default -> "INSERT INTO t (n, ts, v) VALUES (100 + #, to_timestamp(100 + #), #)";
            };
        for (String sql : script.replace("#", Integer.toString(step)).split(";", -1)) {
          device.run(sql.split("&", -1));
          if (random.nextInt(3) == 0) {
            sync.once();
          }
        }
        if (random.nextBoolean()) {
          assertSame(sync, "seed " + seed + ", step " + step + ": " + script);
        }
      }
      assertSame(sync, "seed " + seed);
    }
  }

  @Test
  void a_renamed_label_in_a_key_leaves_no_old_row() {
    create("(n INT, ts TIMESTAMPTZ, v INT, m mood, PRIMARY KEY (n, m))", 3);
    try (Sync sync = open()) {
      sync.once();
      device.run("ALTER TYPE mood RENAME VALUE 'm0' TO 'calm'");
      assertSame(sync, "renamed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  void two_rebuilds_between_syncs_repeat_no_row(String definition) {
    create(definition, 3);
    try (Sync sync = open()) {
      sync.once();
      for (int i = 0; i < 2; i++) {
        device.run("CREATE TABLE u " + definition, "INSERT INTO u SELECT * FROM t");
        device.run("DROP TABLE t", "ALTER TABLE u RENAME TO t");
      }
      assertSame(sync, "rebuilt twice");
    }
  }

  @Test
  void a_recreated_series_keeps_its_history() {
    create(SERIES, 1);
    device.syncTo(base, Node.builder("r1", "t"));
    device.run("BEGIN", "DROP TABLE t", "CREATE TABLE t " + SERIES, "COMMIT");
    device.run("INSERT INTO t VALUES (2, to_timestamp(1))");
    try (Sync sync = open()) {
      assertEquals(false, sync.repair().getFirst().differs());
    }
    assertEquals(List.of("1", "2"), base.rows("SELECT n FROM t ORDER BY n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIES})
  void rejected_rows_are_set_aside_and_tried_again(String definition) {
    create(definition, 20);
    try (Sync sync = open()) {
      sync.once();
      base.run("ALTER TABLE t ADD CONSTRAINT positive CHECK (v > 0)");
      device.run("UPDATE t SET v = CASE WHEN n % 7 = 0 THEN -1 ELSE 99 END");
      assertThrows(SyncException.class, sync::once);
      assertEquals(2, sync.status().getFirst().rejected());
      assertEquals(18, base.number("SELECT count(*) FROM t WHERE v = 99"));
      assertEquals(List.of("23514", "23514"), base.rows("SELECT code FROM varve_sync.rejected"));
      device.run("UPDATE t SET v = 5 WHERE n = 7");
      assertThrows(SyncException.class, sync::once);
      assertEquals(1, sync.status().getFirst().rejected());
      base.run("ALTER TABLE t DROP CONSTRAINT positive");
      assertEquals(0, sync.once().getFirst().rejected());
      assertSame(sync, "accepted");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  @Tag("slow")
  void a_check_counts_differences_and_a_repair_ends_them(String definition) {
    create(definition, 500);
    try (Sync sync = open()) {
      sync.once();
      base.run(
          "DELETE FROM t WHERE n IN (1, 300)",
          "UPDATE t SET v = 0 WHERE n = 500",
          definition.equals(KEYED)
              ? "INSERT INTO t VALUES ('r1', 900)"
              : "INSERT INTO t VALUES ('r1', 900, to_timestamp(900), 1, 'm0', 77777)");
      List<TableCheck> expected = List.of(new TableCheck("t", 500, 2, 1, 1));
      assertEquals(expected, sync.check());
      assertEquals(expected, sync.repair());
      assertSame(sync, "repaired");
    }
  }
}
