package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.SqlResult;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Steps, steps that give up, and operators must be indistinguishable.
class ShortPlanTest {

  private static final String SCHEMA =
      """
      CREATE TABLE p (id int PRIMARY KEY, g int, name char(4), price numeric(6, 2));
      CREATE INDEX ON p (g);
      CREATE TABLE c (p int, n int, note text, PRIMARY KEY (p, n));
      INSERT INTO p SELECT i, nullif(i % 9, 4), nullif('n' || i % 5, 'n2'), i % 13 / 4.0
        FROM generate_series(1, 60) i;
      INSERT INTO c SELECT i, n, 'c' || i * n FROM generate_series(1, 60) i,
        generate_series(1, 12) n WHERE n <= i % 13;
      CREATE VIEW cheap WITH (security_barrier) AS SELECT * FROM p WHERE price < 2
      """;

  private static final List<String> STATEMENTS =
      List.of(
          "SELECT name, price FROM p WHERE id = $1 AND g <> $2",
          "SELECT id, 100 / (g - $2) FROM p WHERE id BETWEEN $1 AND $1 + 9 ORDER BY id",
          "SELECT id FROM p WHERE g IN ($1 % 9, $2) ORDER BY name DESC, price, id",
          "SELECT id FROM p WHERE id > $1 ORDER BY g NULLS FIRST, id DESC LIMIT $2 OFFSET 2",
          "SELECT id FROM p WHERE id > $1 ORDER BY id LIMIT $2 - 1",
          "SELECT id, n, note FROM p JOIN c ON c.p = p.id WHERE id IN ($1, $2) ORDER BY 1, 2",
          "SELECT id, note FROM p LEFT JOIN c ON c.p = id AND n = $2"
              + " WHERE id BETWEEN $1 AND $1 + 2 ORDER BY 1 LIMIT 2",
          "SELECT id FROM p WHERE id IN ($1, $1 + 1) AND NOT EXISTS"
              + " (SELECT FROM c WHERE c.p = id AND n > $2) ORDER BY 1",
          "SELECT id, top.n FROM p, LATERAL (SELECT n FROM c WHERE c.p = id"
              + " ORDER BY note DESC LIMIT $2) top WHERE id BETWEEN $1 AND $1 + 3 ORDER BY 1, 2",
          "SELECT id FROM cheap WHERE id BETWEEN $1 AND $1 + $2 ORDER BY 1",
          "SELECT id, (SELECT max(n) FROM c WHERE c.p = id) + $2 FROM p WHERE id = $1 FOR UPDATE",
          "UPDATE p SET price = price + 0.25 WHERE id BETWEEN $1 AND $1 + $2 RETURNING id, price",
          "UPDATE p SET g = $2 FROM c WHERE c.p = id AND id = $1 AND n = 3 RETURNING g, note",
          "UPDATE c SET note = note || 10 / (n - $2) WHERE p = $1",
          "DELETE FROM c WHERE p = $1 AND n > $2 + 3 RETURNING note",
          "INSERT INTO c SELECT id, $2, name FROM p WHERE id BETWEEN $1 AND $1 + 6"
              + " ON CONFLICT DO NOTHING");

  @Test
  void steps_agree_with_operators() {
    Tuning eager = new Tuning(Map.of(Threshold.VECTORIZED_ROWS, 6), Set.of());
    Random random = new Random(7);
    try (TestDatabase operators = TestDatabase.tuned(Map.of(), Set.of(Shortcut.STEPS));
        TestDatabase steps = new TestDatabase();
        TestDatabase givingUp = TestDatabase.tuned(eager)) {
      List.of(operators, steps, givingUp).forEach(db -> db.run(SCHEMA));
      for (int i = 0; i < 800; i++) {
        String sql = STATEMENTS.get(i % STATEMENTS.size());
        Object[] values = {random.nextInt(64), random.nextInt(20) == 0 ? null : random.nextInt(9)};
        String expected = operators.outcome(sql, values);
        assertFalse(expected.startsWith("error 42"), sql);
        assertEquals(expected, steps.outcome(sql, values), sql);
        assertEquals(expected, givingUp.outcome(sql, values), sql);
      }
      assertTrue(eager.marks.wasHit(Threshold.VECTORIZED_ROWS));
    }
  }

  @Test
  void a_run_that_gives_up_is_counted_once() {
    try (TestDatabase db = TestDatabase.tuned(Map.of(Threshold.VECTORIZED_ROWS, 6), Set.of())) {
      db.run(SCHEMA);
      String counts = "SELECT idx_scan, idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'c'";
      assertEquals("0,0", db.text(counts));
      assertEquals(3, db.rows("SELECT note FROM c WHERE p = 3").size());
      assertEquals("1,3", db.text(counts));
      assertEquals(12, db.rows("SELECT note FROM c WHERE p = 12").size());
      assertEquals("2,15", db.text(counts));
    }
  }

  @Test
  void effects_are_not_repeated_when_a_plan_turns_out_long() {
    try (TestDatabase db = TestDatabase.tuned(Map.of(Threshold.VECTORIZED_ROWS, 6), Set.of())) {
      db.run(SCHEMA + "; CREATE SEQUENCE s");
      assertEquals("12", db.rows("SELECT nextval('s') FROM c WHERE p = 12").getLast());
      assertEquals("count 12", db.text("UPDATE c SET note = nextval('s') WHERE p = 12"));
      assertEquals("25", db.text("SELECT nextval('s')"));
    }
  }

  @Test
  void a_short_result_is_read_after_later_changes() {
    try (TestDatabase db = new TestDatabase()) {
      db.run(SCHEMA);
      try (SqlResult result = db.session.execute("SELECT name FROM p WHERE id IN (1, 3)")) {
        db.run("DROP TABLE p CASCADE");
        assertArrayEquals(new Object[] {"n1  "}, result.next());
        assertArrayEquals(new Object[] {"n3  "}, result.next());
      }
    }
  }

  @Test
  void a_patched_row_keeps_its_other_fields() {
    Tuning tuning = new Tuning(Map.of(), Set.of());
    try (TestDatabase patched = TestDatabase.tuned(tuning);
        TestDatabase whole = TestDatabase.tuned(Map.of(), Set.of(Shortcut.PATCHED_ROWS))) {
      for (TestDatabase db : List.of(patched, whole)) {
        db.run(
            """
            CREATE TABLE t (id int PRIMARY KEY, gone text, a int NOT NULL, empty text, long text,
              c char(3), f float8, b int CHECK (b < a), k int, d numeric(5, 1));
            CREATE INDEX ON t (k, c);
            INSERT INTO t VALUES (1, 'x', 5, '', repeat('é', 300), 'c', -0.0, 1, 7, 2),
              (2, NULL, 6, NULL, repeat('l', 3000), NULL, NULL, NULL, NULL, NULL);
            ALTER TABLE t DROP gone, ADD late text DEFAULT 'old';
            UPDATE t SET a = a + 1;
            UPDATE t SET k = 8, late = NULL WHERE id = 1;
            UPDATE t SET empty = repeat('e', 5000) WHERE id = 1
            """);
      }
      assertTrue(tuning.marks.wasHit(Shortcut.PATCHED_ROWS));
      assertEquals(whole.text("TABLE t"), patched.text("TABLE t"));
      assertEquals("1", patched.text("SELECT id FROM t WHERE k = 8 AND c = 'c'"));
      List.of(patched, whole).forEach(db -> db.run("UPDATE t SET empty = '', long = 'short'"));
      for (String sql : List.of("UPDATE t SET a = NULL", "UPDATE t SET a = 0")) {
        assertEquals(detail(whole, sql), detail(patched, sql));
      }
      assertTrue(detail(patched, "UPDATE t SET a = 0").contains("short"));
    }
  }

  private static String detail(TestDatabase db, String sql) {
    return assertThrows(SqlException.class, () -> db.rows(sql)).detail();
  }
}
