package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// B+Trees whose leaves, or whose metadata, do not fit in the budget.
final class BtreeBeyondMemoryTest {
  private static final StoreOptions LITTLE =
      BudgetFixture.OPTIONS.withMemory(ByteSize.ofMebibytes(1));
  private static final KeyRange MIDDLE =
      KeyRange.of(BudgetFixture.key(100), BudgetFixture.key(3900));

  private volatile Runnable onRead = () -> {};
  private final FaultFileSystem fs =
      new FaultFileSystem(
          StoreFixture.memory(),
          operation -> {
            if (operation.kind() == FileOperation.Kind.READ) {
              onRead.run();
            }
          });

  private static Keyspace tree(Store store) {
    return store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
  }

  private static long reads(Store store) {
    return tree(store).stats().btree().reads().count();
  }

  private Store filled() {
    Store store = StoreFixture.openThreaded(fs, LITTLE);
    for (int i = 0; i < 4000; i++) {
      tree(store).put(BudgetFixture.key(i), new byte[i % 50 == 0 ? 9000 : 1000]);
    }
    store.flush();
    return store;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_range_delete_does_not_read_an_evicted_leaf_again(boolean reopened) {
    if (reopened) {
      filled().close();
    }
    try (Store store = reopened ? StoreFixture.openThreaded(fs, LITTLE) : filled()) {
      if (reopened) {
        store.prefetch(new WriteBatch().deleteRange(tree(store), MIDDLE));
      }
      long before = reads(store);
      tree(store).deleteRange(MIDDLE);
      assertTrue(reads(store) - before <= 4, "only the ends, but " + (reads(store) - before));
      store.flush();
      assertEquals(200, tree(store).count());
      assertEquals(196 * 1000 + 4 * 9000, tree(store).stats().valueBytes());
      assertEquals(4, tree(store).stats().btree().heap().values());
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  void others_commit_while_a_range_delete_reads_its_leaves() {
    filled().close();
    try (Store store = StoreFixture.openThreaded(fs, LITTLE);
        ExecutorService pool = Executors.newSingleThreadExecutor()) {
      Thread deleter = Thread.currentThread();
      AtomicInteger seen = new AtomicInteger();
      Keyspace tree = tree(store);
      onRead =
          () -> {
            if (Thread.currentThread().equals(deleter) && seen.incrementAndGet() == 150) {
              // This changes the totals of a leaf that has been read and evicted.
              CompletableFuture.runAsync(() -> tree.delete(BudgetFixture.key(200)), pool)
                  .orTimeout(30, TimeUnit.SECONDS)
                  .join();
            }
          };
      tree.deleteRange(MIDDLE);
      assertTrue(seen.get() > 150);
      assertEquals(200, tree.count());
    }
  }

  @Test
  @Tag("slow")
  void long_values_fill_the_budget_at_their_real_size_until_some_are_deleted() {
    try (Store store = StoreFixture.openThreaded(fs, LITTLE)) {
      Keyspace tree = tree(store);
      assertFalse(store.isShortOfMemory());
      LimitException full =
          assertThrows(
              LimitException.class,
              () -> {
                for (int i = 0; i < (1 << 20) / 170; i++) {
                  tree.put(BudgetFixture.key(i), new byte[9000]);
                }
              });
      assertTrue(full.getMessage().contains("LSM"), full::getMessage);
      assertTrue(store.isShortOfMemory());
    }
    try (Store store = StoreFixture.openThreaded(fs, LITTLE)) {
      Keyspace tree = tree(store);
      assertTrue(store.isShortOfMemory());
      tree.deleteRange(MIDDLE);
      store.flush();
      assertFalse(store.isShortOfMemory());
      BudgetFixture.fill(tree, 100, 1000);
    }
  }
}
