package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.base.Bytes;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Scans that read ahead, and batches that prefetch, against a model.
final class LongScanTest {
  private static final Path DIRECTORY = StoreFixture.DIRECTORY;
  private static final int KEYS = 12_000;

  private final MemoryFileSystem fs = StoreFixture.memory();
  private final NavigableMap<byte[], byte[]> model = new TreeMap<>(Bytes::compare);
  private final SplittableRandom random = new SplittableRandom(1);

  private StoreBuilder builder(int mebibytes) {
    StoreOptions options =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(mebibytes))
            .withSegment(ByteSize.ofMebibytes(1))
            .withDurability(Durability.NONE);
    return Varve.builder(DIRECTORY).fileSystem(fs).options(options);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(8).putInt(7).putInt(number).array();
  }

  private void put(WriteBatch batch, Keyspace keyspace, int number, int valueLength) {
    byte[] value = new byte[valueLength];
    random.nextBytes(value);
    Arrays.fill(value, 0, valueLength / 2, (byte) 'v');
    batch.put(keyspace, key(number), value);
    model.put(key(number), value);
  }

  private void fill(StoreBuilder builder, int valueLength) {
    try (Store store = builder.open()) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
      for (int first = 0; first < KEYS; first += 100) {
        WriteBatch batch = new WriteBatch();
        for (int i = first; i < first + 100; i++) {
          put(batch, keyspace, i * 7919 % KEYS, random.nextInt(2 * valueLength));
        }
        store.write(batch);
      }
      store.flush();
    }
  }

  private static void check(Cursor cursor, NavigableMap<byte[], byte[]> expected, boolean forward) {
    boolean valid = forward ? cursor.seekToFirst() : cursor.seekToLast();
    for (var entry : (forward ? expected : expected.descendingMap()).entrySet()) {
      assertTrue(valid);
      assertArrayEquals(entry.getKey(), cursor.key());
      assertArrayEquals(entry.getValue(), cursor.value());
      valid = forward ? cursor.next() : cursor.previous();
    }
    assertFalse(valid);
  }

  private void scan(Keyspace keyspace, boolean forward) {
    try (Cursor cursor = keyspace.cursor()) {
      check(cursor, model, forward);
    }
  }

  private static BtreeStats.Cache cache(Keyspace keyspace) {
    BtreeStats stats = keyspace.stats().btree();
    assertNotNull(stats);
    return stats.cache();
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true"})
  void a_scan_caches_every_leaf_while_memory_is_plentiful(boolean forward, boolean encrypted) {
    StoreBuilder builder = encrypted ? builder(64).key(EncryptionKey.generate()) : builder(64);
    fill(builder, 40);
    try (Store store = builder.open()) {
      Keyspace keyspace = store.keyspace("k");
      scan(keyspace, forward);
      long misses = cache(keyspace).misses();
      scan(keyspace, !forward);
      assertEquals(misses, cache(keyspace).misses());
      assertArrayEquals(model.get(key(KEYS / 2)), keyspace.get(key(KEYS / 2)));
    }
  }

  @Test
  void a_scan_of_more_than_fits_evicts_nothing_and_keeps_its_snapshot() {
    fill(builder(64), 500);
    try (Store store = builder(4).open()) {
      Keyspace keyspace = store.keyspace("k");
      scan(keyspace, true);
      assertEquals(0, cache(keyspace).evictions());

      byte[] from = key(100);
      byte[] to = key(KEYS - 100);
      NavigableMap<byte[], byte[]> before = new TreeMap<>(model.subMap(from, to));
      try (Cursor old = keyspace.cursor(KeyRange.of(from, to))) {
        for (int i = 0; i < KEYS; i += 23) {
          WriteBatch batch = new WriteBatch();
          put(batch, keyspace, i, 30);
          if (i % 5 == 0) {
            batch.delete(keyspace, key(i + 1));
            model.remove(key(i + 1));
          }
          store.write(batch);
        }
        store.flush();
        check(old, before, true);
        check(old, before, false);
        scan(keyspace, false);
      }
      assertTrue(store.stats().memoryBytes() <= 4 << 20);
    }
  }

  @Test
  void a_scan_reports_a_corrupt_or_truncated_file() throws IOException {
    fill(builder(64), 40);
    Path heap =
        DIRECTORY.resolve(
            fs.list(DIRECTORY).stream().filter(n -> n.endsWith(".heap")).findAny().orElseThrow());
    byte[] valid = fs.bytes(heap);
    byte[] flipped = valid.clone();
    for (int at = valid.length / 2; at < valid.length * 3 / 4; at += 997) {
      flipped[at] ^= 1;
    }
    fs.replaceBytes(heap, flipped);
    try (Store store = builder(64).open();
        Cursor cursor = store.keyspace("k").cursor()) {
      assertThrows(CorruptionException.class, () -> check(cursor, model, true));
      assertFalse(cursor.isValid());
    }
    fs.replaceBytes(heap, valid);
    try (Store store = builder(64).open();
        var file = fs.open(heap, OpenMode.READ_WRITE)) {
      file.truncate(valid.length / 2);
      assertThrows(CorruptionException.class, () -> scan(store.keyspace("k"), true));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void long_batches_apply_in_order(EngineKind engine) {
    try (Store store = builder(256).open()) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int last = 1 << 20;
      for (int round = 0; round < 100; round++) {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 500; i++) {
          int number = random.nextInt(round < 90 ? last : 50);
          switch (random.nextInt(round % 3 == 0 ? 4 : 200)) {
            case 0, 1 -> put(batch, keyspace, last++, 10);
            case 2 -> {
              batch.delete(keyspace, key(last - 1 - number % 100));
              model.remove(key(last - 1 - number % 100));
            }
            default -> put(batch, keyspace, number, random.nextInt(30));
          }
          if (random.nextInt(5_000) == 0) {
            batch.deleteRange(keyspace, KeyRange.of(key(number), key(number + 5_000)));
            model.subMap(key(number), key(number + 5_000)).clear();
          }
        }
        store.write(batch);
      }
      scan(keyspace, true);
      model.forEach((key, value) -> assertArrayEquals(value, keyspace.get(key)));
    }
  }
}
