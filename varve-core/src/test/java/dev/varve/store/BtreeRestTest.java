package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.InlineBackground;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BlockCompression;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A B+Tree that nobody writes gives back the room that its flushes needed.
final class BtreeRestTest {
  private static final int ENTRIES = 2500;
  private static final int ROUNDS = 100;
  private static final StoreOptions UNSYNCED =
      StoreOptions.defaults().withDurability(Durability.NONE);
  private static final KeyspaceOptions PLAIN =
      KeyspaceOptions.of(EngineKind.BTREE).withCompression(BlockCompression.NONE);

  private final InlineBackground background = new InlineBackground();

  private static byte[] bytes(int number, int length) {
    return ByteBuffer.allocate(length).putInt(number).array();
  }

  private static void overwrite(Store store, Keyspace tree, int round, int entries) {
    for (int i = 0; i < entries; i++) {
      tree.put(bytes(i, 4), bytes(round + i, 900));
    }
    store.flush();
  }

  private static void requireRound(FileSystem fs, int round) {
    try (Store store = StoreFixture.openThreaded(fs, UNSYNCED)) {
      for (int i = 0; i < ENTRIES; i++) {
        assertArrayEquals(bytes(round + i, 900), store.keyspace("k").get(bytes(i, 4)));
      }
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  private void rest() {
    for (int i = 0; i < 20; i++) {
      background.runDelayed();
    }
  }

  @Test
  @Tag("slow")
  void after_a_hundred_rounds_of_overwriting_all_in_one_epoch_files_shrink_and_then_rest() {
    FaultFileSystem fs = new FaultFileSystem(StoreFixture.memory());
    try (Store store = StoreFixture.openInline(fs, UNSYNCED, background)) {
      Keyspace tree = store.keyspace("k", PLAIN);
      overwrite(store, tree, 1, ENTRIES);
      long first = tree.stats().fileBytes();
      for (int round = 2; round <= ROUNDS; round++) {
        overwrite(store, tree, round, ENTRIES);
      }
      rest();
      long last = tree.stats().fileBytes();
      assertTrue(last < 1.5 * first, last + " bytes after " + first);
      long operations = fs.operationCount();
      rest();
      assertEquals(operations, fs.operationCount());
    }
    requireRound(fs, ROUNDS);
  }

  @Test
  @Tag("slow")
  void a_mostly_empty_file_shrinks_although_a_slow_writer_continues() {
    FileSystem fs = StoreFixture.memory();
    try (Store store = StoreFixture.openInline(fs, UNSYNCED, background)) {
      Keyspace tree = store.keyspace("k", PLAIN);
      int entries = 40 * ENTRIES;
      overwrite(store, tree, 1, entries);
      overwrite(store, tree, 2, 4 * ENTRIES);
      tree.deleteRange(KeyRange.of(bytes(4 * ENTRIES, 4), bytes(entries, 4)));
      store.flush();
      for (int i = 0; i < 50; i++) {
        tree.put(bytes(i, 4), bytes(2 + i, 900));
        background.runDelayed();
      }
      assertTrue(tree.stats().fileBytes() < 45 << 20, tree.stats().fileBytes() + " bytes");
    }
    requireRound(fs, 2);
  }

  /// One batch asks for the next, which another thread may begin before the first has ended.
  @Test
  @Tag("slow")
  void threads_of_the_background_go_on_until_the_file_is_short() throws InterruptedException {
    try (Store store = StoreFixture.openThreaded(StoreFixture.memory(), UNSYNCED)) {
      Keyspace tree = store.keyspace("k", PLAIN);
      int entries = 10 * ENTRIES;
      overwrite(store, tree, 1, entries);
      double limit = 1.25 * tree.stats().fileBytes();
      overwrite(store, tree, 2, entries);
      for (int i = 0; i < 600 && tree.stats().fileBytes() > limit; i++) {
        Thread.sleep(50);
      }
      assertTrue(tree.stats().fileBytes() <= limit, tree.stats().fileBytes() + " bytes");
    }
  }

  @Test
  void a_store_that_closes_at_once_behind_its_overwrites_leaves_a_short_file() {
    MemoryFileSystem fs = StoreFixture.memory();
    long first;
    try (Store store = StoreFixture.openInline(fs, UNSYNCED, background)) {
      Keyspace tree = store.keyspace("k", PLAIN);
      overwrite(store, tree, 1, ENTRIES);
      first = tree.stats().fileBytes();
      overwrite(store, tree, 2, ENTRIES);
    }
    try (Store store = StoreFixture.openThreaded(fs, UNSYNCED)) {
      long last = store.keyspace("k").stats().fileBytes();
      assertTrue(last < 1.5 * first, last + " bytes after " + first);
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  void what_a_backup_has_held_is_given_back_when_it_is_done() {
    try (Store store = StoreFixture.openInline(StoreFixture.memory(), UNSYNCED, background)) {
      Keyspace tree = store.keyspace("k", PLAIN);
      overwrite(store, tree, 1, ENTRIES);
      long first = tree.stats().fileBytes();
      try (var _ = ((StoreKeyspace) tree).keyspace().engine().hold()) {
        overwrite(store, tree, 2, ENTRIES);
        rest();
      }
      rest();
      assertTrue(tree.stats().fileBytes() < 1.5 * first, tree.stats().fileBytes() + " bytes");
    }
  }

  @Test
  void what_was_written_during_a_flush_is_flushed_though_nothing_comes_behind_it()
      throws InterruptedException {
    HeapGate gate = new HeapGate();
    try (Store store =
        StoreFixture.openThreaded(gate.fs, UNSYNCED.withMemory(ByteSize.ofMebibytes(4)))) {
      Keyspace tree = store.keyspace("k", PLAIN);
      try {
        tree.put(bytes(1, 4), new byte[1100 << 10]);
        gate.awaitFlush();
        tree.put(bytes(2, 4), new byte[1100 << 10]);
      } finally {
        gate.open();
      }
      LongSupplier dirty = () -> Objects.requireNonNull(tree.stats().btree()).cache().dirtyBytes();
      for (int i = 0; i < 400 && dirty.getAsLong() > 0; i++) {
        Thread.sleep(50);
      }
      assertEquals(0, dirty.getAsLong());
    }
  }

  @Test
  @Tag("slow")
  void a_store_that_closes_leaves_no_long_row_of_edits_for_the_next_opening_to_go_through() {
    MemoryFileSystem fs = StoreFixture.memory();
    long edited;
    try (Store store = StoreFixture.openInline(fs, UNSYNCED, background)) {
      Keyspace tree = store.keyspace("k", PLAIN.withOrder(3));
      for (int entries : new int[] {30_000, 15_000}) {
        for (int i = 0; i < entries; i++) {
          tree.put(bytes(i, 4), bytes(entries, 4));
        }
        store.flush();
      }
      edited = Objects.requireNonNull(tree.stats().btree()).heap().mapBytes();
    }
    try (Store store = StoreFixture.openThreaded(fs, UNSYNCED)) {
      long left = Objects.requireNonNull(store.keyspace("k").stats().btree()).heap().mapBytes();
      assertTrue(left < 0.75 * edited, left + " bytes of " + edited);
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  @Tag("slow")
  void a_device_that_fails_while_a_closing_store_shortens_its_heap_is_told_and_loses_nothing() {
    int failed = 0;
    for (int operation = 0; ; operation += 1 + operation / 2) {
      MemoryFileSystem below = StoreFixture.memory();
      FaultFileSystem fs = new FaultFileSystem(below);
      Store store = StoreFixture.openInline(fs, UNSYNCED, new InlineBackground());
      overwrite(store, store.keyspace("k", PLAIN), 1, ENTRIES);
      overwrite(store, store.keyspace("k"), 2, ENTRIES);
      long from = fs.operationCount() + operation;
      fs.with(
          FaultRule.when(FaultRule.path("ks-.*").and(FaultRule.from(from)))
              .then(new Fault.Refused(Fault.Errno.EIO)));
      try {
        store.close();
      } catch (StoreFailedException e) {
        failed++;
      }
      requireRound(below, 2);
      if (fs.operationCount() < from) {
        break;
      }
    }
    assertTrue(failed >= 5, failed + " closings failed");
  }
}
