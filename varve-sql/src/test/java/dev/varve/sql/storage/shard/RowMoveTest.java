package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Isolation;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The steps that move the rows of tables without bands, and the writers that they meet.
class RowMoveTest {
  private static final int ROBOTS = 6;
  private static final int ROWS = 2500;

  private TestShards shards;
  private Session session;

  @AfterEach
  void close() {
    shards.close();
  }

  private void create(String layout, int rows, Tuning tuning) {
    shards = new TestShards(3, Varve::inMemory, tuning);
    shards.move(0, HashSlots.COUNT - 1, 1);
    session = shards.session();
    run(
        session,
        "CREATE TABLE readings (robot int, at timestamp NOT NULL, n int) "
            + layout
            + " DISTRIBUTE BY (robot) WITH (contiguous = false)");
    run(
        session,
        "INSERT INTO readings SELECT g %% %d, timestamp_secs(g), 0 FROM generate_series(1, %d) g"
            .formatted(ROBOTS, ROBOTS * rows));
  }

  private void moveRobot(long robot, int shard) {
    shards.move(HashSlots.of(robot), HashSlots.of(robot), shard);
  }

  /// Runs an action when the next step has moved the present rows, and has yet to lock its slots.
  private AtomicInteger beforeLock(Runnable action) {
    AtomicInteger times = new AtomicInteger();
    shards.onStep =
        (_, step) -> {
          if (step.equals("sql-copied") && times.getAndIncrement() == 0) {
            action.run();
          }
        };
    return times;
  }

  private static CompletableFuture<Void> start(Runnable action) {
    return CompletableFuture.runAsync(action, Thread.ofPlatform()::start);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WITH (slot_index = false)", "TIMESERIES (at)"})
  @Tag("slow")
  void a_step_takes_one_large_slot(String layout) {
    create(layout, ROWS, Tuning.STANDARD);
    Set<Long> arrived = new TreeSet<>();
    shards.onStep =
        (_, step) -> {
          if (step.equals("sql-moved")) {
            arrived.add(shards.rows(2));
          }
        };
    shards.move(0, HashSlots.COUNT - 1, 2);
    arrived.add(shards.rows(2));
    assertEquals(
        LongStream.rangeClosed(0, ROBOTS).mapToObj(robots -> robots * ROWS).toList(),
        List.copyOf(arrived));
  }

  @ParameterizedTest
  @CsvSource({"TIMESERIES (at), 2", "TIMESERIES (at), 0", "WITH (engine = columnar), 2"})
  void rows_are_inserted_while_their_slot_moves(String layout, int target) {
    create(layout, 300, new Tuning(Map.of(Threshold.STAGED_BYTES, 8 << 10), Set.of()));
    run(session, "SET lock_timeout = 1");
    AtomicInteger attempts =
        beforeLock(
            () ->
                run(
                    session,
                    "INSERT INTO readings VALUES (1, '1960-01-01', 1), (1, '2030-01-01', 2)"));
    moveRobot(1, target);
    assertEquals(1, attempts.get());
    assertEquals(302, shards.rows(target));
    assertEquals(1500, shards.rows(1));
    assertEquals(3, number(session, "SELECT sum(n) FROM readings WHERE robot = 1"));
  }

  @Test
  void rows_are_inserted_while_their_slot_moves_to_a_new_shard() {
    create("TIMESERIES (at)", 10, Tuning.STANDARD);
    shards.dismiss(2);
    run(session, "SET lock_timeout = 1");
    var _ = beforeLock(() -> run(session, "INSERT INTO readings VALUES (1, '2030-01-01', 2)"));
    moveRobot(1, 2);
    assertEquals(11, shards.rows(2));
  }

  /// Between the passes, one segment gets a loose row, one is rewritten and one is added.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void the_second_pass_finds_all_new_rows(boolean skips) {
    Tuning tuning = new Tuning(Map.of(), skips ? Set.of() : Set.of(Shortcut.TAKEN_SEGMENTS));
    create("TIMESERIES (at)", 0, tuning);
    String load =
        "INSERT INTO readings SELECT g % 6, timestamp_secs(g), hashtext(g::text) FROM"
            + " generate_series(?::int, ?::int) g";
    for (int first : List.of(0, 100_000, 200_000)) {
      run(session, load, first, first + 11_999);
    }
    var _ =
        beforeLock(
            () -> {
              run(session, load, 1, 1);
              run(session, load, 100_000, 105_999);
              run(session, load, 300_000, 311_999);
            });
    moveRobot(1, 2);
    assertEquals(List.of(45_000L, 9001L), List.of(shards.rows(1), shards.rows(2)));
    assertTrue(tuning.marks.wasHit(Shortcut.TAKEN_SEGMENTS));
  }

  @Test
  void a_pass_that_runs_again_skips_no_segment() {
    create("TIMESERIES (at)", 0, Tuning.STANDARD);
    run(
        session,
        "INSERT INTO readings SELECT g % 6, timestamp_secs(g), hashtext(g::text) FROM"
            + " generate_series(1, 12000) g");
    BitSet slot = new BitSet();
    slot.set(HashSlots.of(1L));
    List<Long> moved = new ArrayList<>();
    try (SqlTransaction transaction =
        shards
            .coordinator()
            .coordinator()
            .store
            .begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      transaction.run(
          0,
          context -> {
            moved.add(new SlotMove(slot, 1, 2).moveColumnStore(context).rows());
            if (moved.size() == 1) {
              throw transaction.conflict();
            }
            return true;
          });
    }
    assertEquals(List.of(2000L, 2000L), moved);
  }

  /// The client's wait is the one that completes the cycle.
  @ParameterizedTest
  @CsvSource({
    "UPDATE readings SET n = 1 WHERE robot = 1, 11, 11",
    "ALTER TABLE readings ALTER n TYPE bigint USING 2, 11, 122",
    "TRUNCATE readings, 0, 0"
  })
  @Tag("slow")
  void the_move_is_the_victim_of_a_deadlock(String change, long moved, long sum) {
    create("TIMESERIES (at)", 10, Tuning.STANDARD);
    session.begin();
    run(session, "INSERT INTO readings VALUES (1, '2030-01-01', 0)");
    CompletableFuture<Boolean> copied = new CompletableFuture<>();
    AtomicInteger attempts = beforeLock(() -> copied.complete(true));
    CompletableFuture<Void> move = start(() -> moveRobot(1, 2));
    copied.join();
    LockSupport.parkNanos(20_000_000);
    run(session, change);
    session.commit();
    move.join();
    assertEquals(1, attempts.get());
    assertEquals(moved, shards.rows(2));
    assertEquals(sum, number(session, "SELECT coalesce(sum(n), 0)::bigint FROM readings"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_change_of_leader_before_the_lock_loses_nothing(int victim) {
    create("TIMESERIES (at)", 300, new Tuning(Map.of(Threshold.STAGED_BYTES, 8 << 10), Set.of()));
    AtomicInteger attempts = beforeLock(() -> shards.elect(victim));
    moveRobot(1, 2);
    assertEquals(2, attempts.get());
    assertEquals(List.of(1500L, 300L), List.of(shards.rows(1), shards.rows(2)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "TIMESERIES (at)"})
  @Tag("slow")
  void a_move_waits_for_a_commit_with_an_unknown_outcome(String layout) {
    create(layout, 0, Tuning.STANDARD);
    CompletableFuture<Boolean> replicated = new CompletableFuture<>();
    beforeLock(
        () -> {
          session.begin();
          run(session, "INSERT INTO readings VALUES (1, '2030-01-01', 0)");
          CompletableFuture<Boolean> admitted = new CompletableFuture<>();
          shards.beforeWrite =
              shard -> {
                if (shard == 1) {
                  admitted.complete(true);
                  replicated.join();
                }
              };
          shards.losesReply = _ -> admitted.isDone();
          try {
            assertEquals("40003", failure(session::commit));
          } finally {
            shards.losesReply = _ -> false;
            var _ = replicated.completeOnTimeout(true, 200, TimeUnit.MILLISECONDS);
          }
        });
    moveRobot(1, 2);
    assertEquals(List.of(0L, 1L), List.of(shards.rows(1), shards.rows(2)));
  }

  /// Each transaction inserts a row whose absence the other has read.
  @ParameterizedTest
  @CsvSource({"1, 2", "1, 0", "0, 2"})
  void a_move_hides_no_serialization_conflict(int from, int to) {
    create("", 0, Tuning.STANDARD);
    moveRobot(1, from);
    Session other = shards.session();
    run(session, "BEGIN ISOLATION LEVEL SERIALIZABLE");
    assertEquals(0, number(session, "SELECT count(*) FROM readings WHERE robot = 1 "));
    moveRobot(1, to);
    run(other, "BEGIN ISOLATION LEVEL SERIALIZABLE");
    assertEquals(0, number(other, "SELECT count(*) FROM readings WHERE robot = 2"));
    run(other, "INSERT INTO readings VALUES (1, '2030-01-01', 0)");
    other.commit();
    run(session, "INSERT INTO readings VALUES (2, '2030-01-01', 0)");
    assertEquals("40001", failure(session::commit));
  }

  @Test
  void serializable_reads_that_could_move_are_not_prepared() {
    create("", 0, Tuning.STANDARD);
    moveRobot(1, 0);
    run(session, "BEGIN ISOLATION LEVEL SERIALIZABLE");
    assertEquals(0, number(session, "SELECT count(*) FROM readings WHERE robot = 1"));
    assertEquals("0A000", failure(() -> run(session, "PREPARE TRANSACTION 'p'")));
  }

  /// Each client has its own robot, and repeats its statements on an ordinary table.
  @ParameterizedTest
  @CsvSource({"TIMESERIES (at), 4096", "WITH (engine = columnar), 1000000"})
  @Tag("slow")
  void no_write_fails_or_is_lost_while_slots_move(String layout, int stagedBytes) {
    create(
        layout,
        100,
        new Tuning(
            Map.of(Threshold.STAGED_BYTES, stagedBytes, Threshold.LARGE_SEGMENT_ROWS, 50),
            Set.of()));
    run(session, "CREATE INDEX ON readings (n)");
    run(session, "CREATE TABLE twin AS TABLE readings");
    CompletableFuture<Void> moves =
        start(
            () -> {
              Random random = new Random(1);
              for (int left = Samples.size(15, 500); left > 0; left--) {
                moveRobot(random.nextInt(3), random.nextInt(3));
              }
            });
    Stream.of(0, 1, 2)
        .map(robot -> start(() -> write(robot, moves)))
        .toList()
        .forEach(CompletableFuture::join);
    moves.join();
    assertEquals(
        0,
        number(
            session,
            "SELECT count(*) FROM ((TABLE twin EXCEPT ALL TABLE readings) UNION ALL (TABLE readings"
                + " EXCEPT ALL TABLE twin)) d"));
    assertEquals(
        2 * number(session, "SELECT count(*) FROM twin"),
        shards.rows(0) + shards.rows(1) + shards.rows(2));
  }

  private void write(int robot, CompletableFuture<?> until) {
    Random random = new Random(robot);
    Session client = shards.session();
    while (!until.isDone()) {
      String sql =
          switch (random.nextInt(12)) {
            case 0 -> "UPDATE # SET n = n + 1 WHERE robot = $ AND at < timestamp_secs(@)";
            case 1 -> "UPDATE # SET at = timestamp_secs(@) WHERE robot = $ AND n = mod(@, 5)";
            case 2 -> "DELETE FROM # WHERE robot = $ AND mod(n, 9) = mod(@, 9)";
            default -> "INSERT INTO # VALUES ($, timestamp_secs(@), mod(@, 9))";
          };
      sql = sql.replace("$", "" + robot).replace("@", "" + random.nextInt(800));
      run(client, sql.replace("#", "readings"));
      run(client, sql.replace("#", "twin"));
    }
  }
}
