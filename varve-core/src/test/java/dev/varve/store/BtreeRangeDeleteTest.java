package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.InlineBackground;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A range delete of several times the store's memory keeps to that, and its leaves go.
final class BtreeRangeDeleteTest {
  private static final int ENTRIES = 20_000;
  private static final StoreOptions LITTLE =
      StoreOptions.defaults().withDurability(Durability.NONE).withMemory(ByteSize.ofMebibytes(4));

  private final MemoryFileSystem fs = StoreFixture.memory();
  private InlineBackground background = new InlineBackground();
  private Store store = StoreFixture.openInline(fs, LITTLE, background);
  private Keyspace tree = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE).withOrder(4));

  private static byte[] bytes(int number, int length) {
    return ByteBuffer.allocate(length).putInt(number).array();
  }

  private static byte[] value(int number) {
    return bytes(number, number % 500 == 0 ? 5000 : 600);
  }

  @BeforeEach
  void fill() {
    for (int i = 0; i < ENTRIES; i++) {
      tree.put(bytes(i, 4), value(i));
    }
    store.flush();
  }

  @AfterEach
  void verify() {
    try (Store open = store) {
      assertEquals(List.of(), open.verify(true, ProgressListener.NONE).problems());
    }
  }

  private BtreeStats figures() {
    return Objects.requireNonNull(tree.stats().btree());
  }

  private void reopen() {
    store.close();
    background = new InlineBackground();
    store = StoreFixture.openInline(fs, LITTLE, background);
    tree = store.keyspace("k");
  }

  private void requireEmptyWithinMemory() {
    long used = store.stats().memoryBytes();
    assertTrue(used <= LITTLE.memory().bytes(), used + " bytes");
    assertEquals(0, tree.count());
    assertNull(tree.get(bytes(ENTRIES / 2, 4)));
  }

  private void requireLeavesGoUnread() {
    long reads = figures().reads().count();
    store.flush();
    for (int i = 0; i < 20; i++) {
      background.runDelayed();
    }
    assertTrue(figures().tree().leaves() <= 4, figures().toString());
    assertTrue(figures().heap().objects() <= 4, figures().toString());
    assertEquals(reads, figures().reads().count());
  }

  @Test
  void it_keeps_to_the_memory_and_so_does_its_replay() {
    tree.deleteRange(KeyRange.all());
    requireEmptyWithinMemory();
    reopen();
    assertTrue(figures().cache().evictions() > 0, "the opening did not replay it");
    requireEmptyWithinMemory();
  }

  @Test
  @Tag("slow")
  void a_snapshot_reads_what_was_there_before_and_behind_the_flush() {
    try (Snapshot before = store.snapshot()) {
      for (int round = 0; round < 2; round++) {
        tree.deleteRange(KeyRange.all());
        requireEmptyWithinMemory();
        for (int i = 0; i < ENTRIES; i += 25) {
          assertArrayEquals(value(i), tree.at(before).get(bytes(i, 4)));
        }
        store.flush();
      }
    }
    tree.put(bytes(0, 4), value(1));
    requireLeavesGoUnread();
  }

  @Test
  void its_leaves_go_though_nobody_writes_any_more() {
    tree.deleteRange(KeyRange.all());
    requireLeavesGoUnread();
  }

  @Test
  void leaves_that_one_opening_has_left_go_in_the_next() {
    tree.deleteRange(KeyRange.all());
    store.flush();
    reopen();
    tree.put(bytes(0, 4), value(1));
    requireLeavesGoUnread();
  }
}
