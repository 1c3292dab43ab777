package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Filters on row tables give the same results and counts with and without the sieve.
final class RowSieveTest {
  /// The columns, each with values to compare it with.
  private static final List<List<String>> COLUMNS =
      List.of(
          List.of("n", "0", "-3", "7", "2.5", "-9223372036854775808", "NULL::int", "1e30", "3.0"),
          List.of("d", "1.25", "1.255", "0", "'NaN'", "2.5::float8"),
          List.of("day", "'2025-01-03'", "timestamp '2025-01-03 12:00'", "'infinity'"),
          List.of("flag", "true", "false"),
          List.of("s", "''", "'é3'", "'é3 '", "repeat('x', 300)", "repeat('y', 3000)", "'?'"),
          List.of("c", "'a1'", "'a1 '", "'a1'::text"),
          List.of("added", "5", "6"),
          List.of("word", "'old'", "'new'"),
          List.of("twice", "6", "0"));

  private final Tuning tuning = new Tuning(Map.of(), Set.of());

  private static void fill(TestDatabase db) {
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, gone text, n bigint, d numeric(6, 2), day date,
          flag boolean, s varchar, c char(4), twice bigint GENERATED ALWAYS AS (n * 2) VIRTUAL);
        INSERT INTO t SELECT i, 'gone', nullif(i % 23 - 11, 4),
          CASE WHEN i % 50 = 0 THEN 'NaN' ELSE i % 17 / 4.0 END, date '2025-01-01' + i % 13,
          nullif(i % 9, 1) = 0,
          CASE i % 40 WHEN 0 THEN '' WHEN 1 THEN repeat('x', 300) WHEN 2 THEN repeat('y', 3000)
            WHEN 3 THEN NULL ELSE 'é' || i % 7 END,
          'a' || i % 5
        FROM generate_series(1, 600) i;
        ALTER TABLE t DROP gone, ADD added int DEFAULT 5, ADD word text DEFAULT 'old';
        UPDATE t SET added = 6, word = 'new' WHERE id % 10 <> 0 AND id < 400;
        CREATE INDEX ON t (day)
        """);
  }

  private static String condition(Random random) {
    StringJoiner all = new StringJoiner(" AND ");
    for (int i = random.nextInt(3); i >= 0; i--) {
      List<String> column = COLUMNS.get(random.nextInt(COLUMNS.size()));
      String op = List.of("=", "=", "=", "<", "<=", ">", ">=", "<>").get(random.nextInt(8));
      String value = column.get(1 + random.nextInt(column.size() - 1));
      all.add(
          switch (random.nextInt(8)) {
            case 0 -> value + " " + op + " " + column.getFirst();
            case 1 -> "(" + column.getFirst() + " " + op + " " + value + " OR id = 555)";
            default -> column.getFirst() + " " + op + " " + value;
          });
    }
    return all.toString();
  }

  @Test
  @Tag("slow")
  void random_conditions_select_the_same_rows() {
    Random random = new Random(1);
    try (TestDatabase sifting = TestDatabase.tuned(tuning);
        TestDatabase plain = TestDatabase.tuned(Map.of(), Set.of(Shortcut.ROW_SIEVE))) {
      fill(sifting);
      fill(plain);
      for (int i = 0; i < 600; i++) {
        if (i == 300) {
          String change = "BEGIN; UPDATE t SET n = 7, s = '' WHERE id % 31 = 0";
          sifting.run(change);
          plain.run(change);
        }
        String sql =
            "SELECT id, md5(s), d FROM t WHERE %s ORDER BY id %s"
                .formatted(condition(random), i % 3 == 0 ? "DESC LIMIT 40" : "");
        assertEquals(plain.text(sql), sifting.text(sql), sql);
      }
    }
    assertTrue(tuning.marks.wasHit(Shortcut.ROW_SIEVE));
  }

  private TestDatabase numbers() {
    TestDatabase db = TestDatabase.tuned(tuning);
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, n int);
        INSERT INTO t SELECT i, i FROM generate_series(1, 5000) i
        """);
    return db;
  }

  @Test
  void rejected_rows_count_as_read_and_a_limit_stops_the_scan() {
    try (TestDatabase db = numbers()) {
      assertEquals(5000, db.rowsRead("SELECT * FROM t WHERE n = 300"));
      assertEquals("5000", db.text("SELECT seq_tup_read FROM pg_stat_user_tables"));
      assertTrue(db.rowsRead("SELECT * FROM t WHERE n = 300 LIMIT 1") <= 600);
      assertTrue(tuning.marks.wasHit(Shortcut.ROW_SIEVE));
    }
  }

  @Test
  void each_run_uses_its_own_values() {
    try (TestDatabase db = numbers()) {
      assertEquals("4000", db.text("SELECT id FROM t WHERE n = $1", 4000L));
      assertEquals("4500", db.text("SELECT id FROM t WHERE n = $1", 4500L));
      assertEquals(
          "101 | 11",
          db.text(
              "SELECT (SELECT count(*) FROM t WHERE n >= v) FROM (VALUES (4900), (4990)) x(v)"));
    }
  }

  @Test
  void errors_and_effects_are_neither_added_nor_hidden() {
    try (TestDatabase db = numbers()) {
      assertEquals("", db.text("SELECT id FROM t WHERE n < 0 AND n = 1 / $1", 0L));
      assertEquals("", db.text("SELECT id FROM t WHERE n < 0 AND n = current_setting('a.b')::int"));
      db.run("CREATE SEQUENCE s");
      String counting = "SELECT id FROM t WHERE nextval('s') + id > 0 AND n = 4000";
      assertEquals("4000", db.text(counting));
      try (TestDatabase plain = TestDatabase.tuned(Map.of(), Set.of(Shortcut.ROW_SIEVE))) {
        plain.run(
            """
            CREATE TABLE t AS SELECT i id, i n FROM generate_series(1, 5000) i; CREATE SEQUENCE s
            """);
        plain.run(counting);
        assertEquals(plain.text("SELECT currval('s')"), db.text("SELECT currval('s')"));
      }
    }
  }
}
