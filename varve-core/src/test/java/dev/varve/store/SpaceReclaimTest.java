package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Deleted data and small files go away without `compact()`.
@Tag("slow")
class SpaceReclaimTest {
  private static final Path DIRECTORY = Path.of("/store");
  private static final int ENTRIES = 4_000;

  private final MemoryFileSystem files = new MemoryFileSystem();
  private final SplittableRandom random = new SplittableRandom(1);
  private Store store = open();

  private Store open() {
    return Varve.open(
        files,
        DIRECTORY,
        StoreOptions.defaults().withDurability(Durability.NONE),
        ProgressListener.NONE);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(8).putLong(number).array();
  }

  private byte[] value(int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return value;
  }

  private Keyspace filled(String name, KeyspaceOptions options) {
    Keyspace data = store.keyspace(name, options);
    for (int i = 0; i < ENTRIES; i++) {
      data.put(key(i), value(2_000));
    }
    store.flush();
    assertTrue(data.stats().fileBytes() > 2_000L * ENTRIES);
    return data;
  }

  private static void awaitAtMost(long most, Callable<Long> actual) throws Exception {
    for (int i = 0; i < 6_000 && actual.call() > most; i++) {
      Thread.sleep(10);
    }
    assertTrue(actual.call() <= most, actual.call() + " is more than " + most);
  }

  @Test
  void scans_over_scattered_tombstones_in_memory_cause_a_flush() throws Exception {
    Keyspace data = store.keyspace("data", KeyspaceOptions.of(EngineKind.LSM));
    for (int i = 0; i < 10_000; i++) {
      data.put(key(i), new byte[1]);
      if (i % 20 != 0) {
        data.delete(key(i));
      }
    }
    awaitAtMost(
        0,
        () -> {
          for (int pass = 0; pass < 10; pass++) {
            int live = 0;
            try (Cursor cursor = data.cursor(KeyRange.all())) {
              for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                live++;
              }
            }
            assertEquals(500, live);
          }
          return data.stats().fileBytes() == 0 ? 1L : 0L;
        });
  }

  private static void awaitShrunk(Keyspace data) throws Exception {
    awaitAtMost(500L * ENTRIES, () -> data.stats().fileBytes());
    assertEquals(10, data.count());
  }

  @Test
  void deletes_free_their_space_on_an_idle_store() throws Exception {
    KeyspaceOptions lsm = KeyspaceOptions.of(EngineKind.LSM);
    List<Keyspace> all = new ArrayList<>();
    for (KeyspaceOptions options :
        List.of(
            lsm,
            lsm.withBlobThreshold(ByteSize.ofBytes(256)),
            KeyspaceOptions.of(EngineKind.BTREE))) {
      all.add(filled("point" + all.size(), options));
      all.add(filled("range" + all.size(), options));
    }
    for (int k = 0; k < all.size(); k += 2) {
      for (int i = 10; i < ENTRIES; i++) {
        all.get(k).delete(key(i));
      }
      all.get(k + 1).deleteRange(KeyRange.lessThan(key(ENTRIES - 10)));
    }
    for (Keyspace data : all) {
      awaitShrunk(data);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RBTREE", "HASH"})
  void deletes_shrink_the_file_of_an_in_memory_engine(EngineKind engine) throws Exception {
    Keyspace data = filled("data", KeyspaceOptions.of(engine));
    for (int i = 10; i < ENTRIES; i++) {
      data.delete(key(i));
    }
    awaitShrunk(data);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void space_held_by_a_snapshot_is_freed_afterwards(boolean reopen) throws Exception {
    Keyspace data = filled("data", KeyspaceOptions.of(EngineKind.LSM));
    try (Snapshot snapshot = store.snapshot()) {
      data.deleteRange(KeyRange.atLeast(key(10)));
      store.compact(data);
      assertEquals(ENTRIES, data.at(snapshot).count());
    }
    if (reopen) {
      store.close();
      store = open();
    }
    awaitShrunk(store.keyspace("data"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ascending", "descending", "blobs", "bulk loads"})
  void small_files_are_joined(String workload) throws Exception {
    Keyspace data =
        store.keyspace(
            "data", KeyspaceOptions.of(EngineKind.LSM).withBlobThreshold(ByteSize.ofBytes(256)));
    for (int i = 0; i < 200; i++) {
      byte[] key = key(workload.equals("descending") ? 200 - i : i);
      if (workload.equals("bulk loads")) {
        try (BulkLoad load = data.bulkLoad()) {
          load.put(key, value(50));
          load.commit();
        }
      } else {
        data.put(key, value(workload.equals("blobs") ? 1_000 : 50));
      }
      store.flush();
    }
    awaitAtMost(40, () -> (long) files.list(DIRECTORY).size());
    assertEquals(200, data.count());
  }
}
