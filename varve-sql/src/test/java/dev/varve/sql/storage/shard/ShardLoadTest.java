package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commits across shards that adopt sorted runs.
class ShardLoadTest {
  private static final int ROWS = 3000;

  private final Tuning tuning =
      new Tuning(Map.of(Threshold.RUN_BYTES, 4096, Threshold.STAGED_BYTES, 128 << 10), Set.of());
  private final TestShards shards = new TestShards(3, Varve::inMemory, tuning);
  private final Session session = shards.session();

  @AfterEach
  void close() {
    shards.close();
  }

  private void beginLoad(String engine) {
    run(
        session,
        "CREATE TABLE notes (id int PRIMARY KEY, body text) WITH (engine = "
            + engine
            + ") DISTRIBUTE BY (id)");
    run(session, "CREATE INDEX ON notes (body)");
    session.begin();
    insert(1, ROWS);
  }

  private void insert(int first, int last) {
    run(
        session,
        "INSERT INTO notes SELECT g, repeat(md5(g::text), 3) FROM generate_series(%d, %d) g"
            .formatted(first, last));
  }

  private void assertRows(long count) {
    assertEquals(
        count,
        number(
            shards.session(), "SELECT count(*) FROM notes WHERE body = repeat(md5(id::text), 3)"));
    assertEquals(count, shards.rows(0) + shards.rows(1) + shards.rows(2));
  }

  @ParameterizedTest
  @CsvSource({
    "btree, 0, sql-prepared, 57P01",
    "btree, 0, sql-decided, ok",
    "lsm, 1, sql-intent, 40001",
    "lsm, 1, sql-prepared, ok",
    "btree, 2, sql-resolving, ok"
  })
  @Tag("slow")
  void a_load_is_whole_or_absent_after_a_change_of_leader(
      String engine, int victim, String step, String expected) {
    beginLoad(engine);
    assertEquals(expected, shards.withCrash(victim, step, session::commit));
    assertFalse(shards.storedRuns.isEmpty());
    assertRows(expected.equals("ok") ? ROWS : 0);
  }

  @ParameterizedTest
  @CsvSource({"btree, true", "btree, false", "lsm, true", "rbtree, true"})
  @Tag("slow")
  void later_changes_and_open_results_survive_the_commit(String engine, boolean adoptsRuns) {
    shards.rejectsRuns = !adoptsRuns;
    List<SortedRun> runs = new CopyOnWriteArrayList<>();
    shards.onNewRun = runs::add;
    beginLoad(engine);
    run(session, "SAVEPOINT s");
    insert(ROWS + 1, 2 * ROWS);
    run(session, "ROLLBACK TO s");
    run(session, "DELETE FROM notes WHERE id % 100 = 0");
    try (SqlResult open = session.execute("SELECT repeat(body, 20) FROM notes")) {
      session.commit();
      assertEquals(ROWS - 30, Stream.generate(open::next).takeWhile(Objects::nonNull).count());
    }
    assertRows(ROWS - 30);
    assertEquals("23505", failure(() -> insert(ROWS - 1, 2 * ROWS)));
    assertRows(ROWS - 30);
    List.of(1, 2).forEach(shards::elect);
    runs.forEach(each -> assertThrows(StoreClosedException.class, () -> each.get(new byte[1])));
  }

  /// The commit copies the appended rows to the write set if many have changed.
  @ParameterizedTest
  @CsvSource({"0, false", "20000, false", "20000, true"})
  @Tag("slow")
  void other_commits_go_on_while_a_shard_writes_its_runs(int appended, boolean changed) {
    ShardTransactionTest.createAccounts(session);
    run(session, "CREATE TABLE facts (id int) WITH (engine = columnar) DISTRIBUTE BY (id)");
    beginLoad("btree");
    run(session, "INSERT INTO facts SELECT generate_series(1, " + appended + ")");
    run(session, "DELETE FROM facts WHERE id % 2 = 0 AND " + changed);
    AtomicInteger commits = new AtomicInteger();
    shards.onNewRun =
        _ ->
            CompletableFuture.runAsync(
                    () -> {
                      synchronized (commits) {
                        run(shards.session(), "UPDATE accounts SET balance = balance + 1");
                        commits.incrementAndGet();
                      }
                    },
                    Thread.ofPlatform()::start)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    session.commit();
    assertTrue(commits.get() >= 3);
    assertEquals(10_000 + 100L * commits.get(), ShardTransactionTest.total(session));
    assertEquals(changed ? appended / 2 : appended, number(session, "SELECT count(*) FROM facts"));
    assertEquals(ROWS, number(session, "SELECT count(*) FROM notes"));
  }

  @Test
  @Tag("slow")
  void column_segments_are_stored_before_the_vote() {
    run(
        session,
        "CREATE TABLE facts (id int, note text) WITH (engine = columnar) DISTRIBUTE BY (id)");
    session.begin();
    run(
        session,
        "INSERT INTO facts SELECT g, repeat(md5(g::text), 20) FROM generate_series(1, 15000) g");

    long voting = localBytesDuringVote();

    assertEquals(
        15_000,
        number(session, "SELECT count(*) FROM facts WHERE note = repeat(md5(id::text), 20)"));
    // The decision adds only the header of a segment of 3 MB.
    assertTrue(voting < 100_000, voting + " bytes");
  }

  /// Commits, and returns what shard 0 writes while the others wait for its decision.
  private long localBytesDuringVote() {
    AtomicLong written = new AtomicLong();
    Map<String, Long> writtenAt = new ConcurrentHashMap<>();
    shards.onLocalWrite = batch -> written.addAndGet(batch.byteSize());
    shards.onStep = (_, step) -> writtenAt.put(step, written.get());
    session.commit();
    return writtenAt.get("sql-decided") - writtenAt.get("sql-prepared");
  }

  @Test
  void rejected_runs_are_staged_before_the_vote() {
    beginLoad("btree");
    shards.rejectsRuns = true;

    long voting = localBytesDuringVote();

    assertRows(ROWS);
    assertTrue(voting < 1000, voting + " bytes");
  }

  @Test
  void a_copy_with_a_load_in_doubt_is_recovered_whole_or_not_at_all() {
    beginLoad("btree");
    List<Store> backup = new ArrayList<>();
    shards.onStep =
        (_, step) -> {
          if (step.equals("sql-prepared")) {
            backup.addAll(shards.copyAll());
          }
        };
    session.commit();
    assertRows(ROWS);
    try {
      assertEquals(List.of(), shards.force(1, backup.get(1)));
      assertRows(ROWS);
      shards.storedRuns.forEach(List::removeLast);
      assertEquals("XX001", failure(() -> shards.force(1, backup.get(1))));
    } finally {
      backup.forEach(Store::close);
    }
  }

  /// A batch that proved too large would be staged, runs and all, while other commits wait.
  @Test
  void the_index_entries_of_a_second_load_are_staged_before_the_vote() {
    StoreOptions small = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16));
    try (TestShards own =
        new TestShards(
            3,
            () -> Varve.inMemory(small),
            new Tuning(Map.of(Threshold.RUN_BYTES, 256 << 10), Set.of()))) {
      Session client = own.session();
      run(client, "CREATE TABLE notes (id int PRIMARY KEY, body text) DISTRIBUTE BY (id)");
      run(client, "CREATE INDEX ON notes (hashtext(id::text))");
      run(client, "INSERT INTO notes SELECT generate_series(1, 1000)");
      own.batchBytesMax = 10_000;
      client.begin();
      run(
          client,
          "INSERT INTO notes SELECT g, repeat('x', 1600) FROM generate_series(1001, 4000) g");
      assertEquals("ok", own.withCrash(1, "sql-decided", client::commit));
      assertFalse(own.storedRuns.isEmpty());
      assertEquals(4000, number(client, "SELECT count(*) FROM notes"));
      assertEquals(4000, own.rows(0) + own.rows(1) + own.rows(2));
    }
  }
}
