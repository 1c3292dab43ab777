package dev.varve.store;

import static dev.varve.store.BackupFixture.open;
import static dev.varve.store.BackupFixture.requireAsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.PruneReport;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import dev.varve.store.transfer.StoreBackup;
import dev.varve.store.transfer.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Backups restore to what the store was.
@ExtendWith(StoreGuard.class)
final class BackupTest {
  private static final Path STORE = Path.of("/memory/store");
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final Path TO = Path.of("/memory/restored");

  private final MemoryFileSystem fs = new MemoryFileSystem();
  private final Backups backups = Varve.backups(fs, BACKUPS);

  private void requireRestores(RestorePoint point, Path to, long sequence) {
    BackupInfo restored = backups.restore(point, to, ProgressListener.NONE).backup();
    assertEquals(sequence, restored.sequenceNumber());
    try (Store store = open(fs, to)) {
      requireAsOf(store, sequence);
      assertTrue(store.verify().isSound(), () -> store.verify().problems().toString());
    }
  }

  @Test
  @Tag("slow")
  void backups_under_load_restore_to_one_commit_on_all_engines() throws Exception {
    List<BackupInfo> made = new ArrayList<>();
    try (Store store = open(fs, STORE);
        BackupFixture.Writer _ = new BackupFixture.Writer(store)) {
      for (int round = 0; round < 8; round++) {
        made.add(store.backup(BACKUPS).backup());
      }
    }
    assertEquals(made, backups.list());
    assertEquals(List.of(), backups.check(ProgressListener.NONE).problems());
    for (BackupInfo each : made) {
      Path to = TO.resolve("" + each.number());
      requireRestores(new RestorePoint.Backup(each.number()), to, each.sequenceNumber());
    }
    requireRestores(new RestorePoint.Newest(), TO.resolve("last"), made.getLast().sequenceNumber());
  }

  @Test
  void a_backup_copies_only_what_is_new() {
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 2000);
      store.flush();
      BackupInfo first = store.backup(BACKUPS).backup();
      assertEquals(first.bytes(), first.addedBytes());
      BackupInfo same = store.backup(BACKUPS).backup();
      assertTrue(same.addedBytes() < first.bytes() / 10, same + " after " + first);
      BackupFixture.writeThrough(store, 2010);
      BackupInfo next = store.backup(BACKUPS).backup();
      assertTrue(next.addedBytes() < first.bytes() / 4, next + " after " + first);
      BackupOptions full = BackupOptions.defaults().withFull(true);
      BackupInfo last = store.backup(BACKUPS, full, ProgressListener.NONE).backup();
      assertEquals(last.bytes(), last.addedBytes());
      requireRestores(new RestorePoint.Backup(3), TO, next.sequenceNumber());
    }
  }

  @Test
  void old_backups_go_with_what_only_they_needed() {
    List<BackupInfo> made = new ArrayList<>();
    try (Store store = open(fs, STORE)) {
      for (int round = 1; round <= 6; round++) {
        BackupFixture.writeThrough(store, round * 300L);
        store.flush();
        made.add(store.backup(BACKUPS).backup());
      }
    }
    assertEquals(List.of(), backups.prune(BackupRetention.ofAge(Duration.ofDays(1))).removed());
    PruneReport pruned = backups.prune(BackupRetention.ofLast(2));
    assertEquals(made.subList(0, 4), pruned.removed());
    assertEquals(2, pruned.kept());
    assertTrue(pruned.freedBytes() > 0);
    VerifyReport left = backups.check(ProgressListener.NONE);
    assertEquals(List.of(), left.problems());
    assertEquals(List.of(), left.notices());
    for (BackupInfo each : made.subList(4, 6)) {
      Path to = TO.resolve("" + each.number());
      requireRestores(new RestorePoint.Backup(each.number()), to, each.sequenceNumber());
    }
  }

  @Test
  void a_restored_store_goes_on_with_the_same_backups() {
    BackupInfo first;
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 500);
      first = store.backup(BACKUPS).backup();
      BackupFixture.writeThrough(store, 900);
      store.flush();
      store.backup(BACKUPS);
    }
    RestorePoint point = new RestorePoint.Backup(first.number());
    BackupReport _ = backups.restore(point, TO, ProgressListener.NONE);
    BackupInfo other;
    try (Store store = open(fs, TO)) {
      // The same names for other files than the second backup has.
      BackupFixture.writeThrough(store, 700);
      store.flush();
      other = store.backup(BACKUPS).backup();
    }
    backups.retireHistory(1);
    Path again = TO.resolveSibling("again");
    requireRestores(new RestorePoint.Newest(), again, other.sequenceNumber());
  }

  @Test
  @Tag("slow")
  void what_a_listener_stops_leaves_nothing() throws IOException {
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 300);
      BackupInfo first = store.backup(BACKUPS).backup();
      BackupFixture.writeThrough(store, 600);
      int stopped = 0;
      for (int steps = 0; ; steps++) {
        int[] left = {steps};
        ProgressListener stops = progress -> left[0]-- > 0;
        try {
          BackupOptions full = BackupOptions.defaults().withFull(true);
          // Not throttled, as a store's own listeners are.
          BackupReport _ = new StoreBackup(((OpenStore) store).core(), BACKUPS, full, stops).run();
          break;
        } catch (CancellationException expected) {
          stopped++;
          assertEquals(List.of(first), backups.list());
          assertEquals(List.of(), backups.check(ProgressListener.NONE).notices());
        }
      }
      // Each file is copied and read again; how many there are the background decides.
      assertTrue(
          stopped >= 2 * backups.list().getLast().files() + 2, "stopped " + stopped + " times");
      assertThrows(
          CancellationException.class,
          () -> new StoreCheckpoint(((OpenStore) store).core(), TO, progress -> false).run());
      assertEquals(List.of(), fs.list(TO));
    }
    assertThrows(
        CancellationException.class,
        () -> backups.restore(new RestorePoint.Newest(), TO, progress -> progress.done() == 0));
    assertEquals(List.of(), fs.list(TO));
  }

  /** Leaves so much of the device. */
  private void leave(long bytes) {
    fs.limit(Long.MAX_VALUE / 2);
    long used = Long.MAX_VALUE / 2 - fs.usableSpace(STORE);
    fs.limit(used + bytes);
  }

  @Test
  void a_full_device_is_told_and_what_was_written_is_removed() throws IOException {
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 500);
      store.flush();
      leave(100_000);
      assertThrows(DiskFullException.class, () -> store.backup(BACKUPS));
      assertEquals(List.of(), backups.list());
      assertThrows(DiskFullException.class, () -> store.checkpoint(TO));
      assertEquals(List.of(), fs.list(TO));
      fs.limit(Long.MAX_VALUE);
      BackupReport _ = store.backup(BACKUPS);
      leave(100_000);
      assertThrows(
          DiskFullException.class,
          () -> backups.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE));
      assertEquals(List.of(), fs.list(TO));
      fs.limit(Long.MAX_VALUE);
    }
  }

  @Test
  void a_store_that_is_closed_meanwhile_waits_for_no_backup() throws Exception {
    Store store = open(fs, STORE);
    BackupFixture.writeThrough(store, 500);
    Thread[] closer = new Thread[1];
    assertThrows(
        StoreClosedException.class,
        () ->
            store.backup(
                BACKUPS,
                BackupOptions.defaults(),
                progress -> {
                  if (closer[0] == null) {
                    closer[0] = Thread.ofPlatform().start(store::close);
                    while (!isClosed(store)) {
                      Thread.onSpinWait();
                    }
                  }
                  return true;
                }));
    closer[0].join();
    assertEquals(List.of(), backups.list());
  }

  private static boolean isClosed(Store store) {
    try {
      store.stats();
      return false;
    } catch (StoreClosedException e) {
      return true;
    }
  }

  @Test
  void what_is_not_its_own_is_refused() {
    try (Store store = open(fs, STORE);
        Store other = open(fs, TO);
        Store none = Varve.inMemory()) {
      BackupFixture.writeThrough(store, 5);
      store.backup(BACKUPS);
      UsageException refused = assertThrows(UsageException.class, () -> other.backup(BACKUPS));
      assertTrue(String.valueOf(refused.getMessage()).contains("another store"));
      assertThrows(FormatException.class, () -> store.backup(TO));
      assertThrows(UsageException.class, () -> none.backup(BACKUPS));
      assertThrows(UsageException.class, () -> none.checkpoint(Path.of("x")));
      assertThrows(
          IllegalStateException.class,
          () ->
              store.backup(
                  BACKUPS,
                  BackupOptions.defaults(),
                  progress -> {
                    store.flush();
                    return true;
                  }));
    }
    assertEquals(1, backups.list().size());
  }
}
