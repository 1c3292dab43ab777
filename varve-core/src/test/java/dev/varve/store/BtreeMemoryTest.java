package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// B+Trees that are larger than the store's memory make writers wait, and refuse nobody.
final class BtreeMemoryTest {
  private static final int ENTRIES = 48_000;
  private static final int OVERWRITES = 4_000;
  private static final long SYNC_NANOS = 3_000_000;
  private static final StoreOptions LITTLE =
      StoreOptions.defaults().withDurability(Durability.NONE).withMemory(ByteSize.ofMebibytes(4));

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static void slowSyncs(FileOperation operation) {
    if (operation.kind() == FileOperation.Kind.SYNC) {
      LockSupport.parkNanos(SYNC_NANOS);
    }
  }

  @ParameterizedTest
  @CsvSource({"8,1", "1,8"})
  @Tag("slow")
  void no_write_is_refused_for_memory_that_a_flush_or_an_eviction_gives_back(int trees, int threads)
      throws Exception {
    FaultFileSystem fs = new FaultFileSystem(StoreFixture.memory(), BtreeMemoryTest::slowSyncs);
    try (Store store = StoreFixture.openThreaded(fs, LITTLE);
        ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Keyspace> all = new ArrayList<>();
      for (int i = 0; i < trees; i++) {
        all.add(store.keyspace("k" + i, KeyspaceOptions.of(EngineKind.BTREE)));
      }
      for (int i = 0; i < ENTRIES; i++) {
        all.get(i % trees).put(key(i), new byte[200]);
      }
      List<Future<?>> writers = new ArrayList<>();
      for (int thread = 0; thread < threads; thread++) {
        SplittableRandom random = new SplittableRandom(thread);
        writers.add(pool.submit(() -> overwrite(all, random, OVERWRITES / threads)));
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
      assertEquals(ENTRIES, all.stream().mapToLong(Keyspace::count).sum());
    }
  }

  /// So it is for a writer whose room others took between his wait for it and his turn.
  @Test
  @Tag("slow")
  void a_write_may_borrow_a_little_of_what_a_flush_is_about_to_give_back() {
    HeapGate gate = new HeapGate();
    try (Store store = StoreFixture.openThreaded(gate.fs, LITTLE)) {
      Keyspace tree = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
      try {
        tree.put(key(1), new byte[3900 << 10]);
        tree.put(key(2), new byte[250 << 10]);
        assertThrows(LimitException.class, () -> tree.put(key(3), new byte[250 << 10]));
      } finally {
        gate.open();
      }
    }
  }

  @Test
  void a_large_write_waits_for_the_flush_that_makes_room_for_it() {
    FaultFileSystem fs = new FaultFileSystem(StoreFixture.memory(), BtreeMemoryTest::slowSyncs);
    try (Store store = StoreFixture.openThreaded(fs, LITTLE)) {
      Keyspace tree = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
      tree.put(key(1), new byte[900 << 10]);
      tree.put(key(2), new byte[3500 << 10]);
      assertEquals(2, tree.count());
    }
  }

  private static void overwrite(List<Keyspace> all, SplittableRandom random, int count) {
    for (int i = 0; i < count; i++) {
      int number = random.nextInt(ENTRIES);
      Keyspace keyspace = all.get(number % all.size());
      keyspace.put(key(number), new byte[200]);
      for (int read = 0; read < 3; read++) {
        boolean _ = keyspace.contains(key(random.nextInt(ENTRIES)));
      }
    }
  }
}
