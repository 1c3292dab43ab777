package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Cancellation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A time series whose time is a `bigint` behaves like one with a `timestamptz`.
class NanosecondSeriesTest {
  @Test
  void queries_agree_with_those_on_timestamps() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          """
          SET TimeZone = 'Asia/Kolkata';
          CREATE TABLE micro TIMESERIES(ts) AS SELECT timestamptz '2024-03-29Z' + i * interval '61 s' ts,
            i % 3 d, i v FROM generate_series(1, 5000) i;
          INSERT INTO micro VALUES ('1969-12-31 23:59:59.999999Z', 7, 0);
          CREATE TABLE nano TIMESERIES(ts) AS SELECT to_nanos(ts) + 999 ts, d, v FROM micro
          """);
      String range = " WHERE ts >= date '2024-03-28' AND ts < timestamptz '2024-03-29 01:00Z'";
      for (String query :
          List.of(
              "SELECT time_bucket('5h', ts)::timestamptz, sum(v) FROM %s GROUP BY 1",
              "SELECT time_bucket('1 day', ts, 'Europe/Berlin')::timestamptz, first(v, ts) FROM %s"
                  + " GROUP BY 1",
              "SELECT time_bucket('1 month', ts, \"offset\" => interval '1h')::timestamptz,"
                  + " count(*) FROM %s GROUP BY 1",
              "SELECT b::timestamptz, v FROM (SELECT time_bucket_gapfill('7h', ts) b, max(v) v FROM"
                  + " %s"
                  + range
                  + " GROUP BY 1) s",
              "SELECT v, hour(ts) FROM %s LATEST BY d",
              "SELECT d FROM %s GROUP BY d HAVING max(ts) < now()",
              "SELECT (SELECT max(ts) FROM %s) < now()",
              "WITH w AS MATERIALIZED (TABLE %s) SELECT count(*) FROM w" + range,
              "SELECT count(*) FROM (TABLE %1$s UNION ALL TABLE %1$s) u" + range,
              "SELECT a.v, b.v FROM micro a ASOF JOIN %s b ON b.ts < a.ts WHERE a.v < 4")) {
        assertEquals(
            db.rows(query.formatted("micro") + " ORDER BY 1"),
            db.rows(query.formatted("nano") + " ORDER BY 1"),
            query);
      }
      assertTrue(db.rowsRead("SELECT v FROM nano" + range) < 100);
      assertEquals(
          "42P16", db.failure("ALTER TABLE micro ALTER ts TYPE bigint USING to_nanos(ts)"));
      assertEquals("22003", db.failure("SELECT to_nanos('2300-01-01')"));
      db.run("INSERT INTO nano VALUES (9223372036854775807, 0, -1), (-9223372036854775808, 8, -2)");
      assertEquals(
          "-3", db.text("SELECT sum(v) FROM (SELECT v FROM nano LATEST BY d) s WHERE v < 0"));
      assertEquals(List.of(), db.database.verify().problems());
    }
  }

  @Test
  void retention_spares_young_and_pinned_rows() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          """
          CREATE TABLE t (ts bigint, v int) TIMESERIES(ts);
          SELECT pin_range('t', 1700000000000000001, 1700000000000000002);
          SELECT pin_range(now() - interval '4h', now() - interval '3h');
          INSERT INTO t SELECT 1700000000000000000 + i, i FROM generate_series(0, 3) i;
          INSERT INTO t SELECT to_nanos(now() - i * interval '1 min'), i FROM unnest('{50,70,200}'::int[]) i;
          ALTER TABLE t TTL 1h
          """);
      db.rows("SELECT pin_range(?, ?, ?)", "t", "2001-01-01", "2001-01-02");
      db.run("PREPARE pin AS SELECT pin_range($1, $2); EXECUTE pin('2002-01-01', '2002-01-02')");
      String left = "SELECT string_agg(v::text, ' ' ORDER BY ts) FROM t";
      assertEquals("1 2 200 50", db.text(left));
      db.run(
          "SELECT unpin_range(table_name, first_time, last_time) FROM pinned_ranges(); ALTER TABLE"
              + " t SET (ttl = '1h')");
      assertEquals("50", db.text(left));
    }
  }

  @Test
  void recorded_times_keep_their_nanoseconds() {
    try (TestDatabase db = new TestDatabase();
        Session session = ToolSession.open(db.database)) {
      db.run("CREATE TABLE t (ts bigint) TIMESERIES(ts)");
      List<Reading> rows =
          Stream.of(5L, 1L << 35)
              .map(second -> new Reading("t", Instant.ofEpochSecond(second, 7), Map.of("v", 1L)))
              .toList();
      assertEquals(
          1, new SeriesWriter(session, 0, () -> new Cancellation(0)).write(rows).rejected());
      assertEquals("5000000007", db.text("SELECT ts FROM t"));
    }
  }
}
