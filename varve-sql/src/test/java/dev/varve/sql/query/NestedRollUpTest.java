package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Roll-ups of roll-ups equal plain views over all rows, whatever retention has deleted at each
/// level.
class NestedRollUpTest {
  private static final Instant START = Instant.parse("2024-03-29T00:00:00Z");
  private static final List<String> LEVELS =
      List.of(
          "SELECT time_bucket('1h', ts) b, d, count(*) n, avg(v) a, percentile_agg(v) p FROM %s0"
              + " GROUP BY 1, 2",
          "SELECT time_bucket('6h', b) b, sum(n) n, max(a) a,  rollup(p) p FROM %s1"
              + " WHERE d > 0 GROUP BY 1",
          "SELECT time_bucket('1 day', b) b, sum(n) n, approx_percentile(0.9, rollup(p)) p, min(a)"
              + " a FROM %s2 GROUP BY 1");

  private static void create(TestDatabase db, String type) {
    db.run(
        "CREATE TABLE up0 (ts %s, d int, v int) TIMESERIES(ts); CREATE TABLE plain0 TIMESERIES(ts) AS TABLE up0"
            .formatted(type));
    for (int level = 1; level <= LEVELS.size(); level++) {
      db.run(
          "CREATE MATERIALIZED VIEW up"
              + level
              + " WITH (continuous) AS "
              + LEVELS.get(level - 1).formatted("up"));
      db.run("CREATE VIEW plain" + level + " AS " + LEVELS.get(level - 1).formatted("plain"));
    }
  }

  private static void insert(TestDatabase db, String type, int hour, int rows, int step) {
    for (String table : List.of("up0", "plain0")) {
      db.run(
          "INSERT INTO %s SELECT %s(timestamptz '%s' + (%d * 60 + i * 11) * interval '1 min' + %d * interval '1 ms'), i %% 3, i * 31 %% 50 FROM generate_series(1, %d) i"
              .formatted(table, type.equals("bigint") ? "to_nanos" : "", START, hour, step, rows));
    }
  }

  private static void expire(TestDatabase db, int level, int hour) {
    String alter = (level == 0 ? "ALTER TABLE up" : "ALTER MATERIALIZED VIEW up") + level;
    long age = Duration.between(START, Instant.now()).toSeconds() - 3600L * hour + 1800;
    db.run(alter + " SET (ttl = '" + age + " seconds', confirm)");
    db.run(alter + " SET (ttl = none)");
  }

  private static void assertCurrent(TestDatabase db, String columns) {
    assertEquals(
        db.rows("SELECT " + columns + " FROM plain3 ORDER BY 1"),
        db.rows("SELECT " + columns + " FROM up3 ORDER BY 1"));
  }

  /// A late row of an expired bucket forms a group of its own, so only then are some columns left
  /// out.
  @Test
  @Tag("slow")
  void they_follow_changes_retention_and_restarts(@TempDir Path directory) {
    Random random = new Random(Long.getLong("varve.seed", 1));
    for (String type : List.of("timestamptz", "bigint")) {
      for (boolean late : new boolean[] {false, true}) {
        try (TestDatabase db = new TestDatabase(Database.open(directory.resolve(type)))) {
          if (!late) {
            create(db, type);
            insert(db, type, 0, 300, 999);
            db.run("SELECT pin_range('up0', '2024-03-29 03:10Z', '2024-03-29 03:40Z')");
          }
          for (int step = 0; step < Samples.size(25, 200); step++) {
            int now = 4 * step;
            switch (random.nextInt(6)) {
              case 0 ->
                  insert(db, type, late ? random.nextInt(100) : now, 60, step + (late ? 500 : 0));
              case 1 ->
                  db.run(
                      "DELETE FROM plain0 WHERE v = %1$d AND ts IN (SELECT ts FROM up0); DELETE FROM up0 WHERE v = %1$d"
                          .formatted(step % 50));
              case 2 -> db.run("REFRESH MATERIALIZED VIEW up" + (1 + random.nextInt(3)));
              default -> expire(db, random.nextInt(3), late ? random.nextInt(150) : now - 6);
            }
            assertCurrent(db, late ? "b, n, p" : "*");
          }
          assertEquals(List.of(), db.database.verify().problems());
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void a_read_takes_stored_totals_and_each_level_expires_after_its_input() {
    try (TestDatabase db = new TestDatabase()) {
      create(db, "bigint");
      insert(db, "bigint", 0, 5000, 0);
      db.run("REFRESH MATERIALIZED VIEW up3");
      long read = db.rowsRead("TABLE up3");
      assertTrue(read < 100, read + " rows");
      db.run("CREATE ROLE guest; GRANT SELECT ON up3, plain3 TO guest; SET ROLE guest");
      assertCurrent(db, "*");
      // Only an owner sees the plan.
      db.run("RESET ROLE; ALTER TABLE up0 OWNER TO guest");
      List.of(1, 2, 3).forEach(n -> db.run("ALTER MATERIALIZED VIEW up" + n + " OWNER TO guest"));
      db.run("SET ROLE guest");
      assertEquals(read, db.rowsRead("TABLE up3"));
      db.run("RESET ROLE; BEGIN");
      insert(db, "bigint", 7, 9, 1);
      assertCurrent(db, "*");
      db.run("ROLLBACK");
      expire(db, 1, 2000);
      assertEquals("5000", db.text("SELECT sum(n) FROM up1"));
      for (int level = 0; level < 3; level++) {
        expire(db, level, 2000);
        assertEquals("0", db.text("SELECT count(*) FROM up" + level));
        assertCurrent(db, "*");
      }
      db.run("REFRESH MATERIALIZED VIEW up3");
      assertCurrent(db, "*");
      assertEquals("2BP01", db.failure("DROP MATERIALIZED VIEW up1"));
      db.run("DROP TABLE up0 CASCADE");
    }
  }

  @Test
  @Tag("slow")
  void a_size_cap_deletes_whole_buckets() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          """
          CREATE TABLE raw (ts timestamp, note bytea) TIMESERIES(ts) TTL 1d;
          CREATE MATERIALIZED VIEW fine WITH (continuous, max_size = '1MiB') AS
          SELECT time_bucket('1 min', ts) b, note, count(*) n FROM raw GROUP BY 1, 2;
          CREATE MATERIALIZED VIEW coarse WITH (continuous) AS
          SELECT time_bucket('5 min', b), sum(n) n FROM fine GROUP BY 1
          """);
      Random random = new Random(1);
      for (int i = 1; i <= 50; i++) {
        byte[] noise = new byte[40_000];
        random.nextBytes(noise);
        db.rows(
            "INSERT INTO raw VALUES (timestamp_secs(?), ?)", i * 9 + random.nextInt(200), noise);
        assertEquals("" + i, db.text("SELECT sum(n) FROM coarse"));
      }
      assertTrue(Integer.parseInt(db.text("SELECT sum(n) FROM fine")) < 30);
    }
  }

  @Test
  void counts_and_averages_of_buckets_need_a_finer_one_that_keeps_them() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          """
          CREATE TABLE raw (ts timestamp, v float) TIMESERIES(ts) TTL 1d;
          CREATE MATERIALIZED VIEW fine WITH (continuous) AS
          SELECT time_bucket('1h', ts) b, avg(v) a, sum(v) total, count(*) n FROM raw GROUP BY 1
          """);
      String coarse =
          "CREATE MATERIALIZED VIEW coarse WITH (continuous) AS SELECT time_bucket('1d', b), %s"
              + " FROM fine GROUP BY 1";
      for (String value :
          List.of("avg(a)", "count(*)", "sum(a)", "stddev(n)", "percentile_agg(a)")) {
        db.run(coarse.formatted(value));
        assertEquals(
            "0A000", db.failure("ALTER MATERIALIZED VIEW fine SET (ttl = '1 day')"), value);
        db.run(
            "DROP MATERIALIZED VIEW coarse; ALTER MATERIALIZED VIEW fine SET (max_size = '1MiB')");
        assertEquals("0A000", db.failure(coarse.formatted(value)), value);
        db.run("ALTER MATERIALIZED VIEW fine SET (max_size = none)");
      }
      db.run("ALTER MATERIALIZED VIEW fine SET (ttl = '1 day')");
      db.run(coarse.formatted("sum(total) / sum(n) mean"));
      db.run("INSERT INTO raw VALUES ('2020-01-01 00:00', 1), ('2020-01-01 00:10', 2)");
      db.run("ALTER MATERIALIZED VIEW fine SET (ttl = '2 days')");
      db.run("INSERT INTO raw VALUES ('2020-01-01 00:20', 9)");
      assertEquals("4", db.text("SELECT mean::int FROM coarse"));
    }
  }

  @Test
  void the_finer_rows_must_depend_only_on_their_groups() {
    try (TestDatabase db = new TestDatabase()) {
      db.run("CREATE TABLE raw (ts timestamp) TIMESERIES(ts)");
      for (String value : List.of("rank() OVER ()", "random()", "(SELECT 1 FROM raw)")) {
        db.run(
            "CREATE MATERIALIZED VIEW fine WITH (continuous) AS SELECT time_bucket('1h', ts) b, "
                + value
                + " v FROM raw GROUP BY 1");
        assertEquals(
            "0A000",
            db.failure(
                "CREATE MATERIALIZED VIEW bad WITH (continuous) AS SELECT time_bucket('2h', b),"
                    + " max(v) FROM fine GROUP BY 1"));
        db.run("DROP MATERIALIZED VIEW fine");
      }
    }
  }
}
