package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.sql.session.Session;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Work that a session's thread does on a shard of its own process, and the same on workers.
class LocalBranchTest {
  private static TestShards open(boolean local) {
    TestShards shards =
        new TestShards(
            3,
            Varve::inMemory,
            new Tuning(Map.of(), local ? Set.of() : Set.of(Shortcut.LOCAL_BRANCHES)));
    shards.move(0, HashSlots.COUNT - 1, 2);
    run(shards.session(), "CREATE TABLE t (id int PRIMARY KEY, n int) DISTRIBUTE BY (id)");
    run(shards.session(), "INSERT INTO t VALUES (1, 0)");
    return shards;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_commit_on_one_shard_needs_no_worker(boolean local) {
    try (TestShards shards = open(local)) {
      List<Thread> committers = new CopyOnWriteArrayList<>();
      shards.rejectsBatch = _ -> !committers.add(Thread.currentThread());
      run(shards.session(), "UPDATE t SET n = 1 WHERE id = 1");
      assertEquals(local, committers.contains(Thread.currentThread()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_wait_for_a_row_ends_with_the_statement_timeout(boolean local) {
    try (TestShards shards = open(local)) {
      Session holder = shards.session();
      Session waiter = shards.session();
      holder.begin();
      run(holder, "UPDATE t SET n = 1 WHERE id = 1");
      run(waiter, "SET statement_timeout = 50");
      assertEquals("57014", failure(() -> run(waiter, "UPDATE t SET n = 2 WHERE id = 1")));
      holder.commit();
      assertEquals(1, number(holder, "SELECT n FROM t"));
    }
  }

  /// The next coordinator on this node could not start before the session has returned.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void a_commit_behind_an_undecided_intent_ends_with_its_coordinator(boolean local) {
    try (TestShards shards = open(local)) {
      Session writer = shards.session();
      writer.begin();
      run(writer, "UPDATE t SET n = 1 WHERE id = 1");
      CompletableFuture<String> outcome = new CompletableFuture<>();
      shards.onStep =
          (_, step) -> {
            if (step.equals("sql-prepared")) {
              long sent = shards.messages.get();
              var _ =
                  outcome.completeAsync(() -> failure(writer::commit), Thread.ofPlatform()::start);
              while (shards.messages.get() == sent) {
                LockSupport.parkNanos(1_000_000);
              }
              shards.depose(0);
            }
          };
      var _ = failure(() -> run(shards.session(), "CREATE TABLE u (id int) DISTRIBUTE BY (id)"));
      assertEquals("40003", outcome.join());
    }
  }
}
