package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Commits through a storage that applies batches later, as a Raft group does.
@Timeout(300)
class SharedRoundsTest {
  private record Proposal(WriteBatch batch, CompletableFuture<Void> applied) {}

  private static final class Rounds implements Storage {
    final Store store = Varve.inMemory();
    final BlockingQueue<Proposal> waiting = new LinkedBlockingQueue<>();
    final ThreadLocal<Boolean> chosen = ThreadLocal.withInitial(() -> false);

    @Override
    public Store store() {
      return store;
    }

    @Override
    public boolean mayPipeline() {
      return !chosen.get();
    }

    @Override
    public CompletableFuture<Void> submit(WriteBatch batch) {
      Proposal proposal = new Proposal(batch, new CompletableFuture<>());
      waiting.add(proposal);
      return proposal.applied;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      assertTrue(waiting.isEmpty() || !chosen.get(), "an earlier commit is in flight");
      while (!waiting.isEmpty()) {
        finish();
      }
      synchronized (this) {
        store.write(batch);
      }
      return CompletableFuture.completedFuture(null);
    }

    synchronized void finish() {
      for (Proposal next = waiting.poll(); next != null; next = waiting.poll()) {
        store.write(next.batch);
        next.applied.complete(null);
      }
    }
  }

  private final Rounds rounds = new Rounds();
  private Database database = Database.through(rounds);
  private Session main = database.session();

  @BeforeEach
  void create() {
    run(main, "CREATE TABLE t AS SELECT i AS id, 0 AS n FROM generate_series(1, 4) i");
    run(main, "ALTER TABLE t ADD PRIMARY KEY (id)");
    run(main, "CREATE TABLE log (id SERIAL PRIMARY KEY, n INT)");
  }

  @AfterEach
  void close() {
    assertEquals(List.of(), database.verify().problems());
    database.close();
    rounds.store.close();
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertFalse(Thread.currentThread().isInterrupted());
      LockSupport.parkNanos(200_000);
    }
  }

  private record Running(Thread thread, CompletableFuture<String> outcome) {
    void awaitBlocked() {
      await(() -> thread.getState() != Thread.State.RUNNABLE);
    }
  }

  private Running start(Session session, String sql, boolean chosen) {
    CompletableFuture<String> result = new CompletableFuture<>();
    return new Running(
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  rounds.chosen.set(chosen);
                  try {
                    result.complete(outcome(session, sql));
                  } catch (AssertionError e) {
                    result.completeExceptionally(e);
                  }
                }),
        result);
  }

  private CompletableFuture<String> submit(Session session, String sql) {
    int before = rounds.waiting.size();
    CompletableFuture<String> result = start(session, sql, false).outcome;
    await(() -> rounds.waiting.size() > before || result.isDone());
    return result;
  }

  @Test
  void commits_share_a_round_and_stay_hidden_until_it_ends() {
    List<CompletableFuture<String>> commits = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      commits.add(submit(database.session(), "INSERT INTO log (n) VALUES (1)"));
    }
    assertEquals(3, rounds.waiting.size());
    assertEquals("0", run(main, "SELECT count(*) FROM log"));
    assertTrue(commits.stream().noneMatch(CompletableFuture::isDone));
    rounds.finish();
    commits.forEach(CompletableFuture::join);

    database.close();
    database = Database.through(rounds);
    main = database.session();
    CompletableFuture<String> next = submit(main, "INSERT INTO log (n) VALUES (1)");
    rounds.finish();
    next.join();
    assertEquals("4", run(main, "SELECT count(DISTINCT id) FROM log"));
  }

  @Test
  void a_commit_in_flight_keeps_its_locks_and_reports_the_storage_error() {
    CompletableFuture<String> first = submit(database.session(), "UPDATE t SET n = 1 WHERE id = 1");
    assertTrue(
        outcome(main, "SELECT * FROM t WHERE id = 1 FOR UPDATE NOWAIT").startsWith("!55P03"));
    rounds
        .waiting
        .remove()
        .applied
        .completeExceptionally(new SqlException(SqlState.STATEMENT_COMPLETION_UNKNOWN, "lost"));
    assertTrue(first.join().startsWith("!40003"));
    assertEquals("0", run(main, "SELECT sum(n) FROM t"));
  }

  private Session serializable(int read, int written) {
    Session session = database.session();
    run(session, "BEGIN ISOLATION LEVEL SERIALIZABLE");
    run(session, "SELECT n FROM t WHERE id = " + read);
    run(session, "UPDATE t SET n = 1 WHERE id = " + written);
    return session;
  }

  @Test
  void validation_sees_commits_in_flight() {
    Session skewed = serializable(2, 1);
    Session unrelated = serializable(3, 4);
    CompletableFuture<String> first = submit(serializable(1, 2), "COMMIT");
    CompletableFuture<String> second = submit(unrelated, "COMMIT");
    assertEquals(2, rounds.waiting.size());
    Running third = start(skewed, "COMMIT", false);
    third.awaitBlocked();
    rounds.finish();
    assertTrue(third.outcome.join().startsWith("!40001"));
    assertFalse(first.join().startsWith("!") || second.join().startsWith("!"));
  }

  @Test
  void a_chosen_commit_starts_after_the_earlier_ones() {
    CompletableFuture<String> first = submit(database.session(), "UPDATE t SET n = 1 WHERE id = 1");
    Running chosen = start(main, "UPDATE t SET n = 1 WHERE id = 2", true);
    chosen.awaitBlocked();
    rounds.finish();
    assertEquals(first.join(), chosen.outcome.join());
    assertEquals("2", run(main, "SELECT sum(n) FROM t"));
  }

  @Test
  void mixed_writers_keep_totals_counters_and_series() throws Exception {
    run(main, "CREATE TABLE s (ts TIMESTAMP, n INT) TIMESERIES(ts)");
    AtomicBoolean running = new AtomicBoolean(true);
    Thread applier =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  while (running.get()) {
                    LockSupport.parkNanos(300_000);
                    rounds.finish();
                  }
                });
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int id = 0; id < 4; id++) {
      int seed = id;
      writers.add(CompletableFuture.runAsync(() -> write(seed), task -> new Thread(task).start()));
    }
    for (CompletableFuture<Void> writer : writers) {
      writer.get(4, TimeUnit.MINUTES);
    }
    running.set(false);
    applier.join();
    assertEquals("240", run(main, "SELECT count(DISTINCT id) FROM log"));
    assertEquals("60", run(main, "SELECT count(*) FROM s"));
  }

  private void write(int seed) {
    Random random = new Random(seed);
    Session session = database.session();
    run(session, "SET lock_timeout = '2 min'");
    for (int i = 0; i < 60; i++) {
      int from = 1 + random.nextInt(3);
      run(session, "BEGIN");
      run(session, "UPDATE t SET n = n - 1 WHERE id = " + from);
      run(session, "UPDATE t SET n = n + 1 WHERE id = " + (from + 1));
      run(session, "COMMIT");
      assertEquals("0", run(session, "SELECT sum(n) FROM t"));
      run(session, "INSERT INTO log (n) VALUES (1)");
      if (i % 4 == 0) {
        run(session, "INSERT INTO s VALUES (timestamp_secs(" + i + "), 1)");
      }
      if (i % 20 == 0) {
        run(session, "CREATE TABLE extra_" + seed + "_" + i + " (n INT)");
      }
    }
  }
}
