package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.IncidentLog;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scan counts, progress, `ALTER SYSTEM` and the rate of the log, without a server.
final class MonitoringTest {
  private static String run(Session session, String script) {
    StringJoiner rows = new StringJoiner(" ");
    for (String sql : Parser.split(script)) {
      try (SqlResult result = session.execute(sql)) {
        for (Object[] row; result.returnsRows() && (row = result.next()) != null; ) {
          rows.add(Stream.of(row).map(String::valueOf).collect(Collectors.joining(",")));
        }
      }
    }
    return rows.toString();
  }

  @Test
  void every_use_of_an_index_is_counted() {
    try (Database database = Database.inMemory()) {
      Session session = database.session();
      run(
          session,
          """
          CREATE TABLE p (id int PRIMARY KEY);
          CREATE TABLE t (id int PRIMARY KEY, a int, few int, p int REFERENCES p, tags int[], at point);
          INSERT INTO p SELECT generate_series(0, 5000);
          INSERT INTO t SELECT i, i, i % 3, i, ARRAY[i], point(i, i, 0) FROM generate_series(1, 5000) i;
          CREATE INDEX a ON t (a); CREATE INDEX few ON t (few); CREATE INDEX fk ON t (p);
          CREATE INDEX tags ON t USING gin (tags); CREATE INDEX place ON t USING gist (at); ANALYZE
          """);
      for (String line :
          """
          t_pkey: SELECT * FROM t WHERE id = 5
          t_pkey: UPDATE t SET few = 1 WHERE id = 5
          t_pkey: DELETE FROM t WHERE id = 6
          a: SELECT * FROM t WHERE a BETWEEN 5 AND 9
          a: SELECT max(a) FROM t
          a: SELECT * FROM generate_series(1, 3) i JOIN t ON a = i
          few: SELECT DISTINCT few FROM t
          fk: DELETE FROM p WHERE id = 0
          tags: SELECT * FROM t WHERE tags @> ARRAY[7]
          place: SELECT * FROM t ORDER BY at <-> point(1, 1, 0) LIMIT 1
          : SELECT sum(a + few) FROM t
          """
              .lines()
              .toList()) {
        String[] parts = line.split(": ", 2);
        run(session, "SELECT pg_stat_reset(); " + parts[1]);
        assertEquals(
            parts[0],
            run(
                session,
                "SELECT indexrelname FROM pg_stat_user_indexes WHERE relname = 't' AND idx_scan > 0"
                    + " AND last_idx_scan IS NOT NULL"),
            line);
      }
      assertEquals(
          "1,4999,0,0",
          run(
              session,
              "SELECT seq_scan, seq_tup_read, idx_scan, n_tup_ins FROM pg_stat_user_tables WHERE"
                  + " relname = 't'"));
    }
  }

  @Test
  void index_builds_and_rewrites_show_their_progress() {
    try (Database database = Database.inMemory()) {
      Session worker = database.session();
      Session watcher = database.session();
      run(
          worker,
          """
          CREATE TABLE t AS SELECT generate_series(1, 100) i;
          CREATE FUNCTION held(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS
            'BEGIN IF i = 41 THEN PERFORM pg_advisory_lock(1), pg_advisory_unlock(1); END IF; RETURN i; END'
          """);
      for (String sql :
          List.of("ALTER TABLE t ALTER i TYPE int USING held(i)", "CREATE INDEX ON t (held(i))")) {
        run(watcher, "SELECT pg_advisory_lock(1)");
        var work = CompletableFuture.supplyAsync(() -> run(worker, sql));
        while (worker.activity().waitingSince() == null && !work.isDone()) {
          LockSupport.parkNanos(1_000_000);
        }
        assertEquals(
            "t,4,100",
            run(watcher, "SELECT relname, done / 10, total FROM pg_stat_progress_maintenance"),
            sql);
        assertEquals(
            sql.startsWith("ALTER") ? "" : "41",
            run(watcher, "SELECT tuples_done FROM pg_stat_progress_create_index"));
        run(watcher, "SELECT pg_advisory_unlock(1)");
        assertEquals("", work.join() + run(watcher, "TABLE pg_stat_progress_maintenance"));
      }
    }
  }

  @Test
  void alter_system_reaches_open_sessions_after_a_reload_and_is_stored(@TempDir Path directory) {
    try (Database database = Database.open(directory)) {
      Session plain = database.session();
      Session own = database.session();
      run(
          own,
          "SET lock_timeout = '10s'; ALTER SYSTEM SET lock_timeout = 2000; ALTER SYSTEM SET app.x ="
              + " y");
      assertEquals(
          "10s true 2s y",
          run(plain, "SHOW lock_timeout; SELECT pg_reload_conf(); SHOW lock_timeout; SHOW app.x"));
      assertEquals("10s 2s", run(own, "SHOW lock_timeout; RESET lock_timeout; SHOW lock_timeout"));
      assertEquals(
          List.of("42704", "22023", "55P02", "25001"),
          Stream.of(
                  "ALTER SYSTEM SET nothing = 1",
                  "ALTER SYSTEM SET lock_timeout = x",
                  "ALTER SYSTEM SET role = x",
                  "BEGIN; ALTER SYSTEM RESET ALL")
              .map(sql -> assertThrows(SqlException.class, () -> run(own, sql)).code())
              .toList());
    }
    try (Database database = Database.open(directory)) {
      Session first = database.session();
      assertEquals(
          "2s", run(first, "SHOW lock_timeout; ALTER DATABASE varve SET lock_timeout = '3s'"));
      assertEquals(
          "3s true 3s",
          run(
              database.session(),
              "SHOW lock_timeout; ALTER SYSTEM RESET lock_timeout; SELECT pg_reload_conf(); SHOW"
                  + " lock_timeout"));
      assertEquals("10s app.x", run(first, "SHOW lock_timeout; SELECT name FROM pg_file_settings"));
      assertEquals(
          "true,true",
          run(
              first,
              "SELECT wal_bytes > 0, (SELECT sum(size) > 0 FROM pg_ls_waldir()) FROM pg_stat_wal"));
      assertEquals("0000000100000016000000B3", run(first, "SELECT pg_walfile_name('16/B374D848')"));
    }
  }

  @Test
  void a_flood_is_counted_and_summarized() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("dev.varve.incident");
    logger.setFilter(
        entry ->
            !(entry.getMessage().startsWith("[write_stall]") && lines.add(entry.getMessage())));
    try {
      AtomicLong clock = new AtomicLong();
      IncidentLog log = new IncidentLog(clock::get);
      for (int i = 0; i < 100; i++) {
        log.report(Incident.WRITE_STALL, () -> "a\nb");
      }
      assertEquals(Collections.nCopies(20, "[write_stall] a\\nb"), lines);
      clock.set(TimeUnit.SECONDS.toNanos(10));
      log.flush();
      assertEquals("[write_stall] 80 more were not logged", lines.getLast());
      assertEquals(100, log.count(Incident.WRITE_STALL));
    } finally {
      logger.setFilter(null);
    }
  }
}
