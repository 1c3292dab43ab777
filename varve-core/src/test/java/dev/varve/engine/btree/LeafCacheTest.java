package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.EngineFixture;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// What the cache has in its account is what stays in memory.
final class LeafCacheTest {
  @Test
  void a_leaf_that_was_split_is_let_go_of_though_memory_is_not_scarce() {
    TreeRun run = new TreeRun(4);
    WeakReference<Object> first = new WeakReference<>(run.tree.root());
    for (byte key : new byte[] {1, 9, 3, 7, 5}) {
      run.put(new byte[] {key}, new byte[1]);
    }
    assertEquals(2, run.tree.leafCount());
    long _ = run.epochs.seal(5, run.writer.totals()).cut();
    run.epochs.flushed();
    System.gc();
    assertTrue(first.refersTo(null), "something holds the leaf, and its entries");
    run.close();
  }

  @Test
  void nothing_is_dirty_after_a_flush_and_all_can_be_evicted_whatever_was_written_during_others()
      throws IOException {
    EngineFixture f = BtreeFixture.engine(8);
    BtreeEngine engine = (BtreeEngine) f.engine;
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 100; round++) {
      for (int i = 0; i < 20; i++) {
        boolean _ = write(f, random);
      }
      byte[] _ = engine.flush(f.visibleThrough(), _ -> write(f, random));
      byte[] _ = engine.flush(f.visibleThrough(), ProgressListener.NONE);
      assertEquals(0, engine.figures().cache().dirtyBytes(), "round " + round);
      boolean _ = f.budget.fits(f.budget.bytesMax() - 1);
      assertEquals(0, engine.figures().cache().bytes(), "round " + round);
    }
    engine.close();
  }

  @Test
  void a_leaf_that_is_read_while_its_keyspace_is_dropped_stays_in_no_account() {
    MemoryBudget budget = new MemoryBudget(1 << 20);
    LeafCache cache = new LeafCache(budget, () -> {}, (_, _) -> {});
    cache.close();
    LeafEntries entries = new LeafBuilder(new byte[0], 8, 256).build();
    cache.loaded(new Leaf(new byte[0], entries), entries);
    assertEquals(0, budget.used());
  }

  @Test
  void a_leaf_is_not_evicted_by_its_own_load() throws IOException {
    EngineFixture f = BtreeFixture.engine(8);
    byte[] key = {1};
    f.put(key, key).commit();
    byte[] _ = f.engine.flush(f.visibleThrough(), ProgressListener.NONE);
    f.budget.use(f.budget.bytesMax());
    f.deleteRange(KeyRange.all()).commit();
    f.budget.use(1);
    byte[] _ = f.engine.flush(f.visibleThrough(), ProgressListener.NONE);
    assertTimeoutPreemptively(Duration.ofMinutes(1), () -> f.put(key, key).commit());
    assertArrayEquals(key, f.engine.get(key, f.visibleThrough()));
    f.engine.close();
  }

  private static boolean write(EngineFixture f, SplittableRandom random) {
    for (int i = 0; i < 5; i++) {
      byte[] key = {(byte) random.nextInt(200)};
      switch (random.nextInt(20)) {
        case 0 -> f.deleteRange(KeyRange.of(key, new byte[] {(byte) (key[0] + 20)}));
        case 1, 2, 3 -> f.delete(key);
        default -> f.put(key, new byte[random.nextInt(120)]);
      }
      f.publish(f.apply());
    }
    return true;
  }
}
