package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A deep verification builds a second copy of the unflushed writes.
final class VerifyMemoryTest {
  private static final int MEMORY = 8 << 20;
  private static final int VALUE = 1000;
  private static final int FLUSHED = 10_000;
  private static final int UNFLUSHED = 600;

  private static void fill(Keyspace keyspace, int from, int count) {
    Random random = new Random(from);
    byte[] value = new byte[VALUE];
    for (int i = from; i < from + count; i++) {
      random.nextBytes(value);
      keyspace.put(BudgetFixture.key(i), value);
    }
  }

  @Test
  void caches_shrink_by_the_size_of_the_copies_and_grow_again_afterwards() {
    StoreOptions options =
        StoreOptions.defaults()
            .withDurability(Durability.NONE)
            .withMemory(ByteSize.ofBytes(MEMORY));
    try (Store store = StoreFixture.openThreaded(StoreFixture.memory(), options)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM));
      fill(keyspace, 0, FLUSHED);
      store.flush();
      store.compact(keyspace);
      fill(keyspace, FLUSHED, UNFLUSHED);
      long full = fillCache(store, keyspace);

      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
      long shrunk = store.stats().cache().bytes();
      assertTrue(
          shrunk < full - UNFLUSHED * VALUE * 3 / 4, full + " cached bytes became " + shrunk);

      long again = fillCache(store, keyspace);
      assertTrue(again > full - UNFLUSHED * VALUE / 4, full + " cached bytes became " + again);
    }
  }

  private static long fillCache(Store store, Keyspace keyspace) {
    for (int i = 0; i < 2 * FLUSHED; i++) {
      assertNotNull(keyspace.get(BudgetFixture.key(i / 2)));
    }
    return store.stats().cache().bytes();
  }
}
