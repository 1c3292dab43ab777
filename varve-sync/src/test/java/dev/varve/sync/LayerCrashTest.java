package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.DefaultTables;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The crash harness for the layers together. One transaction changes a column table, a time series
/// with a roll-up and a table with search indexes, through a staged commit, while all three are
/// synced and change their engine. The power is cut at the device's file operations, and again
/// during some recoveries.
@Tag("slow")
class LayerCrashTest {
  private static final CrashImage.Mode[] MODES = CrashImage.Mode.values();
  private static final int STEPS = Integer.getInteger("varve.steps", Samples.size(6, 24));

  /// The distance between two file operations at which the power is cut.
  private static final int STRIDE = Integer.getInteger("varve.stride", Samples.size(37, 1));

  private static final int RECOVERIES_PER_SECOND_CUT = 4;
  private static final String[] TABLES = {"facts", "heat", "notes"};
  private static final Map<Threshold, Integer> FORCED =
      Map.of(
          Threshold.STAGED_BYTES,
          4096,
          Threshold.SEPARATE_BYTES,
          2,
          Threshold.STAGED_STEP_KEYS,
          24,
          Threshold.APPENDED_ROWS,
          8,
          Threshold.GATHERED_ROWS,
          6,
          Threshold.SEGMENT_ROWS,
          16);

  private static final String SUMMARY =
      "SELECT time_bucket('1 hour', ts) slot, count(*) c, sum(v) s, max(v) m FROM heat GROUP BY 1";

  private static final String[] SCHEMA = {
    "CREATE TABLE facts (n INT, v INT, s TEXT) WITH (engine = columnar)",
    "CREATE INDEX ON facts (v)",
    "CREATE TABLE heat (n INT, ts TIMESTAMPTZ, v INT) TIMESERIES(ts)",
    "CREATE MATERIALIZED VIEW hourly WITH (timescaledb.continuous) AS " + SUMMARY,
    "CREATE TABLE notes (n INT PRIMARY KEY, v INT, s TEXT, at VECTOR(2))",
    "CREATE TEXT INDEX words ON notes (s)",
    "CREATE VECTOR INDEX near ON notes (at) WITH (ef_search = 10000, ef_construction = 8)"
  };

  /// `@` is a number that no other row has, and `#` a random digit.
  private static final List<String> CHANGES =
      List.of(
          "INSERT INTO facts SELECT @ + g, g % 7, 'w#' FROM generate_series(0, # * 6) g",
          "INSERT INTO heat SELECT @ + g, to_timestamp(#000 + g * 700), g FROM"
              + " generate_series(0, # * 6) g",
          "INSERT INTO notes SELECT @ + g, #, 'w' || g % 10, [g, #] FROM"
              + " generate_series(0, # * 4) g",
          "INSERT INTO facts VALUES (@, #, NULL), (@ + 1, #, 'w#')",
          "UPDATE facts SET v = v + 1 WHERE n % 3 = # % 3",
          "UPDATE heat SET v = #, ts = ts + INTERVAL '# hours' WHERE n % 4 = # % 4",
          "UPDATE notes SET s = 'w#', at = [n % 9, #] WHERE n % 2 = # % 2",
          "DELETE FROM facts WHERE v % 5 = # % 5",
          "DELETE FROM heat WHERE n % 5 = # % 5",
          "DELETE FROM notes WHERE n % 5 = # % 5");

  private static final List<String> MAINTENANCE =
      List.of(
          "REFRESH MATERIALIZED VIEW hourly",
          "SELECT optimize_index('words'), optimize_index('near')",
          "VACUUM facts");

  /// What a cut leaves of the device, the base at that moment, and the last acknowledged step.
  private record Cut(MemoryFileSystem device, MemoryFileSystem base, int step, String label) {}

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Tuning tuning = new Tuning(FORCED, Set.of());
  private final Queue<Cut> cuts = new ConcurrentLinkedQueue<>();
  private final List<List<String>> states = new ArrayList<>();

  /// Keeps the base from receiving a message between the two images of a cut.
  private final Object wire = new Object();

  /// The image that all cuts since the base's last message share, or null.
  private MemoryFileSystem baseImage;

  private volatile int acknowledged = -1;
  private int operations;
  private int recoveries;
  private int numbers;

  static LongStream seeds() {
    long first = Long.getLong("varve.seed", 1);
    return LongStream.range(first, first + Samples.size(1, 2));
  }

  static LongStream furtherSeeds() {
    return seeds().map(seed -> seed + 2);
  }

  /// A seed takes ten minutes in the soak profile, so these have a part of their own.
  @ParameterizedTest
  @MethodSource("furtherSeeds")
  @Tag("soak")
  void further_seeds_keep_them_in_step(long seed) {
    power_cuts_keep_every_layer_and_the_base_in_step_with_the_rows(seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void power_cuts_keep_every_layer_and_the_base_in_step_with_the_rows(long seed) {
    Random random = new Random(seed);
    try (Node base = new Node();
        Node device = open(new FaultFileSystem(disk, operation -> cut(operation, base, seed)))) {
      device.run(SCHEMA);
      sync(device, base);
      states.add(state(device));
      acknowledged = 0;
      for (int step = 1; step <= STEPS; step++) {
        device.run("BEGIN");
        // The first transaction fills each table.
        (step == 1 ? IntStream.range(0, 3) : random.ints(1 + random.nextInt(4), 0, CHANGES.size()))
            .boxed()
            .toList()
            .forEach(i -> device.run(filled(CHANGES.get(i), random)));
        device.run("COMMIT");
        acknowledged = step;
        states.add(state(device));
        device.run(MAINTENANCE.get(random.nextInt(MAINTENANCE.size())));
        if (random.nextBoolean()) {
          sync(device, base);
        }
        if (step % 3 == 2) {
          device.store.switchEngine(
              DefaultTables.keyspace(device.store).orElseThrow(),
              Storage.options(step % 2 == 0 ? "lsm" : "btree"),
              ProgressListener.NONE);
        }
        if (step % 6 == 0) {
          device.store.flush();
        }
        recoverAll();
      }
    }
    recoverAll();
    assertTrue(recoveries >= STEPS / 2, "too few power cuts: " + recoveries);
    FORCED.keySet().forEach(path -> assertTrue(tuning.marks.wasHit(path), path + " never ran"));
  }

  private String filled(String statement, Random random) {
    numbers += 100;
    return Pattern.compile("#")
        .matcher(statement.replace("@", "" + numbers))
        .replaceAll(_ -> "" + random.nextInt(10));
  }

  private Node open(FileSystem files) {
    StoreOptions options = StoreOptions.defaults().with("segment", "64KiB").with("memory", "32MiB");
    Store store = Varve.builder(Path.of("db")).fileSystem(files).options(options).open();
    return new Node(
        Database.through(
            new Storage() {
              @Override
              public Store store() {
                return store;
              }

              @Override
              public Tuning tuning() {
                return tuning;
              }
            }));
  }

  private void sync(Node device, Node base) {
    Node.Direct link =
        message -> {
          synchronized (wire) {
            baseImage = null;
            return base.receive("NONE", message);
          }
        };
    try (Sync sync = device.open(Node.builder("r1", TABLES), link)) {
      var _ = sync.once();
    }
  }

  private void cut(FileOperation operation, Node base, long seed) {
    synchronized (wire) {
      int step = acknowledged;
      if (step >= 0 && operation.kind().changes() && ++operations % STRIDE == 0) {
        CrashImage image = image(seed + operations / STRIDE);
        baseImage = baseImage == null ? base.backUp() : baseImage;
        cuts.add(new Cut(disk.crash(image), baseImage, step, image + " at " + operation));
      }
    }
  }

  private static CrashImage image(long number) {
    return new CrashImage(number, MODES[Math.floorMod(number, MODES.length)]);
  }

  private void recoverAll() {
    for (Cut cut = cuts.poll(); cut != null; cut = cuts.poll()) {
      try {
        if (++recoveries % RECOVERIES_PER_SECOND_CUT == 0) {
          for (MemoryFileSystem again : cutsOfRecovery(cut.device().kill())) {
            check(again, cut);
          }
        }
        check(cut.device(), cut);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("after step " + cut.step() + ", " + cut.label(), e);
      }
    }
  }

  /// Returns what up to two more cuts leave while the files are recovered and first read.
  private List<MemoryFileSystem> cutsOfRecovery(MemoryFileSystem files) {
    Queue<MemoryFileSystem> images = new ConcurrentLinkedQueue<>();
    FileSystem watched =
        new FaultFileSystem(
            files,
            operation -> {
              if (operation.kind().changes()) {
                images.add(files.crash(image(recoveries + (long) images.size())));
              }
            });
    try (Node device = open(watched)) {
      var _ = state(device);
    }
    List<MemoryFileSystem> all = List.copyOf(images);
    return new Random(recoveries)
        .ints(Math.min(2, all.size()), 0, Math.max(1, all.size()))
        .distinct()
        .mapToObj(all::get)
        .toList();
  }

  private void check(MemoryFileSystem files, Cut cut) {
    try (Node device = open(files);
        Node base = new Node()) {
      base.restore(cut.base());
      assertTrue(
          states
              .subList(cut.step(), Math.min(cut.step() + 2, states.size()))
              .contains(state(device)),
          "the rows are not those of a whole transaction");
      checkDerived(device);
      Random random = new Random(recoveries);
      CHANGES.subList(0, 3).forEach(change -> device.run(filled(change, random)));
      MAINTENANCE.forEach(device::run);
      checkDerived(device);
      sync(device, base);
      assertEquals(state(device), state(base), "the base");
    }
  }

  private static void checkDerived(Node device) {
    assertEquals(List.of(), device.database.verify().problems());
    assertEquals(device.rows(SUMMARY + " ORDER BY 1"), device.rows("TABLE hourly ORDER BY 1"));
    assertEquals(
        device.rows("SELECT n FROM notes WHERE s = 'w3' ORDER BY n"),
        device.rows("SELECT n FROM notes WHERE MATCH(s) AGAINST('w3') ORDER BY n + 0"));
    assertEquals(
        device.rows("SELECT n FROM notes ORDER BY 0 + (at <-> [5, 3]), n LIMIT 7"),
        device.rows("SELECT n FROM notes ORDER BY at <-> [5, 3], n LIMIT 7"));
  }

  private static List<String> state(Node node) {
    return node.rows(
        """
        SELECT 'facts', n, v, s FROM facts
        UNION ALL SELECT 'heat', n, v, extract(epoch FROM ts)::text FROM heat
        UNION ALL SELECT 'notes', n, v, s || at::text FROM notes ORDER BY 1, 2
        """);
  }
}
