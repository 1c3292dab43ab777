package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StagedCommit;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A large commit must first finish applying the previous one. No other writer waits for that.
class PendingCommitTest {
  private static final int ROWS = 2000;

  private final TestShards shards =
      new TestShards(
          3,
          Varve::inMemory,
          new Tuning(
              Map.of(Threshold.STAGED_BYTES, 32 << 10, Threshold.STAGED_STEP_KEYS, 4), Set.of()));
  private final Session session = shards.session();

  @BeforeEach
  void create() {
    shards.move(0, HashSlots.COUNT - 1, 1);
    run(session, "CREATE TABLE t (k int, id int, n int, PRIMARY KEY (k, id)) DISTRIBUTE BY (k)");
    run(
        session,
        "INSERT INTO t SELECT k, id, 0 FROM generate_series(1, 2) k, generate_series(1, %d) id"
            .formatted(ROWS));
    shards.awaitIntents(1);
    await(() -> pending() == null);
  }

  @AfterEach
  void close() {
    shards.close();
  }

  private static void await(BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertTrue(millis < 30_000, "waited in vain");
      LockSupport.parkNanos(1_000_000);
    }
  }

  private StagedCommit pending() {
    SqlStore store = shards.store(1);
    return store.staged.of(store.schema().catalog().distributed().getFirst().space());
  }

  /// Commits a large update, which then takes hundreds of slow steps to apply.
  private void backfill() {
    Session client = shards.session();
    client.begin();
    run(client, "UPDATE t SET n = 1 WHERE k = 2");
    shards.beforeWrite = _ -> LockSupport.parkNanos(50_000_000);
    client.commit();
    await(() -> pending() != null);
  }

  @Test
  void a_move_applies_it_before_locking_its_slots() {
    int end = Bands.end(HashSlots.of(1L));
    assertNotEquals(end, Bands.end(HashSlots.of(2L)));
    AtomicBoolean begun = new AtomicBoolean();
    List<Boolean> applied = new CopyOnWriteArrayList<>();
    shards.onStep =
        (_, step) -> {
          if (step.equals("sql-copied") && !begun.getAndSet(true)) {
            backfill();
            shards.beforeWrite = _ -> LockSupport.parkNanos(1_000_000);
          } else if (step.equals("sql-moved") && begun.get()) {
            applied.add(pending() == null);
          }
        };
    shards.move(end - Bands.SLOTS, end - 1, 2);
    assertEquals(List.of(true), applied);
    assertEquals(ROWS, shards.rows(2));
    assertEquals(ROWS, number(session, "SELECT sum(n) FROM t"));
  }

  @Test
  void a_commit_applies_it_before_taking_its_turn() {
    run(session, "CREATE TABLE plain (n int)");
    session.begin();
    run(session, "UPDATE t SET n = 1 WHERE k = 1");
    backfill();
    StagedCommit earlier = pending();
    assertNotNull(earlier);
    CompletableFuture<Void> commit =
        CompletableFuture.runAsync(session::commit, Thread.ofPlatform()::start);
    Session other = shards.session();
    for (int id = 1; id <= 3; id++) {
      // Only commits of several shards take turns.
      other.begin();
      run(other, "INSERT INTO t VALUES (3, " + id + ", 1)");
      run(other, "INSERT INTO plain VALUES (1)");
      other.commit();
    }
    assertSame(earlier, pending());
    shards.beforeWrite = _ -> {};
    commit.join();
    assertEquals(2 * ROWS + 3, number(other, "SELECT sum(n) FROM t"));
  }
}
