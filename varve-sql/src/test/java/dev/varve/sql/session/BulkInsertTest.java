package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Inserts of so many rows that their writes are packed.
class BulkInsertTest {
  private static final String TABLE =
      "CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE, n int)";

  @AutoClose private final Database database = Database.inMemory();

  private static String insert(int from, int to, int step) {
    return "INSERT INTO t SELECT i, md5(i::text), i % 7 FROM generate_series("
        + "%d, %d, %d) i".formatted(from, to, step);
  }

  private static void fails(String state, Session session, String sql) {
    String outcome = outcome(session, sql);
    assertTrue(outcome.startsWith("!" + state), outcome);
  }

  @Test
  void keys_are_locked_until_their_writes_are_undone() {
    Session loader = ToolSession.open(database);
    Session other = ToolSession.open(database);
    List.of(TABLE, "BEGIN", insert(1, 1000, 1), "SAVEPOINT s", insert(2000, 1001, -1))
        .forEach(sql -> run(loader, sql));
    run(other, "SET lock_timeout = 1");
    for (int unpacked = 0; unpacked < 2; unpacked++) {
      fails("55P03", other, "INSERT INTO t VALUES (900, 'a')");
      fails("55P03", other, "INSERT INTO t VALUES (1500, 'a')");
      fails("55P03", other, "INSERT INTO t VALUES (-1, md5('900'))");
      fails("55P03", other, insert(3000, 2000, -1));
      assertEquals("2000", outcome(loader, "SELECT count(*) FROM t"));
    }
    run(loader, "ROLLBACK TO s");
    run(other, insert(1001, 2000, 1));
    fails("55P03", other, "INSERT INTO t VALUES (900, 'a')");
    fails("23505", loader, insert(3000, 2000, -1));
    run(other, insert(2001, 3000, 1));
    run(loader, "COMMIT");
    assertEquals("3000", outcome(other, "SELECT count(*) FROM t"));
  }

  @Test
  void a_key_deleted_after_the_snapshot_can_be_taken() {
    Session loader = ToolSession.open(database);
    List.of(TABLE, insert(900, 900, 1), "BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE t")
        .forEach(sql -> run(loader, sql));
    run(ToolSession.open(database), "DELETE FROM t");
    run(loader, insert(1, 1000, 1));
    run(loader, "COMMIT");
    assertEquals("1000", outcome(loader, "SELECT count(*) FROM t"));
    assertEquals("900", outcome(loader, "SELECT id FROM t WHERE name = md5('900')"));
  }

  @Test
  void a_key_that_a_row_gave_up_after_the_snapshot_is_a_conflict() {
    Session loader = ToolSession.open(database);
    List.of(
            TABLE,
            "INSERT INTO t VALUES (-1, md5('900'))",
            "BEGIN ISOLATION LEVEL REPEATABLE READ",
            "TABLE t")
        .forEach(sql -> run(loader, sql));
    run(ToolSession.open(database), "UPDATE t SET name = 'other'");
    fails("40001", loader, insert(1, 1000, 1));
  }

  @Test
  void a_new_primary_key_keeps_the_rows_and_their_indexes() {
    Session session = ToolSession.open(database);
    List.of(
            "CREATE TABLE t (id int, name text UNIQUE, n int)",
            insert(1000, 1, -1),
            "ALTER TABLE t ADD added text DEFAULT 'later'",
            "ALTER TABLE t DROP n",
            "INSERT INTO t VALUES (NULL, 'null'), (7, 'seven')")
        .forEach(sql -> run(session, sql));
    for (String[] obstacle : new String[][] {{"23502", "null"}, {"23505", "seven"}}) {
      fails(obstacle[0], session, "ALTER TABLE t ADD PRIMARY KEY (id)");
      run(session, "DELETE FROM t WHERE name = '" + obstacle[1] + "'");
    }
    run(session, "ALTER TABLE t ADD PRIMARY KEY (id)");
    assertEquals("900later", outcome(session, "SELECT id || added FROM t WHERE name = md5('900')"));
    assertEquals("500500", outcome(session, "SELECT sum(id) FROM t WHERE id > 0"));
  }

  @Test
  void an_open_result_reads_them_after_the_commit() {
    Session session = ToolSession.open(database);
    List.of(TABLE, "BEGIN", insert(1, 1000, 1)).forEach(sql -> run(session, sql));
    try (SqlResult rows =
        session.execute("SELECT 0 UNION ALL SELECT count(*) FROM t WHERE n >= 0")) {
      session.commit();
      rows.next();
      assertEquals(1000L, rows.next()[0]);
    }
  }

  /// The small budget makes the transactions spill.
  @ParameterizedTest
  @ValueSource(ints = {2, 64})
  @Tag("slow")
  void random_transactions_agree_with_a_set(int mebibytes, @TempDir Path directory) {
    Random random = new Random(mebibytes);
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofBytes(mebibytes << 20));
    try (Store store = Varve.open(directory, options);
        Database small = Database.on(store)) {
      Session session = ToolSession.open(small);
      List.of(TABLE, "CREATE INDEX ON t (n)", "BEGIN").forEach(sql -> run(session, sql));
      TreeSet<Integer> ids = new TreeSet<>();
      List<TreeSet<Integer>> saved = new ArrayList<>();
      for (int step = 0; step < 30; step++) {
        int from = random.nextInt(15_000);
        int to = from + random.nextInt(900);
        switch (random.nextInt(12)) {
          case 0 -> {
            run(session, "SAVEPOINT s" + saved.size());
            saved.add(new TreeSet<>(ids));
          }
          case 1 -> {
            if (!saved.isEmpty()) {
              run(session, "ROLLBACK TO s" + (saved.size() - 1));
              ids = saved.removeLast();
            }
          }
          case 2 -> {
            run(session, "DELETE FROM t WHERE id BETWEEN " + from + " AND " + to);
            ids.subSet(from, to + 1).clear();
          }
          case 3 -> {
            run(session, "COMMIT AND CHAIN");
            saved.clear();
          }
          case 4 -> check(session, ids);
          default -> {
            String sql = random.nextBoolean() ? insert(from, to, 1) : insert(to, from, -1);
            if (ids.subSet(from, to + 1).isEmpty()) {
              run(session, sql);
              IntStream.rangeClosed(from, to).forEach(ids::add);
            } else {
              fails("23505", session, sql);
            }
          }
        }
      }
      run(session, "COMMIT");
      check(session, ids);
    }
  }

  private static void check(Session session, Set<Integer> ids) {
    String expected = "" + ids.stream().mapToLong(id -> id + 1_000_000L).sum();
    for (String order : List.of("id", "name", "n")) {
      String rows = "(SELECT id FROM t ORDER BY " + order + " LIMIT 1000000) r";
      assertEquals(
          expected, outcome(session, "SELECT coalesce(sum(id + 1000000), 0) FROM " + rows));
    }
  }
}
