package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Large statements run within a small budget or fail with 53200, and release what they took.
class StatementMemoryTest {
  private static final int BUDGET = 4 << 20;

  @AutoClose
  private final TestDatabase db =
      new TestDatabase(
          Database.owning(
              Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofBytes(BUDGET)))));

  private static String list(int count, String separator, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(separator));
  }

  private SqlException error(String sql, Object... parameters) {
    return assertThrows(SqlException.class, () -> db.rows(sql, parameters));
  }

  @AfterEach
  void everything_is_released() {
    assertEquals("1", db.text("SELECT 1"));
    db.session.close();
    try (MemoryReservation probe = db.database.store().memoryReservation()) {
      // Only half of the budget can be reserved this way, and only if SQL holds none of it.
      assertTrue(probe.awaitReserve(BUDGET / 2));
      probe.release(BUDGET / 2);
      assertTrue(probe.tryReserve(BUDGET / 2));
    }
  }

  @Test
  @Tag("slow")
  void every_large_shape_is_refused() {
    db.run(
        "CREATE TABLE t (a int, s text); INSERT INTO t SELECT i, 'x' FROM generate_series(1, 3000)"
            + " g(i)");
    for (String sql :
        List.of(
            "SELECT * FROM t WHERE " + list(20_000, " OR ", i -> "a = " + i),
            "SELECT count(*) FROM t WHERE " + list(1000, " OR ", i -> "a + " + i + " = 0"),
            "SELECT CASE a " + list(20_000, " ", i -> "WHEN " + i + " THEN 1") + " END FROM t",
            list(400, " UNION ALL ", _ -> "SELECT " + list(100, ",", i -> "a") + " FROM t"),
            "SELECT * FROM t WHERE 1 IN (" + list(50_000, ",", _ -> "a") + ")",
            "SELECT length('" + "x".repeat(BUDGET) + "')",
            "SELECT repeat('x', 5000000)",
            "SELECT lpad('x', 5000000)",
            "SELECT initcap(repeat('x', 500000))",
            "SELECT replace(repeat('x', 3000), 'x', repeat('y', 3000))",
            "SELECT regexp_replace(repeat('x', 3000), 'x', repeat('y', 3000), 'g')",
            "SELECT json_array_length(('[' || repeat('1,', 100000) || '1]')::json)",
            "SELECT " + list(50, ",", i -> "repeat('" + i + "', 100000)"),
            "SELECT max(repeat(s, CASE WHEN a > 1500 THEN 50000 ELSE 1 END)) FROM t")) {
      String start = sql.substring(0, Math.min(60, sql.length()));
      assertEquals(
          "53200",
          assertThrows(SqlException.class, () -> db.rows(sql), start).state().code(),
          start);
    }
    SqlException parameter = error("SELECT length(?)", (Object) new byte[BUDGET]);
    assertTrue(
        parameter.getMessage().contains("4.0 MiB of memory, but the limit is 3.3 MiB"),
        parameter::getMessage);
  }

  @Test
  @Tag("slow")
  void long_lists_need_little_memory() {
    db.run("CREATE TABLE t (a int PRIMARY KEY, d date, s text DEFAULT 'none')");
    assertEquals(
        "count 10000",
        db.text(
            "INSERT INTO t VALUES "
                + list(
                    10_000,
                    ",",
                    i ->
                        "("
                            + i
                            + ", '2020-01-01'::date + "
                            + i
                            + ", "
                            + (i % 2 == 0 ? "DEFAULT" : "upper('x')")
                            + ")")));
    assertEquals(
        "10000,2047-05-18,X,none", db.text("SELECT count(*), max(d), min(s), max(s) FROM t"));
    assertEquals(
        "5000",
        db.text("SELECT count(*) FROM t WHERE a IN (" + list(40_000, ",", i -> "" + 2 * i) + ")"));
    assertEquals(
        "30000,29999.5",
        db.text(
            "SELECT count(*), max(x) FROM (VALUES "
                + list(30_000, ",", i -> "(" + i + (i > 20_000 ? ".5)" : ")"))
                + ") v(x)"));
  }

  @Test
  @Tag("slow")
  void long_in_list_compares_like_a_short_one() {
    db.run(
        """
        CREATE TABLE t (i int PRIMARY KEY, n numeric(5, 1), f double, s varchar(3), d date, ts timestamp);
        INSERT INTO t VALUES (1, 1, 1, 'a', '2020-01-01', '2020-01-01'), (2, 2.5, 2.5, 'abc', '2020-01-02', 1700000000000005),
          (3, NULL, NULL, NULL, NULL, NULL)\
        """);
    for (String test :
        List.of(
            "i:1, 2.5",
            "i:'2', NULL",
            "n:1, 2.50",
            "f:2.5, 7",
            "s:'abc', 'abcd'",
            "d:'2020-01-02', NULL",
            "ts:1700000000000005, DATE '2020-01-01'")) {
      String[] parts = test.split(":", 2);
      String many = list(5001, ",", _ -> parts[1]);
      for (String query :
          List.of(
              "SELECT %s IN (%s) FROM t ORDER BY i",
              "SELECT i FROM t WHERE %s IN (%s) ORDER BY i",
              "SELECT i FROM t WHERE %s NOT IN (%s) ORDER BY i")) {
        assertEquals(
            db.text(query.formatted(parts[0], parts[1])),
            db.text(query.formatted(parts[0], many)),
            test);
      }
    }
  }

  @Test
  void long_values_keep_errors_parameters_and_volatility() {
    db.run("CREATE TABLE t (a int, u uuid)");
    String rows = list(400, ",", i -> "(" + i + ", gen_random_uuid())");
    String bad = "INSERT INTO t VALUES " + rows + ", (1)";
    assertEquals(bad.length() - 2, error(bad).position());
    assertEquals("22012", error("INSERT INTO t VALUES " + rows + ", (1 / 0, NULL)").state().code());
    assertEquals(
        "count 402",
        db.text("INSERT INTO t VALUES " + rows + ", (?, NULL), ((SELECT 7), NULL)", 1000));
    assertEquals("80807,400", db.text("SELECT sum(a), count(DISTINCT u) FROM t"));
    assertEquals(
        "22P02",
        error("SELECT * FROM (VALUES " + list(400, ",", _ -> "(1)") + ", ('x')) v LIMIT 0")
            .state()
            .code());
  }

  @Test
  @Tag("slow")
  void commands_that_are_kept_do_not_fill_the_budget() {
    List<Command> commands = new ArrayList<>();
    for (int n = 0; n < 40; n++) {
      commands.add(
          db.session.prepare("SELECT " + n + " WHERE 3 IN (" + list(1500, ",", i -> "" + i) + ")"));
    }
    for (int n = 0; n < 3 * commands.size(); n++) {
      try (SqlResult result =
          db.session.execute(commands.get(n % 40), new Object[0], new Cancellation(0), null)) {
        assertEquals(List.of(List.of(n % 40L)), result.toList());
      }
    }
  }

  @Test
  void statements_that_fit_alone_wait_for_each_other() {
    db.run("CREATE TABLE t (a int, b int)");
    try (var threads = Executors.newFixedThreadPool(3)) {
      Runnable load =
          () -> {
            try (Session session = db.database.session()) {
              session
                  .execute("INSERT INTO t SELECT i, 1 FROM generate_series(1, 8000) g(i)")
                  .close();
            }
          };
      IntStream.range(0, 3)
          .mapToObj(_ -> CompletableFuture.runAsync(load, threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertEquals("24000", db.text("SELECT count(*) FROM t"));
  }

  @Test
  void short_statements_run_while_a_transaction_holds_the_memory() {
    // The rows of deferred triggers cannot spill.
    db.run(
        """
        CREATE TABLE t (s text);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
        CREATE CONSTRAINT TRIGGER later AFTER INSERT ON t INITIALLY DEFERRED
          FOR EACH ROW EXECUTE FUNCTION f();
        BEGIN
        """);
    assertThrows(
        SqlException.class,
        () ->
            IntStream.range(0, 200)
                .forEach(_ -> db.rows("INSERT INTO t VALUES (repeat('x', 30000))")));
    try (TestDatabase other = new TestDatabase(Database.on(db.database.store()))) {
      assertEquals("count 1", other.text("INSERT INTO t VALUES ('y')"));
      SqlException refused =
          assertThrows(SqlException.class, () -> other.rows("SELECT repeat('x', 1000000)"));
      assertTrue(refused.getMessage().contains("other sessions"), refused::getMessage);
    }
  }

  @Test
  void returned_rows_of_a_committed_change_outlast_a_cancellation() {
    db.run("CREATE TABLE t (a int)");
    try (SqlResult result = db.session.execute("INSERT INTO t VALUES (1), (2) RETURNING a")) {
      db.session.cancel();
      assertEquals(2, result.toList().size());
    }
  }

  @Test
  void open_result_still_reads_the_writes_of_a_large_commit() {
    db.run(
        "CREATE TABLE t (a int); BEGIN; INSERT INTO t SELECT i FROM generate_series(1, 5000) g(i)");
    try (SqlResult open = db.session.execute("SELECT a FROM t")) {
      db.run("COMMIT");
      assertEquals(5000, open.toList().size());
    }
  }

  @Test
  void large_commit_holds_its_keys_until_it_is_applied() {
    CompletableFuture<Boolean> applying = new CompletableFuture<>();
    CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    try (Store store =
            Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofBytes(BUDGET)));
        TestDatabase first =
            new TestDatabase(
                Database.through(
                    new Storage() {
                      @Override
                      public Store store() {
                        return store;
                      }

                      @Override
                      public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
                        if (batch.size() > 1000) {
                          applying.complete(true);
                          proceed.join();
                        }
                        return Storage.super.commit(batch, alone);
                      }
                    }));
        TestDatabase second = new TestDatabase(Database.on(store))) {
      first.run("CREATE TABLE t (a int PRIMARY KEY)");
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(
              () -> first.run("INSERT INTO t SELECT i FROM generate_series(1, 5000) g(i)"));
      applying.join();
      try {
        second.run("SET lock_timeout = 1; BEGIN");
        assertEquals(
            "55P03",
            assertThrows(SqlException.class, () -> second.run("INSERT INTO t VALUES (7)"))
                .state()
                .code());
      } finally {
        proceed.complete(true);
      }
      load.join();
      assertEquals(
          "23505",
          assertThrows(SqlException.class, () -> second.run("INSERT INTO t VALUES (7)"))
              .state()
              .code());
    }
  }
}
