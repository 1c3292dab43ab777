package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bloom filters leave memory before a write is rejected.
@Tag("slow")
class FilterMemoryTest {
  private static final int BUDGET = 2 << 20;
  private static final int KEYS = 200_000;
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().withMemory(ByteSize.ofBytes(BUDGET)).withDurability(Durability.NONE);

  private static void put(Store store, long from, long to) {
    for (long first = from; first < to; first += 1000) {
      WriteBatch batch = new WriteBatch();
      for (long key = first; key < first + 1000; key++) {
        batch.put(store.keyspace("keys"), Codecs.LONG.encode(2 * key), new byte[0]);
      }
      store.write(batch);
    }
  }

  private static void lookUpAbsent(Keyspace keys) {
    for (long key = 1; key < 2L * KEYS; key += 50) {
      assertNull(keys.get(Codecs.LONG.encode(key)));
    }
  }

  @Test
  void a_write_takes_the_memory_of_filters_that_can_be_paged(@TempDir Path directory) {
    try (Store store = Varve.builder(directory).options(OPTIONS).open()) {
      put(store, 0, KEYS);
      store.flush();
    }
    try (Store store = Varve.builder(directory).options(OPTIONS).open();
        MemoryReservation layer = store.memoryReservation()) {
      Keyspace keys = store.keyspace("keys");

      lookUpAbsent(keys);
      long resident = keys.stats().memoryBytes();
      assertTrue(resident > KEYS, "the filters are in memory: " + resident);

      assertThrows(LimitException.class, () -> keys.put(new byte[1], new byte[2 * BUDGET]));
      assertTrue(keys.stats().memoryBytes() > KEYS, "a write that cannot fit takes nothing");

      layer.reserve(BUDGET - resident);
      put(store, KEYS, KEYS + 5000);
      for (long key = 0; key < 2L * (KEYS + 5000); key += 97) {
        assertEquals(key % 2 == 0, keys.get(Codecs.LONG.encode(key)) != null);
      }

      store.compact(keys, KeyRange.all(), ProgressListener.NONE);
      put(store, 0, KEYS / 2);
      store.flush();
      lookUpAbsent(keys);
      assertTrue(keys.stats().memoryBytes() < KEYS / 4, "new files are paged too");

      layer.release(layer.bytes());
      put(store, 0, KEYS / 2);
      store.flush();
      lookUpAbsent(keys);
      assertTrue(keys.stats().memoryBytes() > KEYS / 2, "new files are in memory again");
    }
  }
}
