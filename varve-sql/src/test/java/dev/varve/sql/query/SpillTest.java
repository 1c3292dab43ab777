package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every operator returns the same rows when the memory budget is exhausted.
final class SpillTest {
  private static final long LAYER_BYTES = 64 << 20;
  private static TestDatabase db;

  @BeforeAll
  static void load(@TempDir Path directory) {
    db =
        new TestDatabase(
            Database.owning(
                Varve.open(directory, StoreOptions.defaults().with("memory", "128MiB"))));
    db.run(
        """
        CREATE TABLE t (id INT, k INT, d DOUBLE, s TEXT);
        INSERT INTO t SELECT i, nullif(i * 7919 % 9001, 7), nullif(i % 97, 3) - 40.5, (i * 31 % 11003) || repeat('é', 30) FROM generate_series(1, 12000) g(i)\
        """);
  }

  @AfterAll
  static void close() {
    db.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM t ORDER BY d DESC, s, id",
        "SELECT id, repeat(s, 20) r FROM t, (VALUES (1), (2)) v ORDER BY r, id LIMIT 10 OFFSET"
            + " 20000",
        "SELECT s, count(*), sum(k), min(d) FROM t GROUP BY s",
        "SELECT k, count(DISTINCT s), median(d), string_agg(s, '' ORDER BY id) FROM t GROUP BY k",
        "SELECT s, k, GROUPING(k), count(*), bit_or(id), mode() WITHIN GROUP (ORDER BY d) FROM t"
            + " GROUP BY ROLLUP (s, k)",
        "WITH u AS (UPDATE t SET k = k WHERE id < 50 RETURNING repeat(s, 1000)) SELECT * FROM u",
        "SELECT a.id, b.id FROM t a JOIN t b ON a.s = b.s",
        "SELECT t, ARRAY[s, NULL], ARRAY[(d, to_jsonb(s))] FROM t ORDER BY 2, 1",
        "SELECT ARRAY[k], array_agg((id, s) ORDER BY id) FROM t GROUP BY 1",
        "SELECT a.s, b.s FROM t a FULL JOIN t b ON a.k = b.k + 500 AND a.id < b.id",
        "SELECT a.s, b.s FROM t a FULL JOIN t b ON a.id = b.id / 11990 + 1 AND b.k % 3 = 0",
        "SELECT s FROM t a WHERE NOT EXISTS (SELECT 1 FROM t b WHERE b.s = a.s AND b.id > a.id)",
        "SELECT s FROM t a WHERE EXISTS (SELECT 1 FROM t b WHERE b.s = a.s AND b.id > a.id)",
        "SELECT (SELECT max(s) FROM t b WHERE b.d = a.d), id * 30 IN (SELECT k FROM t) FROM t a"
            + " WHERE id < 400",
        "SELECT s FROM t EXCEPT ALL SELECT s FROM t WHERE k > 100",
        "WITH w AS (SELECT s FROM t) SELECT * FROM w UNION ALL SELECT * FROM w",
        "SELECT s, count(*) OVER (), lag(s, 5000) OVER (ORDER BY id), sum(k) OVER (ORDER BY id ROWS"
            + " 3000 PRECEDING) FROM t",
        "UPDATE t SET k = k WHERE id < 50 RETURNING repeat(s, 1000)"
      })
  @Tag("slow")
  void spilling_does_not_change_the_result(String sql) {
    List<String> expected = rows(sql);
    try (MemoryReservation all = db.database.store().memoryReservation()) {
      all.reserve(LAYER_BYTES);
      assertFalse(db.text("EXPLAIN ANALYZE " + sql).contains("spilled=0"));
      assertTrue(expected.equals(rows(sql)));
    }
  }

  private static List<String> rows(String sql) {
    return sql.contains("t ORDER BY") ? db.rows(sql) : db.rows(sql).stream().sorted().toList();
  }

  @Test
  void failed_and_abandoned_queries_release_their_memory() {
    assertThrows(SqlException.class, () -> db.rows("SELECT s FROM t ORDER BY 1 / (id - 11999)"));
    db.session.execute("SELECT * FROM t a JOIN t b USING (s)").close();
    try (Session abandoned = db.database.session()) {
      abandoned.execute("SELECT * FROM t ORDER BY s").next();
    }
    try (MemoryReservation all = db.database.store().memoryReservation()) {
      assertTrue(all.tryReserve(LAYER_BYTES));
    }
  }

  @Test
  void radix_sort_agrees_with_comparison() {
    for (String key :
        List.of(
            "k - 4000",
            "d",
            "d::numeric / 3",
            "'long common prefix' || k",
            "chr(65000 + k % 900) || s")) {
      for (boolean descending : List.of(false, true)) {
        try (SqlResult result =
            db.session.execute(
                "SELECT "
                    + key
                    + ", id FROM t ORDER BY 1"
                    + (descending ? " DESC" : "")
                    + ", id")) {
          List<List<Object>> rows = result.toList();
          Comparator<List<Object>> order =
              Comparator.comparing(List::getFirst, Comparator.nullsLast(Values::compare));
          assertTrue(
              rows.equals(rows.stream().sorted(descending ? order.reversed() : order).toList()),
              key);
        }
      }
    }
  }
}
