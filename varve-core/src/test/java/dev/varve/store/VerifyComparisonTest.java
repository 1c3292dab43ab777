package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A deep verification compares what readers see with a copy that it builds from the files.
final class VerifyComparisonTest {
  private static final int VALUE_BYTES = 200;

  @AutoClose
  private final Store store =
      StoreFixture.openThreaded(
          StoreFixture.memory(),
          StoreOptions.defaults().with("durability", "none").with("memory", "8MiB"));

  private final Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_flipped_bit_in_memory_is_reported(boolean inKey) {
    keyspace.put(new byte[] {1}, new byte[VALUE_BYTES]);
    keyspace.put(new byte[] {2}, new byte[VALUE_BYTES]);
    try (Cursor cursor = keyspace.cursor(KeyRange.all())) {
      assertTrue(cursor.seekToLast());
      ByteSlice stored = inKey ? cursor.borrowKey() : cursor.borrowValue();
      stored.array()[stored.offset()] ^= 1;
    }
    assertEquals(
        List.of("keyspace 'k': an entry differs from what the files hold"),
        store.verify(true, ProgressListener.NONE).problems());
  }

  /// Blocks that pass through a cache outlive young collections, and fill a small heap.
  @Test
  void the_comparison_allocates_less_than_the_data() {
    int entries = 100_000;
    for (int i = 0; i < entries; i++) {
      keyspace.put(BudgetFixture.key(i), new byte[VALUE_BYTES]);
    }
    store.flush();
    long shallow = allocatedByVerifying(false);
    long comparison = allocatedByVerifying(true) - shallow;
    assertTrue(comparison < (long) entries * VALUE_BYTES, comparison + " bytes were allocated");
  }

  private long allocatedByVerifying(boolean deep) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertEquals(List.of(), store.verify(deep, ProgressListener.NONE).problems());
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
