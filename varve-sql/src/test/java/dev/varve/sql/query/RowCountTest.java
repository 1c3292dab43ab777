package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.tuning.Threshold;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stored count of a table follows each way of writing and undoing rows.
final class RowCountTest {
  @ParameterizedTest
  @CsvSource({"1000000, 100000000", "1, 100000000", "1, 3000", "1000000, 3000"})
  void the_count_equals_a_scan_after_partial_rollbacks(int bulkWrites, int stagedBytes) {
    Map<Threshold, Integer> forced =
        Map.of(Threshold.BULK_WRITES, bulkWrites, Threshold.STAGED_BYTES, stagedBytes);
    try (TestDatabase db = TestDatabase.tuned(forced, Set.of())) {
      db.run("CREATE TABLE t (id int PRIMARY KEY, n int); CREATE INDEX ON t (n)");
      String load = "INSERT INTO t SELECT g, g FROM generate_series(%d, %d) g";
      for (String sql :
          List.of(
              "BEGIN",
              load.formatted(1, 90),
              "SAVEPOINT s",
              load.formatted(100, 160),
              "ROLLBACK TO s",
              "DELETE FROM t WHERE id % 3 = 0",
              "SAVEPOINT s",
              load.formatted(100, 130),
              "DELETE FROM t WHERE id % 2 = 0",
              "ROLLBACK TO s",
              "COMMIT")) {
        db.run(sql);
        assertEquals(
            db.rows("TABLE t").size(), Integer.parseInt(db.text("SELECT count(*) FROM t")), sql);
      }
      assertEquals("60", db.text("SELECT n_live_tup FROM pg_stat_user_tables"));
    }
  }
}
