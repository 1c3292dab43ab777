package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the unboxed forms of aggregates, groupings and merges with queries that avoid them.
final class LargeAggregatesTest {
  private static final String DATA =
      """
      CREATE TABLE t (id int, g int, i int, b bigint, f float8, n numeric(12, 2), d date, s text)
        WITH (engine = columnar);
      SELECT setseed(0.25);
      INSERT INTO t SELECT id, nullif(floor(ln(id)), 3), nullif(floor(random() * 40), 7),
        (ARRAY[9223372036854775807, -9223372036854775808, id, -id])[1 + floor(random() * 5)],
        CASE id % 997 WHEN 1 THEN 'NaN' WHEN 2 THEN '-Infinity' ELSE random() - 0.5 END,
        (random() - 0.5) * 5e7, DATE '2000-01-01' + id / 9, 's' || id % 3
      FROM generate_series(1, 6000) id
      """;

  private static TestDatabase filled(Tuning tuning) {
    TestDatabase db = TestDatabase.tuned(tuning);
    db.run(DATA);
    return db;
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MAX_VALUE, 40_000})
  @Tag("slow")
  void selected_ranks_equal_sorted_ones_also_after_memory_runs_out(int bytes) {
    Tuning tuning = new Tuning(Map.of(Threshold.SPILL_BYTES, bytes), Set.of());
    try (TestDatabase selecting = filled(tuning);
        TestDatabase sorting = filled(new Tuning(Map.of(), Set.of(Shortcut.RANK_SELECTION)))) {
      for (String key : List.of("i", "i DESC", "b", "b DESC", "f", "f DESC", "f::real", "d", "g")) {
        String sql =
            """
            SELECT g, percentile_disc(ARRAY[1, 0.5, 0, 0.51, 0.5]) @, mode() @, median(i),
              percentile_disc(g / 9.0) @ FILTER (WHERE id > 50), percentile_cont(f, 0.3)
            FROM t GROUP BY g ORDER BY g
            """
                .replace("@", "WITHIN GROUP (ORDER BY " + key + ")");
        assertEquals(sorting.rows(sql), selecting.rows(sql), key);
      }
      assertTrue(tuning.marks.wasHit(Shortcut.RANK_SELECTION));
      assertEquals(bytes < Integer.MAX_VALUE, tuning.marks.wasHit(Threshold.SPILL_BYTES));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void only_a_sort_that_counts_shared_texts_once_fits_in_memory(boolean once) {
    Tuning tuning =
        new Tuning(
            Map.of(Threshold.SPILL_BYTES, 300_000),
            once ? Set.of() : Set.of(Shortcut.SHARED_TEXTS));
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      String sql =
          "SELECT CASE WHEN i % 2 = 0 THEN repeat('a', 60) ELSE repeat('b', 59) END FROM"
              + " generate_series(1, 4000) i ORDER BY 1";
      assertEquals(4000, db.rows(sql).size());
      assertEquals(!once, tuning.marks.wasHit(Threshold.SPILL_BYTES));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void merged_runs_keep_the_order_of_equal_rows(boolean streaks) {
    Tuning tuning =
        new Tuning(
            Map.of(Threshold.SPILL_BYTES, 30_000),
            streaks ? Set.of() : Set.of(Shortcut.MERGED_STREAKS));
    try (TestDatabase merging = filled(tuning);
        TestDatabase plain = filled(Tuning.STANDARD)) {
      for (String keys :
          List.of("s", "i DESC", "g NULLS FIRST, s", "d DESC", "b", "id % 700 / 6")) {
        String sql = "SELECT id, n, s FROM t ORDER BY " + keys;
        assertEquals(plain.rows(sql + ", id"), merging.rows(sql), keys);
      }
      assertTrue(tuning.marks.wasHit(Shortcut.MERGED_STREAKS));
      assertTrue(tuning.marks.wasHit(Threshold.SPILL_BYTES));
    }
  }

  @Test
  void exact_variances_survive_the_overflow_of_their_sums() {
    try (TestDatabase db = filled(Tuning.STANDARD)) {
      for (String value : List.of("i", "b", "n", "-2147483648 + id % 2", "coalesce(i, n)")) {
        String sql = "SELECT g, variance(@), stddev_pop(@) FROM t GROUP BY g ORDER BY g";
        // The offset changes no result, and keeps every value from fitting a long.
        assertEquals(
            db.rows(sql.replace("@", value + " + 1e30")), db.rows(sql.replace("@", value)), value);
      }
    }
  }

  @Test
  void floats_are_grouped_in_cells_only_while_they_are_whole() {
    Tuning tuning = new Tuning(Map.of(Threshold.GROUP_ARRAY_ROWS, 1), Set.of());
    try (TestDatabase db = filled(tuning)) {
      for (String odd : List.of("3", "3.5", "'NaN'", "'-0'", "1e300", "9223372036854775808")) {
        String sql =
            "SELECT min(id), count(*) FROM (SELECT id, s, CASE id WHEN 3000 THEN %s ELSE i::float8"
                + " END AS k FROM t) u GROUP BY %s ORDER BY 1";
        var cells = db.rows(sql.formatted(odd, "k, s"));
        assertTrue(tuning.marks.wasHit(Threshold.GROUP_ARRAY_ROWS));
        assertEquals(db.rows(sql.formatted(odd, "ARRAY[k], s")), cells, odd);
      }
    }
  }
}
