package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineFixture;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.KeyRange;
import dev.varve.kv.ProgressListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What a flush lets go of when it ends, and who is in the middle of something just then.
final class FlushEndTest {
  private final Queue<Runnable> beforeRead = new ArrayDeque<>();
  private final MemoryBudget budget = new MemoryBudget(1L << 30);
  private final EngineFixture f =
      BtreeFixture.engine(8, new FaultFileSystem(new MemoryFileSystem(), this::observe), budget);

  private void observe(FileOperation operation) {
    if (operation.kind() == FileOperation.Kind.READ && !beforeRead.isEmpty()) {
      beforeRead.remove().run();
    }
  }

  private static byte[] key(int number) {
    return new byte[] {(byte) number};
  }

  private void flush(long sequence) {
    try {
      byte[] _ = f.engine.flush(sequence, ProgressListener.NONE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void close() {
    f.engine.close();
  }

  @Test
  void a_merge_brings_nothing_back_of_a_neighbour_whose_range_delete_is_flushed_meanwhile() {
    for (int i = 0; i < 24; i++) {
      f.put(key(i), key(i)).commit();
    }
    for (int i = 0; i < 6; i++) {
      f.delete(key(i)).commit();
    }
    // The pin keeps the leaf in the tree; the epoch is sealed and not yet written.
    long _ = f.pin();
    long cut = f.deleteRange(KeyRange.of(key(8), key(16))).commit();
    assertThrows(CancellationException.class, () -> f.engine.flush(cut, _ -> false));
    f.afterLooks(1, () -> flush(cut));
    f.delete(key(6)).commit();
    assertEquals(cut, f.engine.flushedThrough());
    for (int i = 8; i < 16; i++) {
      assertFalse(f.engine.contains(key(i), Engine.LATEST), "key " + i);
    }
  }

  @Test
  void a_page_is_not_called_damaged_whose_large_value_went_while_it_was_read() {
    flush(f.put(key(1), new byte[1000]).put(key(2), key(2)).commit());
    boolean _ = budget.fits(budget.bytesMax());
    beforeRead.add(() -> flush(f.delete(key(1)).commit()));
    assertArrayEquals(key(2), f.engine.get(key(2), Engine.LATEST));
    assertTrue(beforeRead.isEmpty());
  }

  @Test
  void large_values_that_were_written_take_no_room_in_their_leaf() {
    for (int i = 0; i < 20; i++) {
      f.put(key(i % 4), new byte[100_000]).commit();
    }
    flush(f.visibleThrough());
    long bytes = ((BtreeEngine) f.engine).figures().cache().bytes();
    assertTrue(bytes < 5_000, bytes + " bytes");
  }

  @Test
  void a_large_value_that_was_replaced_before_it_was_written_leaves_memory_with_its_account() {
    f.put(key(1), new byte[1000]).commit();
    LeafPlan plan = (LeafPlan) Objects.requireNonNull(f.engine.plan(key(1), 1));
    LargeValue first = plan.entries().largeValue(0);
    // A reader is about to take it.
    f.afterLooks(2, () -> flush(f.put(key(1), new byte[2000]).commit()));
    assertNotNull(f.engine.get(key(1), Engine.LATEST));
    assertNull(first.bytes());
  }

  @Test
  void writers_do_not_wait_for_a_flush_that_gives_back_far_less_than_is_free() {
    budget.use(budget.bytesMax() - (10 << 20));
    f.put(key(1), key(1)).commit();
    f.engine.awaitRoom(2, true);
    assertEquals(0, ((BtreeEngine) f.engine).figures().stalls().stopped());
  }

  @Test
  void deletes_from_a_store_whose_memory_is_used_up_do_not_wait_for_a_flush_each() {
    flush(f.put(key(1), key(1)).put(key(2), key(2)).commit());
    f.delete(key(1)).commit();
    budget.use(budget.bytesMax());
    f.engine.awaitRoom(1, false);
    assertEquals(0, ((BtreeEngine) f.engine).figures().stalls().stopped());
  }

  @Test
  void a_reader_misses_no_key_that_one_commit_covers_and_puts_with_an_eviction_in_between() {
    flush(f.put(key(1), key(1)).commit());
    long _ = f.deleteRange(KeyRange.all()).apply();
    f.beforeLooks(
        1,
        () -> {
          boolean _ = budget.fits(budget.bytesMax() - 1);
          f.publish(f.put(key(1), key(2)).apply());
        });
    assertNotNull(f.engine.get(key(1), Engine.LATEST));
  }
}
