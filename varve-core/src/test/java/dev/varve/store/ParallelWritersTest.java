package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Bytes;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.WriteBatch;
import dev.varve.testing.Samples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Several threads put and delete single entries of a B+Tree beside each other, over few keys, so
/// that they meet in leaves and at keys; batches, counters and flushes come between. What the tree
/// has then is what the log says, commit for commit.
///
/// `-Dvarve.stress.seconds=N` has each case run longer.
final class ParallelWritersTest {
  private static final int KEYS = 600;
  private static final int THREADS = 4;
  private static final byte[] COUNTER = {0};
  private static final long SEED = Long.getLong("varve.stress.seed", 20_26L);
  private static final Duration LENGTH = Samples.stress(1);

  private final MemoryFileSystem fs = StoreFixture.memory();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final long[] incremented = new long[THREADS];

  private static byte[] key(int number) {
    byte[] key = new byte[5];
    key[0] = 1;
    Bytes.putInt(key, 1, Integer.reverseBytes(number));
    return key;
  }

  private static Map<String, String> content(Store store) {
    Map<String, String> all = new TreeMap<>();
    try (Cursor cursor = store.keyspace("k").cursor()) {
      for (boolean has = cursor.seekToFirst(); has; has = cursor.next()) {
        all.put(Arrays.toString(cursor.key()), Arrays.toString(cursor.value()));
      }
    }
    return all;
  }

  private void write(Store store, int thread, CyclicBarrier begin) {
    try {
      Keyspace keyspace = store.keyspace("k");
      SplittableRandom random = new SplittableRandom(SEED + thread);
      begin.await();
      long end = System.nanoTime() + LENGTH.toNanos();
      for (int i = 0; System.nanoTime() < end; i++) {
        byte[] key = key(random.nextInt(KEYS));
        byte[] value = new byte[8 + random.nextInt(60)];
        Bytes.putLong(value, 0, (long) thread << 32 | i);
        int kind = random.nextInt(100);
        if (kind < 70) {
          keyspace.put(key, value);
          byte[] found = keyspace.get(key);
          assertTrue(found == null || found.length >= 8, "a value is torn");
        } else if (kind < 97) {
          keyspace.delete(key);
        } else if (kind < 99) {
          store.write(new WriteBatch().put(keyspace, key, value).delete(keyspace, key(i % KEYS)));
        } else {
          keyspace.increment(COUNTER, 1);
          incremented[thread]++;
        }
      }
    } catch (Throwable e) {
      failure.compareAndSet(null, e);
    }
  }

  @ParameterizedTest
  @CsvSource({"5,1", "64,1", "64,3"})
  @Tag("slow")
  void what_writers_made_beside_each_other_is_what_the_log_says(int order, int lanes)
      throws Exception {
    StoreOptions options =
        StoreOptions.defaults()
            .withLanes(lanes)
            .withDurability(Durability.NONE)
            .withSegment(ByteSize.ofKibibytes(256));
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      Keyspace _ = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE).withOrder(order));
      CyclicBarrier begin = new CyclicBarrier(THREADS);
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        int thread = i;
        threads.add(Thread.ofPlatform().daemon().start(() -> write(store, thread, begin)));
      }
      for (Thread thread : threads) {
        assertTrue(thread.join(LENGTH.plusSeconds(60)), "hangs: " + thread.getName());
      }
      @Nullable Throwable first = failure.get();
      if (first != null) {
        throw new AssertionError(
            "seed " + SEED + ": mvn test -Dtest=ParallelWritersTest -Dvarve.stress.seed=" + SEED,
            first);
      }
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
      Map<String, String> content = content(store);
      assertEquals(content.size(), store.keyspace("k").count());
      assertEquals(Arrays.stream(incremented).sum(), store.keyspace("k").increment(COUNTER, 0));
      try (Store again = StoreFixture.openThreaded(fs.kill(), options)) {
        assertEquals(content, content(again));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "delete", "batch", "getAndPut", "transaction"})
  void a_writer_that_waits_for_its_leaf_keeps_no_other_from_writing_splitting_or_flushing(
      String how) throws Exception {
    StoreOptions options = StoreOptions.defaults().withDurability(Durability.NONE);
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      fill(store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE)), 0);
      store.flush();
    }
    AtomicBoolean armed = new AtomicBoolean();
    CountDownLatch reading = new CountDownLatch(1);
    Semaphore device = new Semaphore(0);
    FaultFileSystem slow =
        new FaultFileSystem(
            fs,
            operation -> {
              if (operation.kind() == FileOperation.Kind.READ && armed.getAndSet(false)) {
                reading.countDown();
                device.acquireUninterruptibly();
              }
            });
    try (Store store = StoreFixture.openThreaded(slow, options);
        ExecutorService pool = Executors.newFixedThreadPool(2)) {
      Keyspace keyspace = store.keyspace("k");
      keyspace.put(key(KEYS), COUNTER);
      armed.set(true);
      Future<?> waiting = pool.submit(() -> writeFirst(store, keyspace, how));
      try {
        assertTrue(reading.await(30, TimeUnit.SECONDS), "its leaf is read");
        pool.submit(() -> fill(keyspace, KEYS)).get(30, TimeUnit.SECONDS);
        pool.submit(() -> store.flush()).get(30, TimeUnit.SECONDS);
        assertFalse(waiting.isDone());
      } finally {
        device.release();
      }
      waiting.get();
      assertArrayEquals(how.equals("delete") ? null : COUNTER, keyspace.get(key(0)));
    }
  }

  private static void fill(Keyspace keyspace, int from) {
    for (int i = from; i < from + KEYS; i++) {
      keyspace.put(key(i), key(i));
    }
  }

  private static void writeFirst(Store store, Keyspace keyspace, String how) {
    switch (how) {
      case "put" -> keyspace.put(key(0), COUNTER);
      case "delete" -> keyspace.delete(key(0));
      case "batch" -> store.write(new WriteBatch().put(keyspace, key(0), COUNTER));
      case "getAndPut" -> assertArrayEquals(key(0), keyspace.getAndPut(key(0), COUNTER));
      default -> {
        try (Transaction transaction = store.begin(Isolation.SNAPSHOT)) {
          transaction.put(keyspace, key(0), COUNTER).commit();
        }
      }
    }
  }
}
