package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Isolation;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves and conversions of contiguous tables, compared with an ordinary twin.
class BandMoveTest {
  private static final String KEYED = ", PRIMARY KEY (id, robot))";
  private static final String SERIES = ") TIMESERIES (at)";
  private static final int SLOT = HashSlots.of(1L);
  private static final int FIRST = Bands.end(SLOT) - Bands.SLOTS;
  private static final int LAST = Bands.end(SLOT) - 1;

  /// Robot 1, others of its band, and some of other bands.
  private static final List<Long> ROBOTS =
      LongStream.concat(
              LongStream.iterate(1, i -> i + 1)
                  .filter(i -> Bands.ofValue(i) == Bands.ofValue(1L))
                  .limit(3),
              LongStream.of(-1, -2, -3))
          .boxed()
          .toList();

  private final AtomicInteger ids = new AtomicInteger();
  private TestShards shards;
  private Session session;

  @AfterEach
  void close() {
    shards.close();
  }

  static List<String> layouts() {
    return List.of(KEYED, ")", KEYED + " WITH (engine = lsm)", SERIES);
  }

  /// Small tables take the paths of large ones.
  private void create(String layout, int rows) {
    Tuning tuning =
        new Tuning(
            Map.of(
                Threshold.RUN_BYTES,
                8 << 10,
                Threshold.STAGED_BYTES,
                256 << 10,
                Threshold.APPENDED_ROWS,
                20,
                Threshold.GATHERED_ROWS,
                30,
                Threshold.LARGE_SEGMENT_ROWS,
                200),
            Set.of());
    shards = new TestShards(3, Varve::inMemory, tuning);
    shards.move(0, HashSlots.COUNT - 1, 1);
    session = shards.session();
    run(
        session,
        "CREATE TABLE t (robot int, id int, at timestamp NOT NULL, n int, tags int[]"
            + layout
            + " DISTRIBUTE BY (robot)");
    run(session, "CREATE INDEX ON t (n)");
    run(session, "CREATE UNIQUE INDEX ON t (robot, id DESC)");
    run(session, "CREATE INDEX ON t USING gin (tags)");
    run(session, "CREATE TABLE twin (LIKE t)");
    ROBOTS.forEach(robot -> insert(session, robot, rows));
  }

  private static void both(Session client, String sql) {
    run(client, sql.replace("#", "t"));
    run(client, sql.replace("#", "twin"));
  }

  private void insert(Session client, long robot, int rows) {
    int last = ids.addAndGet(rows);
    both(
        client,
        "INSERT INTO # SELECT %d, g, timestamp_secs(g / 2), g %% 9, ARRAY[g %% 4] FROM generate_series(%d, %d) g"
            .formatted(robot, last - rows + 1, last));
  }

  private void write(Session client, long robot, Random random) {
    String where = " WHERE robot = " + robot + " AND mod(id, 40) = " + random.nextInt(40);
    switch (random.nextInt(6)) {
      case 0 -> both(client, "UPDATE # SET n = n + 1, tags = ARRAY[n]" + where);
      case 1 -> both(client, "UPDATE # SET id = -id, at = at - interval '1 minute'" + where);
      case 2 -> both(client, "DELETE FROM #" + where);
      case 3 -> insert(client, robot, 30);
      default -> insert(client, robot, 1);
    }
  }

  private void check() {
    assertEquals(
        0,
        number(
            session,
            "SELECT count(*) FROM ((TABLE twin EXCEPT ALL TABLE t) UNION ALL (TABLE t EXCEPT ALL"
                + " TABLE twin)) d"));
    assertEquals(List.of(), shards.coordinator().verifyAllShards().problems());
    long counted = 0;
    for (int shard = 0; shard < 3; shard++) {
      var _ = shards.rows(shard);
      SqlStore store = shards.store(shard);
      counted += store.open(store.schema().catalog().distributed().getFirst().space()).rows;
    }
    assertEquals(number(session, "SELECT count(*) FROM twin"), counted);
  }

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

  private RowMigration migration(int target) {
    BitSet slots = new BitSet();
    slots.set(FIRST, LAST + 1);
    return shards.coordinator().mover().migrate(slots, target);
  }

  private static CompletableFuture<Void> start(Runnable action) {
    return CompletableFuture.runAsync(action, Thread.ofPlatform()::start);
  }

  @ParameterizedTest
  @MethodSource("layouts")
  @Tag("slow")
  void no_writer_waits_for_the_copy_of_a_band_or_of_a_slot(String layout) {
    create(layout, 300);
    run(session, "SET lock_timeout = 1");
    Random random = new Random(1);
    for (int[] move :
        new int[][] {{FIRST, LAST, 2}, {SLOT, SLOT, 0}, {SLOT, SLOT, 2}, {FIRST, LAST, 1}}) {
      AtomicInteger steps =
          beforeLock(
              () -> IntStream.range(0, 24).forEach(i -> write(session, ROBOTS.get(i % 4), random)));
      shards.move(move[0], move[1], move[2]);
      assertEquals(1, steps.get());
      check();
    }
  }

  @Test
  void a_band_arrives_as_runs_and_leaves_as_ranges() {
    create(KEYED, 500);
    run(session, "DROP INDEX t_tags_idx");
    List<WriteBatch> batches = new CopyOnWriteArrayList<>();
    AtomicInteger logged = new AtomicInteger();
    shards.onLocalWrite =
        batch -> {
          batches.add(batch);
          batch.forEachLogged(_ -> logged.incrementAndGet());
        };
    shards.move(FIRST, LAST, 0);
    assertTrue(batches.stream().anyMatch(batch -> batch.runs().size() >= 3));
    shards.move(FIRST, LAST, 2);
    assertTrue(logged.get() < 30, logged::toString);
    check();
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIES})
  void an_older_snapshot_keeps_the_rows_and_can_write_those_that_stay(String layout) {
    create(layout, 100);
    Session reader = shards.session();
    run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    assertEquals(600, number(reader, "SELECT count(*) FROM t"));
    shards.move(FIRST, LAST, 2);
    insert(session, 1, 5);
    assertEquals(600, number(reader, "SELECT count(*) FROM t WHERE n >= 0"));
    run(reader, "UPDATE t SET n = 0 WHERE robot = -1");
    assertEquals("40001", failure(() -> run(reader, "DELETE FROM t WHERE robot = 1")));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  @Tag("slow")
  void a_change_of_leader_at_any_step_loses_nothing(String layout) {
    create(layout, 120);
    Random random = new Random(2);
    for (String step : List.of("sql-copied", "sql-moved", "sql-prepared", "sql-decided")) {
      for (int victim = 0; victim < 3; victim++) {
        int target = 3 - shards.shardOf(SLOT);
        var _ =
            shards.withCrash(
                victim,
                step,
                () ->
                    migration(target)
                        .step(
                            (_, _) -> {
                              write(session, 1, random);
                              return true;
                            }));
        session = shards.session();
        check();
        shards.move(FIRST, LAST, target);
      }
    }
    check();
  }

  @Test
  void an_open_transaction_holds_up_the_move_but_no_writer() {
    create(KEYED, 100);
    Session idle = shards.session();
    idle.begin();
    insert(idle, 1, 1);
    run(session, "SET lock_timeout = 1");
    RowMigration migration = migration(2);
    CompletableFuture<Void> move =
        start(
            () -> {
              try {
                migration.step();
              } catch (SqlException e) {
                assertEquals("55P03", e.code());
              }
            });
    while (migration.waitsFor() == null) {
      insert(session, 1, 1);
    }
    idle.commit();
    move.join();
    shards.move(FIRST, LAST, 2);
    check();
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void the_changes_of_an_awaited_transaction_are_copied_before_the_lock(String layout) {
    create(layout, 300);
    run(
        session,
        "CREATE TABLE u WITH (distribute_by = robot, engine = columnar) AS SELECT 1 robot");
    Session backfill = shards.session();
    backfill.begin();
    both(backfill, "UPDATE # SET n = n + 1");
    RowMigration migration = migration(2);
    CompletableFuture<Void> commit =
        start(
            () -> {
              while (!String.valueOf(migration.waitsFor()).contains("pid")) {
                LockSupport.parkNanos(1_000_000);
              }
              backfill.commit();
            });
    // The pacer gets the bytes for which no writer waits, and a step returns the others.
    long locked = 0;
    for (long bytes = 0; bytes >= 0; locked += Math.max(0, bytes)) {
      try {
        bytes = migration.step((_, _) -> true);
      } catch (SqlException e) {
        assertEquals("55P03", e.code());
        bytes = 0;
      }
    }
    commit.join();
    assertTrue(locked < 100, "writers waited for " + locked + " bytes");
    assertEquals(1, number(session, "SELECT count(*) FROM u"));
    check();
  }

  @Test
  void rows_of_a_column_table_arrive_before_and_after_the_last_copies() {
    create(KEYED, 300);
    run(
        session,
        "CREATE TABLE u (robot int, n int) WITH (engine = columnar) DISTRIBUTE BY (robot)");
    String load = "INSERT INTO u SELECT 1, g FROM generate_series(1, 500) g";
    run(session, load);
    AtomicInteger steps =
        beforeLock(
            () -> {
              run(session, load);
              both(session, "UPDATE # SET n = n + 1");
            });
    shards.move(FIRST, LAST, 2);
    assertTrue(steps.get() > 0);
    assertEquals(500 * 501, number(session, "SELECT sum(n) FROM u"));
    assertEquals(900 + 1000, shards.rows(2));
    check();
  }

  @Test
  void a_copy_gives_way_to_a_schema_change_and_to_a_cancellation() {
    create(KEYED, 100);
    assertEquals("40001", failure(() -> migration(2).step((_, _) -> false)));
    List<CompletableFuture<Void>> changes = new ArrayList<>();
    RowMigration.Pacer pacer =
        (_, mayRest) -> {
          changes.add(start(() -> both(session, "ALTER TABLE # ADD note text")));
          while (mayRest.getAsBoolean()) {
            LockSupport.parkNanos(1_000_000);
          }
          return true;
        };
    assertEquals("40001", failure(() -> migration(2).step(pacer)));
    changes.getFirst().join();
    assertEquals(0, shards.rows(2));
    check();
  }

  @Test
  void tables_of_every_layout_move_together_even_if_created_meanwhile() {
    create(KEYED, 100);
    var _ =
        beforeLock(
            () -> {
              for (String options :
                  List.of("contiguous = true", "contiguous = false", "engine = columnar")) {
                run(
                    session,
                    "CREATE TABLE u%d WITH (distribute_by = robot, %s) AS SELECT 1 AS robot"
                        .formatted(ids.incrementAndGet(), options));
              }
            });
    shards.move(FIRST, LAST, 2);
    assertEquals(303, shards.rows(2));
    check();
  }

  @Test
  @Tag("slow")
  void retention_leaves_a_band_alone_until_it_has_moved() {
    create(SERIES + " WITH (max_size = '1MiB')", 100);
    var _ =
        beforeLock(
            () -> {
              run(
                  session,
                  "INSERT INTO t SELECT -1, -g, timestamp_secs(g), 0, array_fill(g, ARRAY[1000])"
                      + " FROM generate_series(1, 1000) g");
              shards.awaitIntents(1);
              while (number(session, "SELECT count(*) FROM t WHERE robot = -2") > 0) {
                LockSupport.parkNanos(10_000_000);
              }
            });
    shards.move(FIRST, LAST, 2);
    assertEquals(300, shards.rows(2));
  }

  private void whileWriting(Runnable work) {
    CompletableFuture<Void> done = start(work);
    ROBOTS.stream()
        .limit(4)
        .map(
            robot ->
                start(
                    () -> {
                      Random random = new Random(robot);
                      Session client = shards.session();
                      for (int left = Samples.size(150, 5000); left > 0 && !done.isDone(); left--) {
                        write(client, robot, random);
                      }
                    }))
        .toList()
        .forEach(CompletableFuture::join);
    done.join();
  }

  @ParameterizedTest
  @MethodSource("layouts")
  @Tag("slow")
  void no_write_fails_or_is_lost_while_slots_move(String layout) {
    create(layout, 200);
    whileWriting(
        () -> {
          Random random = new Random(3);
          for (int left = Samples.size(12, 200); left > 0; left--) {
            boolean whole = random.nextBoolean();
            shards.move(whole ? FIRST : SLOT, whole ? LAST : SLOT, random.nextInt(3));
            // Releasing waits for intents, which keeps them from overlapping the next move.
            if (shards.storedRuns.stream().mapToInt(List::size).sum() > 200_000) {
              shards.releaseRuns();
            }
          }
        });
    check();
  }

  @ParameterizedTest
  @MethodSource("layouts")
  @Tag("slow")
  void a_table_is_converted_while_it_is_written(String layout) {
    create(layout + " WITH (contiguous = false)", 400);
    shards.move(SLOT, SLOT, 0);
    AtomicBoolean written = new AtomicBoolean();
    shards.onNewRun =
        _ -> {
          if (!written.getAndSet(true)) {
            start(() -> both(shards.session(), "UPDATE # SET n = 7 WHERE robot = -3")).join();
          }
        };
    whileWriting(() -> run(session, "ALTER TABLE t SET (contiguous = true)"));
    assertTrue(written.get());
    assertEquals(
        1,
        number(
            session, "SELECT count(*) FROM pg_class WHERE 'contiguous=true' = ANY (reloptions)"));
    assertEquals(
        0, number(session, "SELECT count(*) FROM pg_indexes WHERE indexname = 't_slot_idx'"));
    check();
    shards.elect(1);
    insert(session, ROBOTS.get(1), 10);
    shards.move(FIRST, LAST, 2);
    check();
    run(session, "ALTER TABLE t SET (contiguous = false)");
    check();
  }

  @Test
  void verify_finds_misplaced_rows_and_differing_copies() {
    create(KEYED, 1);
    run(session, "CREATE TABLE models (id int PRIMARY KEY) DISTRIBUTE BY REPLICATION");
    run(session, "INSERT INTO models VALUES (1)");
    check();
    try (SqlTransaction transaction =
        shards.store(2).begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      transaction.run(
          0,
          context -> {
            for (Table table : context.schema().catalog().distributed()) {
              Object[] row = {2L, 2L, LocalDateTime.of(2030, 1, 1, 0, 0), 0L, null};
              new RowTransfer(context)
                  .put(
                      table, Collections.singletonList(Arrays.copyOf(row, table.columns().size())));
            }
            return true;
          });
      transaction.commit();
    }
    assertEquals(
        List.of(
            "shard 2: table \"t\" has rows that belong on another shard: 1",
            "shard 2: its copy of table \"models\" differs from that of shard 0"),
        shards.coordinator().verifyAllShards().problems());
  }
}
