package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Parameters, reuse of plans, streaming and timeouts.
final class PreparedQueryTest {
  private final TestDatabase db = new TestDatabase();

  @BeforeEach
  void load() {
    db.run("CREATE TABLE t (id INT PRIMARY KEY, k INT, day DATE); CREATE INDEX t_k ON t (k)");
    db.run(
        "INSERT INTO t SELECT i, i % 10, DATE '2026-01-01' + i FROM generate_series(1, 100) g(i)");
  }

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void nothing_is_carried_from_one_run_to_the_next() {
    String sql =
        "SELECT ?1 + 1, (SELECT k FROM t WHERE id = ?1), id IN (?1, 50), id IN (SELECT ?1), 6 / ?1"
            + " FROM t WHERE id = 2";
    assertEquals("3,2,true,true,3", db.text(sql, 2));
    assertEquals("4,3,false,false,2", db.text(sql, 3));
    assertThrows(SqlException.class, () -> db.text(sql, 0));
    assertEquals("null,null,null,null,null", db.text(sql, (Object) null));
    assertEquals("3,2,true,true,3", db.text(sql, 2));
  }

  @Test
  void any_literal_can_be_a_parameter() {
    assertEquals(
        "3",
        db.text("SELECT id FROM t WHERE day > ? ORDER BY id LIMIT ? OFFSET ?", "2026-01-02", 1, 1));
    assertEquals(
        "5,true",
        db.text(
            "SELECT [?, ?] <-> ?, DATE ? + INTERVAL ? DAY = ?",
            3,
            4,
            new float[2],
            "2026-01-01",
            1,
            "2026-01-02"));
    assertEquals("", db.text("SELECT id FROM t WHERE k > ?", (Object) null));
    assertEquals("7", db.text("SELECT id FROM t WHERE id = ?", "7"));
  }

  @Test
  void one_plan_has_two_open_results() {
    String sql = "SELECT id FROM t WHERE id % 2 = ?";
    try (SqlResult odd = db.session.execute(sql, 1);
        SqlResult even = db.session.execute(sql, 0)) {
      for (long id = 1; id <= 100; id++) {
        assertEquals(id, (id % 2 == 1 ? odd : even).next()[0]);
      }
    }
  }

  @Test
  void a_plan_is_replaced_when_its_table_grows() {
    String sql = "EXPLAIN SELECT * FROM generate_series(1, 50) g(i) JOIN t ON id = i";
    assertTrue(db.text(sql).contains("Hash Join"));
    db.run("INSERT INTO t (id, k) SELECT i, i FROM generate_series(101, 3000) g(i)");
    assertTrue(db.text(sql).contains("Key Lookup"));
  }

  @Test
  void rows_stream() {
    try (SqlResult endless =
        db.session.execute("SELECT i * 2 FROM generate_series(1, 9000000000000000) g(i)")) {
      assertEquals(2L, endless.next()[0]);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM t a, t b, t c, t d, t e, t f, t g",
        "SELECT i FROM generate_series(1, 9000000000000000) g(i) ORDER BY i LIMIT 1",
        "WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n FROM r) SELECT max(n) FROM r",
        "SELECT repeat('a', 4000000) LIKE '%' || repeat('_', 500000) || 'b%'"
      })
  void a_timeout_ends_an_endless_query(String sql) {
    db.run("SET statement_timeout = 50");
    assertEquals(
        SqlState.QUERY_CANCELED, assertThrows(SqlException.class, () -> db.rows(sql)).state());
  }
}
