package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements behave on several threads as they do on one.
final class ParallelTest {
  private static final String DIVIDE_ALL =
      "SET max_parallel_workers_per_gather = 3; SET min_parallel_table_scan_size = 0";
  private static final String TABLE =
      """
      CREATE TABLE t (id INT PRIMARY KEY, k INT, n NUMERIC(9, 2), s TEXT);
      INSERT INTO t SELECT i, nullif(i * 7919 % 101, 7), i % 997 / 8.0, 'w' || i * 31 % 5003
        FROM generate_series(1, 12000) g(i)\
      """;

  private static TestDatabase db;

  @BeforeAll
  static void load(@TempDir Path directory) {
    db =
        new TestDatabase(
            Database.owning(
                Varve.open(directory, StoreOptions.defaults().with("memory", "64MiB"))));
    db.run(TABLE);
  }

  @AfterAll
  static void close() {
    db.close();
  }

  @BeforeEach
  void divideAll() {
    db.run(DIVIDE_ALL);
  }

  private static boolean isDivided(String sql) {
    return db.text("EXPLAIN ANALYZE " + sql).contains("threads=");
  }

  private static void assertAsOnOneThread(String sql) {
    List<String> parallel = db.rows(sql);
    db.run("SET max_parallel_workers_per_gather = 0");
    assertFalse(isDivided(sql));
    assertEquals(db.rows(sql), parallel);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, s FROM t WHERE k < 50",
        "SELECT id, repeat(s, 200) FROM t WHERE id % 10 > 0",
        "SELECT id FROM t WHERE id BETWEEN 500 AND 11000 AND k > 3 ORDER BY id DESC",
        "SELECT count(*), count(k), sum(n * k), avg(n), min(s), max(k), bool_or(k = 3) FROM t",
        "SELECT sum(n), min(k), count(DISTINCT k) FROM t WHERE s = 'none'",
        "SELECT s, count(*), sum(n), round(stddev(n), 6) FROM t GROUP BY s ORDER BY s",
        "SELECT k, count(DISTINCT s), count(DISTINCT k), count(k), count(*), max(s) FROM t"
            + " GROUP BY k ORDER BY k",
        "SELECT s, count(*), avg(k), avg(n), sum(n) FROM t GROUP BY s ORDER BY 5 DESC, 1 LIMIT 9",
        "SELECT s, avg(k), avg(n) FROM t GROUP BY s HAVING avg(n) > 90 ORDER BY 1",
        "SELECT string_agg(s, ''), array_agg(id) FROM t WHERE k = 5",
        "SELECT id, s FROM t ORDER BY k LIMIT 150 OFFSET 3",
        "SELECT id, s FROM t WHERE s LIKE '%1%' ORDER BY k DESC LIMIT 200",
        "SELECT id FROM t ORDER BY s DESC NULLS LAST, n LIMIT 7",
        "SELECT count(*) FROM t WHERE n > (SELECT avg(n) FROM t) AND s <> current_user",
        "SELECT count(CASE WHEN k < 0 THEN (SELECT id FROM t) END) FROM t",
        "SELECT (SELECT sum(n) FROM t WHERE k > x AND length(s) > x) FROM generate_series(1, 5) x"
      })
  @Tag("slow")
  void rows_and_their_order_equal_those_of_one_thread(String sql) {
    assertTrue(isDivided(sql));
    assertAsOnOneThread(sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, %s FROM t a ORDER BY id DESC LIMIT 3",
        "SELECT id, %s FROM t a ORDER BY id + 1 DESC LIMIT 3",
        "SELECT id, %s FROM (SELECT * FROM t ORDER BY id DESC LIMIT 3) a",
        "WITH a AS MATERIALIZED (SELECT * FROM t ORDER BY id DESC LIMIT 3) SELECT id, %s FROM a"
      })
  void a_correlated_subquery_keeps_the_order_of_sorted_rows(String query) {
    assertEquals(
        List.of("12000", "11999", "11998"),
        db.rows(query.formatted("(SELECT count(*) FROM t b WHERE b.k = a.k)")).stream()
            .map(row -> row.substring(0, row.indexOf(',')))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"CASE WHEN id > 0 THEN 1 ELSE %s END", "coalesce(sign(id)::int, %s)"})
  void a_subquery_in_a_branch_that_is_not_taken_does_not_run(String value) {
    String failing = "(SELECT count(*) FROM t b WHERE b.k = a.k AND 1 / (b.id - 9) > 0)";
    assertEquals("12000", db.text("SELECT sum(" + value.formatted(failing) + ") FROM t a"));
  }

  @Test
  void first_and_last_keep_the_earlier_row_of_a_tie() {
    String sql =
        "SELECT id %% 3 g, first(id, %s), last(nullif(s, 'w7'), %1$s) FILTER (WHERE id > 900),"
            + " count(DISTINCT k) FROM t GROUP BY g ORDER BY g";
    assertTrue(isDivided(sql.formatted("k")));
    assertEquals(db.rows(sql.formatted("k::float8")), db.rows(sql.formatted("k")));
  }

  @Test
  @Tag("slow")
  void groups_beyond_the_memory_budget_are_spilled() {
    String sql =
        "SELECT count(*), sum(c), sum(d) FROM (SELECT count(*) c, count(DISTINCT k) d FROM t"
            + " GROUP BY id % 9000, repeat(id % 9000 || 'x', 80)) g";
    try (var taken = db.database.store().memoryReservation()) {
      taken.reserve(64 << 20);
      String plan = db.text("EXPLAIN ANALYZE " + sql);
      assertTrue(plan.contains("threads=") && !plan.contains("spilled=0"), plan);
      assertAsOnOneThread(sql);
    }
  }

  @Test
  void the_first_failure_in_scan_order_is_reported() {
    String fails = "(CASE WHEN id >= 5990 THEN 'x' || id ELSE '1' END)::int > 0";
    for (String select : List.of("count(*)", "id")) {
      for (int run = 0; run < 5; run++) {
        String sql = "SELECT " + select + " FROM t WHERE " + fails;
        String message = assertThrows(SqlException.class, () -> db.rows(sql)).getMessage();
        assertTrue(message.contains("x5990"), message);
      }
    }
    try (SqlResult rows = db.session.execute("SELECT id FROM t WHERE " + fails)) {
      for (long id = 1; id <= 4000; id++) {
        assertEquals(id, rows.next()[0]);
      }
    }
  }

  @Test
  void a_transaction_sees_its_own_writes_and_a_statement_does_not() {
    db.run("BEGIN; INSERT INTO t SELECT id + 12000, k FROM t WHERE id % 2 = 0");
    assertEquals("18000", db.text("SELECT count(*) FROM t WHERE id + 1 > 0"));
    db.run("ROLLBACK");
  }

  @Test
  void a_serializable_transaction_notices_changes_to_what_helpers_read() {
    db.run("CREATE TABLE totals (n BIGINT); BEGIN ISOLATION LEVEL SERIALIZABLE");
    assertTrue(isDivided("INSERT INTO totals SELECT sum(k) FROM t WHERE id > 10"));
    try (Session other = db.database.session()) {
      other.execute("UPDATE t SET k = k + 1 WHERE id = 11999").close();
    }
    assertEquals("40001", db.failure("COMMIT"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "random() < id",
        "checked(id)",
        "id::positive > 0",
        "current_setting(s, true) = s"
      })
  void expressions_with_session_state_stay_on_the_callers_thread(String condition) {
    db.run(
        """
        BEGIN; CREATE DOMAIN positive AS INT CHECK (VALUE > 0);
        CREATE FUNCTION checked(x INT) RETURNS BOOLEAN IMMUTABLE LANGUAGE plpgsql
          AS 'BEGIN RETURN x > 0; END'\
        """);
    try {
      String sql = "SELECT count(*) FROM t WHERE " + condition;
      assertFalse(isDivided(sql));
      assertFalse(db.text("EXPLAIN " + sql).contains("threads"));
    } finally {
      db.run("ROLLBACK");
    }
  }

  @Test
  void explain_shows_threads_only_for_large_scans() {
    String sql = "EXPLAIN SELECT k, sum(n) FROM t GROUP BY k";
    assertTrue(db.text(sql).matches(".*Scan on t.*up to \\d threads.*"), db.text(sql));
    db.run("RESET min_parallel_table_scan_size");
    assertFalse(db.text(sql).contains("threads"));
    assertFalse(isDivided("SELECT sum(n) FROM t"));
  }

  @Test
  void a_timeout_ends_all_threads() {
    db.run("SET statement_timeout = 30");
    assertEquals(
        "57014", db.failure("SELECT max(md5(repeat(s || id, 100000))) FROM t WHERE k > 0"));
    db.run("RESET statement_timeout");
  }

  @Test
  void busy_helpers_delay_no_other_statement_and_end_with_the_database() throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CountDownLatch two = new CountDownLatch(2);
    CountDownLatch resume = new CountDownLatch(1);
    try (TestDatabase own = new TestDatabase();
        Session other = own.database.session()) {
      own.run(TABLE + ";" + DIVIDE_ALL);
      register(
          own,
          value -> {
            if (threads.add(Thread.currentThread())) {
              two.countDown();
            }
            await(resume);
            return value;
          });
      CompletableFuture<String> blocked =
          CompletableFuture.supplyAsync(
              () -> own.failure("SELECT sum(probe(id)) FROM t"),
              work -> Thread.ofPlatform().start(work));
      await(two);
      other.execute("SET min_parallel_table_scan_size = 0").close();
      try (SqlResult count = other.execute("SELECT count(*) FROM t WHERE k + 1 > 0 OR true")) {
        assertEquals(12000L, count.next()[0]);
      }
      own.session.cancel();
      resume.countDown();
      assertEquals("57014", blocked.get());
    }
    threads.removeIf(thread -> !thread.getName().equals("varve-sql-worker"));
    assertFalse(threads.isEmpty());
    assertTrue(threads.stream().noneMatch(Thread::isAlive));
  }

  private static void register(TestDatabase target, UnaryOperator<Object> body) {
    target
        .database
        .functions()
        .register(
            "probe",
            ScalarFunction.of(
                SqlType.INTEGER, List.of(SqlType.INTEGER), a -> body.apply(a.get(0))));
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(2, TimeUnit.MINUTES));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
