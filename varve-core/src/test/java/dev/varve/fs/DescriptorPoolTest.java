package dev.varve.fs;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The bound on open descriptors, and a process that has none left.
class DescriptorPoolTest {
  private static final int LIMIT = 16;

  private final ExhaustiblePool pool = new ExhaustiblePool();
  private final FileSystem files =
      new OsFileSystem(Platform.of(System.getProperty("os.name", "")), pool);

  /** Fails as the operating system does once the application has taken all descriptors. */
  private static final class ExhaustiblePool extends DescriptorPool {
    final AtomicInteger failures = new AtomicInteger();

    ExhaustiblePool() {
      super(LIMIT);
    }

    @Override
    <T> T open(Path path, boolean mustSucceed, Opener<T> opener) throws IOException {
      return super.open(
          path,
          mustSucceed,
          () -> {
            if (failures.getAndDecrement() > 0) {
              throw new IOException(path + ": Too many open files");
            }
            return opener.open();
          });
    }
  }

  private Store open(Path directory) {
    return Varve.open(
        files,
        directory,
        StoreOptions.defaults().withDurability(Durability.NONE),
        ProgressListener.NONE);
  }

  private static byte[] key(int number) {
    return new byte[] {(byte) number};
  }

  private static byte firstByte(StoreFile file) throws IOException {
    byte[] bytes = new byte[1];
    file.readFully(0, MemorySegment.ofArray(bytes));
    return bytes[0];
  }

  private List<StoreFile> openMany(Path directory) throws IOException {
    List<StoreFile> all = new ArrayList<>();
    for (int i = 0; i < 4 * LIMIT; i++) {
      all.add(files.open(Files.write(directory.resolve("f" + i), key(i)), OpenMode.READ));
    }
    return all;
  }

  private void closeAll(List<StoreFile> all) throws IOException {
    for (StoreFile file : all) {
      file.close();
    }
    assertEquals(0, pool.used());
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void many_keyspaces_stay_within_the_limit(EngineKind engine, @TempDir Path directory) {
    try (Store store = open(directory)) {
      for (int i = 0; i < 2 * LIMIT; i++) {
        store.keyspace("k" + i, KeyspaceOptions.of(engine)).put(key(i), key(i));
      }
      store.flush();
      assertTrue(pool.used() <= LIMIT, pool.used() + " descriptors");
    }
    try (Store store = open(directory)) {
      for (int i = 0; i < 2 * LIMIT; i++) {
        assertArrayEquals(key(i), store.keyspace("k" + i).get(key(i)));
      }
      assertTrue(pool.used() <= LIMIT, pool.used() + " descriptors");
    }
    assertEquals(0, pool.used());
  }

  @Test
  void evicted_handles_survive_delete_and_rename(@TempDir Path directory) throws IOException {
    List<StoreFile> all = openMany(directory);
    files.delete(directory.resolve("f0"));
    files.rename(directory.resolve("f1"), directory.resolve("f2"));
    for (int i = all.size() - 1; i >= 0; i--) {
      assertEquals(i, firstByte(all.get(i)));
    }
    closeAll(all);
  }

  @Test
  void file_replaced_by_another_program_is_rejected(@TempDir Path directory) throws IOException {
    List<StoreFile> all = openMany(directory);
    Files.delete(directory.resolve("f0"));
    Files.move(directory.resolve("f1"), directory.resolve("f0"));
    assertThrows(IOException.class, () -> firstByte(all.getFirst()));
    closeAll(all);
  }

  @Test
  void unsynced_writes_keep_the_descriptor_open(@TempDir Path directory) throws IOException {
    List<StoreFile> all = new ArrayList<>();
    for (int i = 0; i < LIMIT; i++) {
      all.add(files.create(directory.resolve("f" + i)));
      all.getLast().write(0, MemorySegment.ofArray(key(i)));
    }
    assertEquals(2 * LIMIT, pool.used());
    closeAll(all);
  }

  @Test
  void read_does_not_wait_for_a_busy_descriptor(@TempDir Path directory) throws Exception {
    List<Descriptor> opened = new ArrayList<>();
    DescriptorPool watched =
        new DescriptorPool(LIMIT) {
          @Override
          synchronized void opened(Descriptor descriptor) {
            opened.add(descriptor);
          }
        };
    Path path = Files.write(directory.resolve("f"), key(7));
    try (StoreFile file = OsFile.open(path, OpenMode.READ, Platform.UNIX, watched)) {
      FutureTask<Byte> read = new FutureTask<>(() -> firstByte(file));
      ReentrantLock busy = opened.getFirst().lock;
      busy.lock();
      try {
        Thread.ofPlatform().start(read);
        assertEquals((byte) 7, read.get(1, TimeUnit.MINUTES));
      } finally {
        busy.unlock();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "HASH"})
  @Tag("slow")
  void store_resumes_after_running_out_of_descriptors(EngineKind engine, @TempDir Path directory) {
    try (Store store = open(directory)) {
      Keyspace data = store.keyspace("data", KeyspaceOptions.of(engine));
      int rejected = 0;
      for (int i = 0; i < 3; i++) {
        data.put(key(i), key(i));
        pool.failures.set(100);
        try {
          store.flush();
        } catch (DiskFullException e) {
          assertTrue(String.valueOf(e.getMessage()).contains("ulimit"), e::toString);
          rejected++;
        }
        pool.failures.set(0);
        store.flush();
      }
      assertTrue(rejected > 0);
    }
    try (Store store = open(directory)) {
      assertEquals(3, store.keyspace("data").count());
    }
  }
}
