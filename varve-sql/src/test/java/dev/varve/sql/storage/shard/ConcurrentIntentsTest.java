package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.add;
import static dev.varve.sql.storage.shard.ShardTransactionTest.createAccounts;
import static dev.varve.sql.storage.shard.ShardTransactionTest.idOn;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static dev.varve.sql.storage.shard.ShardTransactionTest.total;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.remote.Decisions;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A shard has many intents at once, and serves other transactions meanwhile.
class ConcurrentIntentsTest {
  private static final int OPEN = 4;

  private final TestShards shards = new TestShards(3);
  private final Session session = shards.session();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

  @BeforeEach
  void create() {

    createAccounts(session);
    run(session, "CREATE TABLE history (id int, n int) DISTRIBUTE BY (id)");
    run(session, "CREATE INDEX ON history (n)");
    total(session);
  }

  @AfterEach
  void close() {
    resumed.complete(true);
    shards.close();
  }

  private void insertPair(Session into) {
    run(into, "INSERT INTO history VALUES (?, 1), (?, 1)", idOn(shards, 1), idOn(shards, 2));
  }

  /// Starts commits on shards 1 and 2, and returns when all of them wait at a step.
  private CompletableFuture<?> stopAt(String step) {
    Semaphore prepared = new Semaphore(0);
    Semaphore stopped = new Semaphore(0);
    CompletableFuture<Boolean> allPrepared = new CompletableFuture<>();
    shards.onStep =
        (_, reached) -> {
          if (reached.equals("sql-prepared")) {
            prepared.release();
            allPrepared.join();
          }
          if (reached.equals(step)) {
            stopped.release();
            resumed.join();
          }
        };
    CompletableFuture<?>[] commits =
        IntStream.range(0, OPEN)
            .mapToObj(
                _ ->
                    CompletableFuture.runAsync(
                        () -> insertPair(shards.session()), Thread.ofPlatform()::start))
            .toArray(CompletableFuture<?>[]::new);
    prepared.acquireUninterruptibly(OPEN);
    allPrepared.complete(true);
    stopped.acquireUninterruptibly(OPEN);
    shards.onStep = (_, _) -> {};
    assertEquals(List.of(OPEN, OPEN), List.of(shards.intents(1), shards.intents(2)));
    return CompletableFuture.allOf(commits);
  }

  /// Also checks the stored numbers of rows, and that row ids are not used again.
  private void assertPairs(int expected) {
    Session next = shards.session();
    insertPair(next);
    assertEquals(2L * expected + 2, number(next, "SELECT sum(n) FROM history"));
    assertEquals(102 + 2L * expected, shards.rows(0) + shards.rows(1) + shards.rows(2));
  }

  @Test
  void undecided_intents_delay_neither_readers_nor_other_commits() {
    CompletableFuture<?> commits = stopAt("sql-prepared");
    insertPair(session);
    add(session, idOn(shards, 1), 1);
    assertEquals(2, number(session, "SELECT count(*) FROM history"));
    resumed.complete(true);
    commits.join();
    assertPairs(OPEN + 1);
  }

  @Test
  void a_snapshot_includes_decisions_that_their_writers_have_not_announced() {
    var _ = stopAt("sql-decided");
    assertEquals(2 * OPEN, number(session, "SELECT count(*) FROM history"));
  }

  @Test
  void recovered_intents_add_to_the_counters_of_later_commits() {
    CompletableFuture<?> commits = stopAt("sql-prepared");
    insertPair(session);
    total(session);
    shards.depose(1);
    resumed.complete(true);
    commits.join();
    shards.elect(1);
    assertPairs(OPEN + 1);
  }

  @ParameterizedTest
  @CsvSource({"sql-prepared, 0", "sql-decided, 4"})
  @Tag("slow")
  void a_new_coordinator_resolves_them(String step, int committed) {
    CompletableFuture<?> commits = stopAt(step);
    shards.depose(0);
    shards.depose(1);
    resumed.complete(true);
    commits.exceptionally(_ -> null).join();
    shards.elect(0);
    shards.elect(1);
    assertPairs(committed);
  }

  @ParameterizedTest
  @CsvSource({"sql-prepared, 0", "sql-decided, 4"})
  void a_backup_resolves_them_by_its_own_decisions(String step, int committed) {
    CompletableFuture<?> commits = stopAt(step);
    List<Store> backup = shards.copyAll();
    resumed.complete(true);
    commits.join();
    shards.restore(1, backup);
    shards.restore(2, backup);
    backup.forEach(Store::close);
    assertPairs(committed);
  }

  @Test
  void a_shard_that_rejects_a_decided_batch_serves_nothing_until_it_has_recovered() {
    CompletableFuture<?> commits = stopAt("sql-prepared");
    shards.rejectsBatch = shard -> shard == 1;
    resumed.complete(true);
    commits.join();
    long before = shards.refusals.get();
    var read = CompletableFuture.supplyAsync(() -> number(session, "SELECT count(*) FROM history"));
    while (shards.refusals.get() == before && !read.isDone()) {
      LockSupport.parkNanos(1_000_000);
    }
    shards.elect(1);
    assertEquals(2L * OPEN, read.join());
    shards.rejectsBatch = _ -> false;
    assertPairs(OPEN);
  }

  @Test
  @Tag("slow")
  void keyed_and_locking_commits_of_hot_rows_mix_with_schema_changes() {
    run(
        session,
        "CREATE TABLE heat (id int, at timestamptz NOT NULL) TIMESERIES (at) DISTRIBUTE BY (id)");
    int rounds = Samples.size(25, 2000);
    List<String> extras =
        List.of(
            "SELECT 1",
            "INSERT INTO history SELECT g, 0 FROM generate_series(1, 9) g",
            "INSERT INTO heat SELECT g, now() FROM generate_series(1, 9) g",
            "ALTER TABLE history ALTER n SET DEFAULT 1");
    IntStream.range(0, 6)
        .mapToObj(
            seed ->
                CompletableFuture.runAsync(
                    () -> transfer(new Random(seed), rounds, extras), Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
    assertEquals(10_000, total(session));
    assertEquals(
        100
            + number(session, "SELECT count(*) FROM history")
            + number(session, "SELECT count(*) FROM heat"),
        shards.rows(0) + shards.rows(1) + shards.rows(2));
  }

  private void transfer(Random random, int rounds, List<String> extras) {
    Session own = shards.session();
    for (int round = 0; round < rounds; round++) {
      try {
        own.begin();
        run(own, extras.get(random.nextInt(extras.size())));
        add(own, random.nextInt(5), -1);
        add(own, random.nextInt(5, 10), 1);
        own.commit();
      } catch (SqlException e) {
        assertEquals("40P01", e.code(), e::toString);
        own.rollback();
      }
      assertEquals(10_000, total(own));
    }
  }

  @Test
  void a_decided_commit_is_read_and_changed_before_its_batch_is_stored() {
    int id = idOn(shards, 1);
    run(session, "CREATE TABLE parts (id int, n int, PRIMARY KEY (id, n)) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO parts VALUES (?, 1), (?, 2), (?, 1)", id, id, idOn(shards, 2));
    run(session, "UPDATE parts SET n = 3 WHERE n = 1");
    assertEquals(8, number(session, "SELECT sum(n) FROM parts"));
    assertEquals(
        "23505",
        assertThrows(SqlException.class, () -> run(session, "INSERT INTO parts VALUES (?, 3)", id))
            .code());
    session.begin();
    run(session, "INSERT INTO parts VALUES (?, 1)", id);
    run(session, "DELETE FROM parts WHERE id = ? AND n = 3", id);
    assertEquals(1, shards.intents(1));
    session.commit();
    assertEquals(0, shards.intents(1));
    assertEquals(6, number(session, "SELECT sum(n) FROM parts"));
  }

  @Test
  void a_decision_is_kept_for_a_batch_that_was_read_but_not_stored() {
    insertPair(session);
    assertEquals(2, number(session, "SELECT count(*) FROM history"));
    run(session, "INSERT INTO history VALUES (?, 1), (?, 1)", idOn(shards, 0), idOn(shards, 2));
    assertEquals(4, number(session, "SELECT count(*) FROM history"));
    assertEquals(1, shards.intents(1));
    shards.elect(1);
    shards.elect(2);
    assertPairs(2);
  }

  @Test
  void decisions_are_deleted_once_they_are_applied() {
    IntStream.range(0, 30).forEach(_ -> insertPair(session));
    // Acknowledgments arrive in the background.
    for (int more = 0; Decisions.read(shards.coordinator().store()).size() > 3; more++) {
      assertTrue(more < 1000);
      insertPair(session);
    }
  }

  @Test
  void a_snapshot_reads_only_the_shards_that_knew_its_coordinator() {
    shards.losesRoute = shard -> shard == 1;
    shards.elect(0);
    Session early = shards.session();
    run(early, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    assertEquals(0, number(early, "SELECT count(*) FROM history WHERE id = " + idOn(shards, 2)));
    shards.losesRoute = _ -> false;
    assertEquals("40001", assertThrows(SqlException.class, () -> total(early)).code());
  }

  @Test
  void a_statement_runs_again_once_a_shard_knows_its_coordinator() {
    shards.losesRoute = _ -> true;
    shards.elect(0);
    Session next = shards.session();
    long before = shards.refusals.get();
    shards.losesRoute = _ -> shards.refusals.get() < before + 8;
    assertEquals(10_000, total(next));
    assertTrue(shards.refusals.get() >= before + 8);
  }
}
