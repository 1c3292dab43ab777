package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A roll-up equals its query over all rows that were not deleted by a statement.
class RollUpTest {
  private static final String QUERY =
      """
      SELECT time_bucket(%s) b, d, count(*) n, sum(v) s, avg(v) a, min(v), max(f), first(v, ts),
        last(v, ts) FILTER (WHERE v > 9), stddev(v) sd, round(var_pop(f)::numeric, 4) vp,
        round(regr_slope(f, v)::numeric, 4) slope, bit_or(v), avg(f) af
      FROM %s WHERE v IS DISTINCT FROM 13 GROUP BY b, d HAVING count(*) > 1
      """;
  private static final String COLUMNS = "(ts timestamptz, d text, v int, f float)";

  private static void assertCurrent(TestDatabase db, String bucket) {
    assertEquals(
        db.rows(QUERY.formatted(bucket, "kept") + " ORDER BY 1, 2"),
        db.rows("SELECT * FROM up ORDER BY 1, 2"));
  }

  private static void create(TestDatabase db, String bucket) {
    db.run(
        "SET TimeZone = 'UTC'; CREATE TABLE raw %s TIMESERIES(ts); CREATE TABLE kept %s;"
            .formatted(COLUMNS, COLUMNS));
    db.run(
        "CREATE MATERIALIZED VIEW up WITH (timescaledb.continuous) AS "
            + QUERY.formatted(bucket, "raw"));
  }

  /// Times are distinct between steps, so that `first` and `last` have no ties.
  private static String insertion(String table, int step, int hour, int rows) {
    return """
    INSERT INTO %s SELECT timestamptz '2024-03-29' + (%d * 60 + i * 7) * INTERVAL '1 min'
      + %d * INTERVAL '1 ms', 'd' || nullif(i %% 3, 0), nullif(i * 31 %% 50, 0), i %% 9 / 4.0
    FROM generate_series(1, %d) i
    """
        .formatted(table, hour, step, rows);
  }

  @Test
  @Tag("slow")
  void it_follows_changes_retention_and_restarts(@TempDir Path directory) {
    for (String bucket : List.of("'2 hours', ts", "'1 day', ts, 'Europe/Berlin'")) {
      Random random = new Random(bucket.length());
      Path store = directory.resolve("store" + bucket.length());
      for (int run = 0; run < 2; run++) {
        try (TestDatabase db = new TestDatabase(Database.open(store))) {
          if (run == 0) {
            create(db, bucket);
          }
          db.run("SET TimeZone = 'UTC'");
          for (int step = 0; step < Samples.size(6, 60); step++) {
            change(db, bucket, random, 100 * run + step);
            assertCurrent(db, bucket);
            if (random.nextBoolean()) {
              db.run("REFRESH MATERIALIZED VIEW up");
              assertCurrent(db, bucket);
            }
          }
          assertEquals(List.of(), db.database.verify().problems());
        }
      }
    }
  }

  private static TestDatabase open(FileSystem files) {
    return new TestDatabase(Database.owning(Varve.builder(Path.of("db")).fileSystem(files).open()));
  }

  @Test
  @Tag("slow")
  void it_is_current_after_a_power_cut() {
    String bucket = "'2 hours', ts";
    MemoryFileSystem disk = new MemoryFileSystem();
    List<MemoryFileSystem> images = new CopyOnWriteArrayList<>();
    AtomicBoolean cutting = new AtomicBoolean();
    Random cuts = new Random(1);
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    FileSystem files =
        new FaultFileSystem(
            disk,
            operation -> {
              if (cutting.get()
                  && operation.kind().changes()
                  && cuts.nextInt(Samples.size(8, 1)) == 0) {
                images.add(
                    disk.crash(new CrashImage(cuts.nextLong(), modes[cuts.nextInt(modes.length)])));
              }
            });
    try (TestDatabase db = open(files)) {
      create(db, bucket);
      cutting.set(true);
      Random random = new Random(2);
      for (int step = 0; step < Samples.size(6, 20); step++) {
        change(db, bucket, random, step);
        db.run("REFRESH MATERIALIZED VIEW up");
      }
      cutting.set(false);
    }
    assertFalse(images.isEmpty());
    for (MemoryFileSystem image : images) {
      try (TestDatabase db = open(image)) {
        assertCurrent(db, bucket);
        db.run("REFRESH MATERIALIZED VIEW up");
        assertCurrent(db, bucket);
      }
    }
  }

  private static void change(TestDatabase db, String bucket, Random random, int step) {
    int hour = random.nextInt(100);
    if (step % 5 == 4) {
      long age = Duration.between(Instant.parse("2024-03-29T00:00:00Z"), Instant.now()).toSeconds();
      db.run("ALTER TABLE raw SET (ttl = '%d seconds', confirm)".formatted(age - 3600L * hour));
      db.run("ALTER TABLE raw SET (ttl = none)");
      return;
    }
    int kind = random.nextInt(5);
    String live = " WHERE v %% 7 = %d AND ts IN (SELECT ts FROM raw)".formatted(hour % 7);
    db.run("BEGIN");
    for (String table : List.of("kept", "raw")) {
      db.run(
          kind == 0
              ? "DELETE FROM " + table + live
              : kind == 1
                  ? "UPDATE " + table + " SET v = v + 1, ts = ts - INTERVAL '3 hours 1 s'" + live
                  : insertion(table, step, hour, 150));
    }
    assertCurrent(db, bucket);
    db.run("COMMIT");
  }

  @Test
  void a_refresh_leaves_only_the_newest_bucket_to_compute() {
    try (TestDatabase db = new TestDatabase()) {
      create(db, "'1 day', ts");
      db.run(insertion("raw", 0, 0, 5000) + "; REFRESH MATERIALIZED VIEW up");
      assertTrue(db.rowsRead("SELECT * FROM up") < 250);
      String state = db.text("SELECT tablename FROM pg_tables WHERE tablename LIKE 'up_state%'");
      List<String> before = db.rows("SELECT * FROM up ORDER BY 1, 2");
      db.run("ALTER TABLE raw SET (ttl = '1 day', confirm); REFRESH MATERIALIZED VIEW up");
      assertEquals("0", db.text("SELECT count(*) FROM raw"));
      assertEquals(before, db.rows("SELECT * FROM up ORDER BY 1, 2"));
      assertEquals("" + before.size(), db.text("SELECT count(*) FROM " + state));
      assertEquals("42809", db.failure("DELETE FROM " + state));
      assertEquals("42809", db.failure("DROP TABLE " + state));
      assertEquals("2BP01", db.failure("DROP TABLE raw"));
      db.run("ALTER MATERIALIZED VIEW up SET (ttl = '2 days', confirm)");
      assertEquals("0", db.text("SELECT count(*) FROM up"));
      db.run("DROP MATERIALIZED VIEW up");
      assertEquals("42P01", db.failure("TABLE " + state));
    }
  }

  @Test
  void rows_written_during_refreshes_and_evictions_are_counted() throws InterruptedException {
    try (TestDatabase db = new TestDatabase();
        TestDatabase other = new TestDatabase(Database.on(db.database.store()))) {
      db.run(
          """
          CREATE TABLE raw (ts timestamp, note bytea) TIMESERIES(ts) WITH (max_size = '1MiB');
          CREATE MATERIALIZED VIEW up WITH (continuous) AS
          SELECT time_bucket('1 min', ts), count(*) n FROM raw GROUP BY 1
          """);
      AtomicBoolean done = new AtomicBoolean();
      Thread refresher =
          Thread.ofPlatform()
              .start(() -> {
                while (!done.get()) {
                  other.run("REFRESH MATERIALIZED VIEW up");
                }
              });
      try {
        Random random = new Random(37);
        for (int i = 1; i <= 80; i++) {
          byte[] noise = new byte[20_000];
          random.nextBytes(noise);
          db.rows(
              "INSERT INTO raw VALUES (timestamp_secs(?), ?)", i * 9 + random.nextInt(200), noise);
          assertEquals("" + i, db.text("SELECT sum(n) FROM up"));
        }
      } finally {
        done.set(true);
        refresher.join();
      }
      int left = Integer.parseInt(db.text("SELECT count(*) FROM raw"));
      assertTrue(left < 80);
      db.run("TRUNCATE raw");
      assertEquals("" + (80 - left), db.text("SELECT sum(n) FROM up"));
    }
  }

  @Test
  void queries_that_cannot_be_maintained_are_rejected() {
    try (TestDatabase db = new TestDatabase()) {
      create(db, "'1 day', ts");
      String bucket = "SELECT time_bucket('1h', ts)";
      for (String query :
          List.of(
              "SELECT d, count(*) FROM raw GROUP BY d",
              bucket + " FROM raw",
              bucket + " FROM kept GROUP BY 1",
              bucket + ", count(DISTINCT v) FROM raw GROUP BY 1",
              bucket + ", string_agg(d, ',') FROM raw GROUP BY 1",
              bucket + " FROM raw WHERE ts < now() GROUP BY 1",
              bucket + ", max(ts::date) FROM raw GROUP BY 1",
              bucket + " FROM raw JOIN kept USING (ts) GROUP BY 1",
              "SELECT b, n FROM up",
              "SELECT time_bucket('36h', b) FROM up GROUP BY 1",
              "SELECT time_bucket('7d', b, 'Europe/London') FROM up GROUP BY 1")) {
        assertEquals(
            "0A000", db.failure("CREATE MATERIALIZED VIEW bad WITH (continuous) AS " + query));
      }
      assertEquals("0A000", db.failure("CREATE INDEX ON up (d)"));
      db.run(
          insertion("raw", 0, 0, 9)
              + "; CREATE ROLE guest; GRANT SELECT ON up TO guest; SET ROLE guest");
      assertEquals("9", db.text("SELECT sum(n) FROM up"));
      assertEquals("42501", db.failure("TABLE raw"));
    }
  }

  @Test
  void its_state_has_no_privileges_of_its_own() {
    try (TestDatabase db = new TestDatabase(Database.inMemory())) {
      db.run(
          "CREATE ROLE ann; CREATE TABLE raw "
              + COLUMNS
              + " TIMESERIES(ts); CREATE MATERIALIZED VIEW up WITH (continuous, state = 'totals')"
              + " AS "
              + QUERY.formatted("'1 hour', ts", "raw"));
      db.run(
          insertion("raw", 0, 0, 99)
              + "; REFRESH MATERIALIZED VIEW up; GRANT ALL ON ALL TABLES IN SCHEMA public TO ann;"
              + " SET ROLE ann; TABLE totals");
      assertEquals(
          "42501",
          assertThrows(SqlException.class, () -> db.run("INSERT INTO totals TABLE totals")).code());
      for (String limit :
          List.of(
              "REVOKE ALL ON up FROM ann",
              "REVOKE ALL ON raw FROM ann",
              "ALTER TABLE raw ENABLE ROW LEVEL SECURITY")) {
        db.run("RESET ROLE; GRANT SELECT ON up, raw, totals TO ann; " + limit + "; SET ROLE ann");
        assertEquals(
            "42501",
            assertThrows(SqlException.class, () -> db.run("SELECT key1 FROM totals")).code());
        assertEquals(
            db.rows("SELECT 0, false"),
            db.rows(
                "SELECT count(*), has_table_privilege('totals', 'SELECT') FROM pg_stats WHERE"
                    + " tablename = 'totals'"));
      }
    }
  }
}
