package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.DiskSpace;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A store on a small volume or with the option `disk`: it stays within its space, reclaims before
/// it rejects, and can be emptied when it is full.
final class DiskBoundTest {
  private static final long BYTES = 8 << 20;
  private static final StoreOptions DEFAULTS =
      StoreOptions.defaults().withDurability(Durability.NONE);
  private static final StoreOptions BOUNDED = DEFAULTS.withDisk(ByteSize.ofBytes(BYTES));

  enum Emptying {
    KEYS,
    RANGE,
    DROP
  }

  private final MemoryFileSystem fs = StoreFixture.memory();
  private final Random random = new Random(1);

  private Store open(StoreOptions options) {
    return Varve.builder(StoreFixture.DIRECTORY).fileSystem(fs).options(options).open();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return value;
  }

  private long directoryBytes() {
    return Long.MAX_VALUE - fs.usableSpace(StoreFixture.DIRECTORY);
  }

  private int fill(Keyspace keyspace, int valueBytes) {
    int[] count = {0};
    assertThrows(
        DiskFullException.class,
        () -> {
          for (; count[0] < 4 * BYTES / valueBytes; count[0]++) {
            keyspace.put(key(count[0]), value(valueBytes));
          }
        });
    return count[0];
  }

  private static void empty(Store store, Emptying how, int count) {
    Keyspace keyspace = store.keyspace("k");
    switch (how) {
      case KEYS -> {
        for (int i = 0; i < count; i++) {
          keyspace.delete(key(i));
        }
      }
      case RANGE -> store.write(new WriteBatch().deleteRange(keyspace, KeyRange.all()));
      case DROP -> store.dropKeyspace("k");
    }
  }

  private void assertResumes(Store store, EngineKind engine, int valueBytes, int count) {
    Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
    assertEquals(0, keyspace.count(KeyRange.all()));
    for (int i = 0; i < count; i++) {
      keyspace.put(key(i), value(valueBytes));
    }
    assertEquals(count, keyspace.count(KeyRange.all()));
  }

  @ParameterizedTest
  @CsvSource({"LSM, 8000", "LSM, 50000", "BTREE, 3000", "BTREE, 50000", "HASH, 8000"})
  @Tag("slow")
  void queue_that_writes_more_than_the_bound_is_never_rejected(EngineKind engine, int valueBytes) {
    int kept = (int) (BYTES / 4 / valueBytes);
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      for (int i = 0; i < 8 * kept; i++) {
        keyspace.put(key(i), value(valueBytes));
        keyspace.delete(key(i - kept));
        assertTrue(directoryBytes() <= BYTES + 1024, () -> directoryBytes() + " bytes");
      }
      assertEquals(kept, keyspace.count(KeyRange.all()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "LSM, 2000, KEYS",
    "LSM, 50000, RANGE",
    "BTREE, 2000, RANGE",
    "BTREE, 50000, KEYS",
    "RBTREE, 2000, KEYS",
    "LSM, 2000, DROP"
  })
  @Tag("slow")
  void full_volume_is_emptied_after_reopening_and_resumes(
      EngineKind engine, int valueBytes, Emptying how) {
    fs.limit(BYTES);
    int count;
    try (Store store = open(DEFAULTS)) {
      count = fill(store.keyspace("k", KeyspaceOptions.of(engine)), valueBytes);
      long share = engine.isResident() ? BYTES / 3 : BYTES * 2 / 3;
      assertTrue((long) count * valueBytes > share, count + " entries");
      assertTrue(store.diskSpace().availableBytes() < BYTES / 16);
    }
    try (Store store = open(DEFAULTS)) {
      assertEquals(count, store.keyspace("k").count(KeyRange.all()));
      empty(store, how, count);
      assertResumes(store, engine, valueBytes, count * 3 / 4);
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  /// Earlier releases kept no reserve, and could leave all data in the log of a full volume.
  @ParameterizedTest
  @CsvSource({
    "LSM, KEYS",
    "LSM, RANGE",
    "BTREE, KEYS",
    "BTREE, RANGE",
    "HASH, RANGE",
    "BTREE, DROP"
  })
  @Tag("slow")
  void volume_without_a_free_byte_is_emptied_and_resumes(EngineKind engine, Emptying how) {
    int count = 400;
    MemoryFileSystem killed;
    try (Store store = open(DEFAULTS)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      for (int i = 0; i < count; i++) {
        keyspace.put(key(i), value(20_000));
      }
      killed = fs.kill();
    }
    killed.limit(Long.MAX_VALUE - killed.usableSpace(StoreFixture.DIRECTORY));
    try (Store store = Varve.builder(StoreFixture.DIRECTORY).fileSystem(killed).open()) {
      Keyspace keyspace = store.keyspace("k");
      assertThrows(DiskFullException.class, () -> keyspace.put(key(0), new byte[8 << 20]));
      assertEquals(count, keyspace.count(KeyRange.all()));
      empty(store, how, count);
      assertResumes(store, engine, 20_000, count / 4);
    }
    try (Store store = Varve.builder(StoreFixture.DIRECTORY).fileSystem(killed).open()) {
      assertEquals(count / 4, store.keyspace("k").count(KeyRange.all()));
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void snapshot_keeps_its_data_on_a_full_disk_until_it_closes(EngineKind engine) {
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int count = fill(keyspace, 50_000);
      try (Snapshot snapshot = store.snapshot()) {
        empty(store, Emptying.RANGE, count);
        assertThrows(DiskFullException.class, () -> keyspace.put(key(0), value(1 << 20)));
        assertEquals(count, keyspace.at(snapshot).count(KeyRange.all()));
      }
      assertResumes(store, engine, 50_000, count / 2);
    }
  }

  @Test
  @Tag("slow")
  void entries_kept_for_a_snapshot_are_reclaimed_after_reopening() {
    int count;
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
      count = fill(keyspace, 50_000);
      try (Snapshot _ = store.snapshot()) {
        empty(store, Emptying.KEYS, count);
        store.flush();
      }
    }
    try (Store store = open(BOUNDED)) {
      assertResumes(store, EngineKind.BTREE, 50_000, count * 3 / 4);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void deleting_every_third_large_value_makes_room(EngineKind engine) {
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int count = fill(keyspace, 40_000);
      for (int i = 0; i < count; i += 3) {
        keyspace.delete(key(i));
      }
      for (int i = 0; i < count / 6; i++) {
        keyspace.put(key(count + i), value(40_000));
      }
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @ParameterizedTest
  @CsvSource({"LSM, 12", "LSM, 25", "BTREE, 12", "BTREE, 20"})
  @Tag("slow")
  void a_small_share_of_scattered_deletions_makes_room(EngineKind engine, int step)
      throws InterruptedException {
    try (Store store = open(DEFAULTS.withDisk(ByteSize.ofBytes(4 * BYTES)))) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int count = fill(keyspace, 40_000);
      for (int i = 0; i < count; i += step) {
        keyspace.delete(key(i));
      }
      // Work that gains little pauses after each run.
      for (int put = 0, rejected = 0; put < count / step / 2; ) {
        try {
          keyspace.put(key(count + put), value(40_000));
          put++;
        } catch (DiskFullException e) {
          assertTrue(rejected++ < 1200, "the store stays full after " + put + " values");
          Thread.sleep(100);
        }
      }
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  void deletes_use_blocks_that_the_volume_does_not_report() {
    try (Store store = open(DEFAULTS)) {
      assertResumes(store, EngineKind.BTREE, 50_000, 100);
    }
    long reservedForRoot = 1 << 20;
    fs.limit(directoryBytes() + reservedForRoot / 2);
    FileSystem asRoot =
        new ForwardingFileSystem(fs) {
          @Override
          public long usableSpace(Path directory) {
            return Math.max(0, fs.usableSpace(directory) - reservedForRoot);
          }
        };
    try (Store store = Varve.builder(StoreFixture.DIRECTORY).fileSystem(asRoot).open()) {
      empty(store, Emptying.RANGE, 100);
      assertResumes(store, EngineKind.BTREE, 50_000, 20);
    }
  }

  @Test
  void deleting_long_entries_in_one_batch_does_not_multiply_the_changed_leaves() {
    try (Store store = open(DEFAULTS)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE).withOrder(256));
      WriteBatch deletes = new WriteBatch();
      for (int i = 0; i < 2000; i++) {
        keyspace.put(key(i), new byte[1000]);
        deletes.delete(keyspace, key(i));
      }
      store.flush();
      store.write(deletes);
      long bytes = store.stats().memoryBytes();
      assertTrue(bytes < 12 << 20, bytes + " bytes");
    }
  }

  @Test
  @Tag("slow")
  void random_overwrites_of_half_the_bound_are_never_rejected() {
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k");
      for (int i = 0; i < 1000; i++) {
        keyspace.put(key(random.nextInt(256)), value(16_000));
      }
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  @Tag("slow")
  void marked_batch_may_use_the_reserve() {
    try (Store store = open(BOUNDED)) {
      Keyspace keyspace = store.keyspace("k");
      int _ = fill(keyspace, 50_000);
      WriteBatch batch = new WriteBatch().delete(keyspace, key(0));
      batch.put(keyspace, key(-1), value(100_000));
      DiskFullException full = assertThrows(DiskFullException.class, () -> store.write(batch));
      assertTrue(full.getMessage().contains("disk=8MiB"), full.getMessage());
      store.write(batch.markFreesSpace());
      assertFalse(keyspace.contains(key(0)));
      assertFalse(batch.clear().put(keyspace, key(0), key(0)).freesSpace());
    }
  }

  @Test
  @Tag("slow")
  void directory_above_a_new_bound_can_be_emptied() {
    try (Store store = open(DEFAULTS)) {
      assertResumes(store, EngineKind.LSM, 50_000, 300);
    }
    try (Store store = open(BOUNDED)) {
      assertThrows(DiskFullException.class, () -> store.keyspace("k").put(key(0), key(0)));
      empty(store, Emptying.KEYS, 300);
      assertResumes(store, EngineKind.LSM, 50_000, 50);
      assertTrue(directoryBytes() <= BYTES);
    }
  }

  @Test
  void bound_is_remembered_and_reported() {
    open(BOUNDED).close();
    try (Store store = Varve.builder(StoreFixture.DIRECTORY).fileSystem(fs).open()) {
      DiskSpace space = store.diskSpace();
      assertEquals(BYTES, space.capacityBytes());
      assertTrue(Math.abs(directoryBytes() - space.usedBytes()) < 1024);
      assertEquals(BYTES - space.usedBytes() - space.reserveBytes(), space.availableBytes());
      fs.limit(BYTES / 2);
      assertTrue(Math.abs(BYTES / 2 - store.diskSpace().capacityBytes()) < 1024);
    }
    assertThrows(UsageException.class, () -> DEFAULTS.with("disk", "1MiB"));
    assertFalse(DEFAULTS.toText().contains("disk"));
  }
}
