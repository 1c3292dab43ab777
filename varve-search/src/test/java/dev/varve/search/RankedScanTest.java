package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A vector index as an ordered scan, compared with sorts. The graph is poor, so it misses rows.
@Tag("slow")
final class RankedScanTest {
  private static final int ROWS = 3000;
  private static final String SCANS = "SELECT seq_scan FROM pg_stat_user_tables";
  private static final Random RANDOM = new Random(3);
  private static Sql sql;

  private final float[] target = Datasets.gaussian(new Random(4), 24);

  @BeforeAll
  static void create() {
    sql = new Sql();
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, doc INT, v VECTOR(24) NOT NULL, w VECTOR(24))");
    sql.load(
        "INSERT INTO t VALUES (?1, ?1 / 5, ?2, ?2)",
        ROWS,
        i -> new Object[] {i, Datasets.gaussian(RANDOM, 24)});
    sql.run("UPDATE t SET w = CASE id % 2 WHEN 0 THEN v - v END WHERE id < 4");
    sql.run("CREATE TABLE d AS SELECT DISTINCT doc, 'title ' || doc AS title FROM t");
    sql.run("CREATE VECTOR INDEX poor ON t (v) WITH (m = 2, ef_construction = 4, ef_search = 16)");
    sql.run("CREATE VECTOR INDEX good ON t (w) WITH (metric = cosine, ef_search = 180)");
    sql.run("ANALYZE");
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, rank() OVER (ORDER BY #) FROM t ORDER BY # LIMIT 20",
        "SELECT id, row_number() OVER (ORDER BY #) FROM t LIMIT 20",
        "SELECT id FROM (SELECT id, rank() OVER (ORDER BY #) AS r FROM t) x WHERE r <= 9",
        "SELECT id FROM t WHERE # < 0.4 ORDER BY # LIMIT 50",
        "SELECT id FROM (SELECT id, # AS d FROM t) x WHERE d < 0.4 ORDER BY d LIMIT 50",
        "SELECT id FROM t WHERE 1 - # > 0.6 ORDER BY #, id LIMIT 50",
        "SELECT id FROM t WHERE 1 - # >= 0.6 ORDER BY 1 - # DESC, id LIMIT 50",
        "SELECT id, 1 - # AS similarity FROM t ORDER BY similarity DESC, id LIMIT 10",
        "SELECT id FROM t ORDER BY (2 - #) / 2 DESC NULLS LAST, id LIMIT 10",
        "SELECT id FROM t ORDER BY # NULLS FIRST, id LIMIT 10",
        "SELECT id FROM (SELECT id, # AS d FROM t) x ORDER BY -d DESC, id LIMIT 10",
        "SELECT doc, min(#) FROM t GROUP BY doc ORDER BY 2 LIMIT 10",
        "SELECT * FROM (SELECT DISTINCT ON (doc) doc, id, # AS d FROM t ORDER BY doc, d) x ORDER BY"
            + " d LIMIT 10",
        "SELECT id FROM (SELECT id, # AS d, row_number() OVER (PARTITION BY doc ORDER BY #) AS n"
            + " FROM t) x WHERE n = 1 ORDER BY d LIMIT 10",
        "SELECT title FROM t JOIN d USING (doc) WHERE title <> 'title 7' ORDER BY # LIMIT 10",
        "SELECT title FROM t LEFT JOIN d USING (doc) ORDER BY # LIMIT 10 OFFSET 5",
        "SELECT id FROM t WHERE doc IN (SELECT doc FROM d WHERE title <> '') ORDER BY # LIMIT 10",
        "WITH near AS (SELECT id FROM t ORDER BY #) SELECT id FROM near LIMIT 10",
        "SELECT id FROM t ORDER BY # LIMIT 10 FOR UPDATE"
      })
  void each_form_reads_few_rows_and_equals_a_sort(String form) {
    String query = form.replace("#", "(w <=> ?1)");
    assertEquals(sql.run(form.replace("#", "(0 + (w <=> ?1))"), target), sql.run(query, target));
    String plan = sql.run("EXPLAIN ANALYZE " + query, target);
    Matcher read = Pattern.compile("ranked by good.*?actual rows=(\\d+)").matcher(plan);
    assertTrue(read.find() && Integer.parseInt(read.group(1)) < 80, plan);
    String literal = "'" + Arrays.toString(target) + "'";
    sql.plans("ranked by good", query.replace("?1", literal));
  }

  /// Each mention of a literal is a value of its own.
  @ParameterizedTest
  @CsvSource({"vector, [1]", "halfvec, [1]", "sparsevec, {1:1}/1"})
  void a_threshold_with_literals_ends_the_search(String type, String literal) {
    try (Sql own = new Sql()) {
      own.run("CREATE TABLE p (v %s(1))".formatted(type));
      own.run("INSERT INTO p SELECT ARRAY[i]::vector FROM generate_series(1, 2000) i");
      own.run("CREATE INDEX ON p USING hnsw (v %s_l2_ops)".formatted(type));
      String query =
          "SELECT rank() OVER (ORDER BY #) FROM p WHERE # < 2 ORDER BY # LIMIT 9"
              .replace("#", "(v <-> '" + literal + "')");
      String scans = own.run(SCANS);
      assertEquals("1 2", own.run(query));
      own.plans("ranked by", query);
      assertEquals(scans, own.run(SCANS));
    }
  }

  @Test
  void without_the_shortcut_a_sort_gives_the_same_rows() {
    record Tuned(Store store, Tuning tuning) implements Storage {}
    Tuning off = new Tuning(Map.of(), Set.of(Shortcut.RANKED_SCAN));
    String query = "SELECT id FROM p ORDER BY v <-> '[700.2]' LIMIT 5";
    try (Store store = Varve.inMemory();
        Sql sorted = new Sql(Database.through(new Tuned(store, off)));
        Sql ranked = new Sql()) {
      for (Sql each : List.of(sorted, ranked)) {
        each.run("CREATE TABLE p (id INT PRIMARY KEY, v VECTOR(1))");
        each.run("INSERT INTO p SELECT i, ARRAY[i]::vector FROM generate_series(1, 2000) i");
        each.run("CREATE VECTOR INDEX near ON p (v)");
        assertEquals("700 701 699 702 698", each.run(query));
      }
      ranked.plans("ranked by near", query);
      assertFalse(sorted.run("EXPLAIN " + query).contains("ranked by"));
      assertTrue(off.marks.wasHit(Shortcut.RANKED_SCAN));
    }
  }

  @Test
  void pages_are_parts_of_one_order() {
    for (String filter : List.of("true", "id % 7 = 0")) {
      String query = "SELECT id FROM t WHERE " + filter + " ORDER BY v <-> ? LIMIT ? OFFSET ?";
      List<Long> pages = new ArrayList<>();
      for (int offset = 0; offset < ROWS; offset += 100) {
        pages.addAll(sql.ids(query, target, 100, offset));
      }
      assertEquals(sql.ids("SELECT id FROM t WHERE " + filter), pages.stream().sorted().toList());
      assertEquals(pages.subList(0, 200), sql.ids(query, target, 200, 0));
      assertEquals(pages.subList(35, 42), sql.ids(query, target, 7, 35));
      assertEquals(
          sql.ids(query.replace("BY v", "BY 0 + (v").replace("? L", "?) L"), target, ROWS, 0),
          sql.ids(query, target, ROWS, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, # AS d FROM t ORDER BY d",
        "SELECT id, rank() OVER (ORDER BY #) FROM t ORDER BY #",
        "SELECT id FROM t WHERE # < 6 ORDER BY 1 - # DESC, id",
        "SELECT id, title FROM t JOIN d USING (doc) ORDER BY #",
        "SELECT doc, min(#) FROM t GROUP BY doc ORDER BY 2"
      })
  void a_cursor_without_a_limit_is_exact(String form) {
    String query = form.replace("#", "(v <-> '" + Arrays.toString(target) + "')");
    sql.run("BEGIN");
    try {
      String scans = sql.run(SCANS + " WHERE relname = 't'");
      sql.run("DECLARE c CURSOR FOR " + query);
      List<List<Object>> rows = new ArrayList<>(sql.rows("FETCH 10 FROM c"));
      assertEquals(scans, sql.run(SCANS + " WHERE relname = 't'"));
      rows.addAll(sql.rows("FETCH ALL FROM c"));
      assertEquals(sql.rows(query), rows);
    } finally {
      sql.run("COMMIT");
    }
  }

  /// The first column is the distance, and the second, if there is one, its rank.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT #, rank() OVER (ORDER BY #) FROM t WHERE % ORDER BY # LIMIT ?2",
        "SELECT #, row_number() OVER (ORDER BY #, id) FROM t WHERE % LIMIT ?2",
        "SELECT #, rank() OVER (ORDER BY #) FROM t JOIN d USING (doc) WHERE % ORDER BY # LIMIT ?2",
        "SELECT * FROM (SELECT #, rank() OVER (ORDER BY #) AS r FROM t WHERE %) x WHERE r <= ?2",
        "SELECT x FROM (SELECT # AS x, id FROM t WHERE % ORDER BY 1) near LIMIT ?2",
        "SELECT x FROM (SELECT # AS x, id FROM t ORDER BY 1) near WHERE % LIMIT ?2",
        "SELECT # FROM t WHERE % ORDER BY 1, id LIMIT ?2"
      })
  void a_missed_row_is_never_out_of_order(String form) {
    for (String filter : List.of("true", "id % 7 = 0")) {
      int passing = sql.ids("SELECT id FROM t WHERE " + filter).size();
      String query = form.replace("#", "(v <-> ?1)").replace("%", filter);
      assertTrue(sql.run("EXPLAIN " + query, target, 10).contains("ranked by"), query);
      for (int limit : List.of(10, 200, passing - 1, passing, passing + 100)) {
        List<List<Object>> rows = sql.rows(query, target, limit);
        assertEquals(Math.min(limit, passing), rows.size());
        for (int i = 1; i < rows.size(); i++) {
          List<Object> row = rows.get(i);
          assertTrue((Double) rows.get(i - 1).getFirst() < (Double) row.getFirst(), "row " + i);
          assertTrue(row.size() == 1 || row.get(1).equals(i + 1L), "row " + i);
        }
      }
    }
  }

  @Test
  void extremes_and_whole_orders_stay_exact() {
    for (String query :
        List.of(
            "SELECT min(v <-> ?) FROM t",
            "SELECT id FROM t ORDER BY v <-> ?",
            "SELECT id FROM t WHERE v <-> ? < 5",
            "SELECT id FROM t ORDER BY v <-> ? DESC LIMIT 3",
            "SELECT doc FROM t GROUP BY doc ORDER BY max(1 - (w <=> ?)) DESC LIMIT 3",
            "SELECT id, count(*) OVER (), rank() OVER (ORDER BY v <-> ?) FROM t ORDER BY 3"
                + " LIMIT 3")) {
      assertFalse(sql.run("EXPLAIN " + query, target).contains("ranked by"), query);
    }
  }

  @Test
  void a_threshold_passes_a_policy() {
    sql.run("BEGIN");
    sql.run("CREATE ROLE ann");
    sql.run("GRANT SELECT ON t TO ann");
    sql.run("ALTER TABLE t ENABLE ROW LEVEL SECURITY");
    sql.run("CREATE POLICY odd ON t USING (id % 2 = 1)");
    sql.run("COMMIT");
    sql.run("SET ROLE ann");
    try {
      String query = "SELECT id FROM t WHERE (w <=> ?1) < 0.4 ORDER BY (w <=> ?1) LIMIT 50";
      assertEquals(sql.run(query.replace("BY", "BY 0 +"), target), sql.run(query, target));
      assertFalse(
          sql.run("EXPLAIN " + query, target).contains("Filter"),
          sql.run("EXPLAIN " + query, target));
      sql.rejects("dimensions", "SELECT id FROM t WHERE id = -1 AND (w <=> ?) < 0.4", new float[3]);
    } finally {
      sql.run("RESET ROLE");
    }
  }
}
