package dev.varve.store;

import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// From each engine to each other one, while threads write, read, walk and transact.
@ExtendWith(StoreGuard.class)
@Tag("slow")
final class EngineSwitchStressTest {
  private static final int WRITERS = 2;
  private static final int KEYS = 400;
  private static final int ACCOUNTS = 20;
  private static final int LARGE = 12_000;
  private static final long MONEY = 1000;

  /** Keys of accounts are above all others. */
  private static final long FIRST_ACCOUNT = 1_000_000;

  private final MemoryFileSystem fs = new MemoryFileSystem();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private volatile boolean stop;

  /** A thread's work, again and again. */
  private interface Work {
    void run(SplittableRandom random);
  }

  private Thread start(long seed, Work work) {
    return Thread.ofPlatform()
        .start(
            () -> {
              SplittableRandom random = new SplittableRandom(seed);
              try {
                while (!stop) {
                  work.run(random);
                }
              } catch (Throwable e) {
                failure.compareAndSet(null, e);
              }
            });
  }

  /** Goes over each of the 20 ways from one engine to another once, and ends where it began. */
  private static List<EngineKind> way() {
    EngineKind[] kinds = EngineKind.values();
    List<EngineKind> way = new ArrayList<>(List.of(kinds[0]));
    for (int step : new int[] {1, 2, 3, 4}) {
      for (int i = 1; i <= kinds.length; i++) {
        way.add(kinds[i * step % kinds.length]);
      }
    }
    return way;
  }

  private static void write(Keyspace keyspace, int writer, Map<Long, Long> own, long value) {
    SplittableRandom random = new SplittableRandom(value * WRITERS + writer);
    long key = random.nextInt(KEYS) * (long) WRITERS + writer;
    if (random.nextInt(4) == 0) {
      keyspace.delete(n(key));
      own.remove(key);
    } else {
      keyspace.put(n(key), n(value));
      own.put(key, value);
    }
    assertEquals(own.getOrDefault(key, -1L), number(keyspace, n(key)));
  }

  private void transfer(Store store, Keyspace keyspace, SplittableRandom random) {
    byte[] from = n(FIRST_ACCOUNT + random.nextInt(ACCOUNTS));
    byte[] to = n(FIRST_ACCOUNT + random.nextInt(ACCOUNTS));
    Isolation isolation = random.nextBoolean() ? Isolation.SNAPSHOT : Isolation.SERIALIZABLE;
    long _ =
        store.<Long>transact(
            isolation,
            transaction -> {
              KeyspaceView view = transaction.view(keyspace);
              long had = number(view, from);
              transaction.put(keyspace, from, n(had - 1));
              long has = number(view, to);
              transaction.put(keyspace, to, n(has + 1));
              return had;
            });
    transfers.incrementAndGet();
  }

  private void read(Store store, Keyspace keyspace) {
    try (Snapshot snapshot = store.snapshot()) {
      KeyspaceView then = keyspace.at(snapshot);
      long sum = 0;
      for (int i = 0; i < ACCOUNTS; i++) {
        sum += number(then, n(FIRST_ACCOUNT + i));
      }
      assertEquals(ACCOUNTS * MONEY, sum);
      long seen = 0;
      try (Cursor cursor = then.cursor()) {
        for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
          seen++;
        }
      }
      assertEquals(seen, then.count());
    }
    reads.incrementAndGet();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void every_switch_keeps_every_commit_and_every_moment(int lanes) throws Exception {
    StoreOptions options = TransactionFixture.options().withLanes(lanes);
    List<Map<Long, Long>> models = new ArrayList<>();
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(way().getFirst()));
      for (int i = 0; i < ACCOUNTS; i++) {
        keyspace.put(n(FIRST_ACCOUNT + i), n(MONEY));
      }
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        Map<Long, Long> own = new HashMap<>();
        models.add(own);
        long[] value = {0};
        threads.add(start(i, _ -> write(keyspace, writer, own, ++value[0])));
      }
      threads.add(start(10, random -> transfer(store, keyspace, random)));
      threads.add(start(11, _ -> read(store, keyspace)));
      try {
        do {
          for (EngineKind to : way().subList(1, way().size())) {
            store.switchEngine(keyspace, to);
          }
        } while ((transfers.get() <= 20 || reads.get() <= 20) && failure.get() == null);
      } finally {
        stop = true;
        for (Thread thread : threads) {
          thread.join();
        }
      }
      if (failure.get() != null) {
        throw new AssertionError("a thread failed", failure.get());
      }
      requireModels(keyspace, models);
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
    assertTrue(transfers.get() > 20 && reads.get() > 20, transfers + " " + reads);
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      requireModels(store.keyspace("things"), models);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = EngineKind.class,
      names = {"BTREE", "LSM"})
  void writers_are_not_refused_while_more_than_fits_into_memory_is_copied(EngineKind from)
      throws Exception {
    StoreOptions little =
        TransactionFixture.options()
            .withMemory(ByteSize.ofMebibytes(8))
            .withSegment(ByteSize.ofMebibytes(1));
    EngineKind to = from == EngineKind.LSM ? EngineKind.BTREE : EngineKind.LSM;
    AtomicLong written = new AtomicLong();
    try (Store store = StoreFixture.openThreaded(fs, little)) {
      Keyspace keyspace = store.keyspace("large", KeyspaceOptions.of(from));
      for (int i = 0; i < LARGE; i++) {
        keyspace.put(n(i), new byte[2000]);
      }
      Thread writer =
          start(
              1,
              random -> {
                keyspace.put(n(random.nextInt(LARGE)), new byte[2000]);
                written.incrementAndGet();
              });
      try {
        store.switchEngine(keyspace, to);
        while (written.get() <= 100 && writer.isAlive()) {
          store.switchEngine(keyspace, from);
          store.switchEngine(keyspace, to);
        }
      } finally {
        stop = true;
        writer.join();
      }
      if (failure.get() != null) {
        throw new AssertionError("the writer failed", failure.get());
      }
      assertTrue(written.get() > 100, written + " written");
      assertEquals(LARGE, keyspace.count());
    }
  }

  private static void requireModels(Keyspace keyspace, List<Map<Long, Long>> models) {
    long entries = ACCOUNTS;
    for (Map<Long, Long> model : models) {
      entries += model.size();
      model.forEach((key, value) -> assertEquals(value, number(keyspace, n(key)), "key " + key));
    }
    assertEquals(entries, keyspace.count());
  }
}
