package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.SharedResources;
import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheReservationTest {
  private static final int MEMORY = 8 << 20;

  private final SharedResources shared = SharedResources.of(ByteSize.ofBytes(MEMORY), 2);
  private MemoryReservation cache;
  @TempDir Path directory;

  private Store openWithFullCache() {
    Store store = Varve.builder(directory).resources(shared).open();
    cache = store.cacheReservation(bytes -> cache.release(Math.min(bytes, cache.bytes())));
    assertTrue(cache.tryReserve(MEMORY / 8 * 7));
    return store;
  }

  @Test
  void writers_take_the_memory_of_a_cache() {
    try (Store store = openWithFullCache()) {
      Keyspace resident = store.keyspace("k", KeyspaceOptions.of(EngineKind.HASH));
      for (byte key = 0; key < 40; key++) {
        resident.put(new byte[] {key}, new byte[100_000]);
      }
      assertTrue(cache.bytes() <= MEMORY - 4_000_000, cache.bytes() + " bytes");
      assertFalse(cache.tryReserve(MEMORY / 8 * 7));
    }
  }

  @Test
  void closing_the_store_returns_the_memory_to_a_shared_budget() {
    openWithFullCache().close();
    assertEquals(0, shared.memoryUsed().bytes());
    assertThrows(StoreClosedException.class, () -> cache.reserve(1));
    cache.close();
    assertEquals(0, shared.memoryUsed().bytes());
  }
}
