package dev.varve.compatibility;

import static dev.varve.compatibility.KeyValueStores.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.Backups;
import dev.varve.kv.Bookmark;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that each release's histories stay apart.
@ParameterizedClass
@MethodSource("releases")
final class ForkedStoreTest {
  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(ForkedStore.FILE);
  }

  @BeforeEach
  void unpack() throws IOException {
    release.unpack(ForkedStore.FILE, directory);
  }

  private Store open(String name) {
    return Varve.builder(directory.resolve(name)).mustExist().open();
  }

  @Test
  void each_store_accepts_its_own_bookmarks() throws IOException {
    List<Bookmark> bookmarks =
        Files.readAllLines(directory.resolve(ForkedStore.BOOKMARKS)).stream()
            .map(line -> line.split(" ", 2))
            .map(parts -> new Bookmark(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
            .toList();
    try (Store original = open(ForkedStore.STORES.getFirst());
        Store restored = open(ForkedStore.STORES.getLast())) {
      assertEquals(original.history().id(), restored.history().parent());
      List.of(0, 1).forEach(i -> original.requireCommit(bookmarks.get(i)));
      List.of(0, 2).forEach(i -> restored.requireCommit(bookmarks.get(i)));
      assertThrows(HistoryGoneException.class, () -> original.requireCommit(bookmarks.get(2)));
      assertThrows(HistoryGoneException.class, () -> restored.requireCommit(bookmarks.get(1)));
    }
  }

  @Test
  void backups_restore_by_history_and_each_store_continues_its_own() {
    Path path = directory.resolve(Writer.BACKUPS);
    Backups backups = Varve.backups(path);
    RestorePoint newest = new RestorePoint.Newest();
    assertThrows(
        UsageException.class,
        () -> backups.restore(newest, directory.resolve("either"), ProgressListener.NONE));
    for (int i = 0; i < ForkedStore.STORES.size(); i++) {
      String name = ForkedStore.STORES.get(i);
      long history = backups.histories().get(i).number();
      backups.restore(history, newest, directory.resolve("copy-" + i), ProgressListener.NONE);
      try (Store copy = open("copy-" + i);
          Store store = open(name)) {
        assertArrayEquals(bytes(name), copy.keyspace(ForkedStore.KEY).get(bytes(ForkedStore.KEY)));
        store.keyspace(ForkedStore.KEY).put(bytes("later"), bytes(name));
        store.backup(path);
      }
    }
    assertEquals(
        List.of(3, 2),
        backups.histories().stream().map(BackupHistory::backups).map(List::size).toList());
  }
}
