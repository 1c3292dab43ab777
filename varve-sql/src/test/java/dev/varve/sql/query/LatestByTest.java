package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The first row of each group, without reading the others.
class LatestByTest {
  private static TestDatabase filled(String kind, String index) {
    TestDatabase db = new TestDatabase();
    db.run(
        """
        CREATE TABLE r %s AS SELECT timestamp '2024-01-01' + i * INTERVAL '1 s' ts,
          nullif(i %% 3, 0) site, 'd' || nullif(CASE WHEN i = 5 THEN 9 ELSE i %% 4 END, 0) d, i v
        FROM generate_series(1, 12000) i; %s
        """
            .formatted(kind, index));
    return db;
  }

  /// `OFFSET 0` hides the table from the planner.
  private static void assertLikePlain(TestDatabase db, String sql) {
    assertEquals(db.rows(sql.replace("FROM r", "FROM (TABLE r OFFSET 0) r")), db.rows(sql), sql);
  }

  @Test
  void an_index_is_skipped_through() {
    for (String index : List.of("site, d, ts", "site DESC, d, ts DESC")) {
      try (TestDatabase db = filled("", "CREATE INDEX ON r (" + index + ")")) {
        db.run("INSERT INTO r VALUES (NULL, 1, 'd1', -1), (NULL, 7, 'new', -2)");
        for (String sql :
            List.of(
                "SELECT v FROM r LATEST BY d ORDER BY 1",
                "SELECT v FROM r WHERE site = 1 AND ts < '2024-01-01 01:00' LATEST BY d ORDER BY 1",
                "SELECT v FROM r WHERE v % 5 = 0 AND d <> 'd2' LATEST BY d, site ORDER BY 1",
                "SELECT DISTINCT ON (d) d, v FROM r ORDER BY d, ts DESC",
                "SELECT DISTINCT site FROM r ORDER BY 1",
                "SELECT site, min(ts) FROM r WHERE ts >= '2024-01-01 00:30' GROUP BY 1 ORDER BY"
                    + " 1")) {
          assertLikePlain(db, sql);
          assertTrue(db.rowsRead(sql) < 30, sql);
        }
      }
    }
  }

  @Test
  void an_index_does_not_change_which_of_the_newest_rows_is_kept() {
    for (String kind : List.of("", "TIMESERIES(ts)")) {
      try (TestDatabase db = filled(kind, "CREATE INDEX ON r (d, ts)")) {
        db.run("INSERT INTO r SELECT '2024-02-01', 1, 'd1', -i FROM generate_series(1, 4) i");
        String sql = "SELECT v FROM r WHERE v <> -1 AND ts < '2025-01-01' LATEST BY d ORDER BY 1";
        assertTrue(db.text("EXPLAIN " + sql).contains("Skip Scan"), kind);
        assertEquals("-2", db.rows(sql).getFirst(), kind);
      }
    }
  }

  @Test
  void without_an_index_only_the_best_rows_are_sorted() {
    try (TestDatabase db = filled("", "")) {
      String numbered =
          "SELECT v FROM (SELECT v, row_number() OVER (PARTITION BY d, v % 2 ORDER BY site DESC,"
              + " ts) n FROM r) s WHERE ";
      assertEquals(
          db.rows(numbered + "n + 0 = 1 ORDER BY 1"), db.rows(numbered + "n = 1 ORDER BY 1"));
      String plan = db.text("EXPLAIN (ANALYZE, COSTS OFF) SELECT v FROM r LATEST BY d");
      assertTrue(plan.contains("First of each r.d  (actual rows=5 "), plan);
    }
  }

  @Test
  @Tag("slow")
  void a_time_series_remembers_its_newest_rows_through_changes() {
    String latest = "SELECT d, ts FROM r LATEST BY d ORDER BY 1";
    Random random = new Random(37);
    try (TestDatabase db = filled("TIMESERIES(ts)", "");
        TestDatabase old = new TestDatabase(Database.on(db.database.store()))) {
      String recent = "SELECT d, ts FROM r WHERE ts > '2024-01-01 00:10' LATEST BY d ORDER BY 1";
      assertEquals(4, db.rowsRead(recent));
      assertEquals(5, db.rowsRead(latest));
      old.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      List<String> before = old.rows(latest);
      for (int step = 0; step < 25; step++) {
        boolean undone = random.nextInt(4) == 0;
        String group = "'d" + random.nextInt(12) + "'";
        db.run("BEGIN");
        db.run(
            switch (random.nextInt(4)) {
              case 0 -> "DELETE FROM r WHERE ts = (SELECT max(ts) FROM r WHERE d = " + group + ")";
              case 1 -> "UPDATE r SET d = " + group + " WHERE v = " + (12000 - random.nextInt(9));
              default ->
                  "INSERT INTO r SELECT timestamp '2024-01-01' + (i + %d) * INTERVAL '1 s', 1, %s, 0 FROM generate_series(1, %d) i"
                      .formatted(random.nextInt(15000), group, 1 + random.nextInt(300));
            });
        assertLikePlain(db, latest);
        db.run(undone ? "ROLLBACK" : "COMMIT");
        assertLikePlain(db, recent);
        assertLikePlain(db, latest);
      }
      assertEquals(before, old.rows(latest));
    }
  }
}
