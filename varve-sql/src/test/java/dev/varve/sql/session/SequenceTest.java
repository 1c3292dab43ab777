package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.syntax.Parser;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequenceTest {
  @TempDir Path directory;

  /// Counts commits. Like a leader that is deposed, it cannot write when it closes.
  private record Leader(Store store, AtomicInteger commits) implements Storage {
    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      commits.incrementAndGet();
      return Storage.super.commit(batch, alone);
    }
  }

  @Test
  void a_normal_close_skips_no_value() {
    try (Database database = Database.open(directory)) {
      Scripts.check(
          database,
          """
          CREATE SEQUENCE down INCREMENT -5 CACHE 100
          CREATE SEQUENCE unused START 7
          CREATE TABLE t (id serial, n int GENERATED ALWAYS AS IDENTITY (START 10))
          INSERT INTO t DEFAULT VALUES
          SELECT nextval('down'), nextval('down') => -1,-6
          """);
    }
    try (Database database = Database.open(directory)) {
      Scripts.check(
          database,
          """
          SELECT nextval('down'), nextval('unused') => -11,7
          INSERT INTO t DEFAULT VALUES RETURNING * => 2,11
          INSERT INTO t VALUES (5, 5) => !428C9
          """);
    }
  }

  @Test
  void positions_survive_commits_that_store_long_values() {
    try (Store store = Varve.inMemory()) {
      for (int round = 1; round <= 3; round++) {
        try (Database database = Database.through(new Leader(store, new AtomicInteger()))) {
          Scripts.check(
              database,
              """
              CREATE TABLE IF NOT EXISTS post (id serial PRIMARY KEY, body text)
              CREATE TABLE IF NOT EXISTS edit (id bigint GENERATED ALWAYS AS IDENTITY)
              INSERT INTO post (body) VALUES (repeat('x', 3000)) RETURNING id => #
              BEGIN
              UPDATE post SET body = repeat('#', 3000)
              INSERT INTO edit DEFAULT VALUES RETURNING id => #
              COMMIT
              """
                  .replace("#", "" + round));
        }
      }
    }
  }

  @Test
  void verification_reports_a_sequence_that_is_behind_its_column() {
    try (Database database = Database.inMemory()) {
      Scripts.check(
          database,
          """
          CREATE TABLE t (id serial PRIMARY KEY, down int GENERATED ALWAYS AS IDENTITY (INCREMENT -1))
          INSERT INTO t (id) SELECT nextval('t_id_seq') FROM generate_series(1, 3)
          """);
      assertEquals(List.of(), database.verify().notices());
      Scripts.check(database, "SELECT setval('t_id_seq', 3, false), setval('t_down_seq', -2)");
      List<String> notices = database.verify().notices();
      assertEquals(2, notices.size(), notices::toString);
      for (String notice : notices) {
        Scripts.check(database, notice.replaceFirst(".*(SELECT .*\\)).*", "$1"));
      }
      assertEquals(List.of(), database.verify().notices());
      Scripts.check(database, "INSERT INTO t DEFAULT VALUES RETURNING * => 4,-4");
    }
  }

  @Test
  void concurrent_values_are_distinct_need_few_commits_and_survive_a_failover() {
    try (Store store = Varve.inMemory()) {
      Leader leader = new Leader(store, new AtomicInteger());
      Set<String> seen = ConcurrentHashMap.newKeySet();
      try (Database database = Database.through(leader)) {
        run(database.session(), "CREATE SEQUENCE s");
        IntStream.range(0, 4)
            .mapToObj(_ ->
                CompletableFuture.runAsync(
                    () -> seen.addAll(take(database, 5000)), task -> new Thread(task).start()))
            .toList()
            .forEach(CompletableFuture::join);
      }
      assertEquals(20_000, seen.size());
      assertTrue(leader.commits().get() <= 1 + 20_000 / 32, "commits: " + leader.commits());
      try (Database database = Database.through(leader)) {
        assertTrue(Long.parseLong(take(database, 1).getFirst()) > 20_000);
      }
    }
  }

  private static List<String> take(Database database, int count) {
    try (Session session = database.session()) {
      return List.of(
          run(session, "SELECT nextval('s') FROM generate_series(1, ?)", count).split(";"));
    }
  }

  @Test
  @Tag("slow")
  void rows_keep_exact_positions_through_failovers_and_changes_of_their_tables() {
    List<String> changes =
        List.of(
            "INSERT INTO a DEFAULT VALUES",
            "INSERT INTO b DEFAULT VALUES",
            "INSERT INTO a DEFAULT VALUES",
            "DELETE FROM a",
            "BEGIN;SAVEPOINT s;CREATE TABLE undone AS SELECT 1;ROLLBACK TO s;INSERT INTO b DEFAULT"
                + " VALUES;COMMIT",
            "TRUNCATE a, b",
            "ALTER TABLE b ALTER id TYPE bigint USING id",
            "SELECT setval('a_id_seq', 7)",
            "ALTER SEQUENCE a_id_seq RESTART");
    String positions = "SELECT * FROM a_id_seq, a_other_seq";
    Random random = new Random(1);
    try (Store store = Varve.inMemory()) {
      Leader leader = new Leader(store, new AtomicInteger());
      String expected;
      try (Database database = Database.through(leader)) {
        run(database.session(), "CREATE TABLE a (id serial, other serial)");
        run(database.session(), "CREATE TABLE b (id int DEFAULT nextval('a_id_seq'))");
        expected = run(database.session(), positions);
      }
      for (int round = 0; round < 100; round++) {
        try (Database database = Database.through(leader)) {
          Session session = database.session();
          assertEquals(expected, run(session, positions), "round " + round);
          random
              .ints(1 + random.nextInt(3), 0, changes.size())
              .forEach(i -> Parser.split(changes.get(i)).forEach(sql -> run(session, sql)));
          expected = run(session, positions);
        }
      }
    }
  }

  @Test
  void a_position_that_was_set_back_is_stored() {
    try (Store store = Varve.inMemory()) {
      Leader leader = new Leader(store, new AtomicInteger());
      try (Database database = Database.through(leader)) {
        Scripts.check(
            database,
            "CREATE SEQUENCE s\nSELECT nextval('s'), setval('s', 900), setval('s', 3) => 1,900,3");
      }
      try (Database database = Database.through(leader)) {
        assertEquals(List.of("4"), take(database, 1));
      }
    }
  }

  @Test
  void each_function_needs_its_privilege() {
    try (Database database = Database.inMemory()) {
      Session admin = database.session();
      Session ann = PrivilegesTest.as(database, "ann");
      run(admin, "CREATE SEQUENCE s");
      run(admin, "CREATE TABLE t (id serial, n bigint DEFAULT nextval('s'))");
      run(admin, "CREATE ROLE ann");
      run(admin, "GRANT INSERT ON t TO ann");
      run(admin, "SELECT nextval('s')");
      for (String sql :
          List.of(
              "SELECT nextval('s')",
              "SELECT currval('s')",
              "SELECT setval('s', 1)",
              "SELECT * FROM s",
              "ALTER SEQUENCE s RESTART",
              "DROP SEQUENCE s",
              "INSERT INTO t (n) VALUES (0)",
              "INSERT INTO t (id) VALUES (0)",
              "INSERT INTO t DEFAULT VALUES")) {
        assertTrue(outcome(ann, sql).startsWith("!42501"), sql);
      }
      assertEquals("NULL", run(ann, "SELECT max(last_value) FROM pg_sequences"));
      run(admin, "GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO ann");
      run(ann, "INSERT INTO t (n) VALUES (0)");
      assertEquals("2,2", run(ann, "SELECT nextval('s'), currval('s')"));
      assertTrue(outcome(ann, "SELECT setval('s', 1)").startsWith("!42501"));
      run(admin, "GRANT UPDATE ON SEQUENCE s TO ann");
      assertEquals("9", run(ann, "SELECT setval('s', 9)"));
    }
  }
}
