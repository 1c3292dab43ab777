package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.server.TestServer;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Maintenance finishes under traffic, and blocks only the clients that PostgreSQL blocks.
@Tag("slow")
final class LiveMaintenanceTest {
  /// What a statement does while another transaction has changed one of the table's rows.
  enum Effect {
    FINISHES,
    WAITS_ALONE,
    BLOCKS_WRITERS,
    BLOCKS_ROW_LOCKS
  }

  private static final String SCHEMA =
      """
      CREATE TABLE parent AS SELECT generate_series(0, 9) k;
      ALTER TABLE parent ADD PRIMARY KEY (k);
      CREATE TABLE t (id int PRIMARY KEY, k int, n int, note text);
      INSERT INTO t SELECT g, g % 10, g, 'x' FROM generate_series(1, 500) g;
      CREATE UNIQUE INDEX by_n ON t (n);
      ALTER TABLE t ADD CONSTRAINT positive CHECK (n > 0) NOT VALID;
      ALTER TABLE t ADD CONSTRAINT known FOREIGN KEY (k) REFERENCES parent NOT VALID;
      CREATE TABLE p (id int) PARTITION BY LIST (id);
      CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
      CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
      CREATE TABLE p3 (id int);
      CREATE MATERIALIZED VIEW m AS SELECT id FROM t;
      CREATE UNIQUE INDEX ON m (id);
      CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'
      """;

  private TestServer server;
  private final List<Connection> connections = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Connection open;

  @BeforeEach
  void begin(@TempDir Path directory) throws SQLException {
    server = new TestServer(Varve.open(directory), "pg-port=0");
    open = session();
    run(open, SCHEMA);
    run(open, "BEGIN; UPDATE t SET n = 1001 WHERE id = 1; INSERT INTO p VALUES (1)");
  }

  @AfterEach
  void close() throws SQLException {
    server.close();
    for (Connection each : connections) {
      each.close();
    }
    threads.close();
  }

  private Connection session() throws SQLException {
    connections.add(connect(server));
    return connections.getLast();
  }

  /// Returns once the statement has ended or waits for a lock.
  private Future<String> start(String sql) throws SQLException {
    Connection connection = session();
    String blockers = "SELECT pg_blocking_pids(" + run(connection, "SELECT pg_backend_pid()") + ")";
    Future<String> result = threads.submit(() -> run(connection, sql));
    while (!result.isDone() && run(open, blockers).equals("{}")) {
      LockSupport.parkNanos(1_000_000);
    }
    return result;
  }

  /// Starts each kind of client, and checks which of them must wait.
  private List<Future<String>> traffic(Effect effect) throws SQLException {
    server.connect().expect("INCR visits", "1");
    List<Future<String>> clients =
        List.of(
            start("SELECT count(note) FROM t WHERE n < 100; SELECT * FROM p, m"),
            start("SELECT id FROM t WHERE id = 2 FOR UPDATE"),
            start("UPDATE t SET n = 1003 WHERE id = 3; INSERT INTO p VALUES (1)"));
    assertEquals(
        List.of(
            true, effect != Effect.BLOCKS_ROW_LOCKS, effect.compareTo(Effect.BLOCKS_WRITERS) < 0),
        clients.stream().map(Future::isDone).toList());
    return clients;
  }

  private void verify() {
    try (Database database = Database.on(server.store)) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          FINISHES | VACUUM ANALYZE t
          FINISHES | COMMENT ON TABLE t IS NULL
          FINISHES | GRANT SELECT ON t TO PUBLIC
          FINISHES | ALTER TABLE t VALIDATE CONSTRAINT positive, VALIDATE CONSTRAINT known
          FINISHES | ALTER TABLE t SET (fillfactor = 70), ALTER n SET STATISTICS 10
          FINISHES | ALTER INDEX by_n RENAME TO other
          FINISHES | ALTER TABLE p ATTACH PARTITION p3 FOR VALUES IN (3)
          FINISHES | ALTER TABLE p DETACH PARTITION p2 CONCURRENTLY
          FINISHES | CREATE TABLE p4 PARTITION OF p FOR VALUES IN (4)
          FINISHES | DROP TABLE p2
          FINISHES | REFRESH MATERIALIZED VIEW CONCURRENTLY m
          FINISHES | CREATE PUBLICATION everything FOR TABLE t
          FINISHES | CREATE TABLE copied AS TABLE t
          FINISHES | INSERT INTO t SELECT g, 1, g FROM generate_series(2000, 9000) g
          WAITS_ALONE | CREATE INDEX ON t (k, n)
          WAITS_ALONE | CREATE UNIQUE INDEX CONCURRENTLY ON t ((n + 1))
          WAITS_ALONE | CREATE INDEX CONCURRENTLY ON t USING gin ((ARRAY[n, k]))
          WAITS_ALONE | DROP INDEX CONCURRENTLY by_n
          WAITS_ALONE | REINDEX INDEX CONCURRENTLY by_n
          WAITS_ALONE | REINDEX (CONCURRENTLY) SCHEMA public
          BLOCKS_WRITERS | BEGIN; CREATE INDEX ON t (k); COMMIT
          BLOCKS_WRITERS | CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f()
          BLOCKS_WRITERS | ALTER TABLE t DISABLE TRIGGER USER
          BLOCKS_WRITERS | ALTER TABLE t ADD FOREIGN KEY (k) REFERENCES parent
          BLOCKS_WRITERS | CREATE TABLE child (id int REFERENCES t)
          BLOCKS_ROW_LOCKS | ALTER TABLE t ADD extra int
          BLOCKS_ROW_LOCKS | ALTER TABLE t ALTER n TYPE numeric
          BLOCKS_ROW_LOCKS | DROP INDEX by_n
          BLOCKS_ROW_LOCKS | REINDEX TABLE t
          """)
  void a_statement_holds_up_only_the_clients_that_it_must(Effect effect, String sql)
      throws Exception {
    Future<String> maintenance = start(sql);
    assertEquals(effect == Effect.FINISHES, maintenance.isDone());
    List<Future<String>> clients = traffic(effect);
    run(open, "UPDATE t SET n = 1004 WHERE id = 4; INSERT INTO p VALUES (1); COMMIT");
    maintenance.get();
    for (Future<String> client : clients) {
      client.get();
    }
    assertEquals("1;3;4", run(open, "SELECT id FROM t WHERE n BETWEEN 1000 AND 1999 ORDER BY n"));
    assertEquals(
        "3,0",
        run(open, "SELECT count(*), (SELECT count(*) FROM pg_index WHERE NOT indisvalid) FROM p"));
    verify();
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "verify"})
  void clients_are_served_in_the_middle_of_a_job_of_the_store(String job, @TempDir Path backups)
      throws Exception {
    server.store.flush();
    List<Future<String>> clients = new ArrayList<>();
    ProgressListener midway =
        _ -> {
          if (clients.isEmpty()) {
            clients.addAll(assertDoesNotThrow(() -> traffic(Effect.FINISHES)));
          }
          return true;
        };
    if (job.equals("backup")) {
      server.store.backup(backups, BackupOptions.defaults(), midway);
    } else {
      assertEquals(List.of(), server.store.verify(true, midway).problems());
    }
    assertEquals("1", clients.getLast().get());
    verify();
  }
}
