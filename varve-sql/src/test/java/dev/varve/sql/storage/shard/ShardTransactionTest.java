package dev.varve.sql.storage.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions across shards, without faults.
class ShardTransactionTest {
  private final TestShards shards = new TestShards(3);
  private final Session session = shards.session();

  /// An account on each shard.
  private final int[] on = IntStream.range(0, 3).map(shard -> idOn(shards, shard)).toArray();

  static int idOn(TestShards shards, int shard) {
    return IntStream.range(0, 100)
        .filter(id -> shards.shardOf(HashSlots.of((long) id)) == shard)
        .findFirst()
        .orElseThrow();
  }

  static void createAccounts(Session session) {
    run(session, "CREATE TABLE accounts (id int PRIMARY KEY, balance int) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO accounts SELECT g, 100 FROM generate_series(0, 99) g");
  }

  static void run(Session session, String sql, Object... values) {
    session.execute(sql, values).close();
  }

  static long number(Session session, String sql, Object... values) {
    try (SqlResult result = session.execute(sql, values)) {
      return Long.parseLong(result.next()[0].toString());
    }
  }

  static void add(Session session, int id, int amount) {
    run(session, "UPDATE accounts SET balance = balance + ? WHERE id = ?", amount, id);
  }

  static long balance(Session session, int id) {
    return number(session, "SELECT balance FROM accounts WHERE id = ?", id);
  }

  static long total(Session session) {
    return number(session, "SELECT sum(balance) FROM accounts");
  }

  static String failure(Executable action) {
    return assertThrows(SqlException.class, action).code();
  }

  @BeforeEach
  void create() {
    createAccounts(session);
  }

  @AfterEach
  void close() {
    shards.close();
  }

  @Test
  void a_failure_among_nested_statements_undoes_exactly_its_own_level() {
    run(
        session,
        "CREATE TABLE log (id int NOT NULL, n int CHECK (n % 10 <> 7)) DISTRIBUTE BY (id)");
    run(
        session,
        """
        CREATE FUNCTION note(id int, n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO log VALUES (id, n);
          RETURN n;
        END $$
        """);
    run(
        session,
        """
        CREATE FUNCTION rounds(id int, last int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN
          FOR round IN 0..last LOOP
            INSERT INTO log SELECT id, note(id, 100 * g) + 1 FROM generate_series(1, 3) g;
            BEGIN
              INSERT INTO log SELECT id, note(id, g) FROM generate_series(1, 5 + round) g;
            EXCEPTION WHEN check_violation THEN
            END;
          END LOOP;
          RETURN note(id, last);
        END $$
        """);
    run(session, "BEGIN");
    assertEquals(3, number(session, "SELECT rounds(?, 3)", on[1]));
    // Four rounds of 6 rows, the blocks of two rounds, and the last row.
    long kept = 4 * 6 + 10 + 12 + 1;
    assertEquals(kept, number(session, "SELECT count(*) FROM log"));
    run(session, "SAVEPOINT before");
    assertEquals("23514", failure(() -> number(session, "SELECT rounds(?, 7)", on[1])));
    run(session, "ROLLBACK TO before");
    run(session, "COMMIT");
    assertEquals(kept, number(session, "SELECT count(*) FROM log"));
  }

  @ParameterizedTest
  @ValueSource(strings = {", PRIMARY KEY (id, at))", ")", ") TIMESERIES (at)"})
  void an_insert_leaves_the_check_of_leadership_to_its_commit(String definition) {
    run(
        session,
        "CREATE TABLE log (id int NOT NULL, at timestamp" + definition + " DISTRIBUTE BY (id)");
    run(session, "BEGIN");
    long before = shards.confirmations.get();
    run(
        session,
        "INSERT INTO log SELECT ?, to_timestamp(g) FROM generate_series(1, 3000) g",
        on[1]);
    for (int day = 1; day <= 9; day++) {
      run(session, "INSERT INTO log VALUES (?, ?::timestamp)", on[1], "2026-01-0" + day);
    }
    assertEquals(before, shards.confirmations.get());
    assertEquals(3009, number(session, "SELECT count(*) FROM log WHERE id = ?", on[1]));
    assertTrue(shards.confirmations.get() > before, "a read is confirmed");

    run(session, "INSERT INTO log VALUES (?, '2026-02-01')", on[1]);
    shards.depose(1);
    shards.elect(1);
    assertEquals("40001", failure(() -> run(session, "COMMIT")));
    assertEquals(0, number(session, "SELECT count(*) FROM log"));
  }

  @Test
  void a_transaction_commits_or_rolls_back_on_all_shards() {
    session.begin();
    IntStream.of(on).forEach(id -> add(session, id, 1));
    assertEquals(10_003, total(session));
    assertEquals(10_000, total(shards.session()));
    session.rollback();
    assertEquals(10_000, total(session));
    session.atomically(() -> IntStream.of(on).forEach(id -> add(session, id, 1)));
    assertEquals(10_003, total(shards.session()));
  }

  @Test
  void savepoints_and_failed_statements_undo_their_part_and_release_its_locks() {
    session.begin();
    add(session, on[1], 1);
    session.savepoint("a");
    add(session, on[1], 10);
    add(session, on[1], 10);
    session.savepoint("b");
    add(session, on[2], 100);
    assertEquals(
        "22012", failure(() -> run(session, "UPDATE accounts SET balance = 1 / (id - 50)")));
    assertEquals(10_121, total(session));
    session.rollbackTo("b");
    assertEquals(10_021, total(session));
    add(shards.session(), on[2], 1000);
    session.rollbackTo("a");
    session.commit();
    assertEquals(11_001, total(session));
  }

  @Test
  void an_error_keeps_its_fields() {
    SqlException e =
        assertThrows(
            SqlException.class, () -> run(session, "INSERT INTO accounts VALUES (?, 0)", on[2]));
    assertEquals(
        List.of("23505", "accounts", "accounts_pkey", "public"),
        List.of(e.code(), e.table(), e.constraint(), e.schema()));
    assertTrue(e.detail().contains("(" + on[2] + ")"), e.detail());
  }

  @Test
  void a_routine_undoes_its_statements_in_an_exception_block() {
    run(
        session,
        """
        DO $$ BEGIN
          UPDATE accounts SET balance = balance + 1;
          BEGIN
            UPDATE accounts SET balance = 0;
            INSERT INTO accounts VALUES (%d, 0);
          EXCEPTION WHEN unique_violation THEN
            UPDATE accounts SET balance = balance + 1;
          END;
        END $$\
        """
            .formatted(on[1]));
    assertEquals(10_200, total(session));
  }

  @Test
  void a_function_reads_shards_while_a_committed_query_streams() {
    run(
        session,
        "CREATE FUNCTION owned(n int) RETURNS bigint STABLE LANGUAGE plpgsql AS"
            + " $$ BEGIN RETURN (SELECT count(*) FROM accounts WHERE id < n); END $$");
    long sum = 0;
    try (SqlResult rows =
        session.execute(
            "SELECT CASE WHEN g % 100 = 0 THEN owned(1) ELSE 0 END FROM generate_series(1,"
                + " 3000) g")) {
      for (Object[] row = rows.next(); row != null; row = rows.next()) {
        sum += (Long) row[0];
      }
    }
    assertEquals(30, sum);
  }

  @Test
  void deferred_constraints_follow_their_modes() {
    run(
        session,
        "CREATE TABLE cards (id int REFERENCES accounts DEFERRABLE INITIALLY DEFERRED)"
            + " DISTRIBUTE BY (id)");
    String orphans = "INSERT INTO cards SELECT generate_series(100, 120)";
    session.begin();
    run(
        session,
        orphans + " EXCEPT SELECT g FROM generate_series(100, 120) g WHERE varve_slot(g) < 6000");
    assertEquals("23503", failure(() -> run(session, "SET CONSTRAINTS ALL IMMEDIATE")));
    assertEquals("23503", failure(session::commit));
    session.begin();
    run(session, "SET CONSTRAINTS ALL IMMEDIATE");
    assertEquals("23503", failure(() -> run(session, orphans)));
    run(session, "SET CONSTRAINTS ALL DEFERRED");
    run(session, orphans);
    run(session, "INSERT INTO accounts SELECT generate_series(100, 120), 0");
    session.commit();
    assertEquals(21, number(session, "SELECT count(*) FROM cards"));
  }

  @Test
  void a_branch_has_the_settings_and_the_clock_of_its_session() {
    run(session, "CREATE TABLE events (id int, at timestamptz) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO events VALUES (?, '2030-01-01 23:00Z')", on[1]);
    session.begin();
    String query = "SELECT count(*) FROM events WHERE extract(day FROM at) = ?";
    run(session, "SET LOCAL TIME ZONE 'Asia/Tokyo'");
    assertEquals(1, number(session, query, 2));
    run(session, "SET LOCAL TIME ZONE 'UTC'");
    assertEquals(1, number(session, query, 1));
    run(session, "UPDATE events SET at = now()");
    assertEquals(1, number(session, "SELECT count(*) FROM events WHERE at = (SELECT now())"));
  }

  @Test
  void a_deadlock_across_shards_aborts_one_transaction() {
    for (int[] pair : new int[][] {{1, 2}, {0, 1}}) {
      Session other = shards.session();
      session.begin();
      other.begin();
      add(session, on[pair[0]], 1);
      add(other, on[pair[1]], 1);
      var first = CompletableFuture.supplyAsync(() -> finish(session, on[pair[1]]));
      assertEquals(Set.of("", "40P01"), Set.of(finish(other, on[pair[0]]), first.join()));
    }
    assertEquals(10_004, total(session));
  }

  @Test
  void a_deadlock_over_a_reference_row_and_a_distributed_row_has_one_victim() {
    run(session, "CREATE TABLE rates (id int PRIMARY KEY, v int) DISTRIBUTE BY REPLICATION");
    run(session, "INSERT INTO rates VALUES (1, 0)");
    for (int id : on) {
      Session other = shards.session();
      session.begin();
      other.begin();
      run(session, "UPDATE rates SET v = v + 1");
      add(other, id, 1);
      var first =
          CompletableFuture.supplyAsync(
              () -> finish(other, () -> run(other, "UPDATE rates SET v = v + 1")));
      assertEquals(
          List.of("", "40P01"), Stream.of(finish(session, id), first.join()).sorted().toList());
    }
    assertEquals(10_003, total(session));
    assertEquals(3, number(session, "SELECT v FROM rates"));
  }

  private static String finish(Session session, int id) {
    return finish(session, () -> add(session, id, 1));
  }

  private static String finish(Session session, Runnable change) {
    try {
      change.run();
      session.commit();
      return "";
    } catch (SqlException e) {
      session.rollback();
      return e.code();
    }
  }

  @Test
  void timeouts_end_a_wait_on_a_shard() {
    Session holder = shards.session();
    holder.begin();
    add(holder, on[1], 1);
    session.begin();
    add(session, on[2], 1);
    run(session, "SET lock_timeout = 30");
    assertEquals("55P03", failure(() -> add(session, on[1], 1)));
    run(session, "SET lock_timeout = 0");
    run(session, "SET statement_timeout = 30");
    assertEquals("57014", failure(() -> add(session, on[1], 1)));
    run(session, "SET statement_timeout = 0");
    assertEquals(10_001, total(session));
    holder.rollback();
    session.commit();
    assertEquals(10_001, total(session));
  }

  @Test
  void repeatable_read_keeps_one_cut() {
    run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    assertEquals(100, balance(session, on[1]));
    run(shards.session(), "UPDATE accounts SET balance = 0");
    shards.move(0, HashSlots.COUNT - 1, 2);
    assertEquals(10_000, total(session));
    assertEquals("40001", failure(() -> add(session, on[1], 1)));
  }

  @Test
  void serializable_rejects_write_skew_across_shards() {
    for (int[] pair : new int[][] {{1, 2}, {0, 1}, {1, 0}}) {
      Session other = shards.session();
      run(session, "BEGIN ISOLATION LEVEL SERIALIZABLE");
      run(other, "BEGIN ISOLATION LEVEL SERIALIZABLE");
      balance(session, on[pair[0]]);
      balance(other, on[pair[1]]);
      add(session, on[pair[1]], 1);
      add(other, on[pair[0]], 1);
      session.commit();
      assertEquals("40001", failure(other::commit));
    }
    assertEquals(10_003, total(session));
  }

  @Test
  void a_transaction_on_one_value_sends_one_message_for_each_statement_and_its_commit() {
    add(session, on[1], 0);
    long before = shards.messages.get();
    add(session, on[1], 1);
    // A reply that takes long is polled, so a busy machine gets several tries.
    for (int tries = 0; shards.messages.get() - before != 2 && tries < 20; tries++) {
      before = shards.messages.get();
      add(session, on[1], 1);
    }
    assertEquals(2, shards.messages.get() - before);
  }

  @Test
  void rows_move_with_their_slots_and_a_shard_can_leave_and_return() {
    run(session, "CREATE TABLE kinds (id int PRIMARY KEY) DISTRIBUTE BY REPLICATION");
    run(session, "INSERT INTO kinds VALUES (1)");
    run(
        session,
        "CREATE TABLE cards (id int REFERENCES accounts ON DELETE CASCADE, kind int REFERENCES"
            + " kinds) DISTRIBUTE BY (id)");
    run(session, "INSERT INTO cards SELECT g % 100, 1 FROM generate_series(1, 3000) g");
    shards.move(0, HashSlots.COUNT - 1, 1);
    shards.dismiss(2);
    assertEquals(List.of(3101L, 1L), List.of(shards.rows(1), shards.rows(2)));
    run(session, "UPDATE kinds SET id = 1");
    run(session, "INSERT INTO kinds VALUES (2)");
    run(session, "ALTER TABLE cards ADD COLUMN note text DEFAULT 'x'");
    shards.move(0, 8000, 2);
    assertEquals(3104, shards.rows(1) + shards.rows(2));
    assertEquals(3000, number(session, "SELECT count(note) FROM cards JOIN accounts USING (id)"));
  }
}
