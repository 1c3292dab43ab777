package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.sql.session.Session;
import dev.varve.sql.shard.SlotLocks;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.type.HashSlots;
import dev.varve.testing.Samples;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Moves between different shards run at once.
class ParallelMovesTest {
  private static final int QUARTER = HashSlots.COUNT / 4;

  private static CompletableFuture<Void> start(Runnable action) {
    return CompletableFuture.runAsync(action, Thread.ofPlatform()::start);
  }

  private static Session withAccounts(TestShards shards) {
    Session session = shards.session();
    run(session, "CREATE TABLE accounts (id int PRIMARY KEY, n int) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO accounts SELECT generate_series(1, 200), 0");
    return session;
  }

  @Test
  @Tag("slow")
  void a_step_keeps_the_change_of_one_that_overtakes_it() {
    try (TestShards shards = new TestShards(4, Varve::inMemory)) {
      Session session = withAccounts(shards);
      AtomicBoolean overtaken = new AtomicBoolean();
      shards.onStep =
          (_, step) -> {
            if (step.equals("sql-moved") && !overtaken.getAndSet(true)) {
              start(() -> shards.move(0, QUARTER - 1, 1)).join();
            }
          };
      shards.move(2 * QUARTER, 3 * QUARTER - 1, 3);
      assertEquals(List.of(0L, 0L), List.of(shards.rows(0), shards.rows(2)));
      for (int id = 1; id <= 200; id++) {
        assertEquals(1, number(session, "SELECT count(*) FROM accounts WHERE id = " + id));
      }
    }
  }

  @Test
  @Tag("slow")
  void no_write_is_lost_while_several_moves_run() {
    try (TestShards shards = new TestShards(5, Varve::inMemory)) {
      Session session = withAccounts(shards);
      CompletableFuture<?> moves =
          CompletableFuture.allOf(
              IntStream.range(0, 4)
                  .mapToObj(part -> start(() -> moveAround(shards, part)))
                  .toArray(CompletableFuture<?>[]::new));
      Random random = new Random(1);
      long total = 0;
      while (!moves.isDone()) {
        boolean all = random.nextInt(4) == 0;
        run(
            session,
            "UPDATE accounts SET n = n + 1" + (all ? "" : " WHERE id = " + random.nextInt(1, 201)));
        total += all ? 200 : 1;
        assertEquals(total, number(session, "SELECT sum(n) FROM accounts"));
      }
      moves.join();
      assertEquals(200, IntStream.range(0, 5).mapToLong(shards::rows).sum());
      SlotMap map = shards.coordinator().mover().places();
      assertTrue(
          IntStream.range(0, HashSlots.COUNT)
              .allMatch(slot -> map.shardOf(slot) == shards.shardOf(slot)));
    }
  }

  private static void moveAround(TestShards shards, int part) {
    Random random = new Random(part);
    for (int left = Samples.size(8, 400); left > 0; left--) {
      shards.move(
          part * QUARTER + random.nextInt(QUARTER / 2),
          (part + 1) * QUARTER - 1,
          random.nextInt(5));
    }
  }

  @Test
  void a_waiting_writer_goes_before_a_later_move() {
    LockWaits waits = new LockWaits();
    SlotLocks locks = new SlotLocks(waits);
    Interrupts first = new Interrupts();
    Interrupts writer = new Interrupts();
    Interrupts second = new Interrupts();
    locks.exclude(first, BitSet.valueOf(new long[] {1}));
    CompletableFuture<?> write = start(() -> locks.share(writer, BitSet.valueOf(new long[] {3})));
    awaitBlocked(waits, writer, write);
    CompletableFuture<?> move = start(() -> locks.exclude(second, BitSet.valueOf(new long[] {2})));
    awaitBlocked(waits, second, move);

    locks.release(first);
    write.join();
    assertFalse(move.isDone());
    locks.release(writer);
    move.join();
  }

  private static void awaitBlocked(
      LockWaits waits, Interrupts session, CompletableFuture<?> request) {
    while (waits.allBlockers(session).isEmpty()) {
      assertFalse(request.isDone());
      LockSupport.parkNanos(1_000_000);
    }
  }
}
