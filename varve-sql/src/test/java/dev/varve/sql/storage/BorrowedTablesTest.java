package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.borrow.Borrowing;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs databases that read the entries of their templates.
@NullMarked
class BorrowedTablesTest {
  private static final String STATE = "SELECT count(*), sum(hashtext(t::text)) FROM t";
  private static final List<String> STATEMENTS =
      List.of(
          rows("#", "# + 3"),
          rows("#", "# + 20") + " ON CONFLICT DO NOTHING",
          rows("#000", "#270"),
          "UPDATE t SET n = # % 7, u = NULL WHERE id % 31 = # % 31",
          "UPDATE t SET u = '#' WHERE id = # + 1",
          "UPDATE t SET id = -id WHERE id = #",
          "DELETE FROM t WHERE id BETWEEN # AND # + 40",
          "DELETE FROM t WHERE u = '#'",
          "SELECT id FROM t WHERE id < # ORDER BY id DESC LIMIT 3",
          "SELECT count(*), sum(id) FROM t WHERE n = # % 7",
          "SELECT n, id FROM t WHERE n < # % 7 ORDER BY n DESC, id DESC LIMIT 3",
          "SELECT sum(id) FROM t WHERE u IS NULL",
          "SELECT sum(id) FROM t WHERE tags @> ARRAY[# % 5]");

  /// Counts the bytes of the batches.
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
              Threshold.GATHERED_ROWS,
              8),
          Set.of());
  private final Database database = Database.through(new Counted(store, tuning, logged));
  private final Session session = database.session();
  private final SqlStore tables = Scripts.tables(session);

  private static Store open(FileSystem files) {
    StoreOptions options =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(16))
            .withSegment(ByteSize.ofKibibytes(256));
    return Varve.builder(Path.of("db")).fileSystem(files).options(options).open();
  }

  private static String rows(Object from, Object to) {
    return "INSERT INTO t SELECT g, CASE WHEN mod(g, 9) > 0 THEN g::text END, nullif(mod(g, 7), 3), g, (g - 50) / 4.0, ARRAY[mod(g, 5)] FROM generate_series(%s, %s) g"
        .formatted(from, to);
  }

  /// In the first space, the keys of the index on `same` end like a row key without having one.
  private static void create(Session target, String engine, int count) {
    run(
        target,
        "CREATE TABLE t (id int PRIMARY KEY, u text UNIQUE, n int, same int UNIQUE, d numeric, tags"
            + " int[]) WITH (engine = "
            + engine
            + ")");
    run(target, "CREATE INDEX ON t (n)");
    run(target, "CREATE UNIQUE INDEX ON t (d DESC, u DESC, same, n)");
    run(target, "CREATE INDEX ON t USING gin (tags)");
    run(target, rows(1, count));
  }

  private static String in(Database target, String name, String sql) {
    try (Session own = target.session()) {
      String entered = outcome(own, "USE " + name);
      return entered.startsWith("!") ? entered : outcome(own, sql);
    }
  }

  private boolean fillStep(Borrowing borrowing) {
    return tables.committer.computeSerially(() -> {
      return tables.borrowed.filler().step(borrowing);
    });
  }

  private void fillAll() {
    while (!tables.borrowed.current.isEmpty()) {
      var _ = fillStep(tables.borrowed.current.all().getLast());
    }
  }

  private static long storedEntries(Store of) {
    return Stream.of(TableEngine.values())
        .map(TableEngine::keyspace)
        .flatMap(name -> of.findLayerKeyspace(Storage.LAYER, name).stream())
        .mapToLong(keyspace -> keyspace.count(KeyRange.all()))
        .sum();
  }

  @AfterEach
  void close() {
    try (store;
        database) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void a_copy_and_its_first_changes_write_little() {
    create(session, "btree", 2000);
    String state = run(session, STATE);
    long before = logged.get();
    run(session, "CREATE DATABASE a TEMPLATE varve");
    run(session, "DELETE FROM t WHERE id = 5");
    run(session, "DROP TABLE t");
    assertEquals(state, in(database, "a", STATE));
    assertEquals("6", in(database, "a", "DELETE FROM t WHERE id = 6 RETURNING id"));
    assertTrue(logged.get() - before < 5000, () -> logged.get() - before + " bytes");
    run(session, "DROP DATABASE a");
    assertEquals(0, storedEntries(store));
  }

  @Test
  void without_the_shortcut_a_copy_has_its_own_entries() {
    Tuning off = new Tuning(Map.of(), Set.of(Shortcut.BORROWED_TABLES));
    try (Store other = Varve.inMemory();
        Database copying = Database.through(new Counted(other, off, new AtomicLong()))) {
      create(copying.session(), "btree", 50);
      long entries = storedEntries(other);
      run(copying.session(), "CREATE DATABASE a TEMPLATE varve");
      assertTrue(off.marks.wasHit(Shortcut.BORROWED_TABLES));
      assertEquals(2 * entries, storedEntries(other));
      assertEquals(in(copying, "varve", STATE), in(copying, "a", STATE));
    }
  }

  /// The reference has `rbtree` tables, whose rows are copied at once.
  @ParameterizedTest
  @ValueSource(strings = {"'default'", "btree", "lsm", "columnar"})
  @Tag("slow")
  void random_changes_of_copies_and_templates_stay_apart(String engine) {
    Random random = new Random(Long.getLong("varve.seed", 1) + engine.length());
    try (Database reference = Database.inMemory()) {
      create(session, engine, 300);
      create(reference.session(), "rbtree", 300);
      // The first copy has prefixes of both lengths.
      var _ = tables.reserveIds(248);
      List<String> names = new ArrayList<>(List.of("varve"));
      for (int step = 0; step < Integer.getInteger("varve.steps", 70); step++) {
        String name = names.get(random.nextInt(names.size()));
        String sql =
            STATEMENTS
                .get(random.nextInt(STATEMENTS.size()))
                .replace("#", "" + (1 + random.nextInt(320)));
        List<Borrowing> open = tables.borrowed.current.all();
        if (step % 15 == 0) {
          names.add("d" + step);
          sql = "CREATE DATABASE d" + step + " TEMPLATE " + name;
        } else if (names.size() > 4) {
          sql = "DROP DATABASE " + names.remove(1 + random.nextInt(3));
          name = "varve";
        } else if (step % 6 == 0 && !open.isEmpty()) {
          var _ = fillStep(open.get(random.nextInt(open.size())));
        }
        assertEquals(
            code(in(reference, name, sql)), code(in(database, name, sql)), name + ": " + sql);
      }
      assertFalse(tables.borrowed.current.isEmpty());
      for (int round = 0; round < 2; round++) {
        names.forEach(name -> assertEquals(in(reference, name, STATE), in(database, name, STATE)));
        assertEquals(List.of(), database.verify().problems());
        fillAll();
      }
      names.forEach(name -> in(database, name, "DROP TABLE t"));
      assertEquals(0, storedEntries(store));
    }
  }

  private static String code(String outcome) {
    return outcome.startsWith("!") ? outcome.substring(0, 6) : outcome;
  }

  @Test
  void cursors_move_as_on_the_filled_copy_and_outlast_the_filling() {
    create(session, "btree", 120);
    var _ = tables.reserveIds(300);
    run(session, "CREATE DATABASE a TEMPLATE varve");
    run(session, "UPDATE t SET n = 1 WHERE id % 4 = 0");
    in(database, "a", "UPDATE t SET id = -id WHERE id % 3 = 0");
    List<Borrowing> borrowings = tables.borrowed.current.all();
    ReadView old = tables.view();
    fillAll();
    run(session, "DROP TABLE t");
    Random random = new Random(1);
    for (Borrowing each : borrowings) {
      Keyspace filled = tables.keyspace(each.copy.engine());
      List<Entry> entries = filled.entries(Keys.all(each.copy), 1000);
      Supplier<byte[]> keys = () -> near(entries.get(random.nextInt(entries.size())).key(), random);
      for (int round = 0; round < 100; round++) {
        KeyRange range = KeyRange.of(keys.get(), keys.get()).intersect(Keys.all(each.copy));
        try (Cursor expected = filled.cursor(range);
            Cursor actual = old.of(each.copy).cursor(range)) {
          for (int step = 0; step < 12; step++) {
            int kind = random.nextInt(expected.isValid() ? 10 : 4);
            byte[] key = keys.get();
            assertEquals(move(expected, kind, key), move(actual, kind, key));
          }
        }
      }
    }
    old.release();
  }

  private static byte[] near(byte[] key, Random random) {
    byte[] near =
        Arrays.copyOf(key, random.nextBoolean() ? key.length : 1 + random.nextInt(key.length + 1));
    near[near.length - 1] += (byte) (random.nextInt(3) - 1);
    return near;
  }

  private static String move(Cursor cursor, int kind, byte[] key) {
    boolean valid =
        switch (kind) {
          case 0 -> cursor.seekToFirst();
          case 1 -> cursor.seekToLast();
          case 2 -> cursor.seek(key);
          case 3 -> cursor.seekForPrevious(key);
          default -> kind % 2 == 0 ? cursor.next() : cursor.previous();
        };
    return valid ? Arrays.toString(cursor.key()) + Arrays.toString(cursor.value()) : "";
  }

  @Test
  @Tag("slow")
  void a_column_table_is_copied_without_an_unfinished_load() {
    String load = "INSERT INTO c SELECT repeat(md5(g::text), 500) FROM generate_series(1, 300) g";
    run(session, "CREATE TABLE c (s text) WITH (engine = columnar)");
    List.of(load, "BEGIN", load).forEach(sql -> run(session, sql));
    var _ = tables.reserveIds(300);
    Scripts.check(database, "CREATE DATABASE a TEMPLATE varve");
    assertFalse(tables.borrowed.current.isEmpty());
    run(session, "COMMIT");
    assertEquals("300", in(database, "a", "SELECT count(*) FROM c"));
    Scripts.check(database, "USE a\nDELETE FROM c WHERE s < 'a'\n" + load);
  }

  @Test
  void an_undone_copy_leaves_nothing_and_an_old_snapshot_is_copied() {
    create(session, "btree", 20);
    long entries = storedEntries(store);
    Scripts.check(
        database,
        """
        BEGIN
        SAVEPOINT s
        CREATE DATABASE a TEMPLATE varve
        b: UPDATE t SET n = 1
        ROLLBACK TO s
        UPDATE t SET n = 2
        COMMIT
        BEGIN
        CREATE DATABASE a TEMPLATE varve
        PREPARE TRANSACTION 'p' => !0A000
        """);
    assertEquals(entries, storedEntries(store));
    assertTrue(tables.borrowed.current.isEmpty());
    Scripts.check(
        database,
        """
        BEGIN ISOLATION LEVEL REPEATABLE READ
        SELECT count(*) FROM t => 20
        b: DELETE FROM t WHERE id > 1
        CREATE DATABASE a TEMPLATE varve
        COMMIT
        USE a
        SELECT count(*) FROM t => 20
        """);
  }

  @Test
  @Tag("slow")
  void a_power_cut_at_every_step_keeps_whole_databases_and_no_garbage() {
    create(session, "btree", 12);
    Function<Database, String> state =
        of ->
            in(of, "varve", "SELECT count(*) FROM pg_database")
                + code(in(of, "varve", STATE))
                + code(in(of, "a", STATE));
    List<String> states = new CopyOnWriteArrayList<>(List.of(state.apply(database)));
    Map<MemoryFileSystem, Integer> cuts = new ConcurrentHashMap<>();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    observer =
        operation -> {
          if (operation.kind().changes()) {
            int acknowledged = states.size() - 1;
            cuts.put(
                disk.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])),
                acknowledged);
          }
        };
    for (String step :
        List.of(
            "varve CREATE DATABASE a TEMPLATE varve",
            "varve UPDATE t SET id = -id WHERE id < 5",
            "a DELETE FROM t WHERE id % 2 = 0",
            "varve DROP TABLE t")) {
      in(database, step.split(" ", 2)[0], step.split(" ", 2)[1]);
      states.add(state.apply(database));
    }
    fillAll();
    store.flush();
    observer = _ -> {};
    assertEquals(5, Set.copyOf(states).size());
    cuts.forEach((image, acknowledged) -> {
      try (Database recovered = Database.owning(open(image))) {
        assertTrue(states.indexOf(state.apply(recovered)) >= acknowledged);
        assertEquals(List.of(), recovered.verify().problems());
        Scripts.check(recovered, "DROP TABLE IF EXISTS t\nDROP DATABASE IF EXISTS a");
        assertEquals(0, storedEntries(recovered.store()));
      }
    });
  }
}
