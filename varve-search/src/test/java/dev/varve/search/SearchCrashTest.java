package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.StoreOptions;
import dev.varve.search.index.Manifests;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The crash harness for text and vector indexes. It cuts the power during writes, builds,
/// indexing, merges, conversions and erasures. Each image must hold every acknowledged commit,
/// answer like a scan, and leak no blocks.
@Tag("slow")
class SearchCrashTest {
  private static final List<String> MAINTENANCE =
      List.of(
          "SELECT optimize_index('words')",
          "SELECT optimize_index('near')",
          "DROP INDEX words, near");

  private record Cut(Future<String> state, int acknowledged, int started, String label) {}

  private final ExecutorService recovery = Executors.newSingleThreadExecutor();

  /// One statement can leave more images than the heap holds, so only this many wait for recovery.
  private final Semaphore images = new Semaphore(32);

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Queue<Cut> cuts = new ConcurrentLinkedQueue<>();
  private final List<String> states = new CopyOnWriteArrayList<>();

  @Test
  void power_cuts_keep_indexes_and_rows_together() {
    run(1, 13, 17);
  }

  @Test
  void power_cuts_keep_codes_graphs_and_tenants_through_an_erasure() {
    runWithTenants(1, 7);
  }

  @Test
  void power_cuts_leave_the_old_or_the_converted_index() {
    runWithConversion(1, 2);
  }

  @Test
  @Tag("soak")
  void power_cuts_at_every_file_operation() {
    new SearchCrashTest().runWithTenants(0, 1);
    new SearchCrashTest().runWithConversion(0, 1);
    for (int seed = 0; seed < Integer.getInteger("seeds", 3); seed++) {
      new SearchCrashTest().run(seed, 24, 1);
    }
  }

  private static Sql open(FileSystem files) {
    return new Sql(
        Database.owning(
            Varve.builder(Path.of("db"))
                .fileSystem(files)
                .options(StoreOptions.defaults().with("segment", "64KiB").with("memory", "32MiB"))
                .open()));
  }

  private void run(long seed, int steps, int oneIn) {
    run(
        seed,
        oneIn,
        (sql, random) -> {
          Notes.create(sql);
          Notes.insert(sql, 100);
          states.add(dump(sql));
          for (int step = 0; step < steps; step++) {
            Notes.change(sql, random);
            states.add(dump(sql));
            if (step % 4 == 3) {
              List.of(MAINTENANCE.get(step / 4 % MAINTENANCE.size()), Notes.TEXT, Notes.VECTORS)
                  .forEach(sql::run);
            }
            if (step % 10 == 9) {
              sql.database().store().flush();
            }
            checkAll();
          }
        });
  }

  /// One tenant is large enough for a graph, and the vectors are long enough for codes.
  private void runWithTenants(long seed, int oneIn) {
    run(
        seed,
        oneIn,
        (sql, random) -> {
          Notes.create(sql);
          sql.run("CREATE TABLE m (id INT PRIMARY KEY, o INT, s TEXT, v VECTOR(20))");
          sql.load(
              "INSERT INTO m VALUES (?, ?, ?, ?)",
              1200,
              i ->
                  new Object[] {
                    i, i < 1100 ? 0 : i % 5, "w" + i % 9, Datasets.gaussian(random, 20)
                  });
          states.add(dump(sql));
          for (String step :
              List.of(
                  "CREATE TEXT INDEX ON m (s) WITH (tenant = o)",
                  "CREATE VECTOR INDEX ON m (v) WITH (tenant = o, ef_construction = 24, ef_search ="
                      + " 32)",
                  "DELETE FROM m WHERE id % 40 = 1",
                  "UPDATE m SET o = 1 WHERE id % 90 = 3",
                  "VACUUM FULL m")) {
            sql.run(step);
            Notes.change(sql, random);
            states.add(dump(sql));
            checkAll();
          }
        });
  }

  private void runWithConversion(long seed, int oneIn) {
    ConversionTest.createOldIndexes(() -> open(disk));
    run(
        seed,
        oneIn,
        (sql, random) -> {
          states.add(dump(sql));
          for (String index : ConversionTest.INDEXES) {
            Notes.change(sql, random);
            states.add(dump(sql));
            sql.optimize(index);
            assertFalse(Manifests.isObsolete(sql, index));
            Notes.change(sql, random);
            states.add(dump(sql));
            sql.database().store().flush();
            checkAll();
          }
        });
  }

  private static void compareTenants(Sql sql) {
    for (int tenant = 0; tenant < 2; tenant++) {
      assertEquals(
          sql.run("SELECT id FROM m WHERE o = ? AND s = 'w4'", tenant),
          sql.run(
              "SELECT id FROM m WHERE o = ? AND MATCH(s) AGAINST('w4') ORDER BY id + 0", tenant));
      List<Object> row =
          sql.rows("SELECT id, v FROM m WHERE o = ? ORDER BY id LIMIT 1", tenant).getFirst();
      assertEquals(
          List.of(row.getFirst()),
          sql.ids("SELECT id FROM m WHERE o = ? ORDER BY v <-> ? LIMIT 1", tenant, row.getLast()));
    }
  }

  private void run(long seed, int oneIn, BiConsumer<Sql, Random> workload) {
    Random random = new Random(seed);
    Random faults = new Random(~seed);
    AtomicInteger operations = new AtomicInteger();
    try (recovery;
        Sql sql =
            open(
                new FaultFileSystem(
                    disk,
                    operation -> {
                      if (operation.kind().changes()
                          && !states.isEmpty()
                          && operations.incrementAndGet() % oneIn == 0) {
                        cut(faults, "seed " + seed + " at " + operation);
                      }
                    }))) {
      try {
        workload.accept(sql, random);
      } finally {
        // No image can open while a database closes, so the cuts of closing must not wait for one.
        images.release(Integer.MAX_VALUE / 2);
      }
    }
    checkAll();
    assertTrue(operations.get() > 5 * oneIn, "too few power cuts");
  }

  private void cut(Random random, String label) {
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    CrashImage image = new CrashImage(random.nextLong(), modes[random.nextInt(modes.length)]);
    images.acquireUninterruptibly();
    int acknowledged = states.size() - 1;
    MemoryFileSystem files = disk.crash(image);
    int started = states.size();
    Future<String> state =
        recovery.submit(() -> {
          try {
            return recover(files);
          } finally {
            images.release();
          }
        });
    cuts.add(new Cut(state, acknowledged, started, image + ", " + label));
  }

  private void checkAll() {
    for (Cut cut = cuts.poll(); cut != null; cut = cuts.poll()) {
      try {
        String state = cut.state().get();
        assertTrue(
            states
                .subList(cut.acknowledged(), Math.min(cut.started() + 1, states.size()))
                .contains(state));
      } catch (ExecutionException | InterruptedException | AssertionError e) {
        throw new AssertionError(cut.label(), e);
      }
    }
  }

  /// Checks the indexes of an image, and returns the rows that it held.
  private static String recover(MemoryFileSystem files) {
    try (Sql sql = open(files)) {
      String state = dump(sql);
      Notes.compare(sql);
      if (sql.session().schema().findTable("m") != null) {
        compareTenants(sql);
      }
      sql.verify();
      List.of(Notes.TEXT, Notes.VECTORS).forEach(sql::run);
      Notes.insert(sql, 3);
      for (String index : List.of("words", "near")) {
        sql.optimize(index);
        assertEquals(Manifests.blocks(sql, index), sql.stored().count(sql.keys(index, 2)));
      }
      sql.verify();
      return state;
    }
  }

  private static String dump(Sql sql) {
    return sql.run("SELECT id, s, v::text FROM t");
  }
}
