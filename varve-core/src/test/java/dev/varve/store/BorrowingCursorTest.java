package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.lang.management.ManagementFactory;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Borrowed keys and values, and range estimates, on every engine.
class BorrowingCursorTest {
  private static final int ENTRIES = 20_000;

  private final Store store =
      Varve.open(
          new MemoryFileSystem(),
          Path.of("/store"),
          StoreOptions.defaults().withDurability(Durability.NONE),
          ProgressListener.NONE);

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(8).putLong(number).array();
  }

  /** Fills a keyspace in scattered order and flushes half of it. */
  private Keyspace filled(EngineKind engine, int entries) {
    Keyspace data = store.keyspace("data", KeyspaceOptions.of(engine));
    for (int i = 0; i < entries; i++) {
      byte[] key = key(i * 7919L % entries);
      data.put(key, Arrays.copyOf(key, 42));
      if (i == entries / 2) {
        store.flush();
      }
    }
    return data;
  }

  @ParameterizedTest
  @EnumSource
  void borrowed_bytes_equal_the_copies(EngineKind engine) {
    Keyspace data = filled(engine, 500);
    data.put(new byte[300], new byte[0]);
    data.put(new byte[] {1}, new byte[1 << 20]);
    store.flush();
    int count = 0;
    try (Cursor cursor = data.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next(), count++) {
        ByteSlice key = cursor.borrowKey();
        ByteSlice value = cursor.borrowValue();
        assertArrayEquals(cursor.key(), key.toArray());
        assertEquals(0, value.compareTo(cursor.value()));
      }
      assertThrows(NoSuchElementException.class, cursor::borrowKey);
    }
    assertEquals(502, count);
  }

  private static long sum(Keyspace readings) {
    long sum = 0;
    try (Cursor cursor = readings.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        sum += cursor.borrowValue().getLong(0);
      }
    }
    return sum;
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE", "HASH"})
  void borrowing_scan_allocates_nothing_per_entry(EngineKind engine) {
    Keyspace data = filled(engine, ENTRIES);
    for (int i = 0; i < ENTRIES; i++) {
      assertTrue(data.contains(key(i)));
    }
    assertEquals(ENTRIES * (ENTRIES - 1L) / 2, sum(data));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] buffer = new byte[50];
    long before = threads.getCurrentThreadAllocatedBytes();
    try (Cursor cursor = data.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        assertEquals(42, cursor.borrowValue().copyTo(buffer, cursor.borrowKey().copyTo(buffer, 0)));
      }
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 4L * ENTRIES, allocated + " bytes");
  }

  @Test
  void slice_rejects_access_outside_its_range() {
    ByteSlice slice = new ByteSlice().wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, 1, 2);
    assertEquals(3, slice.get(1));
    assertTrue(slice.startsWith(new byte[] {2, 3}));
    assertFalse(slice.startsWith(new byte[] {2, 3, 4}));
    assertThrows(IndexOutOfBoundsException.class, () -> slice.get(2));
    assertThrows(IndexOutOfBoundsException.class, () -> slice.getLong(0));
    assertThrows(IndexOutOfBoundsException.class, () -> slice.copyTo(new byte[2], 1));
    ByteBuffer buffer = ByteBuffer.allocate(3);
    assertEquals(2, slice.copyTo(buffer));
    assertThrows(BufferOverflowException.class, () -> slice.copyTo(buffer));
    assertArrayEquals(new byte[] {2, 3, 0}, buffer.array());
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  void estimate_is_exact_for_small_ranges_and_close_for_large_ones(EngineKind engine) {
    Keyspace readings = filled(engine, ENTRIES);
    for (int count : new int[] {0, 1, 128, 1_000, 5_000, 15_000}) {
      byte[] from = key(3_000);
      byte[] to = key(3_000L + count);
      RangeEstimate estimate = readings.estimate(KeyRange.of(from, to));
      double tolerance = count <= 128 ? 0 : 0.3 * count;
      assertEquals(count, (double) estimate.count(), tolerance);
      assertEquals(50.0 * count, (double) estimate.bytes(), 50 * tolerance);
    }
  }

  @ParameterizedTest
  @EnumSource
  void estimate_of_everything_needs_no_order(EngineKind engine) {
    Keyspace data = filled(engine, 500);
    assertEquals(new RangeEstimate(500, 25_000), data.estimate(KeyRange.all()));
    if (!engine.isOrdered()) {
      assertThrows(UsageException.class, () -> data.estimate(KeyRange.atLeast(key(1))));
    }
  }

  @Test
  void only_repeated_scans_fill_the_block_cache() {
    Keyspace data = filled(EngineKind.LSM, ENTRIES);
    store.flush();
    long expected = sum(data);
    long afterOne = store.stats().cache().blocks();
    assertEquals(expected, sum(data));
    assertTrue(store.stats().cache().blocks() > 10 * afterOne);
    assertEquals(expected, sum(data));
  }

  @ParameterizedTest
  @EnumSource
  void next_while_stops_where_a_loop_would(EngineKind engine) {
    Keyspace data = filled(engine, 1500);
    try (Cursor cursor = data.cursor();
        Cursor loop = data.cursor()) {
      assertThrows(NoSuchElementException.class, () -> cursor.nextWhile(_ -> true));
      assertTrue(cursor.seekToFirst() && loop.seekToFirst());
      for (int steps : new int[] {1, 255, 256, 257, 1000}) {
        int[] left = {steps};
        boolean valid =
            cursor.nextWhile(
                value -> {
                  assertTrue(loop.next());
                  assertArrayEquals(loop.value(), value.toArray());
                  assertArrayEquals(loop.key(), cursor.key());
                  return --left[0] > 0;
                });
        assertEquals(steps < 1000, valid);
        assertEquals(valid, cursor.isValid());
        assertEquals(valid, left[0] == 0);
      }
      assertFalse(loop.next());
    }
  }

  @ParameterizedTest
  @EnumSource
  void next_while_notices_what_is_closed_meanwhile(EngineKind engine) {
    Keyspace data = filled(engine, 1500);
    for (Consumer<Cursor> close : List.<Consumer<Cursor>>of(Cursor::close, _ -> store.close())) {
      try (Cursor cursor = data.cursor()) {
        int[] seen = {0};
        assertTrue(cursor.seekToFirst());
        assertThrows(
            StoreClosedException.class,
            () ->
                cursor.nextWhile(
                    _ -> {
                      close.accept(cursor);
                      seen[0]++;
                      return true;
                    }));
        assertTrue(seen[0] <= 256);
      }
    }
  }
}
