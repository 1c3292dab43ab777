package dev.varve.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FileSystem;
import dev.varve.fs.FilesInUse;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Stores among the virus scanners and file managers of Windows and macOS.
final class DesktopFilesTest {
  private static final Path STORE = Path.of("/store");
  private static final Path BACKUPS = Path.of("/backups");
  private static final List<EngineKind> ENGINES =
      List.of(EngineKind.LSM, EngineKind.BTREE, EngineKind.RBTREE);

  private final MemoryFileSystem memory = new MemoryFileSystem().useWindowsRules(true);

  private static Store open(FileSystem files, Path directory) {
    return Varve.open(
        files,
        directory,
        StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(64)),
        ProgressListener.NONE);
  }

  private static byte[] value(int round) {
    return ("value " + round).repeat(300).getBytes(UTF_8);
  }

  private static void write(Store store, int round) {
    for (EngineKind engine : ENGINES) {
      for (byte key = 0; key < 30; key++) {
        store
            .keyspace(engine.name(), KeyspaceOptions.of(engine))
            .put(new byte[] {key}, value(round));
      }
    }
    store.flush();
  }

  private static void assertHas(FileSystem files, Path directory, int round) {
    try (Store store = open(files, directory)) {
      for (EngineKind engine : ENGINES) {
        assertArrayEquals(value(round), store.keyspace(engine.name()).get(new byte[] {29}));
      }
      assertTrue(store.verify().isSound());
    }
  }

  @Test
  void an_open_or_mapped_file_keeps_all_its_names() throws IOException {
    Path first = Path.of("/first");
    Path linked = Path.of("/linked");
    Path other = Path.of("/other");
    memory.createDirectories(Path.of("/"));
    memory.create(other).close();
    StoreFile file = memory.create(first);
    memory.link(first, linked);
    file.preallocate(8);
    List<Executable> changes =
        List.of(
            () -> memory.delete(linked),
            () -> memory.rename(first, other),
            () -> memory.rename(other, first));
    Runnable refused =
        () ->
            changes.forEach(change ->
                assertTrue(FilesInUse.isRefusal(assertThrows(IOException.class, change))));
    refused.run();
    try (MappedRegion _ = file.map(MapMode.READ_ONLY)) {
      file.close();
      refused.run();
    }
    memory.rename(other, first);
    memory.delete(linked);
    assertEquals(List.of("first"), memory.list(Path.of("/")));
  }

  @Test
  void an_io_error_is_not_repeated() {
    AtomicInteger calls = new AtomicInteger();
    assertThrows(
        IOException.class,
        () ->
            FilesInUse.await(() -> {
              calls.incrementAndGet();
              throw new IOException("Input/output error");
            }));
    assertEquals(1, calls.get());
  }

  @Test
  @Tag("slow")
  void erasing_reports_the_old_files_that_are_in_use_and_deletes_them_later() {
    Set<String> held = ConcurrentHashMap.newKeySet();
    FileSystem files =
        new ForwardingFileSystem(memory) {
          @Override
          public void delete(Path path) throws IOException {
            if (held.contains(path.getFileName().toString())) {
              throw new AccessDeniedException(path.toString());
            }
            super.delete(path);
          }
        };
    try (Store store = open(files, STORE)) {
      write(store, 1);
      List<Keyspace> all = ENGINES.stream().map(each -> store.keyspace(each.name())).toList();
      all.forEach(each -> each.put(new byte[] {0}, value(2)));
      held.addAll(holders(value(1), value(2)));
      write(store, 3);
      List<String> reported = store.erase(all, ProgressListener.NONE).files();
      assertTrue(reported.containsAll(holders(value(1), value(2))), reported.toString());
      assertTrue(reported.stream().anyMatch(name -> name.endsWith(".seg")), reported.toString());
      held.clear();
      assertEquals(List.of(), store.erase(all, ProgressListener.NONE).files());
      assertEquals(List.of(), holders(value(1), value(2)));
    }
    assertHas(files, STORE, 3);
  }

  /// Returns the store's files that contain the start of one of some values.
  private List<String> holders(byte[]... values) {
    List<String> found = new ArrayList<>();
    try {
      for (String name : memory.list(STORE)) {
        try (StoreFile file = memory.open(STORE.resolve(name), OpenMode.READ)) {
          byte[] bytes = new byte[(int) file.size()];
          file.read(0, MemorySegment.ofArray(bytes));
          String text = new String(bytes, ISO_8859_1);
          if (Stream.of(values).anyMatch(v -> text.contains(new String(v, 0, 7, ISO_8859_1)))) {
            found.add(name);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }

  @Test
  @Tag("slow")
  void everything_works_although_each_rename_and_deletion_is_first_refused() {
    Set<Path> scanned = ConcurrentHashMap.newKeySet();
    FileSystem files =
        new ForwardingFileSystem(memory) {
          private void scan(Path path) throws IOException {
            if (!scanned.remove(path)) {
              scanned.add(path);
              throw new AccessDeniedException(path.toString());
            }
          }

          @Override
          public void rename(Path from, Path to) throws IOException {
            scan(from);
            super.rename(from, to);
          }

          @Override
          public void delete(Path path) throws IOException {
            scan(path);
            super.delete(path);
          }
        };
    for (int round = 0; round < 4; round++) {
      try (Store store = open(files, STORE)) {
        write(store, round);
        store
            .keyspace("dropped", KeyspaceOptions.of(ENGINES.get(round % 3)))
            .put(value(0), value(0));
        store.archiveLog(BACKUPS, ProgressListener.NONE);
        write(store, round);
        store.compact(store.keyspace("LSM"));
        store.dropKeyspace("dropped");
        store.backup(BACKUPS);
        store.checkpoint(Path.of("/checkpoint" + round));
        write(store, round);
      }
      assertHas(files, Path.of("/checkpoint" + round), round);
    }
    assertFalse(Varve.backups(files, BACKUPS).prune(BackupRetention.ofLast(1)).removed().isEmpty());
    Varve.backups(files, BACKUPS)
        .restore(new RestorePoint.Newest(), Path.of("/restored"), ProgressListener.NONE);
    assertHas(files, Path.of("/restored"), 3);
    assertHas(files, STORE, 3);
  }

  @Test
  @Tag("slow")
  void files_that_stay_open_delay_nothing_and_go_once_they_are_closed() throws IOException {
    List<StoreFile> held = new ArrayList<>();
    try (Store store = open(memory, STORE)) {
      write(store, 0);
      write(store, 1);
      for (String name : memory.list(STORE)) {
        if (name.matches(".*\\.(seg|sst|snap)")) {
          held.add(memory.open(STORE.resolve(name), OpenMode.READ));
        }
      }
      for (int round = 2; round < 12; round++) {
        write(store, round);
        store.compact(store.keyspace("LSM"));
        if (round == 6) {
          for (StoreFile file : held) {
            file.close();
          }
        }
      }
      assertEquals(List.of(), held.stream().map(StoreFile::path).filter(memory::exists).toList());
    }
    assertHas(memory, STORE, 11);
  }

  @Test
  void clutter_makes_no_directory_unusable_and_stays() throws IOException {
    List<String> clutter =
        List.of(".DS_Store", "._CATALOG", ".gitkeep", "Thumbs.db", "desktop.ini");
    List<Path> directories = List.of(STORE, BACKUPS, Path.of("/checkpoint"), Path.of("/restored"));
    directories.forEach(directory ->
        clutter.forEach(name -> memory.replaceBytes(directory.resolve(name), new byte[1])));
    try (Store store = open(memory, STORE)) {
      write(store, 0);
      store.backup(BACKUPS);
      store.checkpoint(directories.get(2));
      assertEquals(List.of(), store.verify().notices());
    }
    Varve.backups(memory, BACKUPS)
        .restore(new RestorePoint.Newest(), directories.get(3), ProgressListener.NONE);
    assertHas(memory, directories.get(2), 0);
    assertHas(memory, directories.get(3), 0);
    for (Path directory : directories) {
      assertTrue(memory.list(directory).containsAll(clutter));
    }
  }
}
