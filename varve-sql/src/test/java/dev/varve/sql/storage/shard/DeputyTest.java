package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.TestFollower.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.shard.TestFollower.Client;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions that a follower coordinates.
final class DeputyTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE kinds (name text PRIMARY KEY) DISTRIBUTE BY REPLICATION",
          "INSERT INTO kinds VALUES ('a'), ('b')",
          "CREATE TABLE t (k int, i int, v int CHECK (v < 90), kind text DEFAULT 'a' REFERENCES"
              + " kinds, PRIMARY KEY (k, i)) DISTRIBUTE BY (k)",
          "CREATE TABLE child (k int, i int, FOREIGN KEY (k, i) REFERENCES t ON DELETE CASCADE"
              + " DEFERRABLE INITIALLY DEFERRED) DISTRIBUTE BY (k)",
          "CREATE TABLE series (k int, at timestamp, v int) TIMESERIES (at) DISTRIBUTE BY (k)",
          "CREATE TABLE numbered (k int, n serial) DISTRIBUTE BY (k)",
          "CREATE TABLE plain (v int)",
          "CREATE FUNCTION plains() RETURNS bigint LANGUAGE sql STABLE AS 'SELECT count(*) FROM"
              + " plain'",
          "CREATE TABLE counted (k int, n bigint DEFAULT plains()) DISTRIBUTE BY (k)",
          "CREATE VIEW small AS SELECT * FROM t WHERE v < 50");

  /// `K` is a distribution value, `I` a small number and `V` a larger one.
  private static final List<String> ON_ONE_VALUE =
      List.of(
          "INSERT INTO t VALUES (K, I, V)",
          "INSERT INTO t VALUES (K, I, V, 'b') ON CONFLICT (k, i) DO UPDATE SET v = t.v + 1"
              + " RETURNING v",
          "INSERT INTO t SELECT K, g, V FROM generate_series(0, I) g ON CONFLICT DO NOTHING",
          "INSERT INTO child VALUES (K, I)",
          "INSERT INTO series SELECT k, timestamp_secs(v), i FROM t WHERE k = K",
          "UPDATE small SET v = v + I WHERE k = K",
          "UPDATE t SET v = (SELECT count(*) FROM child c WHERE c.k = t.k) WHERE k = K AND i = I",
          "DELETE FROM t WHERE k = K AND i = I RETURNING v, current_user",
          "WITH gone AS (DELETE FROM child WHERE k = K RETURNING i) SELECT count(*) FROM gone",
          "SELECT i, v, name FROM t JOIN kinds ON name = kind WHERE k = K ORDER BY i",
          "SELECT v FROM t WHERE k = K AND i = I FOR UPDATE",
          "SELECT count(*), sum(v) FROM series WHERE k = K");

  private static final List<String> ON_THE_LEADER =
      List.of(
          "INSERT INTO t VALUES (K, I, V), (K + 1, I, V)",
          "INSERT INTO plain SELECT v FROM t WHERE k = K",
          "INSERT INTO numbered VALUES (K) RETURNING n",
          "INSERT INTO counted VALUES (K) RETURNING n",
          "UPDATE kinds SET name = name",
          "SELECT count(*), sum(v) FROM t",
          "SELECT plains(), count(*) FROM t WHERE k = K",
          "SELECT count(*), pg_backend_pid() > 0 FROM t WHERE k = K",
          "SELECT count(*) FROM t, pg_class WHERE k = K AND relname = 't'");

  private TestShards shards = new TestShards(3);

  private Session leader = shards.session();
  private final int a = keyOn(1);
  private final int b = keyOn(2);
  private TestFollower follower;

  private int keyOn(int shard) {
    return IntStream.range(0, 100)
        .filter(key -> shards.shardOf(slot(key)) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static int slot(long key) {
    return HashSlots.of(key);
  }

  @BeforeEach
  void create() {
    SCHEMA.forEach(sql -> rows(leader, sql));
    follower = shards.follower();
  }

  @AfterEach
  void close() {
    shards.close();
  }

  /// The node opens the database of its next role only when the sessions of this one have ended.
  @Test
  @Tag("slow")
  void a_commit_that_waits_on_its_shard_ends_with_the_followers_role() {
    CompletableFuture<Boolean> successor = new CompletableFuture<>();
    try (TestFollower.Client client = follower.new Client()) {

      client.run("BEGIN");
      client.run(insert(a, 1));
      shards.beforeWrite =
          _ -> {
            follower.current = false;
            successor.completeOnTimeout(true, 30, TimeUnit.SECONDS).join();
          };
      assertCode("40003", () -> client.run("COMMIT"));
    } finally {
      successor.complete(true);
    }
  }

  private static String fill(String sql, int key, int small, int large) {
    return sql.replaceAll("\\bK\\b", "" + key)
        .replaceAll("\\bI\\b", "" + small)
        .replaceAll("\\bV\\b", "" + large);
  }

  private static String insert(int key, int i) {
    return "INSERT INTO t VALUES (%d, %d, 0)".formatted(key, i);
  }

  private static void assertCode(String code, Executable action) {
    SqlException error = assertThrows(SqlException.class, action);
    assertEquals(code, error.code(), error::toString);
  }

  private static String outcome(Supplier<String> action) {
    try {
      return action.get();
    } catch (SqlException e) {
      return "error " + e.code();
    }
  }

  private Client writing(int key) {
    Client client = follower.new Client();
    client.run("BEGIN");
    client.run(insert(key, 0));
    assertFalse(client.moved);
    return client;
  }

  private static <T> CompletableFuture<T> start(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread.ofPlatform()::start);
  }

  /// Starts work, and returns once it has waited on a shard for long enough to be polled.
  private <T> CompletableFuture<T> blocked(Supplier<T> work) {
    long before = shards.messages.get();
    CompletableFuture<T> result = start(work);
    while (shards.messages.get() < before + 4) {
      assertFalse(result.isDone(), result::toString);
      LockSupport.parkNanos(5_000_000);
    }
    return result;
  }

  @Test
  void only_statements_on_one_value_stay() {
    for (String sql : Stream.concat(ON_ONE_VALUE.stream(), ON_THE_LEADER.stream()).toList()) {
      try (Client client = follower.new Client()) {
        client.run(fill(sql, a, 1, 1));
        assertEquals(ON_THE_LEADER.contains(sql), client.moved, sql);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void random_transactions_agree_with_one_store(boolean sharesPermits) {
    Tuning tuning =
        new Tuning(Map.of(), sharesPermits ? Set.of() : Set.of(Shortcut.SHARED_PERMITS));
    shards.close();
    shards = new TestShards(3, Varve::inMemory, tuning);
    leader = shards.session();
    create();
    Random random = new Random(1);
    int stayed = 0;
    int rounds = Samples.size(150, 10_000);
    try (Database single = Database.inMemory()) {
      Session model = single.session();
      SCHEMA.forEach(sql -> rows(model, sql));
      for (int round = 0; round < rounds; round++) {
        try (Client client = follower.new Client()) {
          int key = random.nextInt(6);
          if (round % 10 == 0) {
            shards.move(slot(key), slot(key), random.nextInt(1, 3));
          }
          for (String sql : transaction(random, key)) {
            String expected = outcome(() -> rows(model, sql));
            assertEquals(expected, outcome(() -> client.run(sql)), round + ": " + sql);
            if (expected.startsWith("error")) {
              break;
            }
          }
          model.rollback();
          stayed += client.moved ? 0 : 1;
        }
      }
      for (String table : List.of("t", "child", "series", "plain")) {
        String all = "SELECT r::text FROM " + table + " r ORDER BY 1";
        assertEquals(rows(model, all), rows(leader, all));
      }
    }
    assertTrue(tuning.marks.wasHit(Shortcut.SHARED_PERMITS));
    assertTrue(stayed > rounds / 4 && stayed < rounds * 3 / 4, stayed + " stayed");
  }

  private static List<String> transaction(Random random, int key) {
    List<String> statements = new ArrayList<>();
    for (int left = random.nextInt(1, 6); left > 0; left--) {
      List<String> from = random.nextInt(10) == 0 ? ON_THE_LEADER : ON_ONE_VALUE;
      statements.add(
          fill(
              from.get(random.nextInt(from.size())),
              random.nextInt(8) == 0 ? key + 1 : key,
              random.nextInt(4),
              random.nextInt(93)));
    }
    if (random.nextInt(4) > 0) {
      statements.addFirst("BEGIN");
      statements.add(random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
    }
    return statements;
  }

  @Test
  void a_snapshot_excludes_later_commits_on_a_shard_that_it_has_not_read() {
    Client open = writing(a);
    rows(leader, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    rows(leader, "SELECT * FROM plain");
    open.run("COMMIT");
    open.run(insert(b, 0));
    assertFalse(open.moved);
    assertEquals("[0]", rows(leader, "SELECT count(*) FROM t"));
    rows(leader, "COMMIT");
    assertEquals("[2]", rows(leader, "SELECT count(*) FROM t"));
  }

  @Test
  void a_statement_follows_a_change_that_its_node_has_not_applied() {
    Client client = follower.new Client();
    client.run(insert(a, 0));
    rows(leader, "ALTER TABLE t ALTER kind SET DEFAULT 'b'");
    assertEquals("[b]", client.run(insert(a, 1) + " RETURNING kind"));
    shards.move(slot(a), slot(a), 2);
    assertEquals("[2]", client.run("SELECT count(*) FROM t WHERE k = " + a));
    assertFalse(client.moved);
    rows(
        leader,
        "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'");
    follower.catchUp();
    rows(leader, "CREATE TRIGGER skips BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION skip()");
    assertEquals("0", client.run(insert(a, 2)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void a_rewrite_waits_for_an_open_transaction_and_keeps_its_rows(boolean moves) {
    rows(leader, "DROP VIEW small");
    Client open = writing(a);
    var rewrite = blocked(() -> rows(leader, "ALTER TABLE t ALTER v TYPE bigint USING v + 7"));
    open.run(insert(moves ? b : a, 1));
    open.run("COMMIT");
    assertEquals(moves, open.moved);
    rewrite.join();
    assertEquals("[7] [7]", rows(leader, "SELECT v FROM t"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_move_waits_for_an_open_transaction_and_takes_its_rows(boolean moves) {
    Client open = writing(a);
    var move =
        blocked(
            () -> {
              shards.move(slot(a), slot(a), 2);
              return true;
            });
    open.run(insert(moves ? b : a, 1));
    open.run("COMMIT");
    move.join();
    assertEquals(List.of(2L, 4L), List.of(shards.rows(1), shards.rows(2)));
  }

  @Test
  void table_locks_and_claims_exclude_each_other() {
    Client open = writing(a);
    rows(leader, "BEGIN");
    rows(leader, "LOCK series IN SHARE MODE NOWAIT");
    assertCode("55P03", () -> rows(leader, "LOCK t IN SHARE MODE NOWAIT"));
    open.run("COMMIT");
    rows(leader, "LOCK t IN SHARE MODE NOWAIT");
    rows(leader, "PREPARE TRANSACTION 'held'");
    assertEquals("[0]", open.run("SELECT v FROM t WHERE k = " + a));
    assertFalse(open.moved);
    var write = start(() -> open.run(insert(a, 1)));
    while (rows(leader, "SELECT mode FROM pg_locks WHERE NOT granted").isEmpty()) {
      assertFalse(write.isDone());
    }
    rows(leader, "COMMIT PREPARED 'held'");
    assertEquals("1", write.join());
    writing(b).close();
  }

  @Test
  void a_deadlock_with_a_table_lock_has_one_victim() {
    Client open = writing(a);
    rows(leader, "BEGIN");
    rows(leader, insert(a, 1));
    var waits = blocked(() -> open.run(insert(a, 1)));
    assertCode("40P01", () -> rows(leader, "LOCK t"));
    assertEquals("1", waits.join());
  }

  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "1, false", "1, true"})
  void a_transaction_fails_whole_when_a_leader_changes(int shard, boolean moves) {
    Client open = writing(a);
    shards.elect(shard);
    assertCode(
        "40001",
        () -> {
          if (moves) {
            open.run("INSERT INTO plain VALUES (1)");
          }
          open.run("COMMIT");
        });
    writing(a).close();
    assertEquals("", rows(shards.session(), "SELECT v FROM t UNION ALL SELECT v FROM plain"));
  }

  @Test
  void a_statement_that_a_new_leader_interrupts_can_be_retried() {
    Client open = writing(a);
    String endless =
        "SELECT count(*) FROM t, generate_series(v, 100000000000) g WHERE g % 7 = i AND k = " + a;
    var running = blocked(() -> outcome(() -> open.run(endless)));
    shards.elect(0);
    rows(shards.session(), "SELECT * FROM t");
    assertEquals("error 40001", running.join());
  }

  @Test
  void a_shard_ends_the_branches_of_a_silent_node() {
    Client open = writing(a);
    for (int i = 0; i < 10; i++) {
      shards.sweep();
      follower.database.deputy().keepAlive();
    }
    open.run(insert(a, 1));
    IntStream.range(0, 6).forEach(_ -> shards.sweep());
    assertEquals("1", rows(leader, insert(a, 0)));
    assertCode("40001", () -> open.run("COMMIT"));
  }

  @Test
  @Tag("slow")
  void no_commit_is_lost_to_moves_and_rewrites_and_snapshots_keep_their_order() {
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicInteger written = new AtomicInteger();
    var writer =
        start(
            () -> {
              while (!stopped.get()) {
                try (Client client = follower.new Client()) {
                  client.run(insert(written.get() % 2 == 0 ? a : b, written.get()));
                  written.incrementAndGet();
                }
              }
              return written.get();
            });
    try {
      for (int round = 0; round < Samples.size(15, 300); round++) {
        for (int until = written.get() + 5; written.get() < until && !writer.isDone(); ) {
          assertEquals("[0]", rows(leader, "SELECT coalesce(max(i) + 1, 0) - count(*) FROM t"));
        }
        if (round % 3 == 0) {
          rows(leader, "ALTER TABLE t ALTER v TYPE int USING v * 1");
        } else {
          shards.move(slot(a), slot(a), 3 - shards.shardOf(slot(a)));
        }
      }
    } finally {
      stopped.set(true);
    }
    assertEquals(
        "[" + writer.join() + "]",
        rows(
            leader,
            "SELECT (SELECT count(*) FROM t WHERE k = %d) + count(*) FROM t WHERE k = %d"
                .formatted(a, b)));
  }

  @Test
  void a_statement_moves_soon_if_the_catalog_keeps_changing() {
    AtomicInteger changes = new AtomicInteger();
    try (Client client = follower.new Client()) {
      follower.afterCatchUp =
          () -> rows(leader, "CREATE TEMP TABLE scratch" + changes.incrementAndGet() + " (v int)");
      follower.afterCatchUp.run();
      assertEquals("1", client.run(insert(a, 0)));
      assertTrue(client.moved);
      assertTrue(changes.get() <= 4, changes::toString);
    }
  }
}
