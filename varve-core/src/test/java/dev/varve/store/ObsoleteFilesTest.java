package dev.varve.store;

import static dev.varve.store.BackupFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.format.FileImage;
import dev.varve.format.StoreFileName;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.store.state.Catalog;
import dev.varve.store.transfer.StoreImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A store that is open or was closed in order has no file that it does not need.
@ExtendWith(StoreGuard.class)
final class ObsoleteFilesTest {
  private static final Path STORE = Path.of("/memory/store");

  private final MemoryFileSystem fs = new MemoryFileSystem();

  private List<String> snapshots() throws IOException {
    return fs.list(STORE).stream().filter(name -> name.endsWith(".snap")).sorted().toList();
  }

  private void requireNoneLeft() {
    try (Store store = open(fs, STORE)) {
      assertEquals(List.of(), store.recovery().notices());
    }
  }

  @Test
  void a_flush_that_is_stopped_takes_back_what_it_wrote() throws IOException {
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 50);
      store.flush();
      List<String> before = snapshots();
      BackupFixture.writeThrough(store, 100);
      // The engines in memory are first, and have written theirs by then.
      assertThrows(
          CancellationException.class,
          () -> store.flush(progress -> !progress.task().contains("LSM")));
      assertEquals(before, snapshots());
    }
    requireNoneLeft();
  }

  @Test
  void what_becomes_obsolete_while_it_is_copied_goes_when_it_is() throws IOException {
    try (Store store = open(fs, STORE)) {
      BackupFixture.writeThrough(store, 50);
      store.flush();
      List<String> before = snapshots();
      BackupFixture.writeThrough(store, 100);
      Catalog _ = StoreImage.copy(((OpenStore) store).core(), new FlushingTarget(store, before));
      assertEquals(before.size(), snapshots().size());
      assertTrue(snapshots().stream().noneMatch(before::contains), snapshots().toString());
    }
    requireNoneLeft();
  }

  /// The new catalog has its name by then, and what it names must stay.
  @Test
  void what_a_catalog_may_name_stays_whatever_happens() throws IOException {
    AtomicBoolean renamed = new AtomicBoolean();
    AtomicBoolean armed = new AtomicBoolean();
    FaultFileSystem failing =
        new FaultFileSystem(
            fs,
            operation -> {
              if (armed.get() && operation.path().endsWith(StoreFileName.CATALOG)) {
                renamed.set(operation.kind() == FileOperation.Kind.RENAME);
              } else if (renamed.compareAndSet(true, false)) {
                throw new LinkageError("as if");
              }
            });
    Store store = open(failing, STORE);
    BackupFixture.writeThrough(store, 50);
    store.flush();
    BackupFixture.writeThrough(store, 100);
    armed.set(true);
    assertThrows(LinkageError.class, store::flush);
    armed.set(false);
    try (Store left = open(fs.kill(), STORE)) {
      BackupFixture.requireWholeTurns(left);
    }
    store.close();
  }

  /** Flushes the store when it is told to copy the first of some files. */
  private final class FlushingTarget implements StoreImage.Target {
    private final Store store;
    private final List<String> files;

    private FlushingTarget(Store store, List<String> files) {
      this.store = store;
      this.files = files;
    }

    @Override
    public void begin(long bytes) {}

    @Override
    public void add(FileImage file) throws IOException {
      if (file.name().equals(files.getFirst())) {
        store.flush();
      }
      if (files.contains(file.name())) {
        assertTrue(snapshots().contains(file.name()), "held while it is copied");
      }
    }
  }
}
