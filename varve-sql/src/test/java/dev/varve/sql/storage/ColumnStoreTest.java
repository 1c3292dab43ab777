package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.column.SegmentHeader;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the column store with a row table. The memory budget is small, so that a few thousand
/// rows make several segments.
class ColumnStoreTest {
  private static final String COLUMNS =
      "(id INT NOT NULL, ts TIMESTAMP NOT NULL, gone INT, k SMALLINT, v DOUBLE, s VARCHAR(40000),"
          + " m NUMERIC(9, 2), u NUMERIC)";

  /// `$` is the first id, `%` the number of rows and `^` the seconds of row `g`.
  private static final String INSERT =
      "INSERT INTO # (id, ts, k, v, s, m, u) SELECT g, timestamp_secs(^), nullif(mod(g, 9), 0),"
          + " CASE mod(g, 400) WHEN 7 THEN 'NaN'::double WHEN 8 THEN NULL ELSE g / 10.0::double"
          + " END, CASE WHEN mod(g, 997) = 0 THEN repeat(g || 'x', 5000) ELSE nullif(repeat('é',"
          + " mod(g, 20)), '') END, mod(g, 1000) / 4.0, mod(g, 7) FROM generate_series($, $ + % -"
          + " 1) g";

  private static final List<String> CHANGES =
      List.of(
          "UPDATE # SET v = -v, s = s || 'x' WHERE mod(id, 211) = mod(@, 211)",
          "UPDATE # SET k = 20 WHERE mod(id, 5) = mod(@, 5)",
          "UPDATE # SET m = m + 1 WHERE id BETWEEN @ AND @ + 3000",
          "UPDATE # SET ts = timestamp_secs(@), id = -id WHERE mod(id, 307) = mod(@, 307)",
          "DELETE FROM # WHERE mod(id, 101) = mod(@, 101)",
          "DELETE FROM # WHERE id BETWEEN @ AND @ + 2500",
          "INSERT INTO # (id, ts, k) SELECT id + 10000000, ts, id FROM # WHERE id > 30000",
          "ALTER TABLE # DROP gone, ADD gone TEXT DEFAULT '@'");
  private static final List<String> QUERIES =
      List.of(
          "SELECT count(*), sum(hashtext(t::text)) FROM # t",
          "SELECT k, count(s), max(length(s)), sum(m), sum(u), min(gone::text) FROM # GROUP BY k"
              + " ORDER BY k",
          "SELECT count(*), sum(id), max(md5(s)) FROM # WHERE v >= @ / 10 AND k < 5.5 AND m > 9",
          "SELECT id, md5(s), v FROM # WHERE s LIKE 'éé%' ORDER BY id DESC LIMIT 5",
          "SELECT ts FROM # WHERE ts < timestamp_secs(@) ORDER BY ts DESC LIMIT 300",
          "SELECT id, k, md5(s) FROM # WHERE id IN (@, @ + 1, 997, -@) ORDER BY id");

  private static final class Watched implements Storage {
    final Store store;
    volatile Runnable beforeCommit = () -> {};
    volatile Runnable afterCommit = () -> {};
    volatile boolean local = true;

    /// Whether the next batch that stores a header fails.
    volatile boolean fails;

    /// Whether the failed batch takes effect before the one after it.
    volatile boolean late;

    private WriteBatch delayed;

    Watched(FileSystem files, int mebibytes) {
      store =
          Varve.builder(Path.of("db"))
              .fileSystem(files)
              .options(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(mebibytes)))
              .open();
    }

    @Override
    public Store store() {
      return store;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      beforeCommit.run();
      if (delayed != null) {
        store.write(delayed);
        delayed = null;
      } else if (fails && batch.changes().stream().anyMatch(Watched::isHeader)) {
        fails = false;
        delayed = late ? batch : null;
        throw new SqlException(SqlState.STATEMENT_COMPLETION_UNKNOWN, "injected");
      }
      CompletableFuture<Void> durable = Storage.super.commit(batch, alone);
      afterCommit.run();
      return durable;
    }

    private static boolean isHeader(Change change) {
      return change instanceof Change.Put put
          && put.keyspace().endsWith("btree")
          && put.key()[1] == SeriesKey.SEGMENT;
    }

    @Override
    public boolean isLocal() {
      return local;
    }

    /// Counts the entries of the first table that have a marker.
    long count(int marker) {
      Keyspace rows = store.findLayerKeyspace(LAYER, "btree").orElseThrow();
      return rows.count(KeyRange.prefix(new byte[] {1, (byte) marker}));
    }

    long uploads() {
      return keyspace("catalog").count(KeyRange.prefix(new byte[] {'u'}));
    }
  }

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Watched watched = new Watched(disk, 12);
  private final Database database = Database.through(watched);
  private final Session session = ToolSession.open(database);
  private int nextId = 1;

  @AfterEach
  void close() {
    try (Store _ = watched.store;
        database) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private String insert(int rows, String seconds) {
    nextId += rows;
    return INSERT.replace("^", seconds).replace("$", "" + (nextId - rows)).replace("%", "" + rows);
  }

  private void load(Session into, int rows) {
    run(into, insert(rows, "g").replace("#", "t"));
  }

  private static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(40);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end);
      LockSupport.parkNanos(1_000_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"WITH (engine = columnar)", "TIMESERIES(ts)"})
  @Tag("slow")
  void random_transactions_equal_those_on_a_row_table(String layout) {
    Random random = new Random(Long.getLong("seed", 1) + layout.length());
    run(session, "CREATE TABLE t " + COLUMNS + " " + layout);
    run(session, "SET min_parallel_table_scan_size = 0");
    try (Database reference = Database.inMemory();
        Session expected = reference.session()) {
      run(expected, "CREATE TABLE t " + COLUMNS);
      Model model = new Model(random, expected);
      for (int round = Samples.size(3, 60); round > 0; round--) {
        model.transaction();
        QUERIES.forEach(model::both);
        if (round % 10 == 2) {
          model.both("CREATE UNIQUE INDEX by_id ON t (id)");
        } else if (round % 10 == 7) {
          model.both("DROP INDEX IF EXISTS by_id");
          model.both("DELETE FROM t WHERE mod(id, 50) <> 0 OR id > 10000000");
          assertEquals(List.of(), database.verify().problems());
          nextId = nextId > 25_000 && model.both("TRUNCATE t").isEmpty() ? 1 : nextId;
        }
      }
    }
  }

  private final class Model {
    private final Random random;
    private final Session expected;

    Model(Random random, Session expected) {
      this.random = random;
      this.expected = expected;
    }

    String both(String template) {
      String sql = template.replace("#", "t").replace("@", "(" + random.nextInt(nextId) + ")");
      String result = outcome(expected, sql);
      String actual = outcome(session, sql);
      assertEquals(
          result.replaceAll("(?s)^(!..).*", "$1"),
          actual.replaceAll("(?s)^(!..).*", "$1"),
          sql + " " + actual);
      return result;
    }

    void transaction() {
      both("BEGIN");
      both("SAVEPOINT s0");
      for (int step = 0, savepoints = 1; step < 8; step++) {
        switch (step == 0 ? 2 : random.nextInt(9)) {
          case 0 -> both("SAVEPOINT s" + savepoints++);
          case 1 -> {
            savepoints = 1 + random.nextInt(savepoints);
            both("ROLLBACK TO s" + (savepoints - 1));
          }
          case 2 -> both(insert(random.nextInt(1, 8000), "g"));
          case 3 -> both(insert(random.nextInt(1, 600), "g - mod(g * 7919, 100) * mod(g, 2)"));
          case 4 -> both(insert(random.nextInt(1, 40), "@"));
          case 5 -> both(QUERIES.get(random.nextInt(QUERIES.size())));
          default -> both(CHANGES.get(random.nextInt(CHANGES.size())));
        }
      }
      both(random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
    }
  }

  private void create() {
    run(session, "CREATE TABLE t " + COLUMNS + " WITH (engine = columnar)");
  }

  @Test
  @Tag("slow")
  void a_load_writes_segments_and_a_power_cut_keeps_all_of_it_or_nothing() {
    create();
    load(session, 300);
    List<MemoryFileSystem> images = new CopyOnWriteArrayList<>();
    Random random = new Random(3);
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    String state = QUERIES.getFirst().replace("#", "t");
    String before = run(session, state);
    watched.afterCommit =
        () -> {
          watched.store.sync();
          images.add(
              disk.crash(new CrashImage(random.nextLong(), modes[images.size() % modes.length])));
        };
    run(session, "BEGIN");
    load(session, 14_000);
    run(session, "CREATE TABLE other WITH (engine = columnar) AS SELECT id, v * v w FROM t");
    run(session, "COMMIT");
    watched.afterCommit = () -> {};
    assertEquals(0, watched.count(SeriesKey.ROW));
    assertTrue(watched.store.findLayerKeyspace(Storage.LAYER, "staging").isEmpty());
    List<String> states = new ArrayList<>();
    for (MemoryFileSystem image : images) {
      Watched again = new Watched(image, 12);
      try (Store _ = again.store;
          Database recovered = Database.through(again)) {
        states.add(run(recovered.session(), state));
        assertEquals(0, again.uploads());
        assertEquals(List.of(), recovered.verify().problems());
      }
    }
    assertEquals(List.of(before, run(session, state)), states.stream().distinct().toList());
    assertTrue(states.lastIndexOf(before) > 1);
  }

  @Test
  void a_result_outlives_the_rollback_that_deletes_its_segments() {
    create();
    run(session, "BEGIN");
    load(session, 14_000);
    try (SqlResult result = session.execute("SELECT id, v FROM t")) {
      session.rollback();
      assertEquals(0, watched.count(SeriesKey.PART) + watched.uploads());
      assertTrue(outcomeOf(result).matches("14000|!.*"));
    }
  }

  private static String outcomeOf(SqlResult result) {
    try {
      return "" + result.toList().size();
    } catch (SqlException e) {
      assertTrue(!e.state().code().startsWith("XX"), e::toString);
      return "!" + e.state().code();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_failed_replicated_commit_keeps_its_uploads_only_if_it_takes_effect(boolean late) {
    watched.local = false;
    create();
    run(session, "BEGIN");
    load(session, 14_000);
    watched.fails = true;
    watched.late = late;
    assertTrue(outcome(session, "COMMIT").startsWith("!"));
    assertEquals(0, watched.uploads());
    assertEquals(late, watched.count(SeriesKey.PART) > 0);
    watched.store.sync();
    Watched again = new Watched(disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)), 12);
    try (Store _ = again.store;
        Database next = Database.through(again)) {
      assertEquals(late ? "14000" : "0", run(next.session(), "SELECT count(ts) FROM t"));
      assertEquals(List.of(), next.verify().problems());
    }
    run(session, "DROP TABLE t");
  }

  @Test
  void a_failed_upload_fails_only_its_statement() {
    create();
    run(session, "BEGIN");
    load(session, 300);
    watched.beforeCommit =
        () -> {
          throw new DiskFullException("full", new IOException("injected"));
        };
    assertTrue(outcome(session, insert(20_000, "g").replace("#", "t")).startsWith("!53100"));
    watched.beforeCommit = () -> {};
    load(session, 9000);
    run(session, "COMMIT");
    assertEquals(
        "9300", run(session, "SELECT count(v) + count(*) FILTER (WHERE v IS NULL) FROM t"));
    assertEquals(0, watched.uploads());
  }

  @ParameterizedTest
  @ValueSource(strings = {"WITH (engine = columnar)", "TIMESERIES(ts)"})
  @Tag("slow")
  void concurrent_loads_and_small_commits_lose_nothing(String layout) {
    run(session, "CREATE TABLE t " + COLUMNS + " " + layout);
    try (Session second = database.session();
        Session small = database.session()) {
      run(session, "BEGIN");
      run(second, "BEGIN");
      for (int i = 0; i < 3; i++) {
        load(session, 2500);
        load(small, 200);
        load(second, 2500);
        load(small, 200);
      }
      run(second, "COMMIT");
      run(session, "COMMIT");
    }
    long rows = nextId - 1L;
    assertEquals(
        rows + "," + rows * (rows + 1) / 2, run(session, "SELECT count(*), sum(id) FROM t"));
  }

  @Test
  @Tag("slow")
  void small_segments_and_changes_are_merged_without_moving_large_values() {
    create();
    for (int i = 0; i < 80; i++) {
      load(session, 130);
    }
    await(() -> watched.count(SeriesKey.SEGMENT) < 20);
    String state = QUERIES.getFirst().replace("#", "t");
    String before = run(session, state);
    run(session, "UPDATE t SET k = k WHERE mod(id, 6) = 0");
    await(() -> watched.count(SeriesKey.ROW) < 256);
    assertEquals(before, run(session, state));
  }

  @Test
  void a_commit_rewrites_the_segments_of_which_it_changes_a_tenth() {
    run(session, "CREATE TABLE t WITH (engine = columnar) AS SELECT generate_series(1, 20000) id");
    List<Long> loose = new CopyOnWriteArrayList<>();
    watched.afterCommit = () -> loose.add(watched.count(SeriesKey.ROW));
    run(session, "DELETE FROM t WHERE mod(id, 10) = 0");
    assertEquals(Set.of(0L), Set.copyOf(loose));
    assertEquals("18000,180000000", run(session, "SELECT count(*), sum(id) FROM t"));
  }

  @Test
  void a_nan_does_not_hide_a_number_that_is_too_large() {
    run(session, "CREATE TABLE wide (m NUMERIC(12, 2))");
    run(session, "INSERT INTO wide SELECT mod(g, 9) FROM generate_series(1, 4000) g");
    run(session, "INSERT INTO wide VALUES ('NaN'), (1000000)");
    run(session, "CREATE TABLE t (m NUMERIC(5, 2)) WITH (engine = columnar)");
    assertTrue(outcome(session, "INSERT INTO t SELECT m FROM wide").startsWith("!22003"));
  }

  @Test
  void rows_at_minus_infinity_are_found_in_their_segment() {
    run(session, "CREATE TABLE t (ts TIMESTAMP NOT NULL, id INT UNIQUE) TIMESERIES(ts)");
    run(session, "INSERT INTO t SELECT '-infinity', g FROM generate_series(1, 600) g");
    run(session, "DELETE FROM t WHERE id = 500");
    assertEquals("-infinity", run(session, "SELECT ts::text FROM t WHERE id = 400"));
    assertEquals("599", run(session, "SELECT count(*) FROM t WHERE ts = '-infinity'"));
  }

  @Test
  void a_batch_that_repeats_a_long_value_keeps_to_the_size_of_a_segment() {
    run(session, "CREATE TABLE t (s TEXT) WITH (engine = columnar)");
    run(session, "BEGIN");
    run(
        session,
        "INSERT INTO t SELECT CASE WHEN g > 3850 THEN repeat('x', 40000) END"
            + " FROM generate_series(1, 4000) g");
    assertTrue(watched.uploads() >= 3);
    run(session, "COMMIT");
    assertEquals("6000000", run(session, "SELECT sum(length(s)) FROM t"));
  }

  @Test
  void a_load_that_lost_its_place_commits_after_its_table_is_truncated() {
    run(session, "CREATE TABLE t " + COLUMNS + " TIMESERIES(ts)");
    run(session, "BEGIN");
    load(session, 14_000);
    try (Session second = database.session()) {
      run(second, insert(600, "1000").replace("#", "t"));
    }
    run(session, "TRUNCATE t");
    run(session, "COMMIT");
    assertEquals("0", run(session, "SELECT count(*) FROM t"));
    assertEquals(0, watched.uploads());
  }

  @Test
  void a_query_reads_only_its_columns_and_segments() {
    create();
    load(session, 14_000);
    Keyspace rows = watched.keyspace("btree");
    int s = SegmentHeader.FIRST_SLOT + 5;
    int firstLarge = SegmentHeader.FIRST_SLOT + 8;
    List<Entry> removed =
        rows.entries(KeyRange.prefix(new byte[] {1, SeriesKey.PART}), 1000).stream()
            .filter(entry -> entry.key()[13] == s || entry.key()[13] >= firstLarge)
            .toList();
    removed.forEach(entry -> rows.delete(entry.key()));
    assertEquals("14000,8", run(session, "SELECT max(id), max(k) FROM t"));
    assertEquals("0", run(session, "SELECT count(*) FROM t WHERE id > 14001 AND s <> ''"));
    assertTrue(outcome(session, "SELECT max(s) FROM t").startsWith("!XX001"));
    removed.forEach(entry -> rows.put(entry.key(), entry.value()));
  }
}
