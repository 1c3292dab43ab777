package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.add;
import static dev.varve.sql.storage.shard.ShardTransactionTest.balance;
import static dev.varve.sql.storage.shard.ShardTransactionTest.createAccounts;
import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.idOn;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static dev.varve.sql.storage.shard.ShardTransactionTest.total;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Storage;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Transactions across shards, while leaders change, replies are lost and rows move.
class ShardFailureTest {
  private TestShards shards = new TestShards(3);

  @AfterEach
  void close() {
    shards.close();
  }

  @ParameterizedTest
  @CsvSource({
    "0, sql-prepared, 57P01",
    "0, sql-decided, ok",
    "1, sql-intent, 40001",
    "1, sql-prepared, ok",
    "2, sql-decided, ok",
    "2, sql-resolving, ok"
  })
  @Tag("slow")
  void rows_and_schema_change_on_all_shards_or_on_none(int victim, String step, String expected) {
    crashDuringCommit(victim, step, expected, true);
    restart();
    crashDuringCommit(victim, step, expected, false);
  }

  private void restart() {
    shards.close();
    shards = new TestShards(3, Varve::inMemory);
  }

  private void crashDuringCommit(int victim, String step, String expected, boolean changesSchema) {
    Session session = shards.session();
    createAccounts(session);
    total(session);
    session.begin();
    run(session, "UPDATE accounts SET balance = balance + 1");
    if (changesSchema) {
      run(session, "CREATE INDEX by_balance ON accounts (balance)");
    }
    assertEquals(expected, shards.withCrash(victim, step, session::commit));
    Session next = shards.session();
    assertEquals(expected.equals("ok") ? 10_100 : 10_000, total(next));
    run(next, "UPDATE accounts SET balance = 0");
    assertEquals(100, shards.rows(0) + shards.rows(1) + shards.rows(2));
    assertEquals(
        1,
        IntStream.range(0, 3).map(i -> shards.database(i).verify().indexes()).distinct().count());
  }

  @Test
  void a_message_is_repeated_while_the_application_occupies_the_common_pool() {
    Session session = shards.session();
    createAccounts(session);
    Semaphore finished = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(finished::acquireUninterruptibly);
    }
    try {
      AtomicInteger replies = new AtomicInteger();
      shards.losesReply = _ -> replies.incrementAndGet() == 1;
      run(session, "SET statement_timeout = '20s'");
      run(session, "INSERT INTO accounts SELECT g, 1 FROM generate_series(1001, 1100) g");
    } finally {
      finished.release(threads);
    }
    assertEquals(10_100, total(session));
  }

  @ParameterizedTest
  @CsvSource({"true, 10100", "id = 1, 10001"})
  @Tag("slow")
  void the_commit_of_a_long_transaction_outlasts_a_moment_without_a_route(
      String condition, long expected) {
    Session session = shards.session();
    shards.move(0, HashSlots.COUNT / 2, 1);
    createAccounts(session);
    session.begin();
    run(session, "UPDATE accounts SET balance = balance + 1 WHERE " + condition);
    run(session, "SELECT pg_sleep(0.6)");
    AtomicInteger requests = new AtomicInteger();
    shards.losesRoute = shard -> shard != 0 && requests.incrementAndGet() == 1;
    session.commit();
    assertEquals(expected, total(session));
  }

  @Test
  void rows_move_in_smaller_steps_to_a_shard_with_little_space() {
    Session session = shards.session();
    run(session, "CREATE TABLE notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO notes SELECT g, repeat('x', 2000) FROM generate_series(1, 1000) g");
    shards.batchBytesMax = 200_000;
    shards.move(0, HashSlots.COUNT - 1, 2);
    assertEquals(1000, shards.rows(2));
  }

  @Test
  @Tag("slow")
  void a_transaction_larger_than_memory_commits_through_a_change_of_leader() {
    shards.close();
    shards =
        new TestShards(
            2,
            () -> Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofBytes(16 << 20))));
    shards.rejectsRuns = true;
    Session session = shards.session();
    run(
        session,
        "CREATE TABLE notes (id int PRIMARY KEY, body text) WITH (engine = lsm) DISTRIBUTE BY"
            + " (id)");
    assertEquals(0, number(session, "SELECT count(*) FROM notes"));
    session.begin();
    run(session, "INSERT INTO notes SELECT g, repeat('x', 8000) FROM generate_series(1, 2000) g");
    assertFalse(shards.database(1).store().layerKeyspaces(Storage.LAYER).get("staging").isEmpty());
    assertEquals("ok", shards.withCrash(1, "sql-resolving", session::commit));
    assertEquals(2000, number(session, "SELECT count(*) FROM notes"));
  }

  @Test
  void a_lost_branch_fails_its_transaction_but_a_statement_without_one_waits() {
    Session session = shards.session();
    createAccounts(session);
    session.begin();
    add(session, idOn(shards, 1), 1);
    add(session, idOn(shards, 2), 1);
    shards.elect(2);
    assertEquals("40001", failure(session::commit));
    shards.depose(2);
    long before = shards.refusals.get();
    var read = CompletableFuture.supplyAsync(() -> balance(session, idOn(shards, 2)));
    while (shards.refusals.get() == before) {
      LockSupport.parkNanos(1_000_000);
    }
    shards.elect(2);
    assertEquals(100, read.join());
    assertEquals(10_000, total(session));
  }

  @Test
  void a_new_coordinator_frees_the_locks_of_the_old_one() {
    Session session = shards.session();
    createAccounts(session);
    session.begin();
    add(session, idOn(shards, 1), 1);
    shards.elect(0);
    Session next = shards.session();
    add(next, idOn(shards, 1), 10);
    assertEquals(10_010, total(next));
  }

  @Test
  void a_repeated_message_runs_once_and_a_lost_commit_is_reported_as_unknown() {
    Session session = shards.session();
    createAccounts(session);
    int id = idOn(shards, 1);
    total(session);
    session.begin();
    AtomicInteger losses = new AtomicInteger(2);
    shards.losesReply = _ -> losses.getAndDecrement() > 0;
    add(session, id, 1);
    losses.set(1);
    assertEquals("40003", failure(session::commit));
    add(session, id, 10);
    assertEquals(111, balance(session, id));
  }

  @Test
  void a_branch_ends_when_its_coordinator_has_forgotten_it() {
    Session session = shards.session();
    createAccounts(session);
    session.begin();
    add(session, idOn(shards, 1), 1);
    shards.elect(0);
    while (shards.writers(1) > 0) {
      shards.sweep();
      LockSupport.parkNanos(50_000_000);
    }
    assertEquals(10_000, total(shards.session()));
  }

  @ParameterizedTest
  @CsvSource({"true,", "false,", "true, KEYED_INTENTS", "true, PENDING_BATCHES"})
  @Tag("slow")
  void every_read_sees_the_same_total_while_rows_move(boolean pipelines, Shortcut off)
      throws Exception {
    shards.close();
    Tuning tuning = new Tuning(Map.of(), off == null ? Set.of() : Set.of(off));
    shards = new TestShards(3, Varve::inMemory, tuning);
    shards.pipelines = pipelines;
    createAccounts(shards.session());
    AtomicBoolean stopped = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> clients =
          IntStream.range(0, 4)
              .<Future<?>>mapToObj(i -> threads.submit(() -> transfer(new Random(i), stopped)))
              .toList();
      try {
        Random random = new Random(1);
        for (int move = 0; move < Samples.size(12, 500); move++) {
          int first = random.nextInt(HashSlots.COUNT - 2000);
          shards.move(first, first + 1999, random.nextInt(3));
        }
      } finally {
        stopped.set(true);
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
    assertEquals(10_000, total(shards.session()));
    assertEquals(100, shards.rows(0) + shards.rows(1) + shards.rows(2));
  }

  /// Spark reads like this: each range of slots in a transaction of its own, a page at a time.
  @Test
  void reads_by_slot_range_see_each_row_once_while_slots_move() {
    Session session = shards.session();
    run(session, "CREATE TABLE notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO notes SELECT g, repeat('x', 8000) FROM generate_series(1, 400) g");
    Random random = new Random(1);
    for (int job = 0; job < Samples.size(2, 100); job++) {
      List<Long> ids = new ArrayList<>();
      for (long low = 0; low < HashSlots.COUNT; low += HashSlots.COUNT / 2) {
        int first = random.nextInt(HashSlots.COUNT - 3000);
        int target = random.nextInt(3);
        var moving = CompletableFuture.runAsync(() -> shards.move(first, first + 2999, target));
        session.begin();
        try (SqlResult rows =
            session.execute(
                "SELECT id, body FROM notes WHERE varve_slot(id) >= ? AND varve_slot(id) < ?",
                low,
                low + HashSlots.COUNT / 2)) {
          for (Object[] row = rows.next(); row != null; row = rows.next()) {
            ids.add((Long) row[0]);
            if (ids.size() % 150 == 1) {
              // The end of the range has yet to be fetched.
              moving.join();
              int last = (int) low + HashSlots.COUNT / 2 - 1;
              shards.move(last - 2000, last, (shards.shardOf(last) + 1) % 3);
            }
          }
        }
        session.commit();
        moving.join();
      }
      assertEquals(LongStream.rangeClosed(1, 400).boxed().toList(), ids.stream().sorted().toList());
    }
  }

  @Test
  void each_shard_enforces_retention_after_a_move_and_a_change_of_leader() {
    Session session = shards.session();
    run(
        session,
        "CREATE TABLE heat (k int, at timestamptz NOT NULL) TIMESERIES (at) TTL 90d DISTRIBUTE BY"
            + " (k)");
    run(
        session,
        "INSERT INTO heat SELECT k, now() - d * interval '9 days' FROM generate_series(1, 40) k,"
            + " generate_series(0, 5) d");
    run(session, "ALTER TABLE heat SET (ttl = '30 days')");
    awaitRows(session, 160);
    shards.move(0, 8000, 2);
    shards.elect(2);
    run(session, "ALTER TABLE heat SET (ttl = '10 days')");
    awaitRows(session, 80);
  }

  private static void awaitRows(Session session, long count) {
    for (int polls = 0;
        polls < 6000 && number(session, "SELECT count(*) FROM heat") > count;
        polls++) {
      LockSupport.parkNanos(10_000_000);
    }
    assertEquals(count, number(session, "SELECT count(*) FROM heat"));
  }

  private void transfer(Random random, AtomicBoolean stopped) {
    List<String> levels = List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");
    Session session = shards.session();
    do {
      try {
        run(session, "BEGIN ISOLATION LEVEL " + levels.get(random.nextInt(levels.size())));
        int from = random.nextInt(99);
        add(session, from, -5);
        add(session, random.nextInt(from + 1, 100), 5);
        assertEquals(10_000, total(session));
        session.commit();
      } catch (SqlException e) {
        assertTrue(e.code().matches("40001|40P01"), e::toString);
        session.rollback();
      }
      assertEquals(10_100, number(session, "SELECT sum(balance) + count(*) FROM accounts"));
    } while (!stopped.get());
  }
}
