package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.format.FilesNumber;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BlockCompression;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What a switch of a keyspace's engine does, one thing at a time.
@ExtendWith(StoreGuard.class)
final class EngineSwitchTest {
  private static final int ENTRIES = 1000;

  private final MemoryFileSystem fs = new MemoryFileSystem();

  static Stream<Arguments> pairs() {
    List<Arguments> pairs = new ArrayList<>();
    for (EngineKind from : EngineKind.values()) {
      for (EngineKind to : EngineKind.values()) {
        if (from != to) {
          pairs.add(Arguments.of(from, to));
        }
      }
    }
    return pairs.stream();
  }

  private Store open() {
    return StoreFixture.openThreaded(fs, StoreOptions.defaults());
  }

  private static byte[] key(int number) {
    return String.format("key-%06d", number).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] value(int number) {
    return ("value " + number).getBytes(StandardCharsets.UTF_8);
  }

  private static Keyspace filled(Store store, EngineKind engine) {
    Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(engine));
    for (int i = 0; i < ENTRIES; i++) {
      keyspace.put(key(i), value(i));
    }
    return keyspace;
  }

  private static void requireFilled(Keyspace keyspace, EngineKind engine) {
    assertEquals(engine, keyspace.options().engine());
    assertEquals(ENTRIES, keyspace.count());
    for (int i = 0; i < ENTRIES; i++) {
      assertArrayEquals(value(i), keyspace.get(key(i)));
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("slow")
  void every_entry_is_in_the_new_engine_and_stays_there(EngineKind from, EngineKind to)
      throws IOException {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      store.switchEngine(keyspace, to);
      requireFilled(keyspace, to);
      assertTrue(store.verify(true, ProgressListener.NONE).problems().isEmpty());
      requireFilesOfOneEngine();
      keyspace.put(key(ENTRIES), value(ENTRIES));
      keyspace.delete(key(ENTRIES));
    }
    try (Store store = open()) {
      Keyspace keyspace = store.findKeyspace("things").orElseThrow();
      requireFilled(keyspace, to);
      assertTrue(store.verify(true, ProgressListener.NONE).problems().isEmpty());
      assertEquals(List.of(), store.recovery().notices());
      store.switchEngine(keyspace, from);
      requireFilled(keyspace, from);
    }
  }

  /** Of the old engine nothing is left. */
  private void requireFilesOfOneEngine() throws IOException {
    int files = FilesNumber.next(1);
    for (String name : fs.list(StoreFixture.DIRECTORY)) {
      assertTrue(!name.startsWith("ks-") || name.startsWith("ks-" + files + "-"), name);
    }
  }

  @Test
  void what_is_open_keeps_the_old_engine_with_its_order() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.RBTREE);
      try (Snapshot snapshot = store.snapshot();
          Transaction transaction = store.begin(Isolation.SNAPSHOT);
          Cursor cursor = keyspace.cursor()) {
        assertArrayEquals(value(3), transaction.get(keyspace, key(3)));
        assertTrue(cursor.seek(key(10)));
        store.switchEngine(keyspace, EngineKind.HASH);
        keyspace.put(key(10), value(-1));
        keyspace.put(key(11), value(-1));
        keyspace.delete(key(3));
        assertTrue(cursor.next());
        assertArrayEquals(value(11), cursor.value());
        assertTrue(cursor.seek(key(500)));
        assertTrue(cursor.previous());
        assertArrayEquals(key(499), cursor.key());
        assertArrayEquals(value(10), keyspace.at(snapshot).get(key(10)));
        KeyRange two = KeyRange.of(key(10), key(12));
        assertEquals(2, keyspace.at(snapshot).count(two));
        assertNotNull(keyspace.at(snapshot).first());
        assertEquals(2, transaction.view(keyspace).count(two));
        assertArrayEquals(value(3), transaction.get(keyspace, key(3)));
        assertNull(keyspace.get(key(3)));
        assertEquals(ENTRIES - 1, keyspace.count());
        assertThrows(UsageException.class, () -> keyspace.count(two));
        assertThrows(UsageException.class, keyspace::first);
        assertThrows(UsageException.class, () -> keyspace.cursor(two));
        assertEquals(1, oldEngines(store));
      }
      awaitOneEngine(store);
      assertEquals(ENTRIES - 1, keyspace.count());
    }
  }

  private static int oldEngines(Store store) {
    return ((OpenStore) store).core().spareEngines().files().size();
  }

  private static void awaitOneEngine(Store store) {
    long end = System.nanoTime() + 10_000_000_000L;
    while (oldEngines(store) > 0) {
      assertTrue(System.nanoTime() < end, "the old engine is there still");
      Thread.onSpinWait();
    }
  }

  @Test
  void a_snapshot_reads_through_several_switches() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.LSM);
      try (Snapshot first = store.snapshot()) {
        keyspace.put(key(0), value(1));
        store.switchEngine(keyspace, EngineKind.BTREE);
        try (Snapshot second = store.snapshot()) {
          keyspace.put(key(0), value(2));
          store.switchEngine(keyspace, EngineKind.LSM);
          keyspace.put(key(0), value(3));
          store.flush();
          store.compact(keyspace);
          assertArrayEquals(value(0), keyspace.at(first).get(key(0)));
          assertArrayEquals(value(1), keyspace.at(second).get(key(0)));
          assertArrayEquals(value(3), keyspace.get(key(0)));
          assertEquals(ENTRIES, keyspace.at(first).count());
          assertEquals(2, oldEngines(store));
        }
      }
      awaitOneEngine(store);
      assertArrayEquals(value(3), keyspace.get(key(0)));
    }
  }

  @Test
  void a_range_that_was_put_into_a_batch_before_is_deleted_without_an_order() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.RBTREE);
      KeyRange range = KeyRange.of(key(10), key(20));
      WriteBatch batch = new WriteBatch().deleteRange(keyspace, range);
      try (Transaction transaction = store.begin(Isolation.READ_COMMITTED)) {
        transaction.deleteRange(keyspace, KeyRange.of(key(30), key(35)));
        store.switchEngine(keyspace, EngineKind.ARRAY);
        store.write(batch);
        transaction.commit();
      }
      assertEquals(ENTRIES - 15, keyspace.count());
      assertNull(keyspace.get(key(10)));
      assertArrayEquals(value(20), keyspace.get(key(20)));
      assertNull(keyspace.get(key(34)));
    }
    try (Store store = open()) {
      assertEquals(ENTRIES - 15, store.keyspace("things").count());
    }
  }

  @Test
  void other_options_of_the_same_engine_are_a_switch_and_the_same_are_not() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.LSM);
      UsageException refused =
          assertThrows(UsageException.class, () -> store.switchEngine(keyspace, EngineKind.LSM));
      assertTrue(String.valueOf(refused.getMessage()).contains("already"));
      KeyspaceOptions plain =
          KeyspaceOptions.of(EngineKind.LSM).withCompression(BlockCompression.NONE);
      store.switchEngine(keyspace, plain, ProgressListener.NONE);
      assertEquals(plain, keyspace.options());
      requireFilled(keyspace, EngineKind.LSM);
    }
    try (Store store = open()) {
      assertEquals(BlockCompression.NONE, store.keyspace("things").options().compression());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("slow")
  void a_switch_that_is_stopped_leaves_the_old_engine(EngineKind from, EngineKind to)
      throws IOException {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      assertThrows(
          CancellationException.class,
          () -> store.switchEngine(keyspace, KeyspaceOptions.of(to), _ -> false));
      requireFilled(keyspace, from);
      assertEquals(0, oldEngines(store));
      for (String name : fs.list(StoreFixture.DIRECTORY)) {
        assertFalse(name.startsWith("ks-" + FilesNumber.next(1)), name);
      }
      store.switchEngine(keyspace, to);
      requireFilled(keyspace, to);
    }
  }

  @Test
  void progress_counts_entries() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.HASH);
      List<Progress> heard = new ArrayList<>();
      store.switchEngine(keyspace, KeyspaceOptions.of(EngineKind.BTREE), heard::add);
      Progress last =
          heard.stream().filter(each -> each.task().startsWith("switch ")).toList().getLast();
      assertEquals("switch things to BTREE", last.task());
      assertEquals(ENTRIES, last.done());
      assertEquals(ENTRIES, last.total());
    }
  }

  @Test
  void a_keyspace_that_is_dropped_meanwhile_stays_dropped() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.HASH);
      assertThrows(
          StoreClosedException.class,
          () ->
              store.switchEngine(
                  keyspace,
                  KeyspaceOptions.of(EngineKind.BTREE),
                  _ -> {
                    if (store.findKeyspace("things").isPresent()) {
                      store.dropKeyspace("things");
                    }
                    return true;
                  }));
      assertEquals(0, oldEngines(store));
      assertTrue(store.findKeyspace("things").isEmpty());
      assertEquals(0, store.keyspace("things").count());
    }
    try (Store store = open()) {
      assertEquals(0, store.keyspace("things").count());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("slow")
  void a_keyspace_that_is_dropped_while_the_catalog_is_written_is_gone_with_both_engines(
      EngineKind from, EngineKind to) throws IOException {
    AtomicReference<@Nullable Store> opened = new AtomicReference<>();
    FaultFileSystem observed =
        new FaultFileSystem(
            fs,
            operation -> {
              Store store = opened.get();
              if (store != null
                  && operation.kind() == FileOperation.Kind.RENAME
                  && operation.path().endsWith(StoreFileName.CATALOG)) {
                opened.set(null);
                store.dropKeyspace("things");
              }
            });
    try (Store store = StoreFixture.openThreaded(observed, StoreOptions.defaults())) {
      Keyspace keyspace = filled(store, from);
      store.flush();
      long before = store.stats().memoryBytes();
      opened.set(store);
      assertThrows(StoreClosedException.class, () -> store.switchEngine(keyspace, to));
      assertNull(opened.get());
      assertEquals(0, oldEngines(store));
      assertTrue(store.stats().memoryBytes() < before);
      store.keyspace("others").put(key(1), value(1));
      store.flush();
      for (String name : fs.list(StoreFixture.DIRECTORY)) {
        assertTrue(!name.startsWith("ks-") || name.startsWith("ks-2-"), name);
      }
    }
    try (Store store = open()) {
      assertTrue(store.findKeyspace("things").isEmpty());
    }
  }

  @Test
  void a_second_switch_at_a_time_is_refused() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.HASH);
      List<UsageException> refused = new ArrayList<>();
      store.switchEngine(
          keyspace,
          KeyspaceOptions.of(EngineKind.BTREE),
          _ -> {
            if (refused.isEmpty()) {
              refused.add(
                  assertThrows(
                      UsageException.class, () -> store.switchEngine(keyspace, EngineKind.LSM)));
            }
            return true;
          });
      assertTrue(
          String.valueOf(refused.getFirst().getMessage()).contains("already being switched"));
      requireFilled(keyspace, EngineKind.BTREE);
    }
  }

  @Test
  void a_bulk_load_that_is_committed_meanwhile_is_in_the_new_engine() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.LSM);
      boolean[] loaded = {false};
      store.switchEngine(
          keyspace,
          KeyspaceOptions.of(EngineKind.RBTREE),
          _ -> {
            if (!loaded[0]) {
              loaded[0] = true;
              try (BulkLoad load = keyspace.bulkLoad()) {
                load.put(key(ENTRIES), value(ENTRIES));
                load.commit();
              }
            }
            return true;
          });
      assertEquals(ENTRIES + 1, keyspace.count());
      keyspace.delete(key(ENTRIES));
      requireFilled(keyspace, EngineKind.RBTREE);
    }
    try (Store store = open()) {
      requireFilled(store.keyspace("things"), EngineKind.RBTREE);
    }
  }

  @Test
  void a_bulk_load_that_is_open_when_the_engine_has_changed_is_refused() {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, EngineKind.LSM);
      try (BulkLoad load = keyspace.bulkLoad()) {
        load.put(key(ENTRIES), value(ENTRIES));
        store.switchEngine(keyspace, EngineKind.BTREE);
        UsageException refused = assertThrows(UsageException.class, load::commit);
        assertTrue(String.valueOf(refused.getMessage()).contains("begin it again"));
      }
      requireFilled(keyspace, EngineKind.BTREE);
    }
  }

  @Test
  void an_engine_in_memory_that_does_not_fit_is_refused_and_nothing_changes() {
    StoreOptions little = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(8));
    try (Store store = StoreFixture.openThreaded(fs, little)) {
      Keyspace keyspace = store.keyspace("large", KeyspaceOptions.of(EngineKind.BTREE));
      for (int i = 0; i < 6000; i++) {
        keyspace.put(key(i), new byte[2000]);
      }
      LimitException refused =
          assertThrows(LimitException.class, () -> store.switchEngine(keyspace, EngineKind.HASH));
      assertTrue(String.valueOf(refused.getMessage()).contains("keeps its engine"));
      assertEquals(6000, keyspace.count());
      assertEquals(EngineKind.BTREE, keyspace.options().engine());
      store.switchEngine(keyspace, EngineKind.LSM);
      assertEquals(6000, keyspace.count());
    }
  }

  @Test
  void an_empty_keyspace_and_a_store_in_memory_can_be_switched() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("nothing", KeyspaceOptions.of(EngineKind.ARRAY));
      store.switchEngine(keyspace, EngineKind.LSM);
      assertTrue(keyspace.isEmpty());
    }
    try (Store store = open()) {
      assertEquals(EngineKind.LSM, store.keyspace("nothing").options().engine());
    }
    try (Store store = Varve.inMemory()) {
      Keyspace keyspace = filled(store, EngineKind.ARRAY);
      store.switchEngine(keyspace, EngineKind.BTREE);
      requireFilled(keyspace, EngineKind.BTREE);
      store.switchEngine(keyspace, EngineKind.RBTREE);
      requireFilled(keyspace, EngineKind.RBTREE);
    }
  }
}
