package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Compares statements on a sharded database with the same ones on a single store.
final class DistributedQueriesTest {
  private static final List<String> TABLES = List.of("a", "b", "c", "ref", "plain");

  private record Twins(TestShards cluster, TestDatabase sharded, TestDatabase single, Random random)
      implements AutoCloseable {
    static Twins open(long seed) {
      TestShards cluster = new TestShards(4);
      return new Twins(
          cluster, new TestDatabase(cluster.coordinator()), new TestDatabase(), new Random(seed));
    }

    void agree(String sql) {
      List<String> actual = outcome(sharded, sql);
      assertEquals(
          outcome(single, sql),
          actual,
          () -> sql + "\n" + String.join("\n", outcome(sharded, "EXPLAIN " + sql)));
    }

    void moveSomeSlots() {
      int first = random.nextInt(HashSlots.COUNT);
      cluster.move(first, Math.min(HashSlots.COUNT - 1, first + 5000), random.nextInt(4));
    }

    @Override
    public void close() {
      single.close();
      cluster.close();
    }
  }

  private static List<String> outcome(TestDatabase db, String sql) {
    try {
      List<String> rows = db.rows(sql);
      return sql.matches(".*ORDER BY [^()]*|EXPLAIN.*") ? rows : rows.stream().sorted().toList();
    } catch (SqlException e) {
      if (e.state() == SqlState.INTERNAL_ERROR) {
        throw new AssertionError(sql, e);
      }
      return List.of(e.state().code());
    }
  }

  @TestFactory
  @Tag("slow")
  List<DynamicTest> scripts() throws IOException {
    return Stream.of(TestDatabase.resource("distributed.txt").split("\n# ", -1))
        .skip(1)
        .map(section -> section.lines().filter(line -> !line.isEmpty()).toList())
        .map(
            lines ->
                DynamicTest.dynamicTest(
                    lines.getFirst(), () -> play(lines.subList(1, lines.size()))))
        .toList();
  }

  private static void play(List<String> lines) {
    try (Twins db = Twins.open(1)) {
      assertAll(lines.stream().map(line -> () -> check(db, line)));
    }
  }

  private static void check(Twins db, String line) {
    String[] parts = line.split(" (!!|=~) ", 2);
    if (line.contains(" !! ")) {
      assertEquals(parts[1], db.sharded.failure(parts[0]), line);
    } else if (parts.length == 2) {
      String plan = db.sharded.text(parts[0]);
      assertTrue(plan.contains(parts[1]), line + " gave " + plan);
    } else {
      db.agree(line);
      if (line.startsWith("SELECT")
          && outcome(db.single, line).stream().anyMatch(row -> row.matches("42..."))) {
        throw new AssertionError("invalid: " + line);
      }
    }
    if (!db.sharded.session.inTransaction() && db.random.nextInt(8) == 0) {
      db.moveSomeSlots();
    }
  }

  @Test
  void a_change_fails_if_its_caller_cannot_take_a_returned_row() {
    try (Twins db = Twins.open(1)) {
      db.sharded.run(
          "CREATE TABLE t (k int PRIMARY KEY, v int) DISTRIBUTE BY (k); INSERT INTO t SELECT"
              + " generate_series(1, 8), 0");
      db.sharded.session.caller(
          new Caller() {
            @Override
            public String user() {
              return Caller.EMBEDDED.user();
            }

            @Override
            public boolean isAdministrator() {
              return true;
            }

            @Override
            public void checkReturned(Object[] row) {
              throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "the row is too large");
            }
          });
      for (int k = 1; k <= 8; k++) {
        for (String sql :
            List.of(
                "UPDATE t SET v = 1 WHERE k = %d",
                "DELETE FROM t WHERE k = %d",
                "INSERT INTO t VALUES (%d) ON CONFLICT (k) DO UPDATE SET v = 1")) {
          assertEquals("54000", db.sharded.failure(sql.formatted(k) + " RETURNING v"));
        }
      }
      assertEquals("8", db.sharded.text("SELECT count(*) FROM t WHERE v = 0"));
    }
  }

  @Test
  void a_batch_stops_at_the_row_that_a_shard_rejects() {
    try (Twins db = Twins.open(1)) {
      db.sharded.run("CREATE TABLE t (k int PRIMARY KEY) DISTRIBUTE BY (k)");
      Session session = db.sharded.session;
      for (long twice = 1; twice <= 8; twice++) {
        List<Object[]> rows =
            LongStream.concat(LongStream.rangeClosed(1, 8), LongStream.of(twice, 9))
                .mapToObj(k -> new Object[] {k})
                .toList();
        List<Long> counts = new ArrayList<>();
        session.begin();
        Command insert = session.prepare("INSERT INTO t VALUES (?)");
        assertThrows(
            SqlException.class,
            () -> session.executeBatch(insert, rows, new Cancellation(0), null, counts::add));
        assertEquals(8, counts.size());
        assertEquals("8", db.sharded.text("SELECT count(*) FROM t"));
        session.rollback();
      }
    }
  }

  @Test
  @Tag("slow")
  void a_join_off_the_distribution_columns_fetches_each_input_once() {
    try (Twins db = Twins.open(1)) {
      db.agree("CREATE TABLE t (k int PRIMARY KEY, v int) DISTRIBUTE BY (k)");
      db.agree("INSERT INTO t SELECT g, g * 7 % 500 FROM generate_series(1, 1000) g");
      for (String sql :
          List.of(
              "SELECT count(*) FROM t a JOIN t b ON a.v = b.v",
              "SELECT count(*) FROM t a JOIN t b ON a.v < b.v AND b.k % 100 = 0",
              "SELECT count(*) FROM t a WHERE NOT EXISTS (SELECT FROM t b WHERE b.v = a.k)",
              "SELECT sum((SELECT max(k) FROM t b WHERE b.v = a.v)) FROM t a",
              "SELECT sum((SELECT k FROM t b WHERE b.v = a.v ORDER BY k LIMIT 1)) FROM t a",
              "SELECT sum(x.k) FROM t a, LATERAL (SELECT k FROM t b WHERE b.v = a.v) x")) {
        long before = db.cluster.messages.get();
        db.agree(sql);
        long messages = db.cluster.messages.get() - before;
        assertTrue(messages < 100, sql + " took " + messages + " messages");
      }
    }
  }

  @Test
  @Tag("slow")
  void random_statements_agree_while_slots_move() {
    for (long seed = 0; seed < Long.getLong("varve.seeds", 2); seed++) {
      try (Twins db = Twins.open(seed)) {
        fill(db);
        for (int i = 0; i < 200; i++) {
          db.agree(new Generator(db.random).statement());
          if (i % 50 == 49) {
            db.moveSomeSlots();
          }
        }
      }
    }
  }

  private static void fill(Twins db) {
    String columns = " (k int NOT NULL, n int NOT NULL, v int";
    for (String sql :
        List.of(
            "CREATE TABLE a" + columns + ", PRIMARY KEY (k, n)) DISTRIBUTE BY (k)",
            "CREATE TABLE b (k bigint, n int NOT NULL, v int) DISTRIBUTE BY (k)",
            "CREATE TABLE c" + columns + ") DISTRIBUTE BY (n)",
            "CREATE TABLE ref" + columns + ", PRIMARY KEY (k, n)) DISTRIBUTE BY REPLICATION",
            "CREATE TABLE plain" + columns + ")")) {
      db.agree(sql);
    }
    for (String table : TABLES) {
      for (int i = 0; i < 14; i++) {
        db.agree(new Generator(db.random).insert(table));
      }
    }
  }

  /// Every relation has the columns `k`, `n` and `v`.
  private static final class Generator {
    private final Random random;
    private int aliases;

    Generator(Random random) {
      this.random = random;
    }

    private String pick(String... choices) {
      return choices[random.nextInt(choices.length)];
    }

    private String table() {
      return pick("a", "a", "b", "b", "c", "ref", "plain");
    }

    private int number() {
      return random.nextInt(8);
    }

    private String column(String alias) {
      return alias + "." + pick("k", "k", "k", "n", "v");
    }

    String insert(String table) {
      return "INSERT INTO %s VALUES (%d, %d, nullif(%d, 0))"
          .formatted(table, number(), number(), number());
    }

    String statement() {
      return switch (random.nextInt(16)) {
        case 0 -> insert(table());
        case 1 ->
            "UPDATE %s t SET v = (t.v + 1) %% 8 WHERE %s RETURNING *"
                .formatted(table(), condition("t", 1));
        case 2 ->
            "DELETE FROM %s t USING %s u WHERE t.k = %s AND t.v = %d AND u.n = 1"
                .formatted(table(), relation(1), column("u"), number());
        default -> query(3);
      };
    }

    private String relation(int depth) {
      return depth <= 0 || random.nextBoolean() ? table() : "(" + query(depth - 1) + ")";
    }

    private String query(int depth) {
      String x = "t" + aliases++;
      String y = "t" + aliases++;
      String from = " FROM " + relation(depth) + " " + x;
      String where = random.nextBoolean() ? " WHERE " + condition(x, depth) : "";
      String all = "SELECT %1$s.k, %1$s.n, %1$s.v".formatted(x);
      return switch (random.nextInt(10)) {
        case 0 ->
            "SELECT %s AS k, count(%s) AS n, %s(%s.v) AS v%s%s GROUP BY 1"
                .formatted(
                    column(x),
                    pick("*", "DISTINCT " + x + ".n"),
                    pick("max", "min"),
                    x,
                    from,
                    where);
        case 1 ->
            "SELECT min(%1$s.k) AS k, count(*) AS n, sum(%1$s.v)::int AS v".formatted(x)
                + from
                + where;
        case 2 ->
            all + from + where + " ORDER BY 3, 2, 1 LIMIT " + number() + pick("", " OFFSET 1");
        case 3 ->
            "SELECT %1$s.k, %1$s.n, count(*) OVER (PARTITION BY %2$s) AS v".formatted(x, column(x))
                + from
                + where;
        case 4 ->
            all
                + from
                + where
                + pick(" UNION ALL ", " EXCEPT ")
                + "SELECT * FROM "
                + relation(depth - 1)
                + " "
                + y;
        case 5 ->
            "SELECT %s.k, %s.n, (SELECT count(*) FROM %s %s WHERE %s = %s) AS v"
                    .formatted(x, x, table(), y, column(y), column(x))
                + from
                + where;
        case 6 ->
            "SELECT %s AS k, %s.n, %s.v%s LEFT JOIN LATERAL (SELECT max(v) AS v FROM %s WHERE k = %s) %s ON true%s"
                .formatted(
                    column(x), x, y, from, table(), pick(column(x), "" + number()), y, where);
        default ->
            "SELECT %s.k, %s.n, %s.v%s %s JOIN %s %s ON %s = %s%s%s"
                .formatted(
                    pick(x, y),
                    x,
                    y,
                    from,
                    pick("", "", "LEFT", "RIGHT", "FULL"),
                    relation(depth),
                    y,
                    column(x),
                    column(y),
                    pick("", "", " AND " + condition(pick(x, y), 0)),
                    where.isEmpty() ? pick("", " WHERE " + condition(y, 0)) : where);
      };
    }

    private String condition(String alias, int depth) {
      String inner = "t" + aliases++;
      return switch (random.nextInt(depth > 0 ? 8 : 5)) {
        case 0, 1 -> column(alias) + " = " + number();
        case 2 -> column(alias) + " IN (" + number() + ", " + number() + ")";
        case 3 -> column(alias) + pick(" IS NULL", " > 3");
        case 4 ->
            "(" + condition(alias, 0) + pick(" AND ", " OR ") + condition(alias, depth - 1) + ")";
        case 5 ->
            "%s %s IN (SELECT %s FROM %s %s)"
                .formatted(
                    column(alias), pick("", "NOT"), column(inner), relation(depth - 1), inner);
        default ->
            "%s EXISTS (SELECT 1 FROM %s %s WHERE %s = %s AND %s)"
                .formatted(
                    pick("", "NOT"),
                    relation(depth - 1),
                    inner,
                    column(inner),
                    column(alias),
                    condition(inner, depth - 1));
      };
    }
  }
}
