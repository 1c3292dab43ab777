package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Threshold;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads large, small and empty branches of a `UNION ALL` on several threads.
final class DividedUnionTest {
  private static final String TABLES =
      """
      SET min_parallel_table_scan_size = '16kB';
      CREATE TABLE a WITH (engine = columnar) AS SELECT i, 't' || i % 3 AS s FROM generate_series(1, 3000) i;
      CREATE TABLE small AS SELECT i, 'u' AS s FROM generate_series(3001, 3100) i;
      CREATE TABLE empty (i int, s text);
      CREATE TABLE b WITH (engine = columnar) AS SELECT i, 't' || i % 3 AS s FROM generate_series(3101, 6000) i;
      CREATE VIEW v AS TABLE a UNION ALL TABLE small UNION ALL TABLE empty UNION ALL TABLE b
        UNION ALL VALUES (6001, 'u')
      """;

  /// With little memory, the small branch waits in a file.
  @ParameterizedTest
  @ValueSource(ints = {Integer.MAX_VALUE, 2000})
  void all_rows_arrive_once_and_in_order(int memory) {
    Map<Threshold, Integer> forced =
        Map.of(Threshold.SEGMENT_ROWS, 500, Threshold.SPILL_BYTES, memory);
    try (TestDatabase db = TestDatabase.tuned(forced, Set.of())) {
      db.run(TABLES);
      String totals = "SELECT count(*), sum(i), count(DISTINCT s) FROM v";
      assertEquals("6001,18009001,4", db.text(totals));
      assertTrue(plan(db, totals).matches("(?s).*Scan on b [^\n]*threads=.*"), plan(db, totals));
      assertTrue(db.text("EXPLAIN " + totals).contains("threads"));
      assertEquals(
          "1000 | 2000 | 3000 | 3050 | 4000 | 5000 | 6000",
          db.text("SELECT i FROM v, (VALUES (1000)) d (n) WHERE i % n = 0 OR i = 3050"));
      assertEquals(
          "1 | 3050 | 6001",
          db.text(
              "SELECT (SELECT count(*) FROM v WHERE i <= n) FROM (VALUES (1), (3050), (7000)) d"
                  + " (n)"));

      String failing = "SELECT sum(i) FROM (TABLE a UNION ALL SELECT 9000 / i, s FROM b) u";
      assertFalse(plan(db, failing).contains("threads="), plan(db, failing));
    }
  }

  private static String plan(TestDatabase db, String sql) {
    return String.join("\n", db.rows("EXPLAIN ANALYZE " + sql));
  }
}
