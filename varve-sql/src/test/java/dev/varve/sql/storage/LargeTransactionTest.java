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
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncedTable;
import dev.varve.sql.storage.row.Keys;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs transactions that spill in a small memory budget, and compares them with a database that
/// holds them in memory.
class LargeTransactionTest {
  private static final String SCHEMA =
      """
      CREATE TABLE p (id INT PRIMARY KEY, u INT UNIQUE, n INT, s TEXT);
      CREATE INDEX ON p (n);
      CREATE TABLE c (id SERIAL PRIMARY KEY, p INT REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE)
        WITH (engine = lsm);
      CREATE TABLE s (ts TIMESTAMP, n INT, s TEXT) TIMESERIES(ts);
      CREATE TABLE log (n INT PRIMARY KEY, total BIGINT);
      INSERT INTO log VALUES (0, 0);
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN UPDATE log SET total = total + OLD.n + length(OLD.s); RETURN NULL; END';
      CREATE TRIGGER noted AFTER DELETE ON p FOR EACH ROW EXECUTE FUNCTION note();
      INSERT INTO p SELECT g, g * 7919 % 10007, g % 50, repeat('x', 200) FROM generate_series(1, 2000) g;
      INSERT INTO c (p) SELECT id FROM p WHERE id % 2 = 0;
      INSERT INTO s SELECT timestamp_secs(g), g % 9, repeat('y', 300) FROM generate_series(1, 2000) g\
      """;
  private static final List<String> STATEMENTS =
      List.of(
          "UPDATE p SET n = (n * 31 + #) % 1000",
          "UPDATE p SET s = repeat('z', 150 + #) WHERE id % 20 <> #",
          "UPDATE p SET id = id + 1",
          "UPDATE p SET u = 20000 - u",
          "UPDATE p SET n = n + 1, u = 1 / (id - (SELECT max(id) FROM p))  + u + 1",
          "UPDATE p SET n = # WHERE id % 500 = #",
          "DELETE FROM p WHERE id % 4 = # % 4",
          "INSERT INTO p SELECT g, NULL, #, repeat('w', 200) FROM generate_series(1, 2200) g"
              + " ON CONFLICT (id) DO UPDATE SET n = p.n + 1",
          "INSERT INTO p SELECT -g, 50000 + g % 1999, #, repeat('v', 200) FROM generate_series(1,"
              + " 2000) g",
          "INSERT INTO s SELECT timestamp_secs(g * 3 + #), #, repeat('y', 300) FROM"
              + " generate_series(1, 900) g",
          "UPDATE s SET n = n + 1, ts = date_add(ts, #) WHERE n % 3 <> # % 3",
          "DELETE FROM s WHERE n % 4 = # % 4",
          "ALTER TABLE p ALTER n TYPE bigint USING n + #",
          "SELECT count(*) FROM (SELECT id FROM p FOR UPDATE) locked",
          "SELECT id, n FROM p ORDER BY id DESC LIMIT 3 OFFSET 700",
          "SELECT count(*), sum(id) FROM p WHERE n BETWEEN # AND 40");
  private static final String STATE =
      """
      SELECT (SELECT sum(hashtext(p::text)) FROM p), (SELECT count(*) FROM p),
        (SELECT count(*) || ' ' || coalesce(sum(p), 0) FROM c), (SELECT total FROM log),
        (SELECT sum(hashtext(ts || ' ' || n)) FROM s)\
      """;

  /// A store that counts staging, and can stop the steps after a decision.
  private static final class Watched implements Storage {
    final Store store;
    final AtomicInteger staged = new AtomicInteger();
    final AtomicInteger steps = new AtomicInteger(Integer.MAX_VALUE);
    volatile int stagingFailsAt = -1;
    volatile Thread onlyApplier;
    volatile int batchKeysMax = Integer.MAX_VALUE;
    volatile Runnable afterCommit = () -> {};

    Watched(FileSystem files) {
      store =
          Varve.builder(Path.of("db"))
              .fileSystem(files)
              .options(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(3)))
              .open();
    }

    @Override
    public Store store() {
      return store;
    }

    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      List<String> names = batch.keyspaces().stream().map(Keyspace::name).toList();
      boolean stages = names.stream().anyMatch(name -> name.endsWith(":staging"));
      boolean applies =
          StackWalker.getInstance()
              .walk(frames ->
                  frames.anyMatch(
                      frame -> frame.getClassName().equals(StagedCommit.class.getName())));
      if (applies && onlyApplier != null && onlyApplier != Thread.currentThread()) {
        throw new DiskFullException("full", new IOException("injected"));
      }
      if (batch.size() > batchKeysMax && !(stages && names.size() == 1)) {
        throw new LimitException("too many leaves");
      }
      if ((applies && steps.getAndUpdate(left -> Math.max(0, left - 1)) == 0)
          || (stages && names.size() == 1 && staged.incrementAndGet() == stagingFailsAt)) {
        throw new DiskFullException("full", new IOException("injected"));
      }
      CompletableFuture<Void> durable = Storage.super.commit(batch, alone);
      afterCommit.run();
      return durable;
    }

    long stagedEntries() {
      return store.findLayerKeyspace(LAYER, "staging").orElseThrow().count();
    }
  }

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Watched watched = new Watched(disk);
  private final Database database = Database.through(watched);
  private final Session session = ToolSession.open(database);
  private final Database reference = Database.inMemory();
  private final Session expected = ToolSession.open(reference);

  @org.junit.jupiter.api.BeforeEach
  void fill() {
    for (String sql : SCHEMA.split(";\n", -1)) {
      assertEquals("", both(sql));
    }
  }

  @org.junit.jupiter.api.AfterEach
  void close() {
    try (reference;
        Store _ = watched.store;
        database) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private String both(String sql) {
    String result = outcome(expected, sql);
    String actual = outcome(session, sql);
    // Either of two violations may be found first.
    assertEquals(
        result.replaceAll("(?s)^(!.....).*", "$1"),
        actual.replaceAll("(?s)^(!.....).*", "$1"),
        sql + " " + actual);
    return result;
  }

  private void randomStatement(Random random) {
    both(STATEMENTS.get(random.nextInt(STATEMENTS.size())).replace("#", "" + random.nextInt(20)));
  }

  @Test
  @Tag("slow")
  void random_transactions_equal_those_in_memory() {
    Random random = new Random(Long.getLong("seed", 1));
    for (int round = Samples.size(4, 150); round > 0; round--) {
      both("BEGIN");
      both("SAVEPOINT s0");
      int savepoints = 1;
      for (int step = 0; step < 10; step++) {
        switch (random.nextInt(8)) {
          case 0 -> both("SAVEPOINT s" + savepoints++);
          case 1 -> {
            savepoints = 1 + random.nextInt(savepoints);
            both("ROLLBACK TO s" + (savepoints - 1));
            both(STATE);
          }
          default -> randomStatement(random);
        }
      }
      both(random.nextInt(4) == 0 ? "ROLLBACK" : "COMMIT");
      both(STATE);
      assertEquals(0, watched.stagedEntries());
    }
    assertTrue(watched.staged.get() > 20);
  }

  @Test
  @Tag("slow")
  void a_commit_is_whole_and_can_be_overwritten_before_it_is_applied() {
    Random random = new Random(Long.getLong("seed", 2));
    watched.steps.set(1);
    both("BEGIN");
    both("UPDATE p SET n = n + 1, u = -u");
    both("UPDATE s SET n = n + 1");
    both("DELETE FROM p WHERE id % 5 = 0");
    both("COMMIT");
    assertTrue(watched.stagedEntries() > 2000);
    for (int i = 0; i < 40; i++) {
      int id = 1 + random.nextInt(2000);
      both("UPDATE p SET n = n + 7, u = u - 20000 WHERE id = " + id);
      both("INSERT INTO p VALUES (" + (id / 5 * 5) + ", " + -(id * 7919 % 10007) + ")");
      both("DELETE FROM p WHERE id = " + (id + 1));
      both("INSERT INTO c (p) VALUES (" + (id + 2) + ")");
      both("DELETE FROM s WHERE ts = timestamp_secs(" + id + ")");
    }
    both(STATE);
    assertEquals(List.of(), database.verify().problems());
    both("TRUNCATE s");
    watched.steps.set(Integer.MAX_VALUE);
    both("UPDATE p SET n = n * 2, u = -u");
    both(STATE);
    assertEquals(0, watched.stagedEntries());
  }

  @Test
  void a_load_finds_a_staged_key_above_all_stored_ones() {
    commitWithoutSteps("INSERT INTO log VALUES (9000)");
    assertTrue(both("INSERT INTO log SELECT generate_series(6000, 9100)").startsWith("!23505"));
  }

  @Test
  @Tag("slow")
  void a_staged_commit_applies_an_earlier_one_itself() {
    commitWithoutSteps("DELETE FROM p WHERE id = 1");
    watched.onlyApplier = Thread.currentThread();
    applySteps();
    both(STATE);
    assertEquals(0, watched.stagedEntries());
  }

  @Test
  void a_transaction_stays_in_memory_up_to_a_third_of_the_budget() {
    int before = watched.staged.get();
    both("UPDATE p SET s = repeat('q', 4000) WHERE id <= 90");
    assertEquals(before, watched.staged.get());
    both("UPDATE p SET s = repeat('r', 4000) WHERE id <= 180");
    assertTrue(watched.staged.get() > before);
  }

  /// Commits a statement in a staged transaction, and keeps its writes from being applied.
  private void commitWithoutSteps(String sql) {
    watched.steps.set(0);
    both("BEGIN");
    assertEquals("", both(sql));
    both("UPDATE p SET s = repeat('q', 600)");
    both("COMMIT");
    assertTrue(watched.stagedEntries() > 2000);
  }

  private void applySteps() {
    watched.steps.set(Integer.MAX_VALUE);
    both("UPDATE p SET s = repeat('r', 600)");
  }

  @Test
  @Tag("slow")
  void rows_that_a_staged_commit_deletes_do_not_count_toward_max_size() {
    both("CREATE TABLE capped (ts TIMESTAMP, b BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')");
    Random random = new Random(4);
    for (int i = 1; i <= 12; i++) {
      if (i == 10) {
        commitWithoutSteps("DELETE FROM capped WHERE ts > timestamp_secs(4)");
      }
      byte[] noise = new byte[100_000];
      random.nextBytes(noise);
      String hex = HexFormat.of().formatHex(noise);
      assertEquals(
          "",
          both(
              "INSERT INTO capped VALUES (timestamp_secs("
                  + i
                  + "), decode('"
                  + hex
                  + "', 'hex'))"));
    }
    assertEquals("7", both("SELECT count(*) FROM capped"));
  }

  @Test
  void staged_rows_get_the_sync_ids_of_stored_ones() {
    both("CREATE TABLE t (id SERIAL PRIMARY KEY, n INT)");
    commitWithoutSteps("INSERT INTO t (n) VALUES (1), (2), (3)");
    List<Long> ids = syncIds(reference);
    assertEquals(3, ids.size());
    assertEquals(ids, syncIds(database));
  }

  private static List<Long> syncIds(Database database) {
    List<Long> ids = new ArrayList<>();
    try (Outbox outbox = database.outbox("t", "")) {
      for (boolean more = true; more; outbox.delivered()) {
        Outbox.Batch batch = outbox.next(Outbox.Scope.ALL, 1 << 20);
        batch.changes().forEach(change -> ids.add(change.syncId()));
        more = batch.more();
      }
    }
    return ids;
  }

  @Test
  void staged_marks_go_with_their_outbox() {
    List<Integer> ids = new ArrayList<>();
    for (String name : List.of("stopped", "dropped", "emptied")) {
      both("CREATE TABLE " + name + " (id INT PRIMARY KEY)");
      try (Outbox outbox = database.outbox(name, "")) {
        ids.add(outbox.table().id());
      }
    }
    commitWithoutSteps(
        """
        DO 'BEGIN
          INSERT INTO stopped VALUES (1);
          INSERT INTO dropped VALUES (1);
          INSERT INTO emptied VALUES (1);
          DROP TABLE emptied;
        END'\
        """);
    database.stopOutbox("stopped");
    both("DROP TABLE dropped");
    applySteps();
    Keyspace stored = watched.store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
    for (int id : ids) {
      assertEquals(0, stored.count(Keys.all(SyncedTable.space(id))));
    }
  }

  @Test
  @Tag("slow")
  void the_triggers_of_a_bulk_load_wait_on_disk() {
    run(session, "CREATE TABLE t (n INT, s TEXT)");
    run(
        session,
        "CREATE FUNCTION add() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE log SET total ="
            + " total + NEW.n; RETURN NULL; END'");
    run(session, "CREATE TRIGGER added AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION add()");
    run(session, "BEGIN");
    session.suspendChecks(true);
    for (int i = 0; i < 400; i++) {
      run(session, "INSERT INTO t VALUES (" + i + ", repeat('x', 10000))");
    }
    assertEquals("0", run(session, "SELECT total FROM log"));
    session.suspendChecks(false);
    run(session, "COMMIT");
    assertEquals("79800", run(session, "SELECT total FROM log"));
  }

  @Test
  @Tag("slow")
  void a_power_cut_after_any_batch_keeps_all_or_nothing() {
    List<CompletableFuture<String>> recoveries = new ArrayList<>();
    Random random = new Random(3);
    List<CrashImage.Mode> modes = List.of(CrashImage.Mode.values());
    String before = both(STATE);
    watched.afterCommit =
        () -> {
          watched.store.sync();
          if (random.nextInt(Samples.size(5, 1)) == 0) {
            MemoryFileSystem image =
                disk.crash(
                    new CrashImage(random.nextLong(), modes.get(random.nextInt(modes.size()))));
            // The images do not fit in the heap together. The future keeps a failed assertion away
            // from the commit's error handling.
            recoveries.add(CompletableFuture.supplyAsync(() -> recover(image), Runnable::run));
          }
        };
    both("BEGIN");
    both("UPDATE p SET n = n + 1");
    both("SAVEPOINT a");
    both("UPDATE p SET n = -1, s = s || '!'");
    both("ROLLBACK TO a");
    both("UPDATE s SET n = n + 1");
    both("COMMIT");
    watched.afterCommit = () -> {};
    String after = both(STATE);
    List<String> states = recoveries.stream().map(CompletableFuture::join).toList();
    assertEquals(List.of(before, after), states.stream().distinct().toList());
    assertEquals(states.indexOf(after) - 1, states.lastIndexOf(before));
  }

  /// Returns the state of a disk after a power cut, which a reader and a writer must agree on.
  private static String recover(MemoryFileSystem image) {
    String state;
    try (Database reader =
        Database.owning(Varve.builder(Path.of("db")).fileSystem(image).readOnly().open())) {
      state = run(reader.session(), STATE);
    }
    Watched again = new Watched(image);
    try (Store _ = again.store;
        Database recovered = Database.through(again)) {
      while (again.stagedEntries() > 0) {
        Thread.onSpinWait();
      }
      assertEquals(state, run(recovered.session(), STATE));
      assertEquals(List.of(), recovered.verify().problems());
    }
    return state;
  }

  @Test
  @Tag("slow")
  void a_backup_after_any_batch_holds_all_or_nothing() throws IOException {
    Path backups = Path.of("backups");
    List<RestorePoint> points = new ArrayList<>();
    String before = both(STATE);
    int[] batches = {0};
    int unlimited = watched.steps.get();
    // The first step of applying is always covered.
    watched.afterCommit =
        () -> {
          if (batches[0]++ % Samples.size(25, 1) == 0 || watched.steps.get() == unlimited - 1) {
            points.add(new RestorePoint.Backup(watched.store.backup(backups).backup().number()));
          }
        };
    both("BEGIN");
    both("UPDATE p SET n = n + 1, s = repeat('q', 600)");
    both("UPDATE s SET n = n + 1");
    both("COMMIT");
    watched.afterCommit = () -> {};
    String after = both(STATE);
    List<String> states = new ArrayList<>();
    boolean unfinished = false;
    for (RestorePoint point : points) {
      Path copy = Path.of("restored" + states.size());
      Varve.backups(disk, backups).restore(point, copy, ProgressListener.NONE);
      try (Store store = Varve.builder(copy).fileSystem(disk).open()) {
        boolean staged =
            store.findLayerKeyspace(Storage.LAYER, "staging").orElseThrow().count() > 0;
        try (Database restored = Database.through(() -> store)) {
          states.add(run(restored.session(), STATE));
          assertEquals(List.of(), restored.verify().problems());
        }
        unfinished |= staged && states.getLast().equals(after);
      }
      for (String name : disk.list(copy)) {
        disk.delete(copy.resolve(name));
      }
      disk.syncDirectory(copy); // Until then, the files stay in memory for a simulated crash.
    }
    assertEquals(List.of(before, after), states.stream().distinct().toList());
    assertEquals(states.indexOf(after) - 1, states.lastIndexOf(before));
    assertTrue(unfinished, "no backup was taken between the decision and the last step");
  }

  @Test
  @Tag("slow")
  void a_cancellation_undoes_a_statement_until_its_commit_is_decided() {
    String update = "UPDATE p SET n = n + 1, s = repeat('q', 600)";
    watched.afterCommit = session::cancel;
    assertTrue(outcome(session, update).startsWith("!57014"));
    watched.afterCommit = () -> {};
    both(STATE);
    assertEquals(0, watched.stagedEntries());
    int steps = watched.steps.get();
    watched.afterCommit =
        () -> {
          if (watched.steps.get() == steps - 1) {
            session.cancel();
          }
        };
    assertEquals("", both(update));
    watched.afterCommit = () -> {};
    while (watched.stagedEntries() > 0) {
      Thread.onSpinWait();
    }
    both(STATE);
  }

  @Test
  void staged_locks_block_only_their_rows() {
    Session other = database.session();
    run(other, "SET lock_timeout = 1");
    run(session, "BEGIN");
    run(session, "SAVEPOINT a");
    run(session, "UPDATE p SET s = repeat('q', 600) WHERE id <> 10");
    assertTrue(watched.staged.get() > 0);
    assertTrue(outcome(other, "UPDATE p SET n = 0 WHERE id = 9").startsWith("!55P03"));
    assertTrue(outcome(other, "DELETE FROM p WHERE id = 11").startsWith("!55P03"));
    assertEquals("", outcome(other, "UPDATE p SET n = 0 WHERE id = 10"));
    assertEquals("", outcome(other, "INSERT INTO c (p) VALUES (9)"));
    assertEquals("200", run(other, "SELECT max(length(s)) FROM p"));
    run(session, "ROLLBACK TO a");
    assertEquals("", outcome(other, "UPDATE p SET n = 0 WHERE id = 9"));
    run(session, "COMMIT");
    assertEquals("2", run(session, "SELECT count(*) FROM p WHERE id IN (9, 10) AND n = 0"));
  }

  @Test
  @Tag("slow")
  void a_failed_spill_fails_only_its_statement() {
    for (int batch : new int[] {2, 9, 17}) {
      both("BEGIN");
      both("UPDATE p SET n = n + 1 WHERE id < 300");
      watched.stagingFailsAt = watched.staged.get() + batch;
      assertTrue(
          outcome(session, "UPDATE p SET n = -n, s = repeat('q', 600)").startsWith("!53100"));
      both(STATE);
      both("UPDATE p SET s = repeat('r', 600) WHERE id > 500");
      both("COMMIT");
      both(STATE);
    }
  }

  @Test
  void a_batch_that_the_store_rejects_is_committed_in_steps() {
    watched.batchKeysMax = 100;
    assertEquals("", both("UPDATE p SET n = n + 1 WHERE id < 200"));
    both(STATE);
    assertEquals(0, watched.stagedEntries());
  }

  @Test
  @Tag("slow")
  void an_open_result_reads_staged_writes_after_the_commit() {

    run(session, "BEGIN");
    run(session, "UPDATE p SET n = -1, s = repeat('q', 600)");
    int count = 0;
    try (SqlResult rows = session.execute("SELECT n FROM p")) {
      Object[] row = rows.next();
      run(session, "UPDATE p SET n = -2");
      run(session, "COMMIT");
      for (; row != null; row = rows.next()) {
        count += ((Number) row[0]).intValue();
      }
    }
    assertEquals(-2000, count);
  }
}
