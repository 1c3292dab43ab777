package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Codecs;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An LSM tree of many files is opened and read at a cost that does not grow with them.
@Tag("slow")
final class LsmBeyondMemoryTest {
  private static final Path DIRECTORY = Path.of("/db");
  private static final KeyspaceOptions LSM =
      KeyspaceOptions.of(EngineKind.LSM).withBlobThreshold(ByteSize.ofBytes(768));

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final AtomicInteger reads = new AtomicInteger();
  private final Thread caller = Thread.currentThread();

  private Store open() {
    FileSystem counted =
        new FaultFileSystem(
            disk,
            operation -> {
              if (operation.kind() == FileOperation.Kind.READ
                  && Thread.currentThread().equals(caller)) {
                reads.incrementAndGet();
              }
            });
    return Varve.builder(DIRECTORY)
        .fileSystem(counted)
        .options(StoreOptions.defaults().with("memory", "2MiB"))
        .open();
  }

  private static byte[] value(long n, int length) {
    byte[] value = new byte[length];
    new Random(n).nextBytes(value);
    return value;
  }

  private void load(long from, long to, int length) {
    try (Store store = open()) {
      try (SortedRun run = store.keyspace("k", LSM).newRun()) {
        for (long n = from; n < to; n++) {
          run.append(Codecs.LONG.encode(n), value(n, length));
        }
        store.write(new WriteBatch().adopt(run));
      }
      store.flush();
    }
  }

  private int readsToOpen() {
    reads.set(0);
    try (Store _ = open()) {
      return reads.get();
    }
  }

  @Test
  void opening_reads_few_files_and_still_finds_a_missing_one() throws IOException {
    load(0, 20_000, 500);
    int few = readsToOpen();
    load(20_000, 80_000, 500);
    assertTrue(readsToOpen() < 1.2 * few, reads + " against " + few);
    try (Store store = open()) {
      for (long n = 0; n < 80_000; n += 7) {
        assertArrayEquals(value(n, 500), store.keyspace("k").get(Codecs.LONG.encode(n)));
      }
    }
    disk.delete(
        DIRECTORY.resolve(
            disk.list(DIRECTORY).stream()
                .filter(name -> StoreFileName.parse(name) instanceof StoreFileName.Sstable)
                .max(String::compareTo)
                .orElseThrow()));
    assertThrows(CorruptionException.class, this::open);
  }

  @Test
  void a_full_cache_ignores_single_misses_and_takes_a_new_working_set() {
    load(0, 80_000, 500);
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      new Random(1)
          .longs(20_000, 0, 80_000)
          .forEach(n -> assertNotNull(keyspace.get(Codecs.LONG.encode(n))));
      assertTrue(store.stats().cache().insertions() < 4000, store.stats().cache()::toString);
      for (int pass = 0; pass < 10; pass++) {
        reads.set(0);
        for (long n = 0; n < 80_000; n += 2000) {
          assertArrayEquals(value(n, 500), keyspace.get(Codecs.LONG.encode(n)));
        }
      }
      assertTrue(reads.get() < 10, reads::toString);
    }
  }

  @Test
  void a_compaction_separates_loaded_values_which_are_then_read_ahead_and_cached()
      throws IOException {
    load(0, 3000, 1000);
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      store.compact(keyspace);
      assertTrue(
          disk.list(DIRECTORY).stream()
              .anyMatch(name -> StoreFileName.parse(name) instanceof StoreFileName.Blob));
      reads.set(0);
      long n = 0;
      try (Cursor cursor = keyspace.cursor(KeyRange.all())) {
        for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
          assertArrayEquals(value(n++, 1000), cursor.value());
        }
      }
      assertEquals(3000, n);
      assertTrue(reads.get() < 300, reads::toString);
      byte[] key = Codecs.LONG.encode(2000L);
      for (int pass = 0; pass < 3; pass++) {
        reads.set(0);
        byte[] found = keyspace.get(key);
        assertArrayEquals(value(2000, 1000), found);
        found[0]++;
      }
      assertEquals(0, reads.get());
    }
  }

  @Test
  void deleting_a_range_of_few_large_values_frees_their_space() {
    load(1000, 101_000, 8);
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      for (long n = 0; n < 100; n++) {
        keyspace.put(Codecs.LONG.encode(n), value(n, 100_000));
      }
      store.compact(keyspace);
      assertTrue(keyspace.stats().fileBytes() > 10_000_000);
      keyspace.deleteRange(KeyRange.lessThan(Codecs.LONG.encode(1000L)));
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (keyspace.stats().fileBytes() > 5_000_000) {
        assertTrue(System.nanoTime() < deadline, "the blob files stay");
        LockSupport.parkNanos(20_000_000);
      }
    }
  }

  @Test
  void a_flush_keeps_only_the_revisions_that_snapshots_read() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k", LSM);
      byte[] key = {1};
      keyspace.put(key, value(0, 100));
      try (Snapshot old = store.snapshot()) {
        for (int i = 1; i <= 500; i++) {
          keyspace.put(key, value(i, 100));
        }
        try (Snapshot recent = store.snapshot()) {
          keyspace.delete(key);
          store.flush();
          assertTrue(keyspace.stats().fileBytes() < 10_000, keyspace.stats()::toString);
          assertArrayEquals(value(0, 100), keyspace.at(old).get(key));
          assertArrayEquals(value(500, 100), keyspace.at(recent).get(key));
        }
      }
    }
  }
}
