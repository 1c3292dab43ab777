package dev.varve.bench;

import dev.varve.bench.Product.Settings;
import dev.varve.bench.TransactionalStore.Work;
import dev.varve.kv.EngineKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Transactions of Varve's engines beside those of other products, nothing synced.
///
/// Hypothesis: reads that copy from the heap, writes that a sorted map keeps, and one record at the
/// log take less than the same across into native code, or through a map that has every value
/// wrapped for its transaction.
final class TransactionPeersRow implements Row {
  private static final String WORK = "4 reads 2 writes";
  private static final String WORK_OF_TWO = WORK + ", 2 threads";
  private static final String HOT = "16 threads on 10 keys";
  private static final String REFUSED = "refused of 100 commits";
  private static final long ENTRIES = 100_000;
  private static final long TRANSACTIONS = 600_000;
  private static final long HOT_COMMITS_EACH = 10_000;

  /** However few transactions a turn has: what is compiled late is compiled in the first ones. */
  private static final int TURNS = 6;

  private static final int WARM_UP_TURNS = 3;
  private static final int HOT_THREADS = 16;
  private static final int HOT_KEYS = 10;
  private static final long MEMORY = 512L << 20;

  private final List<Product> products;

  /// @param engines those of Varve's that are measured
  TransactionPeersRow(List<VarveProduct> engines) {
    products = new ArrayList<>(engines);
    products.addAll(TransactionPeer.all());
  }

  @Override
  public String name() {
    return "transaction-peers";
  }

  @Override
  public String about() {
    return "transactions of 4 reads and 2 writes of 16 + 100 B beside other products'; hot keys";
  }

  @Override
  public List<String> processes() {
    return products.stream().map(Product::name).toList();
  }

  private Product product(String name) {
    return products.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  @Override
  public List<String> jvmFlags(String process) {
    List<String> flags = new ArrayList<>(jvmFlags());
    flags.addAll(product(process).jvmFlags());
    return flags;
  }

  @Override
  public Optional<Comparison> comparison() {
    return Optional.of(new Comparison(products, List.of()));
  }

  @Override
  public List<Target> targets() {
    List<String> peers = TransactionPeer.all().stream().map(Product::name).toList();
    String tree = new VarveProduct(EngineKind.BTREE).name();
    List<Target> targets = new ArrayList<>();
    for (Product engine : products) {
      if (!(engine instanceof VarveProduct)) {
        continue;
      }
      if (engine.name().equals(tree)) {
        targets.add(Target.of(tree, WORK, 4_000, "at least 250,000 a second"));
        targets.add(Target.of(tree, WORK_OF_TWO, 2_500, "at least 400,000 a second"));
      }
      targets.add(Target.of(engine.name(), REFUSED, 40, "at least 60 % are committed"));
      if (!peers.isEmpty()) {
        for (String metric : List.of(WORK, WORK_OF_TWO, HOT)) {
          targets.add(Target.faster(engine.name(), metric, peers, 1));
        }
      }
    }
    return targets;
  }

  @Override
  public void run(String process, Run run) throws Exception {
    Product product = product(process);
    long entries = run.entries(ENTRIES);
    Path directory = run.fresh("store");
    try (TransactionalStore store =
        (TransactionalStore)
            product.open(directory, Settings.of(entries, run.memory(MEMORY), true))) {
      Measurement measurement = new Measurement(run, process, store, entries);
      measurement.fill();
      for (int turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
        measurement.turn(turn >= 0);
      }
      measurement.hotKeys();
    } finally {
      Run.remove(directory);
    }
  }

  /** What is done to one store. */
  private static final class Measurement {
    private final Run run;
    private final String subject;
    private final TransactionalStore store;
    private final long entries;
    private final long count;

    Measurement(Run run, String subject, TransactionalStore store, long entries) {
      this.run = run;
      this.subject = subject;
      this.store = store;
      this.entries = entries;
      this.count = run.count(TRANSACTIONS / TURNS);
    }

    void fill() {
      Keys keys = new Keys(run.seed(), 0);
      StoreValues values = new StoreValues();
      for (long i = 0; i < entries; i++) {
        store.put(keys.of(i), values.of(i, 0));
      }
    }

    void turn(boolean isRecorded) throws InterruptedException {
      Stopwatch one = new Stopwatch();
      transactions(0, count);
      if (isRecorded) {
        one.stop(run, subject, WORK, count);
      }
      long each = (count + 1) / 2;
      Stopwatch two = new Stopwatch();
      Threads.run(2, thread -> transactions(1 + thread, each));
      if (isRecorded) {
        two.stopAll(run, subject, WORK_OF_TWO, 2 * each);
      }
    }

    /** Commits so many, in an order of the thread's own. */
    private void transactions(int thread, long wanted) {
      Keys keys = new Keys(run.seed(), 10L * run.round() + thread);
      StoreValues values = new StoreValues();
      long committed = 0;
      while (committed < wanted) {
        try (Work work = store.begin()) {
          for (int i = 0; i < 4; i++) {
            long number = keys.next(entries);
            byte @Nullable [] found = work.get(keys.of(number));
            if (found == null || StoreValues.number(found) != number) {
              throw new IllegalStateException("a get did not find what was put");
            }
          }
          for (int i = 0; i < 2; i++) {
            long number = keys.next(entries);
            work.put(keys.of(number), values.of(number, 1));
          }
          committed += work.commit() ? 1 : 0;
        }
      }
    }

    /** Threads that count on a few keys; each commit is tried until it is made. */
    void hotKeys() throws InterruptedException {
      for (int i = 0; i < HOT_KEYS; i++) {
        store.put(hotKey(i), new byte[Long.BYTES]);
      }
      long each = Math.max(10, run.count(HOT_COMMITS_EACH));
      AtomicLong refused = new AtomicLong();
      Stopwatch stopwatch = new Stopwatch();
      Threads.run(
          HOT_THREADS,
          thread -> {
            Keys order = new Keys(run.seed(), 100L + thread);
            for (long i = 0; i < each; i++) {
              byte[] key = hotKey((int) order.next(HOT_KEYS));
              while (!count(key)) {
                refused.incrementAndGet();
              }
            }
          });
      long commits = each * HOT_THREADS;
      stopwatch.stopAll(run, subject, HOT, commits);
      long sum = 0;
      for (int i = 0; i < HOT_KEYS; i++) {
        sum += number(store.get(hotKey(i)));
      }
      if (sum != commits) {
        throw new IllegalStateException("counted " + sum + " of " + commits);
      }
      double share = 100.0 * refused.get() / (refused.get() + commits);
      run.record(subject, REFUSED, Unit.COUNT, share);
    }

    private static byte[] hotKey(int number) {
      return new byte[] {'h', 'o', 't', (byte) number};
    }

    private static long number(byte @Nullable [] value) {
      if (value == null) {
        throw new IllegalStateException("a count is gone");
      }
      return ByteBuffer.wrap(value).getLong();
    }

    private boolean count(byte[] key) {
      try (Work work = store.begin()) {
        byte @Nullable [] before = work.getToWrite(key);
        if (before == null) {
          return false;
        }
        work.put(key, ByteBuffer.allocate(Long.BYTES).putLong(number(before) + 1).array());
        return work.commit();
      }
    }
  }
}
