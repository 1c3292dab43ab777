package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A table that is copied beside its writers ends with the same rows as one that is copied
/// afterwards.
@Tag("slow")
final class OnlineRewriteTest {
  private final MemoryFileSystem disk = new MemoryFileSystem();

  private Database open(MemoryFileSystem files) {
    Store store =
        Varve.builder(Path.of("/db"))
            .fileSystem(files)
            .options(StoreOptions.defaults().with("memory", "16MiB"))
            .open();
    return Database.owning(store);
  }

  /// An index holds up the copy of the last row for as long as a session has advisory lock 1.
  private static void create(Session session, String key) {
    run(
        session,
        "CREATE FUNCTION pause(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN PERFORM"
            + " pg_advisory_lock(1), pg_advisory_unlock(1); RETURN 0; END'");
    for (String table : List.of("t", "twin")) {
      run(session, "CREATE TABLE %s (id serial %s, n int UNIQUE, body text)".formatted(table, key));
      run(
          session,
          "INSERT INTO %s (n, body) SELECT g, CASE WHEN g < 9 THEN repeat('x', 5000) END FROM generate_series(1, 12000) g"
              .formatted(table));
    }
    run(session, "CREATE INDEX ON t ((CASE WHEN body = 'last' THEN pause(1) END))");
    both(session, "UPDATE # SET body = 'last' WHERE id = 12000");
    run(session, "SELECT pg_advisory_lock(1)");
  }

  private static void both(Session session, String sql) {
    Stream.of("t", "twin").forEach(table -> run(session, sql.replace("#", table)));
  }

  private static long storedEntries(Database database) {
    return DefaultTables.keyspace(database.store()).orElseThrow().count();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PRIMARY KEY | 50 | ALTER n TYPE numeric USING n / 2.0, ALTER n SET NOT NULL
          PRIMARY KEY | 11000 | ALTER id TYPE bigint USING -id
          NOT NULL | 900 | ALTER n TYPE text
          NOT NULL | 11000 | ALTER body TYPE varchar(6000)
          NOT NULL | 50 | ADD PRIMARY KEY (id)
          """)
  void changes_during_the_copy_reach_the_new_table(String key, int changed, String action) {
    try (Database database = open(disk)) {
      Session writer = database.session();
      create(writer, key);
      CompletableFuture<String> alter =
          Waiting.start(writer, database.session(), "ALTER TABLE t " + action);
      assertFalse(alter.isDone());
      both(writer, "UPDATE # SET n = %d - n WHERE n < %<d".formatted(changed));
      both(writer, "UPDATE # SET id = id + 50000, body = body || 'y' WHERE id < 4");
      both(writer, "DELETE FROM # WHERE id IN (5, 11500)");
      run(writer, "BEGIN");
      both(writer, "INSERT INTO # (n) SELECT -g FROM generate_series(1, 300) g");
      run(writer, "SELECT pg_advisory_unlock(1)");
      both(writer, "UPDATE # SET body = 'short' WHERE id = 6");
      run(writer, "COMMIT");
      assertEquals("", alter.join());
      Stream.of("BEGIN", "ALTER TABLE twin " + action, "COMMIT").forEach(sql -> run(writer, sql));
      both(writer, "INSERT INTO # (n) VALUES ('99999')");
      String rows = "SELECT count(*), md5(string_agg(x::text, '' ORDER BY id)) FROM %s x";
      assertEquals(run(writer, rows.formatted("twin")), run(writer, rows.formatted("t")));
    }
    try (Database database = open(disk)) {
      assertEquals(List.of(), database.verify().problems());
      assertEquals("12299", run(database.session(), "SELECT count(n) FROM t"));
      run(database.session(), "DROP TABLE t, twin");
      assertEquals(0, storedEntries(database));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          id = 2 | ADD PRIMARY KEY (id) | !23505
          n = NULL | ALTER n TYPE text, ALTER n SET NOT NULL | !23502
          n = 70000 | ALTER n TYPE smallint | !22003
          """)
  void a_failure_or_a_power_cut_leaves_nothing_of_the_copy(
      String change, String action, String error) {
    long entries;
    MemoryFileSystem cut;
    try (Database database = open(disk)) {
      Session writer = database.session();
      create(writer, "");
      entries = storedEntries(database);
      CompletableFuture<String> alter =
          Waiting.start(writer, database.session(), "ALTER TABLE t " + action);
      Stream.of(
              "BEGIN", "UPDATE t SET " + change + " WHERE id = 20", "SELECT pg_advisory_unlock(1)")
          .forEach(sql -> run(writer, sql));
      while (storedEntries(database) == entries && !alter.isDone()) {
        LockSupport.parkNanos(1_000_000);
      }
      database.store().sync();
      cut = disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
      run(writer, "COMMIT");
      assertTrue(alter.join().startsWith(error), alter::join);
      assertEquals(entries, storedEntries(database));
      assertEquals(List.of(), database.verify().problems());
    }
    try (Database database = open(cut)) {
      assertEquals(entries, storedEntries(database));
      assertEquals(List.of(), database.verify().problems());
    }
  }
}
