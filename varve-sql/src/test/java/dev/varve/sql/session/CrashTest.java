package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.FormatException;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.catalog.Table;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The crash harness for SQL. It cuts the power at file operations during random DML and DDL. Each
/// image must recover to the state after a whole transaction, no earlier than the last acknowledged
/// one, with indexes that match their rows.
class CrashTest {
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults()
          .withSegment(ByteSize.parse("64KiB"))
          .withMemory(ByteSize.ofMebibytes(32));
  private static final List<CrashImage.Mode> MODES = List.of(CrashImage.Mode.values());
  private static final List<String> DML =
      List.of(
          "INSERT INTO p (a, s) VALUES (#, repeat('x', # * 40)), (#, NULL)",
          "INSERT INTO c SELECT id, # FROM p WHERE a > #",
          "UPDATE p SET a = # WHERE a < #",
          "UPDATE c SET n = n + #",
          "DELETE FROM p WHERE a = #");
  private static final List<String> DDL =
      List.of(
          "CREATE INDEX i ON p (a, s)",
          "CREATE UNIQUE INDEX u ON p (a)",
          "CREATE INDEX ON c (n DESC)",
          "DROP INDEX IF EXISTS i, u",
          "ALTER TABLE p ADD x INT DEFAULT #",
          "ALTER TABLE p DROP x",
          "ALTER TABLE c ALTER n TYPE numeric(9, 2)",
          "ALTER TABLE p SET (engine = rbtree)",
          "ALTER TABLE p SET (engine = btree)",
          "TRUNCATE c",
          "CREATE TABLE copy AS SELECT * FROM p",
          "CREATE VIEW v AS SELECT a FROM copy",
          "DROP TABLE copy CASCADE",
          "CREATE TEMP TABLE scratch AS SELECT * FROM p",
          "DISCARD TEMP",
          "CREATE MATERIALIZED VIEW m AS SELECT id FROM p",
          "REFRESH MATERIALIZED VIEW m",
          "CREATE TYPE e AS ENUM ('l0')",
          "ALTER TYPE e ADD VALUE IF NOT EXISTS 'l#' BEFORE 'l0'",
          "ALTER TABLE c ADD e e DEFAULT enum_first(NULL::e)",
          "DROP TYPE e CASCADE");

  private static final List<String> SERIES =
      List.of(
          "INSERT INTO s (ts, n, at) SELECT timestamp_secs(g * #), g % 20, point(g % 9, #) FROM"
              + " generate_series(1, 15 * #) g",
          "INSERT INTO s (ts, n, at) VALUES (timestamp_secs(# * 50), #, point(-#, #))",
          "UPDATE s SET at = point(#, -#), ts = date_add(ts, #) WHERE n = #",
          "DELETE FROM s WHERE st_radius_3d(at, 4, #, 0, 2)",
          "CREATE SPATIAL INDEX IF NOT EXISTS place ON s (at)",
          "CREATE INDEX IF NOT EXISTS earth ON s USING geographic (at)");

  private static final List<String> KEYS =
      List.of(
          "INSERT INTO k (n, up) VALUES (#, NULL), (#, NULL)",
          "INSERT INTO k (id, n) OVERRIDING SYSTEM VALUE VALUES (-nextval('ids'), #)",
          "UPDATE k SET up = (SELECT max(id) FROM k), tag = nextval('ids') WHERE n < #",
          "UPDATE k SET n = 19 - n",
          "DELETE FROM k WHERE n = #",
          "SELECT max(nextval('ids')) FROM generate_series(0, # * 9)",
          "CREATE UNIQUE INDEX IF NOT EXISTS partial ON k (abs(tag)) WHERE n > #",
          "CREATE INDEX IF NOT EXISTS computed ON k ((n % 3) DESC NULLS LAST, twice)",
          "DROP INDEX IF EXISTS partial, computed",
          "ALTER TABLE k ALTER twice SET EXPRESSION AS (n * #)",
          "ALTER TABLE k ALTER id SET INCREMENT BY 1#",
          "ALTER TABLE k ADD COLUMN IF NOT EXISTS extra serial, ADD CHECK (n < 99) NOT VALID",
          "TRUNCATE k RESTART IDENTITY");

  private static final List<String> TYPES =
      List.of(
          "MERGE INTO d USING (VALUES ('l0'::e, ARRAY[#], '{\"k\": #}'::jsonb, '10.0.0.#'::inet))"
              + " v(e, a, j, h) ON d.a = v.a WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT"
              + " VALUES (v.e, v.a, v.j, v.h, '#', 1#)",
          "INSERT INTO d VALUES (enum_first(NULL::e), ARRAY[#, NULL], '[#]', '::#', 'x', 1#)",
          "WITH old AS (DELETE FROM d WHERE n < 1# RETURNING *) INSERT INTO d SELECT e, a || #, j,"
              + " h, c, n + 1 FROM old",
          "ALTER TYPE e ADD VALUE IF NOT EXISTS 'l#' BEFORE 'l0'",
          "ALTER DOMAIN amount SET DEFAULT 1#",
          "ALTER DATABASE varve SET lock_timeout = 1#000",
          "CREATE INDEX IF NOT EXISTS typed ON d (j DESC, h, c)",
          "DROP INDEX IF EXISTS typed",
          "CREATE SCHEMA IF NOT EXISTS other",
          "DROP SCHEMA IF EXISTS other CASCADE");

  /// @param state what its recovery finds
  private record Image(CompletableFuture<String> state, int earliest, int latest, String label) {}

  /// Bounds the images on the heap, since one flush has many operations.
  private final Semaphore waiting = new Semaphore(64);

  private final ExecutorService recoveries = Executors.newSingleThreadExecutor();

  private final List<Image> images = new CopyOnWriteArrayList<>();
  private final List<String> states = new ArrayList<>();
  private volatile int acknowledged;
  private volatile long handedOut;
  private boolean series;
  private boolean keys;
  private boolean types;
  private boolean prepares;

  /// The number of steps that have been acknowledged as prepared.
  private volatile int promised;

  @Test
  void power_cuts_keep_prepared_transactions() {
    for (int seed = 0; seed < 4; seed++) {
      CrashTest test = new CrashTest();
      test.prepares = true;
      test.series = seed == 1;
      test.keys = seed == 2;
      test.types = seed == 3;
      test.crash(seed, Samples.size(16, 60), Samples.size(9, 1));
    }
  }

  @Test
  void power_cuts_keep_keys_of_arrays_enums_and_documents_whole() {
    types = true;
    crash(4, 40, Samples.size(5, 2));
  }

  @Test
  void power_cuts_repeat_no_sequence_value_and_keep_computed_indexes_whole() {
    keys = true;
    crash(3, 50, Samples.size(5, 2));
  }

  @Test
  void power_cuts_keep_time_series_and_spatial_indexes_whole() {
    series = true;
    crash(2, 30, Samples.size(9, 4));
  }

  @Test
  void power_cuts_keep_whole_transactions() {
    crash(1, 70, 4);
  }

  @Test
  @Tag("soak")
  void power_cuts_at_every_file_operation() {
    for (int seed = 0; seed < Integer.getInteger("seeds", 20); seed++) {
      CrashTest test = new CrashTest();
      test.series = seed % 4 == 1;
      test.keys = seed % 4 == 2;
      test.types = seed % 8 == 3;
      test.crash(seed, test.series ? 40 : 120, 1);
    }
  }

  private static Database open(FileSystem files) {
    return Database.owning(Varve.builder(Path.of("db")).fileSystem(files).options(OPTIONS).open());
  }

  private void crash(long seed, int steps, int oneIn) {
    MemoryFileSystem disk = new MemoryFileSystem();
    Random cuts = new Random(seed);
    Random random = new Random(~seed);
    int checked = 0;
    try (recoveries;
        Database database =
            open(new FaultFileSystem(disk, operation -> cut(disk, operation, cuts, oneIn)));
        Session session = ToolSession.open(database)) {
      states.add(dump(session));
      for (int step = 0; step < steps; step++) {
        if (prepares) {
          session.begin();
        }
        transaction(session, step, random);
        if (prepares) {
          String result = outcome(session, "PREPARE TRANSACTION 'step'");
          assertTrue(result.matches("|!23505.*|!0A000.*temporary.*"), result);
          promised = step + 1;
          run(session, result.isEmpty() ? "COMMIT PREPARED 'step'" : "ROLLBACK");
        }
        acknowledged = step + 1;
        states.add(dump(session));
        if (step % 25 == 24) {
          database.store().flush();
        }
        checked += compare(acknowledged);
      }
    }
    assertTrue(checked + compare(Integer.MAX_VALUE) > steps / oneIn, "too few power cuts");
    assertTrue(Set.copyOf(states).size() > steps / 4, "the workload changes too little");
  }

  private void cut(MemoryFileSystem disk, FileOperation operation, Random random, int oneIn) {
    if (operation.kind().changes() && random.nextInt(oneIn) == 0) {
      CrashImage image = new CrashImage(random.nextLong(), MODES.get(random.nextInt(MODES.size())));
      waiting.acquireUninterruptibly();
      int earliest = Math.max(acknowledged, promised);
      long seen = handedOut;
      MemoryFileSystem files = disk.crash(image);
      int latest = acknowledged + 1;
      String label = image + " at " + operation;
      CompletableFuture<String> state =
          CompletableFuture.supplyAsync(() -> recover(files, earliest, seen, label), recoveries)
              .whenComplete((_, _) -> waiting.release());
      images.add(new Image(state, earliest, latest, label));
    }
  }

  private void transaction(Session session, int step, Random random) {
    if (step == 0 && keys) {
      session.atomically(() -> {
        run(session, "CREATE SEQUENCE ids");
        run(
            session,
            "CREATE TABLE k (id INT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n INT, twice INT"
                + " GENERATED ALWAYS AS (n * 2) STORED, half INT GENERATED ALWAYS AS (n / 2),"
                + " tag BIGINT UNIQUE DEFERRABLE, up INT REFERENCES k ON DELETE SET NULL"
                + " INITIALLY DEFERRED)");
      });
    } else if (step == 0 && types) {
      session.atomically(() -> {
        run(session, "CREATE TYPE e AS ENUM ('l0')");
        run(session, "CREATE DOMAIN amount AS INT CHECK (VALUE > 0)");
        run(
            session,
            "CREATE TABLE d (e e, a INT[], j JSONB, h INET, c CHAR(3), n amount, PRIMARY KEY"
                + " (e, a, j))");
      });
    } else if (step == 0 && series) {
      run(session, "CREATE TABLE s (ts TIMESTAMP, n INT, at POINT) TIMESERIES(ts)");
    } else if (step == 0) {
      run(session, "CREATE TABLE p (id SERIAL PRIMARY KEY, a INT, s TEXT)");
    } else if (step == 1 && !series && !keys && !types) {
      run(
          session,
          "CREATE TABLE c (p INT REFERENCES p ON DELETE CASCADE, n INT) WITH (engine = lsm)");
    } else if (random.nextBoolean()) {
      statement(session, random);
    } else {
      session.atomically(() -> IntStream.range(0, 4).forEach(_ -> statement(session, random)));
    }
  }

  private void statement(Session session, Random random) {
    List<String> pool =
        types ? TYPES : keys ? KEYS : series ? SERIES : random.nextInt(3) == 0 ? DDL : DML;
    String result =
        outcome(
            session,
            Pattern.compile("#")
                .matcher(pool.get(random.nextInt(pool.size())))
                .replaceAll(_ -> "" + random.nextInt(20)));
    if (keys && result.matches("\\d+")) {
      handedOut = Long.parseLong(result);
      return;
    }
    assertTrue(result.matches("|!(23505|42P0|427[01]).*"), result);
  }

  private int compare(int known) {
    List<Image> due = images.stream().filter(image -> image.latest() <= known).toList();
    for (Image image : due) {
      assertTrue(
          states
              .subList(image.earliest(), Math.min(image.latest() + 1, states.size()))
              .contains(image.state().join()),
          image.label());
    }
    images.removeAll(due);
    return due.size();
  }

  /// @param seen the last value of the sequence that a client had received
  private String recover(MemoryFileSystem files, int earliest, long seen, String label) {
    try (Database reader =
        Database.owning(Varve.builder(Path.of("db")).fileSystem(files).readOnly().open())) {
      assertEquals(List.of(), reader.verify().problems(), label);
    } catch (FormatException beforeCreation) {
      assertEquals(0, earliest, label);
    }
    try (Database database = open(files);
        Session session = database.session()) {
      if (prepares && !run(session, "SELECT gid FROM pg_prepared_xacts").isEmpty()) {
        run(session, "COMMIT PREPARED 'step'");
      }
      String state = dump(session);
      assertTrue(
          session.schema().catalog().entries().stream().noneMatch(session.schema()::isTemporary),
          label);
      if (session.schema().findTable("p") != null) {
        run(session, "INSERT INTO p (a) VALUES (-1)");
      }
      if (session.schema().findTable("k") != null) {
        long next = Long.parseLong(run(session, "SELECT nextval('ids')"));
        assertTrue(next > seen, label);
        assertEquals(
            "0",
            run(session, "SELECT count(*) FROM k WHERE tag >= ? OR -id >= ?", next, next),
            label);
        run(session, "INSERT INTO k (n) VALUES (0)");
      }
      if (session.schema().findTable("s") != null) {
        run(session, "INSERT INTO s VALUES (timestamp_secs(0), 0, point(4, 9))");
        assertEquals(
            run(session, "SELECT sum(n) FROM s WHERE st_distance(at, 4, 9) <= 6"),
            run(session, "SELECT sum(n) FROM s WHERE st_radius_3d(at, 4, 9, 0, 6)"),
            label);
      }
      assertEquals(List.of(), database.verify().problems(), label);
      return state;
    }
  }

  private static String dump(Session session) {
    StringBuilder state =
        new StringBuilder(run(session, "SHOW VIEWS") + run(session, "SHOW INDEXES"));
    session.schema().tables().stream()
        .filter(table -> !session.schema().isTemporary(session.schema().entry(table.id())))
        .map(Table::name)
        .sorted()
        .forEach(name ->
            state
                .append(run(session, "SHOW CREATE TABLE " + name))
                .append(run(session, "SELECT * FROM " + name)));
    return state.toString();
  }
}
