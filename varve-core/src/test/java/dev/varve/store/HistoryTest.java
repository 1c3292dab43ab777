package dev.varve.store;

import static dev.varve.kv.ProgressListener.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreId;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.Bookmark;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Durability;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.History;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs a store concurrently with a copy of it.
final class HistoryTest {
  enum Copy {
    RESTORE,
    CHECKPOINT,
    FILES
  }

  private static final byte[] KEY = {1};
  @TempDir Path root;
  private int restores;

  private Path backups() {
    return root.resolve("backups");
  }

  private Store open(String name) {
    return Varve.open(root.resolve(name), BackupFixture.options().withDurability(Durability.NONE));
  }

  private static Bookmark put(Store store, String value) {
    store.keyspace("k").put(KEY, value.getBytes(UTF_8));
    return store.history().bookmark(store.lastSequence());
  }

  /// Creates the stores `original` and `copy`, and returns their last common commit.
  private Bookmark fork(Copy kind) throws IOException {
    Bookmark common;
    Path copy = root.resolve("copy");
    try (Store store = open("original")) {
      common = put(store, "common");
      store.archiveLog(backups(), NONE);
      if (kind == Copy.CHECKPOINT) {
        store.checkpoint(copy);
      }
    }
    if (kind == Copy.RESTORE) {
      Varve.restore(backups(), copy, new RestorePoint.Newest(), NONE);
    } else if (kind == Copy.FILES) {
      Files.createDirectory(copy);
      try (var files = Files.newDirectoryStream(root.resolve("original"))) {
        for (Path file : files) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
    }
    return common;
  }

  private String restored(Long history, RestorePoint point) {
    String name = "restored" + restores++;
    Backups backups = Varve.backups(backups());
    var _ =
        history == null
            ? backups.restore(point, root.resolve(name), NONE)
            : backups.restore(history, point, root.resolve(name), NONE);
    try (Store store = open(name)) {
      return new String(store.keyspace("k").get(KEY), UTF_8);
    }
  }

  @ParameterizedTest
  @EnumSource
  void feed_rejects_a_bookmark_beyond_the_fork(Copy kind) throws IOException {
    Bookmark common = fork(kind);
    try (Store original = open("original");
        Store copy = open("copy")) {
      Bookmark beyond = Bookmark.parse(put(original, "original").toString());
      assertThrows(HistoryGoneException.class, () -> copy.changes(beyond));
      Bookmark own = put(copy, "copy");
      assertEquals(beyond.sequence(), own.sequence());
      assertThrows(HistoryGoneException.class, () -> copy.changes(beyond));
      assertThrows(HistoryGoneException.class, () -> original.changes(own));
      try (ChangeFeed feed = copy.changes(common)) {
        assertEquals(own.sequence(), feed.poll().sequence());
      }
      assertEquals(kind == Copy.FILES ? 0 : original.history().id(), copy.history().parent());
      assertEquals(kind == Copy.FILES ? 0 : common.sequence(), copy.history().forkedAfter());
    }
  }

  @ParameterizedTest
  @EnumSource
  void drill_neither_replaces_nor_prunes_the_backups_of_its_original(Copy kind) throws IOException {
    Bookmark common = fork(kind);
    try (Store original = open("original");
        Store copy = open("copy")) {
      for (int round = 0; round < 3; round++) {
        put(original, "original " + round);
        original.archiveLog(backups(), NONE);
        put(copy, "copy " + round);
        copy.archiveLog(backups(), NONE);
      }
      Backups backups = Varve.backups(backups());
      assertEquals(
          List.of(List.of(1L, 3L), List.of(2L)),
          backups.histories().stream().map(BackupHistory::backups).toList());
      for (RestorePoint point :
          List.of(
              new RestorePoint.Newest(),
              new RestorePoint.Time(Instant.MAX).orEarlier(),
              new RestorePoint.Commit(common.sequence() + 3))) {
        String error = assertThrows(UsageException.class, () -> restored(null, point)).getMessage();
        assertTrue(
            error.contains("history 2 (forked from history 1 after commit " + common.sequence()),
            error);
        assertEquals("original 2", restored(1L, point));
        assertEquals("copy 2", restored(2L, point));
      }
      assertEquals("common", restored(null, new RestorePoint.Commit(common.sequence())));
      copy.backup(backups());
      copy.backup(backups());
      assertEquals(2, backups.prune(BackupRetention.ofLast(1)).kept());
      assertThrows(UsageException.class, () -> backups.dropHistory(7));
      assertEquals(1, backups.dropHistory(2).kept());
      assertThrows(UsageException.class, () -> backups.dropHistory(1));
      assertEquals("original 2", restored(null, new RestorePoint.Newest()));
    }
  }

  @ParameterizedTest
  @EnumSource
  void idle_original_is_not_superseded(Copy kind) throws IOException {
    fork(kind);
    try (Store original = open("original");
        Store copy = open("copy")) {
      put(copy, "copy");
      copy.archiveLog(backups(), NONE);
      original.archiveLog(backups(), NONE);
      assertThrows(UsageException.class, () -> restored(null, new RestorePoint.Newest()));
    }
  }

  @ParameterizedTest
  @EnumSource
  void drill_of_a_silent_original_is_neither_restored_nor_preferred(Copy kind) throws IOException {
    Bookmark common = fork(kind);
    Backups backups = Varve.backups(backups());
    try (Store original = open("original")) {
      original.backup(backups());
    }
    try (Store copy = open("copy")) {
      assertEquals(Optional.empty(), copy.lastBackup(backups(), BackupOptions.defaults()));
      for (int round = 0; round < 3; round++) {
        put(copy, "copy");
        copy.backup(backups());
      }
    }
    for (RestorePoint point :
        List.of(
            new RestorePoint.Newest(),
            new RestorePoint.Time(Instant.now()).orEarlier(),
            new RestorePoint.Commit(common.sequence() + 1))) {
      assertThrows(UsageException.class, () -> restored(null, point));
    }
    backups.prune(3, BackupRetention.ofLast(1));
    assertEquals(
        List.of(List.of(1L, 2L), List.of(5L)),
        backups.histories().stream().map(BackupHistory::backups).toList());
    assertEquals(2, backups.prune(BackupRetention.ofLast(1)).kept());
    assertEquals("common", restored(1L, new RestorePoint.Newest()));
  }

  @Test
  void renamed_store_continues_its_history() throws IOException {
    fork(Copy.FILES);
    Files.move(root.resolve("original"), root.resolve("moved"));
    try (Store store = open("moved")) {
      put(store, "moved");
      assertEquals(1, store.archiveLog(backups(), NONE).backup().number());
    }
  }

  @Test
  void recovered_store_replaces_its_retired_original_until_that_returns() throws IOException {
    fork(Copy.RESTORE);
    Backups backups = Varve.backups(backups());
    assertThrows(UsageException.class, () -> backups.retireHistory(1));
    try (Store copy = open("copy");
        Store original = open("original")) {
      put(copy, "recovered");
      copy.backup(backups());
      backups.retireHistory(1);
      assertThrows(UsageException.class, () -> backups.retireHistory(2));
      assertEquals("recovered", restored(null, new RestorePoint.Newest()));
      original.archiveLog(backups(), NONE);
      assertThrows(UsageException.class, () -> restored(null, new RestorePoint.Newest()));
      backups.retireHistory(1);
      for (int retired : new int[] {2, 1, 0}) {
        backups.prune(2, BackupRetention.ofLast(3));
        assertEquals(
            retired,
            backups.histories().stream()
                .filter(BackupHistory::retired)
                .mapToInt(each -> each.backups().size())
                .sum());
        copy.backup(backups());
      }
    }
    try (var files = Files.newDirectoryStream(backups(), "*.retired")) {
      assertFalse(files.iterator().hasNext());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RESTORE", "CHECKPOINT"})
  void feed_rejects_a_number_beyond_the_fork_until_that_is_confirmed(Copy kind) throws IOException {
    long common = fork(kind).sequence();
    try (Store copy = open("copy")) {
      assertThrows(HistoryGoneException.class, () -> copy.changes(common + 1));
      put(copy, "first");
      put(copy, "second");
      copy.changes(common).close();
      copy.changes(FeedOptions.fromNow()).close();
      assertThrows(HistoryGoneException.class, () -> copy.changes(common + 1));
      assertThrows(
          HistoryGoneException.class,
          () -> copy.changes(FeedOptions.fromNow().withConsumer("late")));
      long rebuilt;
      try (Snapshot snapshot = copy.snapshot()) {
        rebuilt = snapshot.sequenceNumber();
      }
      copy.changes(rebuilt).close();
      copy.checkpoint(root.resolve("second copy"));
      copy.confirmFork();
    }
    try (Store copy = open("copy");
        Store second = open("second copy")) {
      copy.changes(common + 1).close();
      assertThrows(HistoryGoneException.class, () -> second.changes(common + 1));
    }
  }

  @Test
  void inherited_consumers_stop_until_each_is_rebuilt_or_shows_a_bookmark() {
    FeedOptions all = FeedOptions.after(0);
    Bookmark common;
    try (Store store = open("original")) {
      List.of("rebuilt", "marked", "stale")
          .forEach(name -> store.changes(all.withConsumer(name)).close());
      common = put(store, "common");
      store.backup(backups());
    }
    Varve.restore(backups(), root.resolve("copy"), new RestorePoint.Newest(), NONE);
    try (Store copy = open("copy")) {
      assertThrows(HistoryGoneException.class, () -> copy.changes(all.withConsumer("rebuilt")));
      copy.forgetConsumer("rebuilt");
      try (Snapshot snapshot = copy.snapshot()) {
        copy.changes(FeedOptions.after(snapshot.sequenceNumber()).withConsumer("rebuilt")).close();
      }
      copy.changes(FeedOptions.after(common).withConsumer("marked")).close();
    }
    try (Store copy = open("copy")) {
      copy.changes(all.withConsumer("rebuilt")).close();
      copy.changes(all.withConsumer("marked")).close();
      assertThrows(HistoryGoneException.class, () -> copy.changes(all.withConsumer("stale")));
      copy.confirmFork();
      copy.changes(all.withConsumer("stale")).close();
    }
  }

  @Test
  void replicas_share_one_history() throws IOException {
    fork(Copy.CHECKPOINT);
    for (String name : List.of("original", "copy", "original")) {
      try (Store store = open(name)) {
        put(store, name);
        store.backup(backups(), BackupOptions.defaults().withReplicaOf("cluster"), NONE);
      }
      Varve.backups(backups()).retireHistory(1);
      assertEquals(name, restored(null, new RestorePoint.Newest()));
    }
    try (Store drill = open("copy")) {
      drill.backup(backups(), BackupOptions.defaults().withReplicaOf("another cluster"), NONE);
    }
    assertThrows(UsageException.class, () -> restored(null, new RestorePoint.Newest()));
  }

  @Test
  void corrupt_file_starts_a_new_history() throws IOException {
    Bookmark common = fork(Copy.CHECKPOINT);
    Files.writeString(root.resolve("copy", HistoryFile.NAME), "version=1");
    try (Store copy = open("copy")) {
      assertThrows(HistoryGoneException.class, () -> copy.requireCommit(common));
      copy.requireCommit(put(copy, "copy"));
    }
  }

  @Test
  void file_is_bounded_and_rejects_any_change() throws IOException {
    History history = HistoryFile.first(new StoreId(1, 2));
    for (int i = 1; i <= 2 * History.EPOCHS_MAX; i++) {
      history =
          HistoryFile.with(
              history, new History.Epoch(-i, (1L << 62) + i, Instant.ofEpochMilli(-1)));
    }
    history = history.withOpenFork(new History.OpenFork(3, List.of(-1L, 7L)));
    HistoryFile.write(OsFileSystem.INSTANCE, root, history);
    assertEquals(history, HistoryFile.read(OsFileSystem.INSTANCE, root));
    assertTrue(history.includes(new Bookmark(5, 1), Long.MAX_VALUE));
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      byte[] bytes = HistoryFile.encode(history);
      int at = random.nextInt(i % 2 == 0 ? 60 : bytes.length);
      assertNull(HistoryFile.decode(Arrays.copyOf(bytes, at)));
      bytes[at] ^= (byte) (1 << random.nextInt(8));
      assertNull(HistoryFile.decode(bytes));
    }
  }
}
