package dev.varve.fs;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.InlineBackground;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreFixture;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs a store with each platform's calls and observes them with the flight recorder.
final class PlatformTest {
  private static final int PUTS = 20;

  @TempDir private Path directory;

  /** Returns the path of every channel force that `work` causes in the test's directory. */
  private List<String> forced(Runnable work) throws IOException {
    Path dump = directory.resolve("forces.jfr");
    try (var recording = new jdk.jfr.Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      work.run();
      recording.dump(dump);
    }
    return jdk.jfr.consumer.RecordingFile.readAllEvents(dump).stream()
        .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
        .map(event -> String.valueOf(event.getString("path")))
        .filter(path -> path.startsWith(directory.toString()))
        .toList();
  }

  private void write(String osName, Durability durability) {
    FileSystem fs = new OsFileSystem(Platform.of(osName));
    try (Store store =
        Varve.open(
            fs, directory.resolve("store"), StoreOptions.defaults(), ProgressListener.NONE)) {
      for (int i = 0; i < PUTS; i++) {
        Thread.currentThread().interrupt();
        store.keyspace("k").put(new byte[] {(byte) i}, new byte[1], durability);
        assertTrue(Thread.interrupted());
      }
      store.flush();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNC", "GROUP"})
  void macos_forces_a_channel_for_each_durable_commit_even_when_interrupted(Durability durability)
      throws IOException {
    List<String> forced = forced(() -> write("Mac OS X", durability));
    assertTrue(forced.stream().filter(path -> path.endsWith(".seg")).count() >= PUTS, "" + forced);
    for (String file : List.of("CATALOG", ".sst")) {
      assertTrue(forced.stream().anyMatch(path -> path.contains(file)), file);
    }
  }

  @ParameterizedTest
  @CsvSource({"Windows 11,false", "Linux,true"})
  void directories_are_synced_except_on_windows(String osName, boolean synced) throws IOException {
    List<String> forced = forced(() -> write(osName, Durability.SYNC));
    assertEquals(synced, forced.stream().map(Path::of).anyMatch(Files::isDirectory));
  }

  /** Windows neither deletes nor renames a file that is open. */
  private static FileSystem withWindowsSharing(MemoryFileSystem disk) {
    return new ForwardingFileSystem(disk) {
      @Override
      public void delete(Path path) throws IOException {
        requireClosed(path);
        super.delete(path);
      }

      @Override
      public void rename(Path from, Path to) throws IOException {
        requireClosed(from);
        requireClosed(to);
        super.rename(from, to);
      }

      private void requireClosed(Path path) throws IOException {
        if (disk.openFiles().contains(path)) {
          throw new FileSystemException(path.toString(), null, "used by another process");
        }
      }
    };
  }

  @ParameterizedTest
  @EnumSource
  void a_store_works_where_open_files_cannot_be_deleted(EngineKind engine) throws IOException {
    MemoryFileSystem disk = new MemoryFileSystem();
    StoreOptions options =
        StoreOptions.defaults().withDefaultEngine(engine).withSegment(ByteSize.ofKibibytes(8));
    try (Store store =
        StoreFixture.openInline(withWindowsSharing(disk), options, new InlineBackground())) {
      Keyspace data = store.keyspace("k");
      for (int i = 0; i < 100; i++) {
        data.put(new byte[] {(byte) (i % 7)}, new byte[1000]);
        if (i % 10 == 9) {
          store.flush();
        }
      }
      store.compact(data, KeyRange.all(), ProgressListener.NONE);
      assertTrue(
          disk.list(StoreFixture.DIRECTORY).stream().filter(name -> name.startsWith("ks-")).count()
              <= 2);
      var _ = store.checkpoint(Path.of("/memory/checkpoint"));
      var _ =
          store.backup(Path.of("/memory/backups"), BackupOptions.defaults(), ProgressListener.NONE);
      try (Cursor cursor = data.cursor()) {
        assertTrue(cursor.seekToFirst());
        store.dropKeyspace("k");
        store.flush();
      }
      var _ = store.keyspace("empty");
      store.flush();
      assertEquals(
          List.of(),
          disk.list(StoreFixture.DIRECTORY).stream()
              .filter(name -> name.startsWith("ks-"))
              .toList());
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void a_nearly_full_copy_on_write_device_rejects_writes_until_space_returns(
      Durability durability) {
    MemoryFileSystem disk = new MemoryFileSystem();
    FileSystem copyOnWrite =
        new ForwardingFileSystem(disk) {
          @Override
          public boolean overwritesNeedSpace(Path path) {
            return true;
          }
        };
    byte[] key = {1};
    byte[] value = new byte[300 << 10];
    try (Store store =
        StoreFixture.openInline(
            copyOnWrite,
            StoreOptions.defaults().withDurability(durability),
            new InlineBackground())) {
      Keyspace data = store.keyspace("k");
      data.put(key, value);
      disk.limit(16 << 20);
      assertThrows(DiskFullException.class, () -> data.put(key, value));
      data.delete(key);
      disk.limit(0);
      assertThrows(DiskFullException.class, () -> data.put(key, key));
      assertThrows(DiskFullException.class, () -> data.delete(key));
      assertNull(data.get(key));
      disk.limit(64 << 20);
      data.put(key, value);
      assertArrayEquals(value, data.get(key));
    }
  }
}
