package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.add;
import static dev.varve.sql.storage.shard.ShardTransactionTest.balance;
import static dev.varve.sql.storage.shard.ShardTransactionTest.createAccounts;
import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.idOn;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Session;
import dev.varve.sql.type.SqlException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The next holder of a lock sees what the last one has written on another shard.
@Tag("slow")
class LockHandoverTest {
  private final TestShards shards = new TestShards(3);
  private final Session first = shards.session();
  private final Session second = shards.session();
  private final CompletableFuture<Boolean> writing = new CompletableFuture<>();
  private final CompletableFuture<Boolean> replicated = new CompletableFuture<>();

  @AfterEach
  void close() {
    replicated.complete(true);
    shards.close();
  }

  /// Changes an account under a lock, and delays the next write of its shard.
  private void begin(String lock, int shard) {
    createAccounts(first);
    run(first, "CREATE TABLE plain AS SELECT 1 AS id");
    run(first, "CREATE TABLE wide (id int) WITH (engine = columnar) DISTRIBUTE BY (id)");
    run(first, "INSERT INTO wide SELECT id FROM accounts");
    IntStream.range(0, 3).forEach(shards::rows);
    first.begin();
    run(first, lock);
    add(first, idOn(shards, shard), 1);
    shards.beforeWrite =
        writer -> {
          if (writer == shard && writing.complete(true)) {
            replicated.join();
          }
        };
  }

  private long readUnder(String lock, int shard) {
    second.begin();
    run(second, lock);
    long balance = balance(second, idOn(shards, shard));
    second.commit();
    return balance;
  }

  private void replicateSoon() {
    var _ = replicated.completeOnTimeout(true, 300, TimeUnit.MILLISECONDS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT pg_advisory_xact_lock(1)",
        "LOCK plain",
        "SELECT * FROM plain FOR UPDATE",
        "SELECT 1"
      })
  void a_snapshot_shows_the_outcome_of_an_earlier_unknown_commit(String lock) {
    begin(lock, 1);
    shards.losesReply = _ -> writing.isDone();
    assertEquals("40003", failure(first::commit));
    shards.losesReply = _ -> false;
    replicateSoon();
    assertEquals(101, readUnder(lock, 1));
  }

  @ParameterizedTest
  @CsvSource({
    "accounts, UPDATE, 0",
    "accounts, UPDATE, 1",
    "accounts, SHARE, 0",
    "wide, UPDATE, 0"
  })
  void a_row_lock_outlasts_its_leader_during_a_commit(String table, String strength, int writer) {
    String lock = "SELECT * FROM %s WHERE id = %d FOR ".formatted(table, idOn(shards, 2));
    begin(lock + strength, writer);
    CompletableFuture<Long> seen =
        writing.thenApplyAsync(
            _ -> {
              replicateSoon();
              shards.elect(2);
              return readUnder(lock + "UPDATE", writer);
            },
            Thread.ofPlatform()::start);
    long expected = 101;
    try {
      first.commit();
    } catch (SqlException e) {
      // The leader was replaced before it had voted.
      assertEquals("40001", e.code());
      expected = 100;
    }
    assertEquals(expected, seen.join());
    assertEquals(expected, balance(first, idOn(shards, writer)));
  }
}
