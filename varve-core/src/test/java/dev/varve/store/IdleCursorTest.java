package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.testing.Samples;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cursor of an LSM tree keeps its position, but not the memtables that are flushed meanwhile.
final class IdleCursorTest {
  private static final int KEYS = 60;

  private final Store store =
      StoreFixture.openThreaded(StoreFixture.memory(), StoreOptions.defaults());
  private final Keyspace keyspace =
      store.keyspace(
          "k", KeyspaceOptions.of(EngineKind.LSM).withBlobThreshold(ByteSize.ofBytes(768)));
  private final Random random = new Random(Samples.seed());
  private final NavigableMap<Integer, byte[]> latest = new TreeMap<>();

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private WeakReference<byte[]> memoryOfLastEntry() {
    try (Cursor cursor = keyspace.cursor()) {
      assertTrue(cursor.seekToLast());
      return new WeakReference<>(cursor.borrowValue().array());
    }
  }

  @Test
  void a_flushed_memtable_is_collected_while_a_cursor_is_open() throws InterruptedException {
    for (int i = 0; i < 3000; i++) {
      keyspace.put(key(i), Arrays.copyOf(key(i), 700));
    }
    WeakReference<byte[]> memory = memoryOfLastEntry();
    try (Cursor idle = keyspace.cursor()) {
      assertTrue(idle.seek(key(5)));
      System.gc();
      assertTrue(idle.next());
      store.flush();
      // A background thread may still be looking at the memtable.
      for (int i = 0; i < 50 && !memory.refersTo(null); i++) {
        System.gc();
        Thread.sleep(10L * i);
      }
      assertTrue(memory.refersTo(null));
      assertArrayEquals(Arrays.copyOf(key(6), 700), idle.value());
      assertTrue(idle.next());
      assertArrayEquals(key(7), idle.key());
    }
  }

  @Test
  @Tag("slow")
  void a_verification_survives_the_drop_of_the_keyspace_that_it_scans() {
    for (int i = 0; i < 5000; i++) {
      keyspace.put(key(i), key(i));
    }
    ProgressListener dropping =
        progress -> {
          if (progress.task().equals("compare k")) {
            store.dropKeyspace("k");
          }
          // A report that follows sooner would be omitted.
          assertDoesNotThrow(() -> Thread.sleep(110));
          return true;
        };
    assertTrue(store.verify(true, dropping).isSound());
    assertTrue(store.keyspaces().isEmpty());
  }

  private void change() {
    int number = random.nextInt(KEYS);
    switch (random.nextInt(25)) {
      case 0, 1 -> store.flush();
      case 2 -> store.compact(keyspace, KeyRange.all(), ProgressListener.NONE);
      case 3 -> {
        keyspace.deleteRange(KeyRange.of(key(number), key(number + 5)));
        latest.subMap(number, number + 5).clear();
      }
      case 4, 5, 6 -> {
        keyspace.delete(key(number));
        latest.remove(number);
      }
      default -> {
        latest.put(number, Arrays.copyOf(key(random.nextInt()), 4 + random.nextInt(1500)));
        keyspace.put(key(number), latest.get(number));
      }
    }
  }

  @Test
  @Tag("slow")
  void moves_between_flushes_compactions_and_collections_read_one_state() {
    for (int round = 0; round < 60; round++) {
      NavigableMap<Integer, byte[]> expected = new TreeMap<>(latest.subMap(10, 50));
      try (Cursor cursor = keyspace.cursor(KeyRange.of(key(10), key(50)))) {
        Integer at = null;
        for (int move = 0; move < 50; move++) {
          change();
          if (move == 2 && round % 3 == 0) {
            System.gc();
          }
          boolean forward = random.nextBoolean();
          boolean found;
          if (at == null) {
            int target = random.nextInt(KEYS);
            found = forward ? cursor.seek(key(target)) : cursor.seekForPrevious(key(target));
            at = forward ? expected.ceilingKey(target) : expected.floorKey(target);
          } else {
            assertArrayEquals(key(at), cursor.key());
            assertArrayEquals(expected.get(at), cursor.value());
            found = forward ? cursor.next() : cursor.previous();
            at = forward ? expected.higherKey(at) : expected.lowerKey(at);
          }
          assertEquals(at != null, found);
        }
      }
    }
  }
}
