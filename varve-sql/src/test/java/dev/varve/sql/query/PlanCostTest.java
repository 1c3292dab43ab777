package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Queries whose work must not grow with the table, or with its square.
class PlanCostTest {
  private static TestDatabase db;

  @BeforeAll
  static void fill() {
    db = new TestDatabase();
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, g int, k int, skew int);
        INSERT INTO t SELECT i, i % 10, i / 10, CASE WHEN i % 1000 = 0 THEN i ELSE 0 END
          FROM generate_series(1, 20000) i;
        CREATE INDEX t_k ON t (k);
        CREATE INDEX t_g ON t (g, id);
        CREATE INDEX t_skew ON t (skew)
        """);
  }

  @AfterAll
  static void close() {
    db.close();
  }

  private static void assertReads(String expected, long most, String sql, Object... parameters) {
    assertEquals(expected, db.text(sql, parameters), sql);
    assertTrue(
        db.rowsRead(sql, parameters) <= most,
        () -> String.join("\n", db.rows("EXPLAIN ANALYZE " + sql, parameters)));
  }

  @Test
  void a_correlated_subquery_runs_once_for_each_outer_value() {
    assertReads(
        "5500",
        1100,
        "SELECT sum((SELECT id FROM t b WHERE b.id > a.g ORDER BY id LIMIT 1)) FROM t a WHERE id <="
            + " 1000");
  }

  @Test
  void the_filtered_rows_of_a_wide_key_are_expected_to_have_matches() {
    db.run(
        "CREATE TABLE days AS SELECT i AS day, i / 100 AS season FROM generate_series(1, 8000) i");
    db.run("CREATE TABLE sales AS SELECT 4000 + i % 400 AS day FROM generate_series(1, 4000) i");
    for (String sales : List.of("sales", "(SELECT day FROM sales UNION ALL SELECT 0) s")) {
      String plan =
          db.text(
              "EXPLAIN ANALYZE SELECT day FROM "
                  + sales
                  + " JOIN days USING (day) WHERE season = 41");
      assertTrue(
          plan.matches(".*Hash Join[^|]*[(]rows=([5-9]|1[0-9])[0-9]{2}, actual rows=1000 .*"),
          plan);
      assertTrue(plan.contains("dropped by joins=3000"), plan);
    }
  }

  @Test
  void an_optional_filter_uses_its_index() {
    for (String filter :
        List.of(
            "$1 IS NULL OR k = $1",
            "k = $1 OR $1 < 0 OR $1 IS NULL",
            "k = coalesce($1, k)",
            "k = CASE WHEN $1 IS NULL THEN k ELSE $1 END",
            "CASE WHEN $1 > 0 THEN k = $1 ELSE true END",
            "NOT ($1 IS NOT NULL AND k <> $1)",
            "$1 IS NULL OR id IN (SELECT id FROM t WHERE k = $1)")) {
      String sql = "SELECT count(*) FROM t WHERE " + filter;
      assertReads("10", 20, sql, 7L);
      assertEquals("20000", db.text(sql, new Object[] {null}), sql);
      assertReads("9", 20, sql.replace("count(*)", "min(k)"), 9L);
      assertReads("10", 20, sql.replace("$1", "7"));
    }
    assertReads("10", 20, "SELECT count(*) FROM t WHERE k IS NOT DISTINCT FROM $1", 7L);
    assertReads(
        "10",
        30,
        "SELECT count(*) FROM t a JOIN t b ON $1 < 0 OR b.id = a.id WHERE $1 < 0 OR a.k = $1",
        7L);
  }

  @Test
  void a_sort_by_an_indexed_column_and_others_reads_its_first_groups() {
    assertReads("9 | 8 | 7", 100, "SELECT id FROM t ORDER BY k, g DESC LIMIT 3");
    assertReads("19990 | 19991", 100, "SELECT id FROM t ORDER BY k DESC, id + 0 LIMIT 2 OFFSET 1");
    // A tenth of the table is in the first group, so a scan is cheaper than the index.
    String plan = db.text("EXPLAIN SELECT id FROM t ORDER BY g, k + 0 LIMIT 3");
    assertTrue(plan.contains("Table Scan"), plan);
  }

  @Test
  void a_condition_outside_a_sql_function_uses_its_index() {
    db.run(
        """
        CREATE FUNCTION rows_of(n int) RETURNS SETOF t STABLE LANGUAGE sql
          AS 'SELECT * FROM t WHERE g = n';
        CREATE FUNCTION wide() RETURNS TABLE (a bigint, b int) STABLE LANGUAGE sql
          BEGIN ATOMIC SELECT id, k FROM rows_of(7); END;
        CREATE FUNCTION near(a bigint, b bigint) RETURNS boolean LANGUAGE sql
          AS 'SELECT a BETWEEN b - 1 AND b + 1';
        CREATE FUNCTION same(a int, b int) RETURNS boolean STRICT IMMUTABLE RETURN a = b;
        CREATE FUNCTION optional(a int, b int) RETURNS boolean RETURN b IS NULL OR same(a, b)
        """);
    assertIndexed("1", "SELECT k FROM rows_of($1) WHERE id = 17", 7L);
    assertIndexed("1", "SELECT b FROM wide() WHERE a = $1", 17L);
    assertIndexed("7 | 17", "SELECT id FROM rows_of(7) ORDER BY id LIMIT 2");
    assertIndexed("3", "SELECT count(*) FROM t WHERE near(id, $1)", 17L);
    assertIndexed("10", "SELECT count(*) FROM t WHERE optional(k, $1)", 17L);
    assertIndexed("10", "SELECT count(*) FROM t a JOIN t b ON same(a.id, b.k) WHERE a.id = 3");
  }

  /// The rows that a function reads by itself do not count as read.
  private static void assertIndexed(String expected, String sql, Object... parameters) {
    assertReads(expected, 100, sql, parameters);
    String plan = db.text("EXPLAIN " + sql, parameters);
    assertTrue(plan.contains(" on t") && !plan.contains("Function"), plan);
  }

  @Test
  void a_function_in_an_index_stays_a_call() {
    db.run(
        """
        CREATE FUNCTION twice(a int) RETURNS int IMMUTABLE RETURN 2 * a;
        CREATE FUNCTION is_half(a int, b int) RETURNS boolean RETURN twice(a) = b;
        CREATE TABLE doubled AS SELECT id FROM t WHERE id <= 2000;
        CREATE INDEX ON doubled (twice(id))
        """);
    assertReads("7", 20, "SELECT id FROM doubled WHERE twice(id) = 14");
    assertReads("7", 20, "SELECT id FROM doubled WHERE is_half(id, 14)");
  }

  @Test
  void the_filters_of_all_readers_enter_a_shared_query() {
    String with = "WITH s AS (SELECT k, count(*) n FROM t GROUP BY k) ";
    assertReads(
        "20", 50, with + "SELECT a.n + b.n FROM s a, s b WHERE a.k = 1 + 2 AND b.k = $1", 9L);
    assertEquals(
        "10,2001", db.text(with + "SELECT (SELECT n FROM s WHERE k = 3), count(*) FROM s"));
  }

  @Test
  void a_filter_enters_the_constant_and_widened_columns_of_a_union() {
    String union =
        "SELECT count(*) FROM (SELECT 'a' s, id n, skew FROM t WHERE k = 1"
            + " UNION ALL SELECT 'b', id::bigint, skew FROM t) u WHERE ";
    assertReads("10", 20, union + "s = 'a'");
    assertReads("2", 20, union + "n = 12");
  }

  @Test
  void runs_of_joined_keys_form_the_same_groups() {
    String groups =
        "SELECT count(*), sum(n * n), sum(n * length(s)) FROM (SELECT s, count(*) n FROM t JOIN"
            + " (SELECT i, nullif(repeat('x', i % 7), '') s, nullif(i % 3, 0) / 2.0 d FROM"
            + " generate_series(0, 2000) i OFFSET 0) v ON i = k GROUP BY s, d, nullif(g / 5, 0)) u";
    String scattered = groups.replace("FROM t", "FROM (SELECT * FROM t ORDER BY g, id) t");
    assertEquals(db.text(scattered), db.text(groups));
  }

  @Test
  void a_limit_ends_a_grouping() {
    assertReads("0,9 | 1,10", 100, "SELECT k, count(*) FROM t GROUP BY k ORDER BY k LIMIT 2");
    assertReads("0,9 | 1,10", 100, "SELECT k, count(*) FROM t GROUP BY k LIMIT 2");
    assertReads("2000 | 1999", 100, "SELECT DISTINCT k FROM t ORDER BY k DESC LIMIT 2");
    assertReads("0,1 | 0,2", 100, "SELECT DISTINCT k, g FROM t ORDER BY k, g LIMIT 2");
    assertReads(
        "1,10",
        200,
        "SELECT k, count(DISTINCT g) FROM t GROUP BY k HAVING count(*) > 9 ORDER BY k LIMIT 1");
    for (String join : List.of("JOIN", "LEFT JOIN")) {
      String page = "SELECT a.id, a.g, count(b.id) FROM t a " + join + " t b ON b.k = a.id";
      assertReads("3,3,10 | 4,4,10", 300, page + " GROUP BY a.id ORDER BY a.id LIMIT 2 OFFSET 2");
      assertReads("9,9,10", 500, page + " GROUP BY a.id ORDER BY a.k, a.g DESC LIMIT 1");
    }
  }

  @Test
  void a_limit_or_a_bound_on_a_rank_ends_a_window() {
    assertReads(
        "1,1 | 2,3", 100, "SELECT id, sum(id) OVER (ORDER BY id) FROM t ORDER BY id LIMIT 2");
    assertReads(
        "20000,1 | 19999,10",
        200,
        "SELECT id, count(*) OVER (PARTITION BY k) FROM t ORDER BY k DESC, id DESC LIMIT 2");
    assertReads(
        "2000,0 | 1999,9",
        200,
        "SELECT DISTINCT ON (k) k, g FROM t ORDER BY k DESC, g DESC LIMIT 2");
    assertReads(
        "19",
        100,
        "SELECT count(*) FROM (SELECT FROM t ORDER BY k FETCH FIRST 10 ROWS WITH TIES) s");
    assertReads(
        "3 | 4",
        100,
        "SELECT id FROM (SELECT id, row_number() OVER (ORDER BY id) n FROM t) s"
            + " WHERE n BETWEEN 3 AND $1",
        4L);
  }

  /// `OFFSET 0` hides the order of the indexes.
  @Test
  @Tag("slow")
  void streams_agree_with_their_plain_form() {
    Random random = new Random(52);
    db.run(
        """
        SELECT setseed(0.52);
        CREATE TABLE s AS SELECT i id, nullif((random() * 900)::int, 5) a, (random() * 3)::int b,
          round((random() * 700)::int::numeric, i % 3) n FROM generate_series(1, 3000) i;
        ALTER TABLE s ADD PRIMARY KEY (id); CREATE INDEX ON s (a); CREATE INDEX ON s (n DESC, b)
        """);
    int streamed = 0;
    for (int round = 0; round < 12; round++) {
      for (String sql :
          List.of(
              "SELECT id FROM @ x WHERE b <> 1 ORDER BY #, b DESC, id",
              "SELECT count(*), sum(id), count(DISTINCT b) FROM @ x GROUP BY ? ORDER BY #",
              "SELECT min(id), array_agg(id ORDER BY id) FROM @ x GROUP BY ?, b ORDER BY #, 1",
              "SELECT DISTINCT ON (?) id FROM @ x ORDER BY #, b, id DESC",
              "SELECT id, sum(b) OVER (PARTITION BY ? ORDER BY id), lag(id) OVER (PARTITION BY ?"
                  + " ORDER BY id ROWS 1 PRECEDING) FROM @ x ORDER BY #, id",
              "SELECT id, r FROM (SELECT id, dense_rank() OVER (ORDER BY #) r FROM @ x) y WHERE r <"
                  + " 9 ORDER BY id",
              "SELECT count(y.id) FROM @ x LEFT JOIN s y ON y.a = x.id GROUP BY x.? ORDER BY"
                  + " x.#")) {
        String key = random.nextBoolean() ? "a" : "n";
        String query =
            sql.replace("?", key).replace("#", key + (random.nextBoolean() ? " DESC" : ""))
                + " LIMIT %d OFFSET %d".formatted(1 + random.nextInt(12), random.nextInt(8));
        String indexed = query.replace("@", "s");
        assertEquals(
            db.rows(query.replace("@", "(SELECT * FROM s OFFSET 0)")), db.rows(indexed), indexed);
        streamed += db.rowsRead(indexed) < 1000 ? 1 : 0;
      }
    }
    assertTrue(streamed > 60, "streamed " + streamed);
  }

  @Test
  void a_lookup_by_key_keeps_its_general_plan() {
    String plan = db.text("EXPLAIN SELECT g FROM t WHERE id = $1 AND ($1 < 0 OR k = $1)", 7L);
    assertTrue(plan.contains("$1 < 0"), plan);
  }

  @Test
  void more_outcomes_than_plans_give_the_right_rows() {
    String sql =
        IntStream.rangeClosed(1, 5)
            .mapToObj(i -> " AND ($%d OR id <> %d)".formatted(i, i))
            .collect(Collectors.joining("", "SELECT sum(1 << id) / 2 FROM t WHERE id < 6", ""));
    for (int run = 1; run < 100; run++) {
      int bits = run % 31 + 1;
      Object[] flags = IntStream.range(0, 5).mapToObj(i -> (bits >> i & 1) == 1).toArray();
      assertEquals(bits, Double.parseDouble(db.text(sql, flags)));
    }
  }

  @Test
  @Tag("slow")
  void a_condition_on_the_outer_row_is_not_tested_for_each_pair() {
    String inner = "FROM t b WHERE b.g = a.g AND NOT EXISTS (SELECT FROM t c WHERE c.id = a.id)";
    assertReads("0", 80_000, "SELECT count(*) FROM t a WHERE EXISTS (SELECT " + inner + ")");
    assertReads("0", 80_000, "SELECT sum((SELECT count(*) " + inner + ")) FROM t a");
    for (String sql :
        List.of(
            "SELECT count(*) FROM t a WHERE NOT EXISTS (SELECT " + inner + ")",
            "SELECT count(*) FROM t a LEFT JOIN t b ON b.g = a.g AND a.k < 0")) {
      assertReads("20000", 80_000, sql);
      assertTrue(db.text("EXPLAIN " + sql).contains("CASE("), sql);
    }
  }

  @Test
  void a_sorted_union_reads_only_its_first_rows() {
    String union = "(SELECT id, g FROM t UNION ALL SELECT id, g FROM t) u";
    assertReads("1 | 1 | 2", 100, "SELECT id FROM " + union + " ORDER BY id LIMIT 3");
    assertReads(
        "19993 | 19983",
        200,
        "SELECT id FROM " + union + " WHERE g = 3 ORDER BY id DESC LIMIT 2 OFFSET 1");
    assertReads("1,20000", 100, "SELECT min(id), max(id) FROM " + union);
    assertReads("1 | 1", 100, "SELECT id FROM t UNION ALL SELECT 1 ORDER BY 1 LIMIT 2");
  }

  @Test
  void join_keys_enter_groupings_windows_and_unions() {
    for (String join : List.of("JOIN", "LEFT JOIN")) {
      for (String inner :
          List.of(
              "SELECT k, count(*) n FROM t GROUP BY k",
              "SELECT x.k, count(*) n FROM t x JOIN t y ON y.id = x.id GROUP BY x.k",
              "SELECT k, 1 n FROM t UNION ALL SELECT id, 0 FROM t",
              "SELECT k, sign(row_number() OVER (PARTITION BY k)) n FROM t")) {
        String sql =
            "SELECT sum(n)::int FROM t a " + join + " (" + inner + ") s ON s.k = a.id WHERE ";
        assertReads("10", 100, sql + "a.id = 7");
        assertReads("100", 500, sql + "a.k = 7");
      }
    }
  }

  private static String list(String format, String separator, int count) {
    return IntStream.range(1, count + 1)
        .mapToObj(i -> format.formatted(i % 10, i * 11))
        .collect(Collectors.joining(separator));
  }

  @Test
  void long_disjunctions_use_an_index() {
    String count = "SELECT count(k) FROM t WHERE ";
    assertReads("200", 200, count + "(g, id) IN (" + list("(%d, %d)", ", ", 200) + ", (1, 11))");
    assertReads("200", 200, count + list("g <= %d AND id = %d", " OR ", 200));
    assertReads("60", 100, count + list("id BETWEEN %2$d AND %2$d + 1", " OR ", 30));
  }

  @Test
  void listed_keys_are_compared_and_not_assigned() {
    db.run(
        """
        CREATE DOMAIN code AS varchar(2) CHECK (VALUE <> 'no');
        CREATE TABLE typed (c code, p char(2), n numeric(3, 1));
        INSERT INTO typed VALUES ('ab', 'x', 1.5), ('cd', 'y', 2)
        """);
    assertEquals(
        "cd",
        db.text(
            "SELECT c FROM typed WHERE (c, p, n) IN (('abc', 'x', 1.5), ('ab', 'x', 1.54), ('cd',"
                + " 'y ', 2)"
                + ", ('no', 'long', 1000)".repeat(9)
                + ")"));
  }

  @Test
  void the_rarer_value_decides_between_indexes() {
    assertReads("10", 20, "SELECT count(*) FROM t WHERE skew = 0 AND k = 7");
    assertReads("1", 20, "SELECT count(*) FROM t WHERE skew = 5000 AND g = 0");
    assertReads("3", 50, "SELECT count(*) FROM t WHERE k BETWEEN 5 AND 7 AND g = 2");
    assertReads("1000", 50, "SELECT id FROM t WHERE skew > 0 ORDER BY k LIMIT 1");
  }

  @Test
  void statistics_describe_the_columns() {
    String stats =
        "SELECT n_distinct, most_common_vals[1], round(most_common_freqs[1]::numeric, 2)"
            + " FROM pg_stats WHERE tablename = 't' AND attname = ";
    db.run("ANALYZE t");
    assertEquals("-1,null,null", db.text(stats + "'id'"));
    assertEquals("10,0,0.10", db.text(stats + "'g'"));
    assertEquals("21,0,1.00", db.text(stats + "'skew'"));
    db.run("CREATE ROLE guest; GRANT SELECT (g) ON t TO guest; SET ROLE guest");
    String visible = db.text("SELECT attname FROM pg_stats");
    db.run("RESET ROLE");
    assertEquals("g", visible);
  }

  @Test
  void a_sample_of_a_large_table_estimates_its_distribution() {
    for (String kind : List.of("", "WITH (engine = lsm)", "TIMESERIES(ts)")) {
      db.run(
          """
          CREATE TABLE big %s AS SELECT timestamp '2024-01-01' + i * INTERVAL '1 s' ts, i %% 8 few,
            i / 4 runs, CASE WHEN i > 5000 THEN i END late FROM generate_series(1, 20000) i
          """
              .formatted(kind));
      assertEquals(
          "true,true,true",
          db.text(
              """
              SELECT bool_or(attname = 'few' AND n_distinct = 8),
                bool_or(attname = 'runs' AND (n_distinct < -0.1 OR n_distinct > 1000)),
                bool_or(attname = 'late' AND null_frac BETWEEN 0.15 AND 0.35)
              FROM pg_stats WHERE tablename = 'big'
              """),
          kind);
      db.run("DROP TABLE big");
    }
  }

  /// `OFFSET 0` keeps every rewrite out of the subquery, and `coalesce` hides a condition's shape.
  @Test
  @Tag("slow")
  void rewritten_queries_agree_with_their_plain_form() {
    Random random = new Random(37);
    db.run(
        """
        SELECT setseed(0.37);
        CREATE TABLE r AS SELECT i id, nullif((random() * 20)::int, 0) a,
          nullif((random() * 200)::int, 7) b FROM generate_series(1, 400) i;
        CREATE INDEX ON r (a, b); CREATE INDEX ON r (b DESC); CREATE UNIQUE INDEX ON r (id); ANALYZE r
        """);
    for (int round = 0; round < 6; round++) {
      String pairs =
          IntStream.range(0, 60)
              .mapToObj(
                  i ->
                      "("
                          + random.nextInt(20)
                          + ", "
                          + (i == 0 ? "NULL" : random.nextInt(200))
                          + ")")
              .collect(Collectors.joining(", "));
      for (String sql :
          List.of(
              "SELECT id FROM r WHERE [(a, b) IN (" + pairs + ")] ORDER BY 1",
              "SELECT b FROM {SELECT a, b FROM r UNION ALL SELECT a, id FROM r} u WHERE a <> #"
                  + " ORDER BY b DESC LIMIT 9",
              "SELECT min(b), max(b) FROM {SELECT b FROM r WHERE a = # UNION ALL SELECT b FROM r}"
                  + " u",
              "SELECT x.id, n FROM r x LEFT JOIN {SELECT b, sum(a) n FROM r GROUP BY b} s ON s.b ="
                  + " x.b WHERE x.id < # ORDER BY 1",
              "SELECT x.id, y.id FROM r x FULL JOIN r y ON y.b = x.b AND [x.a < #] AND [y.a > 3]"
                  + " ORDER BY 1, 2",
              "SELECT id FROM r x WHERE NOT EXISTS (SELECT FROM r y WHERE y.a = x.a AND y.b > x.b"
                  + " AND [x.b > #]) ORDER BY 1",
              "SELECT id FROM r x WHERE EXISTS (SELECT FROM r y WHERE y.b > x.id AND [x.a IN"
                  + " (SELECT b FROM r WHERE a = #)]) ORDER BY 1")) {
        String query = sql.replace("#", "" + random.nextInt(20));
        assertEquals(
            db.rows(
                query
                    .replace("[", "coalesce(")
                    .replace("]", ", 1 / 1 = 0)")
                    .replace("{", "((")
                    .replace("}", ") OFFSET 0)")),
            db.rows(query.replaceAll("[\\[{]", "(").replaceAll("[]}]", ")")),
            query);
      }
    }
  }
}
