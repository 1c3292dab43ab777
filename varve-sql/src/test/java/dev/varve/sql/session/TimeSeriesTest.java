package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.Storage;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares a time series with an ordinary table, and checks its retention.
class TimeSeriesTest {
  private static final String COLUMNS =
      "(id SERIAL, gone INT DEFAULT 7, ts TIMESTAMP, k INT, v DOUBLE, s TEXT, p POINT)";
  private static final String INSERT =
      "INSERT INTO # (ts, k, v, s, p) SELECT timestamp_secs(%s), nullif(g % 9, 0), CASE g % 400"
          + " WHEN 7 THEN 'NaN'::double WHEN 8 THEN NULL ELSE (@ + g) / 10.0::double END,"
          + " nullif(repeat('é', g % 150), ''), point(g % 30, g % 7) FROM generate_series(1, %s) g";
  private static final List<String> CHANGES =
      List.of(
          insert("@ + g / 2", 700),
          insert("@ + g * 173", 20),
          insert("9000 + @", 3),
          "UPDATE # SET v = -v, s = 'x' WHERE id % 211 = abs(@) % 211",
          "UPDATE # SET ts = timestamp_secs(@) WHERE id % 307 = abs(@) % 307",
          "DELETE FROM # WHERE id % 101 = abs(@) % 101",
          "DELETE FROM # WHERE ts BETWEEN timestamp_secs(@) AND timestamp_secs(@ + 500)");
  private static final List<String> QUERIES =
      List.of(
          "SELECT * FROM # WHERE ts > timestamp_secs(@) AND ts <= timestamp_secs(@ + 200) ORDER BY"
              + " id",
          "SELECT ts FROM # WHERE ts < timestamp_secs(@) ORDER BY ts DESC LIMIT 90",
          "SELECT count(*), sum(id) FROM # WHERE ts IN (timestamp_secs(@), timestamp_secs(@ + 1))",
          "SELECT count(*), sum(id), max(s) FROM # WHERE v >= @ / 10 AND k < 5.5",
          "SELECT min(ts), max(ts) FROM # WHERE v < @ / 10",
          "SELECT count(*), sum(id) FROM # WHERE st_radius_3d(p, 3, 3, 0, 1) AND ts >"
              + " timestamp_secs(@)",
          "SELECT sum(id) FROM # WHERE st_within(p, 0, 0, abs(@) % 15, 4)",
          "SELECT time_bucket('7m', ts) b, count(v), min(v), sum(id) FROM # GROUP BY b ORDER BY b",
          "SELECT k, ts FROM # WHERE id % 5 = 0 LATEST BY k ORDER BY k");

  private static String insert(String seconds, int rows) {
    return INSERT.replaceFirst("%s", seconds).replace("%s", "" + rows);
  }

  @Test
  @Tag("slow")
  void random_changes_and_queries_equal_an_ordinary_table() {
    compare(1, "btree");
  }

  @Test
  @Tag("soak")
  void many_seeds_on_every_engine() {
    for (int seed = 2; seed < 2 + Integer.getInteger("seeds", 30); seed++) {
      compare(seed, List.of("btree", "lsm", "rbtree").get(seed % 3));
    }
  }

  private static void compare(long seed, String engine) {
    Random random = new Random(seed);
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE plain " + COLUMNS);
      run(session, "CREATE TABLE series " + COLUMNS + " TIMESERIES(ts) ENGINE = " + engine);
      both(session, insert("g - 1000", 2500), random);
      run(session, "CREATE SPATIAL INDEX ON series (p)");
      for (int step = 0; step < 32; step++) {
        session.begin();
        both(session, CHANGES.get(random.nextInt(CHANGES.size())), random);
        if (step % 15 == 14) {
          both(session, "ALTER TABLE # DROP gone, ADD gone NUMERIC(9, 2) DEFAULT @", random);
        }
        both(session, QUERIES.get(step % QUERIES.size()), random);
        run(session, step % 6 == 0 ? "ROLLBACK" : "COMMIT");
        QUERIES.forEach(query -> both(session, query, random));
      }
      both(session, "SELECT * FROM # ORDER BY id", random);
      compareWithDefinitions(session);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private static void compareWithDefinitions(Session session) {
    assertEquals(
        run(
            session,
            "SELECT DISTINCT timestamp_secs((floor(to_micros(ts) / 6e7::double) * 60)::bigint) FROM"
                + " plain ORDER BY 1"),
        run(session, "SELECT DISTINCT time_bucket('1m', ts) FROM series ORDER BY 1"));
    for (String op : List.of("<", "<=", ">", ">=")) {
      String on = "b.k = a.k AND b.ts " + op + " a.ts";
      String rest = " WHERE a.id % 97 = 1 ORDER BY a.id";
      String expected =
          run(
              session,
              "SELECT (SELECT %s(ts) FROM plain b WHERE %s) FROM plain a"
                      .formatted(op.startsWith("<") ? "max" : "min", on)
                  + rest);
      for (String table : List.of("plain", "series")) {
        assertEquals(
            expected,
            run(
                session,
                "SELECT b.ts FROM plain a ASOF LEFT JOIN " + table + " b ON " + on + rest));
      }
    }
  }

  private static void both(Session session, String template, Random random) {
    String sql = template.replace("@", "(" + random.nextInt(-1500, 3000) + ")");
    assertEquals(
        run(session, sql.replace("#", "plain")), run(session, sql.replace("#", "series")), sql);
  }

  @Test
  @Tag("slow")
  void rows_expire_without_further_writes() throws InterruptedException {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (ts TIMESTAMPTZ, n INT UNIQUE) TIMESERIES(ts) TTL 1s");
      run(session, "INSERT INTO t VALUES (now(), 1), (now() + INTERVAL '1 day', 2)");
      for (int i = 0; i < 2400 && !run(session, "SELECT n FROM t").equals("2"); i++) {
        Thread.sleep(50);
      }
      assertEquals("2", run(session, "SELECT n FROM t WHERE n IN (1, 2)"));
    }
  }

  @Test
  void the_size_limit_keeps_the_newest_rows() {
    Random random = new Random(1);
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t (ts TIMESTAMP, n INT UNIQUE, b BYTEA) TIMESERIES(ts) WITH (max_size ="
              + " '1MiB')");
      for (int n = 1; n <= 400; n++) {
        byte[] noise = new byte[10_000];
        random.nextBytes(noise);
        run(session, "INSERT INTO t VALUES (timestamp_secs(?), ?, ?)", n, n, noise);
        int oldest = Integer.parseInt(run(session, "SELECT min(n) FROM t"));
        int rows = n - oldest + 1;
        assertEquals("" + rows, run(session, "SELECT count(*) FROM t"));
        assertTrue(rows <= 104 && rows >= Math.min(n, 85), rows + " rows");
      }
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void concurrent_writers_of_one_segment_lose_nothing() throws Exception {
    try (Database database = Database.inMemory();
        Session reader = database.session();
        ExecutorService pool = Executors.newFixedThreadPool(4)) {
      run(reader, "CREATE TABLE t (ts TIMESTAMP, n INT) TIMESERIES(ts)");
      run(reader, "INSERT INTO t VALUES (timestamp_secs(0), 0)");
      Runnable writer =
          () -> {
            try (Session session = database.session()) {
              for (int i = 0; i < 100; i++) {
                run(
                    session,
                    "INSERT INTO t SELECT timestamp_secs(g), 0 FROM generate_series(1, 10) g");
                run(session, "UPDATE t SET n = n + 1 WHERE ts = timestamp_secs(0)");
              }
            }
          };
      for (Future<?> done : pool.invokeAll(Collections.nCopies(4, Executors.callable(writer)))) {
        done.get();
      }
      assertEquals("4001,400", run(reader, "SELECT count(*), sum(n) FROM t"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void plans_use_time_order_and_definitions_round_trip() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t (ts TIMESTAMP, v DOUBLE) TIMESERIES(ts) TTL 7d WITH (max_size ="
              + " '1234567B')");
      String plan =
          run(session, "EXPLAIN SELECT * FROM t a ASOF JOIN t b ON a.ts >= b.ts WHERE a.v > 1");
      assertTrue(
          plan.contains("using timeseries")
              && plan.contains("zone map of a.v")
              && !plan.contains("Sort"),
          plan);
      String definition = run(session, "SHOW CREATE TABLE t");
      run(session, "DROP TABLE t");
      run(session, definition.substring(definition.indexOf("CREATE")));
      assertEquals(new TimeSeries(0, 604_800, 1_234_567), session.schema().table("t").series());
    }
  }

  @Test
  void a_checkpoint_needs_no_rebuild_and_verify_finds_a_lost_segment(@TempDir Path directory) {
    try (Database database = Database.open(directory.resolve("db"));
        Session session = database.session()) {
      run(session, "CREATE TABLE t (ts TIMESTAMP, p POINT) TIMESERIES(ts) TTL 1d");
      run(session, "CREATE SPATIAL INDEX place ON t (p)");
      run(session, "INSERT INTO t SELECT now(), point(g, 0) FROM generate_series(1, 300) g");
      database.store().checkpoint(directory.resolve("copy"));
    }
    try (Database copy = Database.open(directory.resolve("copy"))) {
      Scripts.check(
          copy,
          """
          INSERT INTO t VALUES ('2001-01-01', point(5, 0)) => !22008
          SELECT count(ts) FROM t WHERE st_within(p, 1, 0, 10, 0) => 10
          """);
      Keyspace stored = copy.store().findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
      byte[] segmentsOfFirstTable = {1, 3};
      stored.delete(requireNonNull(stored.first(KeyRange.prefix(segmentsOfFirstTable))).key());
      String problems = copy.verify().problems().toString();
      assertTrue(
          problems.contains("timeseries") && problems.contains("match no row: 300"), problems);
    }
  }
}
