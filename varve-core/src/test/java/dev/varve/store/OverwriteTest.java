package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An LSM memtable reuses the space of overwritten entries, unless a reader may need them.
final class OverwriteTest {
  private record Held(Snapshot snapshot, Map<Integer, byte[]> expected) {}

  @TempDir private Path directory;
  private Store store;
  private Keyspace data;

  @BeforeEach
  void open() {
    store = Varve.open(directory, StoreOptions.defaults().withDurability(Durability.NONE));
    data = store.keyspace("data", KeyspaceOptions.of(EngineKind.LSM));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(12).putInt(8, number).array();
  }

  /// Returns a value that repeats its version, and whose length depends on that.
  private static byte[] value(int version) {
    ByteBuffer value = ByteBuffer.allocate(Integer.BYTES * (1 + version % 37));
    while (value.hasRemaining()) {
      value.putInt(version);
    }
    return value.array();
  }

  private static int version(byte[] value) {
    int version = ByteBuffer.wrap(value).getInt();
    assertArrayEquals(value(version), value);
    return version;
  }

  private void overwrite(int keys, int rounds) {
    for (int round = 0; round < rounds; round++) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < keys; i++) {
        batch.put(data, key(i), new byte[100]);
      }
      store.write(batch);
    }
  }

  @Test
  void overwrites_take_no_more_memory_while_no_snapshot_is_open() {
    overwrite(500, 10);
    long settled = data.stats().memoryBytes();
    overwrite(500, 100);
    assertEquals(settled, data.stats().memoryBytes());
    try (Snapshot _ = store.snapshot()) {
      overwrite(500, 100);
      assertTrue(data.stats().memoryBytes() > 500 * 100 * 100);
    }
    long grown = data.stats().memoryBytes();
    overwrite(500, 100);
    // The list of free records has grown, too.
    assertTrue(data.stats().memoryBytes() < grown + grown / 8);
  }

  @Test
  void overwrites_cause_a_flush_although_memory_does_not_grow() {
    data = store.keyspace("small", KeyspaceOptions.parse("engine=lsm\nmemtable=256KiB"));
    overwrite(50, 400);
    var lsm = data.stats().lsm();
    assertTrue(lsm.flushes().count() + lsm.memtables().sealed() > 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void snapshots_flushes_and_recovery_see_their_revisions(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int keys = seed % 2 == 0 ? 30 : 1500;
    TreeMap<Integer, byte[]> model = new TreeMap<>();
    List<Held> held = new ArrayList<>();
    for (int step = 0; step < 1500; step++) {
      store.write(randomBatch(random, keys, model));
      if (random.nextInt(held.isEmpty() ? 25 : 60) == 0) {
        held.add(new Held(store.snapshot(), new TreeMap<>(model)));
      }
      if (!held.isEmpty() && random.nextInt(15) == 0) {
        Held ending = held.remove(random.nextInt(held.size()));
        assertHas(ending.expected, data.at(ending.snapshot), keys);
        ending.snapshot.close();
      }
      if (random.nextInt(500) == 0) {
        store.flush();
      }
    }
    assertHas(model, data, keys);
    held.forEach(each -> each.snapshot.close());
    close();
    open();
    assertHas(model, data, keys);
  }

  private WriteBatch randomBatch(
      SplittableRandom random, int keys, SortedMap<Integer, byte[]> model) {
    WriteBatch batch = new WriteBatch();
    for (int left = random.nextInt(40); left >= 0; left--) {
      int number = random.nextInt(keys);
      int kind = random.nextInt(400);
      if (kind == 0) {
        batch.deleteRange(data, KeyRange.of(key(number), key(number + 5)));
        model.subMap(number, number + 5).clear();
      } else if (kind < 60) {
        batch.delete(data, key(number));
        model.remove(number);
      } else {
        model.put(number, value(random.nextInt(1 << 30)));
        batch.put(data, key(number), model.get(number));
      }
    }
    return batch;
  }

  private static void assertHas(Map<Integer, byte[]> expected, KeyspaceView view, int keys) {
    for (int number = 0; number < keys; number++) {
      assertArrayEquals(expected.get(number), view.get(key(number)));
    }
    try (Cursor cursor = view.cursor()) {
      boolean valid = cursor.seekToFirst();
      for (Map.Entry<Integer, byte[]> entry : expected.entrySet()) {
        assertArrayEquals(key(entry.getKey()), cursor.key());
        assertArrayEquals(entry.getValue(), cursor.value());
        valid = cursor.next();
      }
      assertFalse(valid);
    }
  }

  @Test
  void concurrent_readers_see_whole_and_current_values() {
    int keys = 40;
    int versions = 8000;
    AtomicInteger written = new AtomicInteger();
    Runnable writeNext =
        () -> {
          WriteBatch batch = new WriteBatch();
          for (int i = 0; i < keys; i++) {
            batch.put(data, key(i), value(written.get() + 1));
          }
          store.write(batch);
          written.incrementAndGet();
        };
    writeNext.run();
    CompletableFuture<?> writer =
        CompletableFuture.runAsync(
            () -> {
              while (written.get() < versions) {
                writeNext.run();
              }
            },
            Thread.ofPlatform()::start);
    for (int round = 0; !writer.isDone(); round++) {
      int before = written.get();
      assertTrue(version(data.get(key(round % keys))) >= before);
      if (round % 200 == 0) {
        int[] seen = new int[keys];
        try (Cursor cursor = data.cursor()) {
          cursor.seekToFirst();
          for (int i = 0; i < keys; i++, cursor.next()) {
            seen[i] = version(cursor.value());
          }
        }
        assertEquals(1, Arrays.stream(seen).distinct().count());
        assertTrue(seen[0] >= before);
      }
    }
    writer.join();
  }
}
