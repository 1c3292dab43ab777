package dev.varve.store;

import static dev.varve.store.BackupFixture.requireAsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.base.InlineBackground;
import dev.varve.format.StoreFileName;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A power cut, or a device that refuses, at any operation of a checkpoint, a backup, a restore or
/// a pruning leaves what was there before, and besides it something whole or nothing that opens.
@ExtendWith(StoreGuard.class)
final class BackupCrashTest {
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final Path TO = Path.of("/memory/to");
  private static final long TURNS = 120;
  private static final long SEQUENCE = TURNS + BackupFixture.COMMITS_BEFORE;

  private final MemoryFileSystem memory = new MemoryFileSystem();
  private final List<FileOperation> changes = new ArrayList<>();
  private Consumer<FileOperation> observer = operation -> {};

  private final FaultFileSystem fs =
      new FaultFileSystem(
          memory,
          operation -> {
            if (operation.kind().changes()) {
              observer.accept(operation);
            }
          });

  private Store open() {
    return StoreFixture.openInline(fs, BackupFixture.options(), new InlineBackground());
  }

  /** Has `look` see what a crash before each change of the work would leave, in every way. */
  private void crashAtEachChange(Runnable work, Consumer<MemoryFileSystem> look) {
    observer =
        operation -> {
          changes.add(operation);
          for (CrashImage.Mode mode : CrashImage.Mode.values()) {
            CrashImage image = new CrashImage(changes.size(), mode);
            try {
              look.accept(memory.crash(image));
            } catch (RuntimeException | AssertionError e) {
              throw new AssertionError("cut before " + operation + ", " + image, e);
            }
          }
        };
    work.run();
    observer = operation -> {};
    assertTrue(changes.size() > 10, changes.toString());
    look.accept(memory.crash(new CrashImage(0, CrashImage.Mode.SYNCED_ONLY)));
  }

  private static boolean hasCatalog(MemoryFileSystem after) {
    return after.exists(TO.resolve(StoreFileName.CATALOG));
  }

  private static void requireWholeOrNothing(MemoryFileSystem after) {
    if (hasCatalog(after)) {
      try (Store store = BackupFixture.open(after, TO)) {
        requireAsOf(store, SEQUENCE);
      }
    }
  }

  @Test
  void a_cut_leaves_a_whole_checkpoint_or_none() {
    try (Store store = open()) {
      BackupFixture.writeThrough(store, TURNS);
      crashAtEachChange(() -> store.checkpoint(TO), BackupCrashTest::requireWholeOrNothing);
      assertTrue(hasCatalog(memory.crash(new CrashImage(0, CrashImage.Mode.SYNCED_ONLY))));
    }
  }

  @Test
  void a_cut_leaves_a_whole_restored_store_or_none() {
    try (Store store = open()) {
      BackupFixture.writeThrough(store, TURNS);
      BackupInfo _ = store.backup(BACKUPS).backup();
    }
    Backups backups = Varve.backups(fs, BACKUPS);
    crashAtEachChange(
        () -> backups.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE),
        BackupCrashTest::requireWholeOrNothing);
    assertTrue(hasCatalog(memory.crash(new CrashImage(0, CrashImage.Mode.SYNCED_ONLY))));
  }

  private static void requireSound(MemoryFileSystem after, List<BackupInfo> atLeast) {
    Backups backups = Varve.backups(after, BACKUPS);
    List<BackupInfo> left = backups.list();
    assertTrue(left.containsAll(atLeast), left::toString);
    assertEquals(List.of(), backups.check(ProgressListener.NONE).problems());
  }

  @Test
  @Tag("slow")
  void a_cut_leaves_the_backups_before_and_a_whole_new_one_or_none() {
    try (Store store = open()) {
      BackupFixture.writeThrough(store, 60);
      BackupInfo first = store.backup(BACKUPS).backup();
      BackupFixture.writeThrough(store, TURNS);
      store.sync();
      int[] looks = {0};
      crashAtEachChange(
          () -> store.backup(BACKUPS),
          after -> {
            requireSound(after, List.of(first));
            if (looks[0]++ % 20 == 0) {
              // The next attempt finds what was left of this one.
              try (Store again =
                  StoreFixture.openInline(after, BackupFixture.options(), new InlineBackground())) {
                BackupInfo next = again.backup(BACKUPS).backup();
                requireSound(after, List.of(first, next));
              }
              Backups left = Varve.backups(after, BACKUPS);
              left.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE);
              requireWholeOrNothing(after);
              assertTrue(hasCatalog(after));
              assertEquals(List.of(), left.check(ProgressListener.NONE).notices());
            }
          });
    }
  }

  @Test
  @Tag("slow")
  void a_cut_while_backups_are_removed_leaves_whole_ones() {
    List<BackupInfo> made = new ArrayList<>();
    try (Store store = open()) {
      for (int turn = 20; turn <= TURNS; turn += 20) {
        BackupFixture.writeThrough(store, turn);
        made.add(store.backup(BACKUPS).backup());
      }
    }
    List<BackupInfo> kept = made.subList(made.size() - 2, made.size());
    Backups backups = Varve.backups(fs, BACKUPS);
    crashAtEachChange(
        () -> backups.prune(BackupRetention.ofLast(2)), after -> requireSound(after, kept));
    assertEquals(kept, backups.list());
    assertEquals(List.of(), backups.check(ProgressListener.NONE).notices());
  }

  /** Has each operation of the work fail in turn, until it gets through; then it must succeed. */
  private void failAtEach(Fault.Errno error, Runnable work, Runnable look) {
    for (int skipped = 0; ; skipped++) {
      long index = fs.operationCount() + skipped;
      fs.with(FaultRule.when(FaultRule.index(index)).then(new Fault.Refused(error)));
      try {
        work.run();
        if (fs.operationCount() > index) {
          // What failed was of no consequence: a link that is copied instead.
          look.run();
          continue;
        }
        fs.heal();
        assertTrue(skipped > 20, "operations: " + skipped);
        return;
      } catch (VarveException expected) {
        assertFalse(String.valueOf(expected.getMessage()).isBlank());
        fs.heal();
        look.run();
      }
    }
  }

  private List<String> inTarget() {
    try {
      return memory.exists(TO) ? memory.list(TO) : List.of();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void clearTarget() {
    try {
      for (String name : inTarget()) {
        memory.delete(TO.resolve(name));
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Fault.Errno.class,
      names = {"EIO", "ENOSPC"})
  @Tag("slow")
  void a_device_that_refuses_leaves_nothing_behind(Fault.Errno error) {
    try (Store store = open()) {
      BackupFixture.writeThrough(store, TURNS);
      store.sync();
      failAtEach(
          error,
          () -> store.checkpoint(TO),
          () -> {
            if (hasCatalog(memory)) {
              clearTarget();
            }
            assertEquals(List.of(), inTarget());
          });
      clearTarget();
      BackupInfo first = store.backup(BACKUPS).backup();
      BackupFixture.writeThrough(store, TURNS + 10);
      store.sync();
      failAtEach(error, () -> store.backup(BACKUPS), () -> requireSound(memory, List.of(first)));
      Backups backups = Varve.backups(fs, BACKUPS);
      failAtEach(
          error,
          () -> backups.restore(new RestorePoint.Backup(first.number()), TO, ProgressListener.NONE),
          () -> assertEquals(List.of(), inTarget()));
      requireWholeOrNothing(memory);
      assertThrows(VarveException.class, () -> store.checkpoint(TO));
      BackupFixture.writeThrough(store, TURNS + 20);
    }
  }
}
