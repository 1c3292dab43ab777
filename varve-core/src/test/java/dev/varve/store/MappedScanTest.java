package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans read the same from a mapping as from the file. A budget below 32 MiB maps nothing.
class MappedScanTest {
  private static final int ENTRIES = 40_000;

  private static byte[] key(int i) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
  }

  /// Every other thousand values can be compressed.
  private static byte[] value(int i) {
    byte[] value = new byte[200];
    if (i / 1000 % 2 == 0) {
      new SplittableRandom(i).nextBytes(value);
    }
    return ByteBuffer.wrap(value).putInt(i).array();
  }

  @ParameterizedTest
  @ValueSource(strings = {"16MiB", "64MiB"})
  void ranges_after_many_lookups_have_every_entry(String memory, @TempDir Path directory) {
    StoreOptions options = StoreOptions.defaults().with("memory", memory);
    try (Store store = Varve.open(directory, options);
        BulkLoad load = store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM)).bulkLoad()) {
      for (int i = 0; i < ENTRIES; i++) {
        load.put(key(i), value(i));
      }
      load.commit();
    }
    try (Store store = Varve.open(directory, options)) {
      Keyspace keyspace = store.keyspace("k");
      for (int i = 0; i < ENTRIES; i += 45) {
        assertArrayEquals(value(i), keyspace.get(key(i)));
      }
      SplittableRandom random = new SplittableRandom(1);
      for (int range = 0; range < 60; range++) {
        int step = range % 2 == 0 ? 1 : -1;
        int first = random.nextInt(500, ENTRIES - 500);
        try (Cursor cursor = keyspace.cursor()) {
          assertTrue(cursor.seek(key(first)));
          for (int i = first; i != first + 400 * step; i += step) {
            assertArrayEquals(key(i), cursor.key());
            assertArrayEquals(value(i), cursor.value());
            assertTrue(step > 0 ? cursor.next() : cursor.previous());
          }
        }
      }
    }
  }
}
