package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.testing.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs loads whose rows leave memory as sorted runs.
@NullMarked
class BulkSinkTest {
  private static final String STATE =
      """
      SELECT (SELECT count(*) || ' ' || coalesce(sum(hashtext(t::text)), 0) FROM t),
        (SELECT count(*) || ' ' || coalesce(sum(hashtext(h::text)), 0) FROM h)\
      """;

  private static final List<String> STATEMENTS =
      List.of(
          rows("#", "# + 400", 1),
          rows("#", "# + 400", 1),
          rows("# + 300", "#", -1),
          rows("#", "# + 30000", 101),
          rows("#", "#", 1),
          rows(
              "(SELECT coalesce(max(id), 0) + 1 FROM t)",
              "(SELECT coalesce(max(id), 0) + 300 FROM t)",
              1),
          rows("#", "# + 200", 1) + " ON CONFLICT (id) DO UPDATE SET n = -1",
          "INSERT INTO h SELECT n, s FROM t ORDER BY u LIMIT 300",
          "INSERT INTO h SELECT n + 1, s FROM h LIMIT 300",
          "INSERT INTO h SELECT 1000 / (g - 350), repeat('e', 90) FROM generate_series(1, 400) g",
          "INSERT INTO h SELECT g, repeat('l', g * 9000) FROM generate_series(1, 3) g",
          "UPDATE t SET n = n + 1, s = 'changed' WHERE id % 97 = # % 97",
          "DELETE FROM t WHERE id BETWEEN # AND # + 9000",
          "DELETE FROM h WHERE n = # % 50",
          "TRUNCATE h",
          "ALTER TABLE t ALTER n TYPE bigint USING n + 1",
          "SELECT id FROM t WHERE id < # ORDER BY id DESC LIMIT 3",
          "SELECT count(*), sum(id) FROM t WHERE n = # % 50",
          "SELECT count(*) FROM t a JOIN t b ON b.u = md5((a.id + 1)::text) WHERE a.id % 40 = 0");

  /// Counts the bytes of the batches, which are those that the log gets.
  private record Counted(Store store, Tuning tuning, AtomicLong logged) implements Storage {
    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      logged.addAndGet(batch.byteSize());
      return Storage.super.commit(batch, alone);
    }
  }

  private volatile Consumer<FileOperation> observer = _ -> {};
  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Store store =
      open(new FaultFileSystem(disk, operation -> observer.accept(operation)));
  private final AtomicLong logged = new AtomicLong();
  private final Tuning tuning =
      new Tuning(
          Map.of(
              Threshold.STAGED_BYTES,
              60_000,
              Threshold.RUN_BYTES,
              5000,
              Threshold.CONCURRENT_RUN_BYTES,
              1,
              Threshold.BULK_WRITES,
              1,
              Threshold.INDEX_SORT_BYTES,
              9000),
          Set.of());
  private final Database database = Database.through(new Counted(store, tuning, logged));
  private final Session session = database.session();

  private static Store open(FileSystem files) {
    StoreOptions options =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(8))
            .withSegment(ByteSize.ofKibibytes(256));
    return Varve.builder(Path.of("db")).fileSystem(files).options(options).open();
  }

  private static String rows(Object from, Object to, int step) {
    return "INSERT INTO t SELECT g, md5(g::text), mod(g, 50), repeat('x', 60) FROM generate_series(%s, %s, %d) g"
        .formatted(from, to, step);
  }

  private static void create(Session target, String engine) {
    run(
        target,
        "CREATE TABLE t (id INT PRIMARY KEY, u TEXT UNIQUE, n INT, s TEXT) WITH (engine = "
            + engine
            + ")");
    run(target, "CREATE INDEX ON t (n)");
    run(target, "CREATE TABLE h (n INT, s TEXT) WITH (engine = " + engine + ")");
  }

  @AfterEach
  void close() {
    try (store;
        database) {
      assertEquals(List.of(), database.verify().problems());
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  @Tag("slow")
  void loads_and_schema_changes_bypass_the_log(String engine) {
    create(session, engine);
    for (String sql :
        List.of(
            rows(3000, 1, -1),
            "INSERT INTO h SELECT id, s FROM t",
            "INSERT INTO h SELECT -n, s FROM h",
            "CREATE TABLE c AS TABLE t",
            "CREATE TABLE w WITH (engine = columnar) AS SELECT md5(u) a, md5(s || id) b, u FROM t",
            "ALTER TABLE h ADD PRIMARY KEY (n)",
            "ALTER TABLE t ALTER n TYPE text",
            "CREATE UNIQUE INDEX ON c (u)")) {
      logged.set(0);
      run(session, sql);
      assertTrue(logged.get() < 5000, sql + " logged " + logged);
    }
    assertEquals("6000", run(session, "SELECT count(*) FROM h"));
    assertEquals("77", run(session, "SELECT id FROM c WHERE u = md5('77')"));
    assertTrue(outcome(session, "CREATE UNIQUE INDEX ON c (n)").startsWith("!23505"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  @Tag("slow")
  void random_transactions_equal_those_without_a_sink(String engine) {
    Random random = new Random(Long.getLong("seed", 1) + engine.length());
    Tuning nodes = new Tuning(Map.of(Threshold.BULK_WRITES, Integer.MAX_VALUE), Set.of());
    try (Store memory = Varve.inMemory();
        Database reference = Database.through(new Counted(memory, nodes, new AtomicLong()))) {
      Session expected = reference.session();
      create(session, engine);
      create(expected, engine);
      Consumer<String> both =
          sql -> assertEquals(outcome(expected, sql), outcome(session, sql), sql);
      for (int round = Integer.getInteger("rounds", Samples.size(8, 300)); round > 0; round--) {
        List.of("BEGIN", "SAVEPOINT s0").forEach(both);
        for (int step = random.nextInt(14), savepoints = 1; step >= 0; step--) {
          int choice = random.nextInt(9);
          if (choice == 0) {
            savepoints = 1 + random.nextInt(savepoints);
            both.accept("ROLLBACK TO s" + (savepoints - 1));
          } else if (choice < 3) {
            both.accept("SAVEPOINT s" + savepoints++);
          } else {
            both.accept(
                STATEMENTS
                    .get(random.nextInt(STATEMENTS.size()))
                    .replace("#", "" + random.nextInt(30_000)));
          }
        }
        List.of(STATE, random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT", STATE).forEach(both);
        assertEquals(List.of(), database.verify().problems());
        both.accept(random.nextInt(3) == 0 ? "TRUNCATE t, h" : STATE);
      }
    }
  }

  /// On a B+Tree, the second load adopts its rows and stages the entries of the indexes.
  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  @Tag("slow")
  void a_power_cut_at_every_step_keeps_all_of_a_load_or_none(String engine) {
    record Cut(MemoryFileSystem image, int acknowledged) {}
    create(session, engine);
    List<String> states = new CopyOnWriteArrayList<>(List.of(run(session, STATE)));
    List<Cut> cuts = new ArrayList<>();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    observer =
        operation -> {
          if (operation.kind().changes()) {
            synchronized (cuts) {
              int acknowledged = states.size() - 1;
              cuts.add(
                  new Cut(
                      disk.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])),
                      acknowledged));
            }
          }
        };
    for (String load : List.of(rows(1, 220, 1), rows(221, 440, 1))) {
      run(session, load);
      synchronized (cuts) {
        states.add("");
      }
      states.set(states.size() - 1, run(session, STATE));
    }
    store.flush();
    observer = _ -> {};
    Set<Integer> seen = new HashSet<>();
    synchronized (cuts) {
      for (Cut cut : cuts) {
        try (Database recovered = Database.owning(open(cut.image))) {
          int state = states.indexOf(run(recovered.session(), STATE));
          assertTrue(
              state == cut.acknowledged || state == cut.acknowledged + 1, state + " in " + cut);
          assertEquals(List.of(), recovered.verify().problems());
          seen.add(state);
        }
      }
    }
    assertEquals(Set.of(0, 1, 2), seen);
  }

  @Test
  void keys_in_runs_are_locked_until_they_are_undone_and_hidden_from_older_snapshots() {
    create(session, "btree");
    Session other = database.session();
    Session reader = database.session();
    run(other, "SET lock_timeout = 1");
    List.of("BEGIN ISOLATION LEVEL REPEATABLE READ", STATE).forEach(sql -> run(reader, sql));
    List.of("BEGIN", rows(2, 2000, 2), "SAVEPOINT s", rows(2001, 3000, 1))
        .forEach(sql -> run(session, sql));
    for (String values : List.of("(10)", "(2001)", "(-1, md5('10'))")) {
      assertTrue(outcome(other, "INSERT INTO t VALUES " + values).startsWith("!55P03"), values);
    }
    run(session, "ROLLBACK TO s");
    run(other, "INSERT INTO t VALUES (11, md5('2001')), (2001, 'other')");
    run(session, "COMMIT");
    assertEquals("1002", run(other, "SELECT count(*) FROM t"));
    assertEquals("0 0,0 0", run(reader, STATE));
    assertTrue(outcome(other, "INSERT INTO t VALUES (2000)").startsWith("!23505"));
  }

  @Test
  void a_duplicate_of_a_key_in_a_run_names_its_line_and_leaves_nothing() throws IOException {
    create(session, "btree");
    String lines =
        IntStream.range(0, 3000)
            .mapToObj(i -> i + "," + i % 2500 + "\n")
            .collect(Collectors.joining());
    SqlException e =
        assertThrows(
            SqlException.class,
            () ->
                session.copyFrom(
                    "COPY t (id, u) FROM STDIN (FORMAT csv)",
                    new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8))));
    assertEquals("23505", e.code());
    assertTrue((e.getMessage() + e.context()).contains("line 2501"), e.getMessage());
    assertEquals("0 0,0 0", run(session, STATE));
    assertEquals(
        List.of(),
        disk.list(Path.of("db")).stream().filter(name -> name.contains(".sst")).toList());
  }

  @Test
  void an_open_result_reads_runs_after_they_were_adopted_and_deleted() {
    create(session, "btree");
    List.of("BEGIN", rows(1, 3000, 1)).forEach(sql -> run(session, sql));
    long sum = 0;
    try (SqlResult result = session.execute("SELECT id FROM t")) {
      Object[] row = result.next();
      List.of(rows(3001, 3500, 1), "COMMIT", "TRUNCATE t").forEach(sql -> run(session, sql));
      store.flush();
      run(session, rows(5001, 6000, 1));
      for (; row != null; row = result.next()) {
        sum += ((Number) row[0]).longValue();
      }
    }
    assertEquals(3000 * 3001 / 2, sum);
  }

  @Test
  void a_feed_that_opens_during_a_load_gets_every_row() {
    create(session, "'default'");
    List.of("BEGIN", rows(1, 1000, 1)).forEach(sql -> run(session, sql));
    long puts = 0;
    try (ChangeFeed feed =
        store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow().watch(KeyRange.all())) {
      run(session, "COMMIT");
      for (Commit commit = feed.poll(); commit != null; commit = feed.poll()) {
        puts += commit.changes().stream().filter(Change.Put.class::isInstance).count();
      }
    }
    assertEquals(3 * 1000, puts);
  }

  @Test
  void batches_leave_a_serial_alone_and_encode_every_kind_of_key_as_single_rows_do() {
    run(
        session,
        "CREATE TABLE k (id serial PRIMARY KEY, a bigint, c char(4), d date, UNIQUE (a, c))");
    run(session, "CREATE INDEX ON k (d, a DESC NULLS LAST)");
    run(session, "CREATE UNIQUE INDEX ON k (id DESC, a) NULLS NOT DISTINCT");
    run(
        session,
        "INSERT INTO k SELECT g * 7 % 1009, nullif(g % 3, 0) * -g, g % 9, DATE '2020-01-01' +"
            + " nullif(g % 5, 0) FROM generate_series(1, 1008) g");
    assertTrue(tuning.marks.wasHit(Shortcut.BATCHED_ROWS));
    assertEquals(List.of(), database.verify().problems());
    assertEquals("1", run(session, "SELECT nextval('k_id_seq')"));
    String withNull = "INSERT INTO k SELECT nullif(g, 2002) FROM generate_series(2001, 2002) g";
    assertTrue(outcome(session, withNull).startsWith("!23502"));
  }

  @Test
  void a_feed_of_other_keyspaces_leaves_loads_outside_the_log() {
    create(session, "btree");
    try (ChangeFeed _ = store.changes(FeedOptions.fromNow().withConsumer("audit"))) {
      logged.set(0);
      run(session, rows(1, 1000, 1));
    }
    assertTrue(logged.get() < 5000, logged::toString);
  }

  @Test
  @Tag("slow")
  void a_retained_log_gets_a_new_table_once_and_a_power_cut_leaves_all_of_it_or_no_key() {
    create(session, "'default'");
    store.backup(
        Path.of("backups"), BackupOptions.defaults().withEveryCommit(true), ProgressListener.NONE);
    run(session, "INSERT INTO h VALUES (1)");
    run(session, "BEGIN");
    run(session, "CREATE TABLE w AS SELECT g, repeat('x', 1000) s FROM generate_series(1, 501) g");
    run(session, "DELETE FROM w WHERE g = 7");
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    List<MemoryFileSystem> cuts = new CopyOnWriteArrayList<>();
    observer =
        operation -> {
          if (operation.kind().changes()) {
            cuts.add(disk.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])));
          }
        };
    run(session, "COMMIT");
    store.flush();
    observer = _ -> {};
    assertTrue(logged.get() > 500_000 && logged.get() < 600_000, logged::toString);
    Set<String> states = new HashSet<>();
    for (MemoryFileSystem image : cuts) {
      try (Database recovered = Database.owning(open(image))) {
        states.add(
            outcome(recovered.session(), "SELECT count(s) FROM w").substring(0, 3)
                + " "
                + recovered
                    .store()
                    .findLayerKeyspace(Storage.LAYER, "btree")
                    .orElseThrow()
                    .count());
      }
    }
    assertEquals(Set.of("!42 1", "500 501"), states);
  }

  @Test
  void a_run_that_another_thread_fails_to_write_is_written_again() {
    create(session, "btree");
    run(session, rows(1, 500, 1));
    AtomicLong failures = new AtomicLong();
    observer =
        operation -> {
          if (Thread.currentThread().getName().equals("varve-sql-runs")
              && operation.kind() == FileOperation.Kind.WRITE
              && failures.incrementAndGet() > 0) {
            throw new SqlException(SqlState.DISK_FULL, "injected");
          }
        };
    run(session, "BEGIN");
    for (int i = 1; i <= 8; i++) {
      run(session, "INSERT INTO h SELECT g, repeat('x', 60) FROM generate_series(1, 100) g");
      assertEquals("" + 100 * i, run(session, "SELECT count(s) FROM h"));
    }
    run(session, "COMMIT");
    assertTrue(failures.get() > 0);
    assertEquals("800", run(session, "SELECT count(s) FROM h"));
  }

  @Test
  void runs_that_a_concurrent_load_has_interleaved_are_staged() {
    run(session, "CREATE TABLE w (id INT PRIMARY KEY, s TEXT)");
    String load = "INSERT INTO w SELECT g, repeat('x', 1000) FROM generate_series(%d, 2000, 2) g";
    List.of("BEGIN", load.formatted(1)).forEach(sql -> run(session, sql));
    run(database.session(), load.formatted(2));
    assertTrue(logged.get() < 50_000);
    run(session, "COMMIT");
    assertTrue(logged.get() > 1_000_000);
    assertEquals("2000,2001000", run(session, "SELECT count(*), sum(id) FROM w"));
  }

  @Test
  void rising_keys_below_the_greatest_find_a_duplicate_at_any_position() {
    session.execute("CREATE TABLE gaps (id int PRIMARY KEY)").close();
    session.execute("INSERT INTO gaps VALUES (1000), (9000)").close();
    String insert = "INSERT INTO gaps SELECT g FROM generate_series(%d, %<d + 299) g";
    for (int first : new int[] {701, 850, 1000, 8900}) {
      assertEquals(
          "23505",
          assertThrows(SqlException.class, () -> session.execute(insert.formatted(first))).code());
    }
    for (int first : new int[] {700, 1001}) {
      try (SqlResult result = session.execute(insert.formatted(first))) {
        assertEquals(300, result.updateCount());
      }
    }
  }
}
