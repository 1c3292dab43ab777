package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExclusionTest {
  private static final String OVERLAPS =
      "SELECT count(*) FROM t a JOIN t b ON a.id < b.id AND a.room = b.room AND a.r && b.r";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"", "DEFERRABLE", "DEFERRABLE INITIALLY DEFERRED"})
  @Tag("slow")
  void concurrent_transactions_never_commit_an_overlap(String deferral) throws Exception {
    try (Connection db = connect();
        Statement sql = db.createStatement();
        ExecutorService pool = Executors.newFixedThreadPool(4)) {
      sql.execute("CREATE EXTENSION btree_gist");
      sql.execute(
          "CREATE TABLE t (id serial PRIMARY KEY, room int, r int4range,"
              + " EXCLUDE USING gist (r WITH &&, room WITH =) "
              + deferral
              + ")");
      List<Future<Integer>> commits = new ArrayList<>();
      for (int seed = 0; seed < 4; seed++) {
        Random random = new Random(seed);
        commits.add(pool.submit(() -> write(random, deferral.isEmpty())));
      }
      int total = 0;
      for (Future<Integer> each : commits) {
        total += each.get();
      }
      assertTrue(total > 0);
    }
  }

  @Test
  void a_writer_that_has_waited_for_a_deletion_does_not_block_the_next() throws Exception {
    try (Database database = Database.inMemory();
        ExecutorService pool = Executors.newSingleThreadExecutor()) {
      Session deleter = database.session();
      Session writer = database.session();
      Session watcher = database.session();
      Stream.of(
              "CREATE TABLE t (r int4range, EXCLUDE USING gist (r WITH &&))",
              "INSERT INTO t VALUES ('[1,5)')",
              "SET lock_timeout = 1",
              "BEGIN",
              "DELETE FROM t")
          .forEach(sql -> Scripts.run(deleter, sql));
      writer.begin();
      Future<String> inserted =
          pool.submit(
              () ->
                  Scripts.run(
                      writer, "INSERT INTO t VALUES ('[2,3)') ON CONFLICT DO NOTHING RETURNING r"));
      while (Scripts.run(watcher, "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
          .isEmpty()) {
        assertFalse(inserted.isDone());
      }
      deleter.rollback();
      assertEquals("", inserted.get());
      assertEquals("[1,5)", Scripts.outcome(deleter, "DELETE FROM t RETURNING r"));
    }
  }

  @Test
  void a_deferred_conflict_is_charged_with_its_key_and_values() {
    long perRow = (memoryOfRows("0") - memoryOfRows("g")) / 300;
    assertTrue(perRow > 4 * 3000, perRow + " bytes");
  }

  private static long memoryOfRows(String start) {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      Stream.of(
              "CREATE EXTENSION btree_gist",
              "CREATE TABLE t (s text, r int4range, EXCLUDE USING gist (s WITH =, r WITH &&)"
                  + " INITIALLY DEFERRED)",
              "BEGIN",
              "INSERT INTO t SELECT repeat('x', 3500), int4range(%s, g + 1) FROM generate_series(1, 300) g"
                  .formatted(start))
          .forEach(sql -> Scripts.run(session, sql));
      return session.runStatement(context -> context.transaction().memory().used());
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:varve:" + directory);
  }

  private int write(Random random, boolean immediate) throws SQLException {
    int commits = 0;
    try (Connection db = connect();
        Statement sql = db.createStatement()) {
      db.setAutoCommit(false);
      for (int i = 0; i < 150; i++) {
        try {
          for (int n = random.nextInt(3); n >= 0; n--) {
            sql.execute(change(random, immediate));
          }
          db.commit();
          commits++;
        } catch (SQLException e) {
          assertTrue(
              Set.of("23P01", "40P01", "40001", "55P03").contains(e.getSQLState()), e::toString);
          db.rollback();
        }
        try (ResultSet overlaps = sql.executeQuery(OVERLAPS)) {
          assertTrue(overlaps.next());
          assertEquals(0, overlaps.getInt(1));
        }
        db.commit();
      }
    }
    return commits;
  }

  private static String change(Random random, boolean immediate) {
    int from = random.nextInt(100);
    String range = "int4range(" + from + ", " + (from + random.nextInt(25)) + ")";
    String insert = "INSERT INTO t (room, r) VALUES (" + random.nextInt(2) + ", " + range + ")";
    return switch (random.nextInt(5)) {
      case 0 -> "DELETE FROM t WHERE r && " + range;
      case 1 -> "UPDATE t SET r = " + range + " WHERE r @> " + random.nextInt(100);
      case 2 -> insert + (immediate ? " ON CONFLICT DO NOTHING" : "");
      default -> insert;
    };
  }
}
