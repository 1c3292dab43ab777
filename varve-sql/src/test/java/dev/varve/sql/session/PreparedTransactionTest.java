package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.check;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Prepared transactions keep their locks and changes, also when staged and across a restart.
@ParameterizedClass
@CsvSource({"false,false", "true,false", "true,true"})
class PreparedTransactionTest {
  @Parameter(0)
  boolean restarts;

  @Parameter(1)
  boolean stages;

  @AutoClose private final Store store = Varve.inMemory();
  private boolean rejectsCommits;

  private Database open() {
    Tuning tuning =
        stages ? new Tuning(Map.of(Threshold.STAGED_BYTES, 1), Set.of()) : Tuning.STANDARD;
    return Database.through(
        new Storage() {
          @Override
          public Store store() {
            return store;
          }

          @Override
          public Tuning tuning() {
            return tuning;
          }

          @Override
          public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
            if (rejectsCommits) {
              throw new SqlException(SqlState.DISK_FULL, "no space");
            }
            return Storage.super.commit(batch, alone);
          }
        });
  }

  private void play(String before, String after) {
    try (Database database = open()) {
      check(database, before + "PREPARE TRANSACTION 'x'\n" + (restarts ? "" : after));
    }
    try (Database database = open()) {
      check(database, (restarts ? after : "") + "SELECT count(*) FROM pg_prepared_xacts => 0");
    }
  }

  @Test
  void every_kind_of_lock_stays() {
    play(
        """
        CREATE TABLE p (id int PRIMARY KEY)
        CREATE TABLE c (id serial PRIMARY KEY, p int REFERENCES p, span int4range, EXCLUDE USING gist (span WITH &&))
        CREATE TABLE whole (n int)
        INSERT INTO p VALUES (1), (2), (3)
        BEGIN
        SELECT * FROM p WHERE id = 2 FOR UPDATE
        INSERT INTO c (p, span) VALUES (1, '[1,5)')
        LOCK whole
        SELECT pg_advisory_xact_lock(7), lo_from_bytea(77777, 'abc')
        """,
        """
        b: DELETE FROM p WHERE id = 1 => !55P03
        b: SELECT * FROM p ORDER BY 1 FOR SHARE SKIP LOCKED => 1;3
        b: INSERT INTO c (span) VALUES ('[5,9)')
        b: INSERT INTO c (span) VALUES ('[0,2)') => !55P03
        b: INSERT INTO c (id) VALUES (1) => !55P03
        b: ALTER TABLE c ADD n int => !55P03
        b: SELECT * FROM whole => !55P03
        SELECT pg_try_advisory_lock(7) => false
        COMMIT PREPARED 'x'
        b: INSERT INTO c (span) VALUES ('[0,2)') => !23P01
        b: SELECT pg_try_advisory_lock(7), length(lo_get(77777)), count(*) FROM whole => true,3,0
        SELECT count(*) FROM c => 2
        """);
  }

  @Test
  void schema_changes_keep_their_names_and_ids() {
    play(
        """
        CREATE TABLE old (n int)
        INSERT INTO old VALUES (1)
        BEGIN
        CREATE TYPE mood AS ENUM ('calm')
        ALTER TABLE old ADD m mood DEFAULT 'calm', ADD PRIMARY KEY (n)
        CREATE TABLE fresh (id serial, m mood)
        INSERT INTO fresh (m) VALUES ('calm')
        """,
        """
        b: CREATE TABLE fresh (n int) => !55P03
        b: INSERT INTO old VALUES (1) => !55P03
        CREATE TABLE other (id serial PRIMARY KEY, a int UNIQUE, b int UNIQUE)
        INSERT INTO other VALUES (5)
        COMMIT PREPARED 'x'
        INSERT INTO fresh (m) VALUES ('calm') RETURNING id => 2
        SELECT n, m, id, (SELECT count(*) FROM fresh) FROM old, other => 1,calm,5,2
        """);
  }

  @Test
  void bulk_inserts_reach_tables_and_roll_ups() {
    int rows = stages ? 300 : 3000;
    play(
        """
        CREATE TABLE t (n int PRIMARY KEY, s text)
        CREATE TABLE s (ts timestamptz, n int) TIMESERIES(ts)
        CREATE MATERIALIZED VIEW up WITH (continuous) AS SELECT time_bucket('1 day', ts), count(*) FROM s GROUP BY 1
        BEGIN
        INSERT INTO t SELECT n, repeat('x', 200) FROM generate_series(0, %d) n
        INSERT INTO s SELECT to_timestamp(n), n FROM t ORDER BY n
        DELETE FROM s WHERE n < 2
        DELETE FROM t WHERE n = 290
        """
            .formatted(rows),
        """
        b: INSERT INTO t VALUES (299) => !55P03
        INSERT INTO s VALUES (to_timestamp(2), 0), (now(), 0)
        REFRESH MATERIALIZED VIEW up
        COMMIT PREPARED 'x'
        SELECT count(s), (SELECT max(count) FROM up) FROM t => %1$d,%1$d
        """
            .formatted(rows));
  }

  @Test
  void serializable_reads_stay_valid_until_the_commit() {
    play(
        """
        CREATE TABLE t (id int PRIMARY KEY, n int)
        CREATE TABLE log (n int)
        INSERT INTO t VALUES (1, 0), (2, 0)
        BEGIN ISOLATION LEVEL SERIALIZABLE
        UPDATE t SET n = (SELECT n + 1 FROM t WHERE id = 1) WHERE id = 2
        """,
        """
        SET default_transaction_isolation = serializable
        UPDATE t SET n = (SELECT n + 1 FROM t WHERE id = 2) WHERE id = 1 => !40001
        INSERT INTO log SELECT n FROM t WHERE id = 2
        BEGIN
        INSERT INTO log SELECT n FROM t WHERE id = 2
        PREPARE TRANSACTION 'y' => !40001
        ROLLBACK PREPARED 'x'
        UPDATE t SET n = n + 5 RETURNING n => 5;5
        """);
  }

  @Test
  void serializable_reads_conflict_with_a_prepared_child() {
    play(
        """
        CREATE TABLE family (n int)
        CREATE TABLE log (n int)
        BEGIN ISOLATION LEVEL SERIALIZABLE
        CREATE TABLE child () INHERITS (family)
        INSERT INTO child VALUES (1)
        """,
        """
        BEGIN ISOLATION LEVEL SERIALIZABLE
        INSERT INTO log SELECT count(*) FROM family
        PREPARE TRANSACTION 'y' => !40001
        COMMIT PREPARED 'x'
        """);
  }

  @Test
  void serializable_reads_cover_later_partitions() {
    play(
        """
        CREATE TABLE read (n int) PARTITION BY LIST (n)
        CREATE TABLE grown (n int) PARTITION BY LIST (n)
        CREATE TABLE family (n int)
        CREATE TABLE more AS SELECT 1 AS n
        CREATE TABLE log (n int)
        BEGIN ISOLATION LEVEL SERIALIZABLE
        CREATE TABLE part PARTITION OF grown DEFAULT
        INSERT INTO part SELECT count(*) FROM (TABLE read UNION TABLE family) x
        """,
        """
        SET default_transaction_isolation = serializable
        ALTER TABLE read ATTACH PARTITION more DEFAULT => !40001
        ALTER TABLE more INHERIT family => !40001
        CREATE TABLE unrelated () INHERITS (log)
        BEGIN
        INSERT INTO log SELECT count(*) FROM grown
        PREPARE TRANSACTION 'y' => !40001
        COMMIT PREPARED 'x'
        """);
  }

  @Test
  void replication_slots_get_the_changes_at_the_commit() {
    play(
        """
        CREATE TABLE t (n int PRIMARY KEY, s text)
        SELECT pg_create_logical_replication_slot('feed', 'test_decoding')
        BEGIN
        INSERT INTO t VALUES (1, repeat('x', 300000))
        """,
        """
        INSERT INTO t VALUES (2)
        COMMIT PREPARED 'x'
        SELECT length(data) / 1000 FROM pg_logical_slot_get_changes('feed', NULL, NULL) WHERE data LIKE 'table%' => 0;300
        """);
  }

  @Test
  void a_failed_commit_leaves_the_transaction_prepared() {
    try (Database database = open()) {
      check(
          database,
          """
          CREATE TABLE t (n int PRIMARY KEY)
          BEGIN
          INSERT INTO t VALUES (1)
          PREPARE TRANSACTION 'x'
          """);
      rejectsCommits = true;
      check(database, "COMMIT PREPARED 'x' => !53100\nBEGIN\nPREPARE TRANSACTION 'y' => !53100");
      rejectsCommits = false;
      check(
          database,
          """
          b: INSERT INTO t VALUES (1) => !55P03
          SELECT gid FROM pg_prepared_xacts => x
          COMMIT PREPARED 'x'
          SELECT * FROM t => 1
          """);
    }
  }
}
