package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the answers from the headers of segments with those from rows.
@Tag("slow")
class SegmentHeadersTest {
  private static final String TOTALS =
      "SELECT count(*), count(s), min(n), max(n), min(x), max(x), max(d), min(ts), max(ts),"
          + " count(nothing), max(nothing), min(gaps), max(gaps) FROM ";

  /// Each query reads `t`, or in place of `#` a subquery that hides its headers.
  private static final List<String> QUERIES =
      List.of(
          TOTALS + "#",
          TOTALS + "# WHERE ts > '2020-01-01 00:10' AND ts < '2020-01-03 20:00'",
          "SELECT count(gaps) FROM #",
          "SELECT n FROM # ORDER BY n DESC LIMIT 2 OFFSET 1",
          "SELECT x FROM # ORDER BY x LIMIT 2",
          "SELECT x FROM # ORDER BY x DESC LIMIT 2",
          "SELECT gaps FROM # ORDER BY gaps DESC LIMIT 3",
          "SELECT gaps FROM # ORDER BY gaps DESC NULLS LAST LIMIT 2",
          "SELECT gaps FROM # WHERE gaps IS NOT NULL ORDER BY gaps DESC LIMIT 2",
          "SELECT n FROM # WHERE nothing IS NOT NULL ORDER BY n DESC LIMIT 2",
          "SELECT gaps FROM # WHERE gaps <> 270000 ORDER BY gaps DESC LIMIT 1",
          "SELECT late FROM # WHERE late < 0 OR late IS NULL ORDER BY late DESC LIMIT 2",
          "SELECT nothing FROM # ORDER BY nothing DESC LIMIT 1");

  @ParameterizedTest
  @ValueSource(strings = {"WITH (engine = columnar)", "TIMESERIES(ts)"})
  void headers_agree_with_rows(String layout) {
    try (TestDatabase db = new TestDatabase()) {
      db.run(
          "CREATE TABLE t (ts timestamp NOT NULL, n int, x float8, d numeric(9,2), s text,"
              + " nothing int, gaps bigint, late int) "
              + layout);
      compare(db);
      db.run(
          """
          INSERT INTO t SELECT timestamp '2020-01-01' + i * interval '1 second', i,
              CASE WHEN i = 70000 THEN 'NaN' ELSE sin(i) * i END, i / 7.0, 's' || i % 3, NULL,
              nullif(i, 5), CASE WHEN i < 70000 OR i % 9 > 0 THEN -i END
            FROM generate_series(1, 270000) i
          """);
      compare(db);
      assertTrue(db.rowsRead(TOTALS + "t") < 10_000);
      assertTrue(db.rowsRead("SELECT s FROM t ORDER BY n DESC LIMIT 1") < 70_000);
      assertTrue(
          db.rowsRead("SELECT s FROM t WHERE gaps IS NOT NULL ORDER BY gaps DESC LIMIT 1")
              < 70_000);
      db.run("SET max_parallel_workers_per_gather = 0");
      assertTrue(
          db.rowsRead("SELECT s FROM t WHERE late <> 0 ORDER BY late DESC LIMIT 1") < 70_000);
      db.run("RESET max_parallel_workers_per_gather");
      db.run("DELETE FROM t WHERE n IN (1, 70000) OR n > 269990");
      db.run("UPDATE t SET n = -n, nothing = 3 WHERE n = 140000");
      db.run("ALTER TABLE t ADD added int DEFAULT 4");
      compare(db);
      assertEquals("4,269988", db.text("SELECT min(added), count(added) FROM t"));
    }
  }

  private static void compare(TestDatabase db) {
    for (String query : QUERIES) {
      assertEquals(
          db.text(query.replace("#", "(SELECT * FROM t OFFSET 0) t")),
          db.text(query.replace("#", "t")),
          query);
    }
  }
}
