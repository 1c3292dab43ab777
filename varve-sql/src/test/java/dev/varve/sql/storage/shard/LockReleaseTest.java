package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.add;
import static dev.varve.sql.storage.shard.ShardTransactionTest.createAccounts;
import static dev.varve.sql.storage.shard.ShardTransactionTest.failure;
import static dev.varve.sql.storage.shard.ShardTransactionTest.idOn;
import static dev.varve.sql.storage.shard.ShardTransactionTest.number;
import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Session;
import dev.varve.sql.type.HashSlots;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A row on a data shard is free when the statement that releases it returns.
class LockReleaseTest {
  private final TestShards shards = new TestShards(3);
  private final Session other = shards.session();
  private final int id = idOn(shards, 1);

  @BeforeEach
  void create() {
    createAccounts(other);
  }

  @AfterEach
  void close() {
    shards.close();
  }

  /// Makes the next message to a data shard arrive only when it is repeated.
  private void delayNextMessage() {
    AtomicBoolean due = new AtomicBoolean(true);
    shards.losesRoute = shard -> shard != 0 && due.getAndSet(false);
  }

  private void assertFree() {
    assertEquals(
        100, number(other, "SELECT balance FROM accounts WHERE id = ? FOR UPDATE NOWAIT", id));
  }

  @ParameterizedTest
  @CsvSource({
    "false, SELECT * FROM accounts FOR SHARE, COMMIT",
    "false, SELECT * FROM accounts FOR UPDATE, ROLLBACK",
    "false, SELECT * FROM accounts FOR UPDATE, ROLLBACK TO s",
    "false, DELETE FROM accounts, ROLLBACK",
    "false, DELETE FROM accounts, ROLLBACK TO s",
    "true, SELECT * FROM accounts WHERE id = K FOR SHARE, COMMIT",
    "true, DELETE FROM accounts WHERE id = K, ROLLBACK",
    "true, DELETE FROM accounts WHERE id = K, ROLLBACK TO s"
  })
  void after_the_end_or_a_savepoint(boolean deputy, String lock, String release) {
    Session session = deputy ? shards.deputySession() : shards.session();
    run(session, "BEGIN");
    run(session, "SAVEPOINT s");
    run(session, lock.replace("= K", "= " + id));
    delayNextMessage();
    run(session, release);
    assertFree();
  }

  @Test
  void after_a_statement_that_is_cancelled_while_it_waits_on_that_shard() {
    int later = id + 1;
    while (shards.shardOf(HashSlots.of((long) later)) != 1) {
      later++;
    }
    Session holder = shards.session();
    holder.begin();
    add(holder, later, 1);
    Session session = shards.session();
    run(session, "SET statement_timeout = 250");
    String both = "UPDATE accounts SET balance = 0 WHERE id IN (" + id + ", " + later + ")";
    assertEquals("57014", failure(() -> run(session, both)));
    assertFree();
  }

  @Test
  void a_rollback_does_not_wait_until_an_unreachable_shard_is_given_up() {
    Session session = shards.session();
    session.begin();
    add(session, id, 1);
    shards.losesRoute = shard -> shard == 1;
    session.rollback();
    assertEquals(1, shards.writers(1));
    shards.losesRoute = _ -> false;
    // The release is still being repeated, since no sweep runs here.
    run(other, "SET lock_timeout = '30s'");
    assertEquals(100, number(other, "SELECT balance FROM accounts WHERE id = ? FOR UPDATE", id));
  }
}
