package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares `ASOF JOIN` in memory, on disk and on several threads with a search for each row.
final class AsOfJoinTest {
  private static final Map<Threshold, Integer> SORTED = Map.of(Threshold.SORTED_JOIN_PERCENT, 0);

  @ParameterizedTest
  @CsvSource({
    "bigint, -9223372036854775808 9223372036854775807 -1 0, false",
    "bigint, 40 41, true",
    "float8, NaN Infinity -Infinity -0 0 0.5, false",
    "'numeric(9, 2)', NaN 0.25 -7, false",
    "numeric, 1e30 0.001 5.0, false"
  })
  void each_path_finds_the_first_of_the_closest_rows(String type, String rare, boolean ordered) {
    Random random = new Random(type.hashCode() + rare.length());
    String tables =
        table("l", type, rare, random, 90, "")
            + table("r", type, rare, random, 200, ordered ? "ORDER BY p" : "");
    Tuning spilling =
        new Tuning(
            Map.of(
                Threshold.SORTED_JOIN_PERCENT, 0,
                Threshold.SPILL_BYTES, 4000,
                Threshold.BATCH_ROWS, 16),
            Set.of());
    Tuning divided =
        new Tuning(
            Map.of(
                Threshold.SORTED_JOIN_PERCENT, 0,
                Threshold.DIVIDED_RANGE_ROWS, 0,
                Threshold.DIVIDED_MEMORY_ROWS, 2),
            Set.of());
    try (TestDatabase search =
            TestDatabase.tuned(Map.of(Threshold.SORTED_JOIN_PERCENT, Integer.MAX_VALUE), Set.of());
        TestDatabase sweep = TestDatabase.tuned(SORTED, Set.of(Shortcut.AS_OF_TABLE));
        TestDatabase onDisk = TestDatabase.tuned(spilling);
        TestDatabase inMemory = TestDatabase.tuned(divided)) {
      List.of(search, sweep, onDisk, inMemory).forEach(db -> db.run(tables));
      for (String near : List.of(">=", ">", "<=", "<")) {
        String far = near.startsWith(">") ? " AND r.p > l.p - 4" : " AND r.p <= l.p + 4";
        for (String rest :
            List.of("", " AND l.k = r.k", " AND l.s = r.s AND l.k = r.k", far + " AND l.s = r.s")) {
          String sql =
              "SELECT l.i, r.i, r.s FROM l ASOF %s JOIN r ON l.p %s r.p%s"
                  .formatted(random.nextBoolean() ? "LEFT" : "", near, rest);
          String expected = search.outcome(sql);
          for (TestDatabase db : List.of(sweep, onDisk, inMemory)) {
            assertEquals(expected, db.outcome(sql), sql);
          }
        }
      }
      assertFalse(
          search.text("EXPLAIN SELECT * FROM l ASOF JOIN r ON l.p >= r.p").contains("As-Of"));
    }
    assertEquals(!type.equals("numeric"), divided.marks.wasHit(Shortcut.AS_OF_TABLE));
    assertTrue(spilling.marks.wasHit(Threshold.SPILL_BYTES));
  }

  private static String table(
      String name, String type, String rare, Random random, int count, String order) {
    String[] special = rare.split(" ", -1);
    StringJoiner rows = new StringJoiner(", ");
    for (int i = 0; i < count; i++) {
      String point =
          random.nextInt(8) == 0
              ? special[random.nextInt(special.length)]
              : "" + random.nextInt(60);
      rows.add(
          "(%d, nullif(%d, 0), nullif('s%d', 's0'), nullif('%s', '7')::%s)"
              .formatted(i, random.nextInt(6), random.nextInt(4), point, type));
    }
    return "CREATE TABLE %s AS SELECT * FROM (VALUES %s) v (i, k, s, p) %s;"
        .formatted(name, rows, order);
  }

  @Test
  void a_far_bound_that_overflows_fails_only_with_a_partner() {
    Tuning tuning = new Tuning(SORTED, Set.of());
    try (TestDatabase db = TestDatabase.tuned(tuning)) {
      db.run(
          """
          CREATE TABLE l AS SELECT * FROM (VALUES (1, -2147483647), (2, 9)) v (k, p);
          CREATE TABLE r AS SELECT * FROM (VALUES (2, 8), (1, 0)) v (k, p)
          """);
      String sql =
          "SELECT l.k, r.p FROM l ASOF LEFT JOIN r ON l.p >= r.p AND l.k = r.k AND r.p > l.p - 5";
      assertEquals("1,null | 2,8", db.text(sql));
      db.run("INSERT INTO r VALUES (1, -2147483647)");
      assertEquals("22003", db.failure(sql));
      assertTrue(tuning.marks.wasHit(Shortcut.AS_OF_TABLE));
    }
  }

  @Test
  void a_join_in_a_subquery_runs_again_in_memory_and_on_disk() {
    Map<Threshold, Integer> small =
        Map.of(Threshold.SORTED_JOIN_PERCENT, 0, Threshold.SPILL_BYTES, 100_000);
    try (TestDatabase db = TestDatabase.tuned(small, Set.of())) {
      assertEquals(
          "10 | 5000 | 20 | 4000",
          db.text(
              """
              SELECT (SELECT max(r) FROM generate_series(1, 9000, 7) l
                      ASOF JOIN generate_series(1, n) r ON l >= r)
              FROM (VALUES (10), (5000), (20), (4000)) v (n)
              """));
    }
  }
}
