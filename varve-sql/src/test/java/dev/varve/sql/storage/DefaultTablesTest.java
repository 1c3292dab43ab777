package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.SharedResources;
import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Codecs;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Default tables move to the LSM tree before they outgrow the memory.
@Tag("slow")
final class DefaultTablesTest {
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().with("memory", "4MiB").with("segment", "256KiB");
  private static final String TABLE =
      "CREATE TABLE t (id uuid PRIMARY KEY, n int UNIQUE, body text)";
  private static final String ROWS =
      "INSERT INTO t SELECT md5(g::text)::uuid, g, repeat(md5(g::text), 30) FROM"
          + " generate_series(%d, %d) g";
  private static final Path DIRECTORY = Path.of("/db");

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final EncryptionKey key = EncryptionKey.generate();

  private Database open(FileSystem files, StoreOptions options) {
    return Database.owning(
        Varve.builder(DIRECTORY).fileSystem(files).key(key).options(options).open());
  }

  private static void grow(Session session, int from, int to) {
    for (int n = from; n < to; n += 50) {
      run(session, ROWS.formatted(n, n + 49));
    }
  }

  private static String engineOf(String table) {
    return "SELECT engine FROM information_schema.tables WHERE table_name = '" + table + "'";
  }

  private static void await(Session session, String sql, String expected) {
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (!run(session, sql).equals(expected)) {
      assertTrue(System.nanoTime() < deadline, sql);
      LockSupport.parkNanos(20_000_000);
    }
  }

  @Test
  void small_transactions_cause_a_move_beside_an_open_transaction() {
    try (Database database = open(disk, OPTIONS);
        Session session = database.session();
        Session old = database.session()) {
      run(session, TABLE);
      run(session, "CREATE TABLE named (n int) WITH (engine = btree)");
      grow(session, 0, 100);
      run(old, "BEGIN ISOLATION LEVEL REPEATABLE READ");
      run(old, "DELETE FROM t WHERE n < 10");
      assertEquals("btree", run(session, engineOf("t")));
      grow(session, 100, 5000);
      await(session, engineOf("t"), "lsm");
      assertEquals("90", run(old, "SELECT count(body) FROM t"));
      run(old, "COMMIT");
      assertEquals("4990", run(session, "SELECT count(body) FROM t"));
      assertEquals("btree", run(session, engineOf("named")));
      assertEquals(
          "named{engine=btree}",
          run(
              session,
              "SELECT relname || reloptions::text FROM pg_class WHERE relname IN ('t', 'named') AND"
                  + " reloptions IS NOT NULL"));
      run(session, "ALTER TABLE named RESET (engine)");
      assertEquals("lsm", run(session, engineOf("named")));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void many_long_values_cause_a_move_and_a_few_do_not() {
    try (Database database = open(disk, OPTIONS.with("memory", "64MiB"));
        Session session = database.session()) {
      run(session, "CREATE TABLE t (id int PRIMARY KEY, body text)");
      for (int n = 0; n < 7000; n += 200) {
        if (n == 3600) {
          assertEquals("btree", run(session, engineOf("t")));
        }
        run(
            session,
            "INSERT INTO t SELECT g, repeat('x', 4200) FROM generate_series(%d, %d) g"
                .formatted(n, n + 199));
        database.store().flush();
      }
      await(session, engineOf("t"), "lsm");
      assertEquals("29400000", run(session, "SELECT sum(length(body)) FROM t"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TABLE, "CREATE TABLE t (id uuid, n int PRIMARY KEY, body text)"})
  void a_load_ends_in_the_lsm_tree(String table) {
    try (Database database = open(disk, OPTIONS);
        Session session = database.session()) {
      run(session, table);
      run(session, ROWS.formatted(1, 20_000));
      await(session, engineOf("t"), "lsm");
      run(session, "CREATE TABLE small AS SELECT repeat('x', 100000) FROM generate_series(1, 10)");
      database.store().flush();
      assertEquals("1", run(session, "SELECT pg_table_size('small') / 1000000"));
      assertEquals("19200000", run(session, "SELECT sum(length(body)) FROM t"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void a_large_store_moves_after_opening_once_the_disk_has_space() {

    try (Database database =
            open(disk, OPTIONS.withEngineMoves(false).with("checkpoint-after", "1MiB"));
        Session session = database.session()) {
      run(session, "CREATE TABLE t (body bytea)");
      Random random = new Random(1);
      byte[] noise = new byte[1000];
      for (int i = 0; i < 8000; i++) {
        random.nextBytes(noise);
        session.execute("INSERT INTO t VALUES (?)", (Object) noise.clone()).close();
        database.store().keyspace("ballast").put(Codecs.LONG.encode(2L * i), noise);
        random.nextBytes(noise);
        database.store().keyspace("ballast").put(Codecs.LONG.encode(2L * i + 1), noise);
      }
      database.store().flush();

      assertEquals("btree", run(session, engineOf("t")));
    }
    try (Database database = open(disk, OPTIONS.withDisk(ByteSize.ofMebibytes(38)));
        Session session = database.session()) {
      await(
          session,
          "SELECT phase FROM pg_stat_progress_engine_move WHERE waiting_for LIKE '%disk space%'",
          "waiting");
      run(session, "INSERT INTO t VALUES ('x')");
      database.store().dropKeyspace("ballast");
      database.store().flush();
      await(session, engineOf("t"), "lsm");
      await(session, "SELECT count(*) FROM pg_stat_progress_engine_move", "0");
      assertEquals("8000001", run(session, "SELECT sum(length(body)) FROM t"));
    }
  }

  @Test
  void power_cuts_during_a_move_keep_the_rows_and_their_slot() {
    record Cut(MemoryFileSystem files, int rows) {}
    List<Cut> cuts = new CopyOnWriteArrayList<>();
    AtomicInteger acknowledged = new AtomicInteger();
    AtomicReference<Keyspace> tables = new AtomicReference<>();
    AtomicInteger operations = new AtomicInteger();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    FileSystem files =
        new FaultFileSystem(
            disk,
            operation -> {
              if (tables.get() != null
                  && tables.get().engineMove().isPresent()
                  && operation.kind().changes()
                  && operations.incrementAndGet() % Samples.size(97, 23) == 1
                  && cuts.size() < 20) {
                int rows = acknowledged.get();
                cuts.add(
                    new Cut(
                        disk.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])),
                        rows));
              }
            });
    try (Database database = open(files, OPTIONS);
        Session session = database.session()) {
      run(session, TABLE);
      run(session, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
      tables.set(DefaultTables.keyspace(database.store()).orElseThrow());
      for (int n = 0; n < 4000; n = acknowledged.addAndGet(50)) {
        grow(session, n, n + 50);
      }
      await(session, engineOf("t"), "lsm");
    }
    assertFalse(cuts.isEmpty());
    for (Cut cut : cuts) {
      try (Database database = open(cut.files, OPTIONS.with("memory", "64MiB"));
          Session session = database.session()) {
        int rows = Integer.parseInt(run(session, "SELECT count(body) FROM t"));
        assertTrue(rows >= cut.rows && rows % 50 == 0, rows + " of " + cut.rows);
        assertEquals(
            "" + rows,
            run(
                session,
                "SELECT count(*) FROM pg_logical_slot_peek_changes('s', NULL, NULL) WHERE data LIKE"
                    + " 'table%'"));
        assertEquals(List.of(), database.verify().problems());
      }
    }
  }

  @Test
  void incremental_backups_span_a_move(@TempDir Path root) {
    Path backups = root.resolve("backups");
    try (Database database =
            Database.owning(Varve.builder(root.resolve("db")).options(OPTIONS).open());
        Session session = database.session()) {
      run(session, TABLE);
      for (int n = 0; n < 5000; n += 1000) {
        grow(session, n, n + 1000);
        if (n == 4000) {
          await(session, engineOf("t"), "lsm");
        }
        database.store().backup(backups, BackupOptions.defaults(), ProgressListener.NONE);
        Path restored = root.resolve("restored" + n);
        Varve.backups(backups).restore(new RestorePoint.Newest(), restored, ProgressListener.NONE);
        try (Database copy = Database.owning(Varve.open(restored));
            Session reader = copy.session()) {
          assertEquals("" + (n + 1000), run(reader, "SELECT count(body) FROM t"));
          assertEquals(List.of(), copy.verify().problems());
        }
      }
    }
  }

  @Test
  void column_tables_alone_stay_in_the_tree_until_its_long_values_take_too_much_memory() {
    try (Database database = open(disk, OPTIONS);
        Session session = database.session()) {
      run(session, "CREATE TABLE t (body text)");
      run(
          session,
          "CREATE TABLE c WITH (engine = columnar) AS SELECT random() FROM generate_series(1,"
              + " 1500000)");
      for (int i = 0; i < 10; i++) {
        run(session, "INSERT INTO c SELECT random() FROM generate_series(1, 20000)");
      }
      assertEquals("0", run(session, "SELECT count(*) FROM pg_stat_progress_engine_move"));
      assertEquals("btree", run(session, engineOf("t")));
      for (int i = 0; i < 500; i++) {
        run(session, "INSERT INTO t SELECT repeat('x', 9000) FROM generate_series(1, 10)");
      }
      await(session, engineOf("t"), "lsm");
      assertEquals("1700000", run(session, "SELECT count(random) FROM c"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "repeat('x', 20000)::citext",
        "repeat('x', 20000)::xml",
        "repeat('x', 20000)::char(20001)",
        "array_fill(0.5::real, '{8000}')",
        "array_fill(0.5::real, '{8000}')::halfvec",
        "hstore('k', repeat('x', 20000))"
      })
  void changing_a_counter_does_not_log_a_long_value_of_any_type(String value) {
    try (Database database = open(disk, OPTIONS.with("memory", "32MiB"));
        Session session = database.session()) {
      run(session, "CREATE EXTENSION citext");
      run(session, "CREATE EXTENSION hstore");
      run(session, "CREATE TABLE t AS SELECT 1 AS n, " + value + " AS v");
      Keyspace tables = DefaultTables.keyspace(database.store()).orElseThrow();
      long before = tables.stats().btree().writtenBytes();
      run(session, "UPDATE t SET n = 2");
      assertTrue(tables.stats().btree().writtenBytes() - before < 200);
      assertEquals("2", run(session, "SELECT n FROM t WHERE v::text = " + value + "::text"));
    }
  }

  @Test
  void trees_that_share_a_budget_move_when_they_outgrow_it_together() {
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(16));
    try (Database first =
            Database.owning(Varve.builder(DIRECTORY).fileSystem(disk).resources(shared).open());
        Database second =
            Database.owning(
                Varve.builder(Path.of("/other")).fileSystem(disk).resources(shared).open());
        Session one = first.session();
        Session other = second.session()) {
      for (Session session : List.of(one, other)) {
        run(session, TABLE.replace("PRIMARY KEY", ""));
        grow(session, 0, 8000);
      }
      await(other, engineOf("t"), "lsm");
      assertEquals("btree", run(one, engineOf("t")));
    }
  }
}
