package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Each access path and join reads about as many rows as it returns.
final class RowsReadTest {
  private static TestDatabase db;

  @BeforeAll
  static void fill() {
    db = new TestDatabase();
    db.run(
        """
        CREATE TABLE job (id int PRIMARY KEY, state varchar(9), site int, at int, kind int, cost int);
        INSERT INTO job SELECT i, CASE WHEN i <= 5 THEN 'failed' WHEN i > 7990 THEN 'new' ELSE 'done' END, i % 4, i, i % 100, i
          FROM generate_series(1, 8000) i;
        CREATE INDEX ON job (state);
        CREATE INDEX ON job (at);
        CREATE INDEX ON job (site, cost, kind);
        CREATE TABLE queue AS TABLE job;
        CREATE INDEX waiting ON queue (id) WHERE (state)::text = 'new'::text;
        ANALYZE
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
  void each_value_gets_its_own_plan() {
    String sql = "SELECT id FROM job WHERE state = $1 ORDER BY at DESC LIMIT $2";
    assertReads("7990", 50, sql, "done", 1L);
    assertReads("5", 50, sql, "failed", 1L);
    for (String test : List.of("= $1", "IN ($1, $1)", "= ANY (ARRAY[$1])")) {
      assertReads("10", 10, "SELECT count(*) FROM queue WHERE state " + test, "new");
      assertEquals("5", db.text("SELECT count(*) FROM queue WHERE state " + test, "failed"));
    }
  }

  @Test
  void the_cache_mode_decides_whether_values_are_used() {
    for (String mode : List.of("force_generic_plan", "force_custom_plan", "auto")) {
      db.run("SET plan_cache_mode = " + mode);
      assertEquals(
          !mode.contains("generic"),
          db.text("EXPLAIN SELECT * FROM queue WHERE state = $1", "new").contains("waiting"));
    }
  }

  @Test
  void a_new_table_takes_parameters() throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:varve:mem:")) {
      for (String sql :
          List.of(
              "CREATE TABLE a AS SELECT generate_series(1, ?) n",
              "SELECT n INTO b FROM a WHERE n <= ?")) {
        try (PreparedStatement create = connection.prepareStatement(sql)) {
          assertEquals(1, create.getParameterMetaData().getParameterCount());
          create.setInt(1, 3);
          assertEquals(3, create.executeUpdate());
        }
      }
      assertThrows(
          SQLException.class,
          () -> connection.prepareStatement("CREATE MATERIALIZED VIEW v AS SELECT ?").close());
    }
  }

  @Test
  void an_index_is_used_without_its_leading_columns() {
    assertReads("77", 1, "SELECT at FROM job WHERE cost = 77");
    assertReads(
        "79 | 78 | 77",
        3,
        "SELECT at FROM job WHERE site BETWEEN 1 AND 3 AND cost BETWEEN 77 AND 80 ORDER BY site"
            + " DESC");
    String tested =
        "SELECT sum(at) FROM job WHERE site = 1 AND cost BETWEEN 1 AND 900 AND kind IN (1, 2)";
    assertReads("3609", 225, tested);
    assertTrue(db.text("EXPLAIN " + tested).contains("testing job.kind"));
  }

  @Test
  void an_unread_left_join_on_a_key_does_not_run() {
    assertReads("8000", 8000, "SELECT count(a.kind) FROM job a LEFT JOIN job b ON b.id = a.at");
    assertReads("7", 1, "SELECT a.kind FROM job a LEFT JOIN job b ON b.id = a.at WHERE a.id = 7");
    assertEquals(
        "80",
        db.text("SELECT count(*) FROM job a LEFT JOIN job b ON b.kind = a.at WHERE a.id = 7"));
  }

  @Test
  void a_range_of_one_value_is_estimated_like_that_value() {
    assertTrue(
        db.text("EXPLAIN SELECT * FROM job WHERE kind BETWEEN 7 AND 7").contains("rows=80)"));
  }

  @Test
  void a_set_operation_looks_up_its_small_side() {
    assertReads("0", 10, "SELECT kind FROM job WHERE id IN (99, 100) EXCEPT SELECT id FROM job");
    assertReads(
        "99", 10, "SELECT id FROM job INTERSECT SELECT kind FROM job WHERE id IN (99, 100)");
    assertReads("0", 0, "SELECT count(*) FROM queue WHERE at IS NULL AND at IS NOT NULL");
  }

  @Test
  void join_keys_enter_any_view() {
    for (String view :
        List.of(
            "SELECT a.id, coalesce(b.at, 0) n FROM job a LEFT JOIN job b ON b.id = a.at",
            "SELECT id, (SELECT at FROM job WHERE id = a.at) n FROM job a",
            "SELECT id, at n FROM job a WHERE EXISTS (SELECT 1 FROM job WHERE at = a.id LIMIT"
                + " 1)")) {
      for (String join : List.of("JOIN", "LEFT JOIN")) {
        assertReads(
            "30",
            10,
            "SELECT sum(n) FROM (VALUES (10), (20)) v (id) "
                + join
                + " ("
                + view
                + ") s USING (id)");
      }
    }
    assertReads(
        "5",
        10,
        "SELECT count(*) FROM job a WHERE EXISTS (SELECT 1 FROM job WHERE cost = a.id AND state ="
            + " 'failed' LIMIT 1)");
  }

  @Test
  void a_subquery_runs_only_for_the_joined_rows() {
    assertReads(
        "7,1 | 0,null",
        8001,
        "SELECT at, n FROM (VALUES (7), (0)) v (at) LEFT JOIN (SELECT at, (SELECT count(*) FROM job"
            + " WHERE id = q.id) n FROM queue q) s USING (at) ORDER BY n");
  }

  @Test
  void an_address_finds_its_row_in_a_series_and_in_a_partition() {
    db.run(
        """
        CREATE TABLE series (at bigint, n int) TIMESERIES(at);
        CREATE TABLE parts (at bigint, n int) PARTITION BY RANGE (at);
        CREATE TABLE part PARTITION OF parts DEFAULT
        """);
    for (String table : List.of("series", "parts")) {
      db.run("INSERT INTO " + table + " SELECT id, id FROM job WHERE id <= 500");
      String sql = "SELECT n FROM " + table + " WHERE ctid = $1::tid";
      String address = db.text("SELECT ctid::text FROM " + table + " WHERE n = 77");
      assertReads("77", 1, sql, address);
      assertTrue(db.text("EXPLAIN " + sql, address).contains("Address Lookup"));
      assertEquals("", db.text(sql, "(9999,1)"));
    }
  }

  @Test
  void as_of_and_range_joins_read_each_side_once() {
    assertReads(
        "7996,31984",
        16_000,
        "SELECT count(b.at), sum(a.at - b.at) FROM queue a ASOF LEFT JOIN queue b ON a.site ="
            + " b.site AND b.at < a.at");
    String ordered = "SELECT a.id FROM queue a ASOF JOIN queue b ON b.at <= a.at";
    assertEquals(db.rows("SELECT id FROM queue"), db.rows(ordered));
    assertEquals(
        "8000",
        db.text(
            "SELECT count(*) FROM queue a ASOF JOIN queue b ON b.kind <= a.kind WHERE b.id <= 100"),
        "the earliest of equal rows wins");
    String ranges = "SELECT count(*) FROM queue a JOIN queue b ON a.at BETWEEN b.at AND b.at + 1";
    assertEquals("15999", db.text(ranges));
    assertTrue(db.text("EXPLAIN " + ranges).contains("Range Join"));
  }
}
