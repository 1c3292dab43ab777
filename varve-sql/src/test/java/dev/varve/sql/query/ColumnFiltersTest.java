package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares ranges and `DISTINCT` on a column table with results that are computed here.
final class ColumnFiltersTest {
  private static final long[] VALUES = {
    Long.MIN_VALUE, Long.MIN_VALUE + 1, -2, -1, 0, 1, 2, Long.MAX_VALUE - 1, Long.MAX_VALUE
  };

  private final Tuning tuning = new Tuning(Map.of(), Set.of());

  @Test
  @Tag("slow")
  void two_bounds_select_the_rows_between_them() {
    Random random = new Random(5);
    List<Long> rows = new ArrayList<>();
    while (rows.size() < 5000) {
      Long value =
          random.nextInt(12) == 0 ? null : Long.valueOf(VALUES[random.nextInt(VALUES.length)]);
      rows.addAll(Collections.nCopies(random.nextInt(150) == 0 ? 200 : 1, value));
    }
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      db.run("CREATE TABLE t (v bigint, i bigint) WITH (engine = columnar)");
      db.run(
          "INSERT INTO t SELECT * FROM unnest('%s'::bigint[]) WITH ORDINALITY"
              .formatted(rows.toString().replace('[', '{').replace(']', '}')));
      for (long low : VALUES) {
        for (long high : VALUES) {
          for (int strict = 0; strict < 4; strict++) {
            long sum = 0;
            for (int i = 0; i < rows.size(); i++) {
              Long v = rows.get(i);
              sum +=
                  v != null
                          && (strict % 2 == 0 ? v >= low : v > low)
                          && (strict < 2 ? v <= high : v < high)
                      ? i + 1
                      : 0;
            }
            String sql =
                "SELECT coalesce(sum(i), 0) FROM t WHERE v %s $1 AND v %s $2"
                    .formatted(strict % 2 == 0 ? ">=" : ">", strict < 2 ? "<=" : "<");
            assertEquals("" + sum, db.text(sql, low, high), sql + " with " + low + ", " + high);
          }
        }
      }
      assertTrue(tuning.marks.wasHit(Shortcut.PAIRED_BOUNDS));
      String failing = "SELECT count(CASE WHEN i > $1 AND i < 1 / $2 THEN 1 END) FROM t";
      assertEquals("0", db.text(failing, 9999L, 0L));
      assertThrows(SqlException.class, () -> db.text(failing, 4000L, 0L));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rare_values_and_nulls_are_found_among_uniform_batches(boolean counts) {
    Tuning chosen = counts ? tuning : new Tuning(Map.of(), Set.of(Shortcut.UNIFORM_BATCHES));
    try (TestDatabase db = TestDatabase.tuned(chosen)) {
      db.run(
          """
          CREATE TABLE t (i int, v int) WITH (engine = columnar);
          INSERT INTO t SELECT i, CASE WHEN i IN (3072, 6143) THEN 2 WHEN i <> 8000 THEN i % 2 * 4 END
            FROM generate_series(0, 9999) i
          """);
      Map.of("v = 2", 2, "v <> 2", 9997, "v = 1", 0, "v <> 1", 9999, "v BETWEEN 1 AND 3", 2)
          .forEach(
              (test, rows) ->
                  assertEquals(
                      "" + rows, db.text("SELECT count(DISTINCT i) FROM t WHERE " + test), test));
      assertTrue(chosen.marks.wasHit(Shortcut.UNIFORM_BATCHES));
    }
  }

  @Test
  void distinct_keeps_each_text_of_each_segment_and_null() {
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      db.run(
          """
          CREATE TABLE t (s text) WITH (engine = columnar);
          INSERT INTO t SELECT CASE WHEN i % 1000 = 999 THEN NULL WHEN i % 3 = 0 THEN '' ELSE 'w' || i / 10 END
            FROM generate_series(0, 139999) i
          """);
      assertEquals("14001,139860", db.text("SELECT count(DISTINCT s), count(s) FROM t"));
      assertEquals("14002", db.text("SELECT count(*) FROM (SELECT DISTINCT s FROM t) d"));
      assertTrue(tuning.marks.wasHit(Shortcut.SEEN_CODES));
    }
  }
}
