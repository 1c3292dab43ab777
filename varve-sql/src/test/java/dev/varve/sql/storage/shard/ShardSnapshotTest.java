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

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A snapshot covers all shards, whenever they are first read.
class ShardSnapshotTest {
  private final TestShards shards = new TestShards(3);
  private final Session session = shards.session();
  private final Session other = shards.session();

  @BeforeEach
  void create() {
    createAccounts(session);
    run(session, "CREATE TABLE fees (amount int)");
    run(
        session,
        "CREATE FUNCTION total() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT"
            + " sum(balance) FROM accounts); END $$");
  }

  @AfterEach
  void close() {
    shards.close();
  }

  private void commitInEveryWay() {
    add(other, idOn(shards, 1), 1);
    run(other, "UPDATE accounts SET balance = balance + 1");
    other.atomically(
        () -> {
          add(other, idOn(shards, 2), 1);
          run(other, "INSERT INTO fees VALUES (1)");
        });
  }

  private void beginWith(String query) {
    run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    run(session, query);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "SELECT count(*) FROM fees"})
  void the_first_query_fixes_the_snapshot(String first) {
    beginWith(first);
    commitInEveryWay();
    run(other, "ALTER TABLE accounts ADD COLUMN note text");
    shards.move(0, 9000, 2);
    assertEquals(10_000, total(session));
    assertEquals(0, number(session, "SELECT count(*) FROM fees"));
    session.commit();
    assertEquals(10_102, total(session));
  }

  @Test
  void a_change_of_a_row_that_is_newer_than_the_snapshot_fails() {
    beginWith("SELECT 1");
    add(other, idOn(shards, 1), 1);
    add(session, idOn(shards, 2), 1);
    assertEquals("40001", failure(() -> add(session, idOn(shards, 1), 1)));
  }

  /// Returns the result of a query that has waited in `pause()` during an action.
  private long around(String query, Runnable action) {
    run(
        other,
        "CREATE FUNCTION pause() RETURNS int LANGUAGE plpgsql AS $$ BEGIN PERFORM"
            + " pg_advisory_lock(1); RETURN 0; END $$");
    number(other, "SELECT pg_try_advisory_lock(1)::int");
    var result = CompletableFuture.supplyAsync(() -> number(session, query));
    while (number(other, "SELECT count(*) FROM pg_locks WHERE NOT granted") == 0) {
      LockSupport.parkNanos(1_000_000);
    }
    action.run();
    number(other, "SELECT pg_advisory_unlock(1)::int");
    return result.join();
  }

  @Test
  void a_stable_function_has_the_snapshot_of_its_caller() {
    assertEquals(
        10_000, around("SELECT CASE pause() WHEN 0 THEN total() END", this::commitInEveryWay));
  }

  @Test
  void a_statement_that_has_lost_its_snapshot_runs_again() {
    assertEquals(
        10_102,
        around(
            "SELECT CASE pause() WHEN 0 THEN (SELECT sum(balance) FROM accounts) END",
            () -> {
              commitInEveryWay();
              shards.elect(1);
            }));
  }

  @Test
  void a_stable_function_sees_earlier_statements_but_not_its_caller() {
    session.begin();
    run(session, "UPDATE accounts SET balance = 1");
    run(session, "UPDATE accounts SET balance = CASE WHEN id >= 0 THEN total() END");
    assertEquals(100 * 100, total(session));
  }

  @Test
  void a_query_does_not_see_what_its_function_writes_to_a_shard_that_it_reads_later() {
    run(
        session,
        "CREATE FUNCTION wipe() RETURNS int LANGUAGE plpgsql AS $$ BEGIN UPDATE accounts SET"
            + " balance = 0; RETURN 0; END $$");
    assertEquals(
        10_000,
        number(session, "SELECT CASE wipe() WHEN 0 THEN (SELECT sum(balance) FROM accounts) END"));
    assertEquals(0, total(session));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DELETE FROM accounts WHERE id = ? | cards ADD FOREIGN KEY (id) REFERENCES accounts |"
            + " 23503",
        "UPDATE accounts SET balance = -1 WHERE id = ? | accounts ADD CHECK (balance > 0) | 23514",
        "UPDATE accounts SET balance = 101 WHERE id = ? | accounts DISTRIBUTE BY NONE | 10001"
      })
  void a_schema_change_sees_the_writer_that_it_has_waited_for(
      String write, String change, String expected) {
    run(session, "CREATE TABLE cards (id int) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO cards VALUES (?)", idOn(shards, 1));
    other.begin();
    run(other, write, idOn(shards, 1));
    var result =
        CompletableFuture.runAsync(() -> run(session, "ALTER TABLE " + change))
            .handle(
                (_, e) -> e == null ? "" + total(session) : ((SqlException) e.getCause()).code());
    Session watcher = shards.session();
    while (!result.isDone()
        && number(
                watcher,
                "SELECT count(*) FROM pg_stat_activity WHERE cardinality(pg_blocking_pids(pid)) >"
                    + " 0")
            == 0) {
      LockSupport.parkNanos(1_000_000);
    }
    other.commit();
    assertEquals(expected, result.join());
  }

  @Test
  void an_exported_snapshot_covers_distributed_tables() {
    beginWith("SELECT 1");
    Session importer = shards.session();
    try (SqlResult name = session.execute("SELECT pg_export_snapshot()")) {
      commitInEveryWay();
      run(importer, "BEGIN ISOLATION LEVEL REPEATABLE READ");
      run(importer, "SET TRANSACTION SNAPSHOT '" + name.next()[0] + "'");
    }
    session.commit();
    commitInEveryWay();
    assertEquals(10_000, total(importer));
  }

  @Test
  void a_new_leader_has_a_snapshot_only_if_its_shard_has_not_changed_since() {
    beginWith("SELECT 1");
    add(other, idOn(shards, 2), 1);
    shards.elect(1);
    shards.elect(2);
    assertEquals(100, balance(session, idOn(shards, 1)));
    assertEquals("40001", failure(() -> balance(session, idOn(shards, 2))));
  }

  @Test
  void a_shard_without_requests_releases_the_views_of_closed_snapshots() {
    beginWith("SELECT 1");
    commitInEveryWay();
    assertFalse(shards.isIdle(1));
    session.commit();
    while (!shards.isIdle(1) || !shards.isIdle(2)) {
      shards.sweep();
      LockSupport.parkNanos(1_000_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "SELECT count(*) FROM fees"})
  void a_snapshot_from_before_the_first_move_stays_fixed(String first) {
    for (boolean moves : List.of(false, true)) {
      try (TestShards young = new TestShards(1)) {
        Session reader = young.session();
        Session writer = young.session();
        createAccounts(writer);
        run(writer, "CREATE TABLE fees (amount int)");
        run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        run(reader, first);
        if (moves) {
          young.add();
          young.move(0, 9000, 1);
        }
        run(writer, "UPDATE accounts SET balance = balance + 1");
        assertEquals(10_000, total(reader));
        assertEquals("40001", failure(() -> add(reader, idOn(young, moves ? 1 : 0), 1)));
      }
    }
  }
}
