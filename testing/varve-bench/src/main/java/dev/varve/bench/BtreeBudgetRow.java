package dev.varve.bench;

import dev.varve.Varve;
import dev.varve.kv.BlockCompression;
import dev.varve.kv.BtreeOptions;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/// A B+Tree under a memory budget: its pace, how long writers wait, and what the JVM really holds.
///
/// Hypothesis: where few leaves fit, a get costs the reading of one and a put its writing too, and
/// the heap in use stays at the budget.
///
/// @param entries how many there usually are
/// @param processes each the device, or a tree whose order its name ends with
record BtreeBudgetRow(
    String name, String about, long entries, List<String> processes, List<Target> targets)
    implements Row {
  private static final String DEVICE = "device";
  private static final String TREE = "BTREE of order ";
  private static final String USUAL = TREE + BtreeOptions.DEFAULTS.order();
  private static final String HELD = "heap in use by the budget, at most";
  private static final long MEMORY_USUAL = 256 << 20;
  private static final long OPERATIONS = 500_000;
  private static final int LOOKS = 20;

  /** What a full leaf of the usual order takes on the device, about. */
  private static final int PAGE_BYTES = 4 << 10;

  /** As many leaves as a flush writes under the usual budget, about. */
  private static final int PAGES_PER_SYNC = 5_000;

  /// Nine times as much as fits, beside the device.
  static BtreeBudgetRow large() {
    return new BtreeBudgetRow(
        "btree-20m",
        "20 million entries in a B+Tree with 256 MiB, beside pages read and written at random",
        20_000_000,
        List.of(USUAL, DEVICE),
        List.of(
            Target.of(USUAL, HELD, 1.1, "within 10 % of the budget"),
            Target.of(USUAL, "overwrite p99.9", 10_000, "at most 10 ms"),
            Target.of(USUAL, "insert p99.9", 10_000, "at most 10 ms")));
  }

  /// What the order does.
  static BtreeBudgetRow orders() {
    return new BtreeBudgetRow(
        "btree-order",
        "B+Trees of several orders; --memory decides whether their entries fit",
        1_000_000,
        List.of(TREE + 16, TREE + 32, USUAL, TREE + 128),
        List.of());
  }

  @Override
  public Optional<String> yardstick() {
    return Optional.of(processes.contains(DEVICE) ? DEVICE : USUAL);
  }

  @Override
  public void run(String process, Run run) throws Exception {
    Path path = run.fresh("budget");
    Trial trial = new Trial(run, process, run.entries(entries));
    try {
      if (process.equals(DEVICE)) {
        trial.device(path);
      } else {
        trial.tree(path, Integer.parseInt(process.substring(TREE.length())));
      }
    } finally {
      Run.remove(path);
    }
  }

  /** What is done again and again. */
  private interface Operation {
    void run(long index) throws Exception;
  }

  /** One process. */
  private static final class Trial {
    private final Run run;
    private final String subject;
    private final long entries;
    private final long operations;
    private final Keys keys;
    private final StoreValues values = new StoreValues();
    private long heldMax;

    Trial(Run run, String subject, long entries) {
      this.run = run;
      this.subject = subject;
      this.entries = entries;
      this.operations = run.count(OPERATIONS);
      this.keys = new Keys(run.seed(), run.round());
    }

    void device(Path file) throws Exception {
      long pages = entries / BtreeOptions.DEFAULTS.order() + 1;
      ByteBuffer page = ByteBuffer.allocateDirect(PAGE_BYTES);
      try (Device device = new Device(file, pages * PAGE_BYTES)) {
        Operation read = _ -> device.read(page.clear(), keys.next(pages) * PAGE_BYTES);
        time("get", operations, read);
        time(
            "overwrite",
            operations,
            i -> {
              read.run(i);
              device.write(page.clear(), keys.next(pages) * PAGE_BYTES);
              if ((i + 1) % PAGES_PER_SYNC == 0) {
                device.sync();
              }
            });
      }
    }

    /** The entries have the even numbers, so that there is room between any two. */
    void tree(Path directory, int order) throws Exception {
      long budget = run.memory(MEMORY_USUAL);
      StoreOptions options =
          StoreOptions.defaults()
              .withDurability(Durability.NONE)
              .withMemory(ByteSize.ofBytes(budget));
      long before = Meter.heapBytes();
      try (Store store = Varve.open(directory, options)) {
        Keyspace tree =
            store.keyspace(
                "bench",
                KeyspaceOptions.of(EngineKind.BTREE)
                    .withOrder(order)
                    .withCompression(BlockCompression.LZ4));
        time("sequential fill", entries, i -> put(tree, 2 * i, 0));
        store.flush();
        long nodes = Objects.requireNonNull(tree.stats().btree()).tree().innerBytes();
        run.record(subject, "nodes in memory, an entry", Unit.BYTES, (double) nodes / entries);
        Operation get = _ -> get(tree, 2 * keys.next(entries));
        Operation overwrite = _ -> put(tree, 2 * keys.next(entries), 1);
        Operation insert = _ -> put(tree, 2 * keys.next(entries) + 1, 0);
        watch(get);
        time("get", operations, get);
        watch(overwrite);
        time("overwrite", operations, overwrite);
        time("insert", operations, insert);
        watch(insert);
        watch(get);
        run.record(subject, HELD, Unit.COUNT, (double) (heldMax - before) / budget);
      }
    }

    private void put(Keyspace tree, long number, int generation) {
      tree.put(keys.ascending(number), values.of(number, generation));
    }

    private void get(Keyspace tree, long number) {
      byte[] found = tree.get(keys.ascending(number));
      if (found == null || StoreValues.number(found) != number) {
        throw new IllegalStateException("a get answered what was not put");
      }
    }

    private void time(String metric, long count, Operation operation) throws Exception {
      Histogram nanos = new Histogram(3);
      Stopwatch stopwatch = new Stopwatch();
      for (long i = 0; i < count; i++) {
        long begun = System.nanoTime();
        operation.run(i);
        nanos.recordValue(System.nanoTime() - begun);
      }
      stopwatch.stopAll(run, subject, metric, count);
      run.record(subject, metric, nanos);
    }

    /** Not timed: looks now and then what a full collection leaves, while flushes are under way. */
    private void watch(Operation operation) throws Exception {
      for (long look = run.count(LOOKS); look > 0; look--) {
        for (long i = 0; i < operations / LOOKS / 2; i++) {
          operation.run(i);
        }
        heldMax = Math.max(heldMax, Meter.heapBytes());
      }
    }
  }
}
