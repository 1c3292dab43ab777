package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.varve.base.Background;
import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.format.StoreFileName;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Once a process an engine removes what a crash left behind. Whoever does so first must not take a
/// manifest for an orphan that another thread is just putting in place.
final class LsmCleaningTest {
  private static final int LOADS = 400;
  private static final int LOOKS_MAX = 20;
  private static final long NAP_NANOS = 1_000_000;

  private final MemoryFileSystem fs = StoreFixture.memory();

  private static Store open(FileSystem where) {
    return StoreFixture.openInline(
        where,
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(8))
            .withDurability(Durability.NONE)
            .withSegment(ByteSize.ofMebibytes(1)),
        new InlineBackground());
  }

  private static byte[] key(int i) {
    return ("key " + i).getBytes(StandardCharsets.US_ASCII);
  }

  private static void load(Keyspace keyspace, int i) {
    try (BulkLoad load = keyspace.bulkLoad()) {
      load.put(key(i), new byte[10]);
      load.commit();
    }
  }

  @Test
  @Tag("slow")
  void orphans_are_deleted_before_a_new_manifest_could_be_taken_for_one() throws Exception {
    MemoryFileSystem left;
    try (Store store = open(fs)) {
      // Each load is an edit: the manifest is longer than it should be.
      KeyspaceOptions small =
          KeyspaceOptions.of(EngineKind.LSM).withMemtable(ByteSize.ofKibibytes(64));
      Keyspace keyspace = store.keyspace("k", small);
      load(keyspace, 0);
      store.flush();
      for (int i = 1; i < LOADS; i++) {
        load(keyspace, i);
      }
      // A closing would put a short one in its place.
      left = fs.kill();
    }
    Path orphan = StoreFixture.DIRECTORY.resolve(manifestOf(left) + StoreFileName.TEMPORARY_SUFFIX);
    left.create(orphan).close();
    List<String> events = new ArrayList<>();
    FileSystem watched =
        new FaultFileSystem(
            left,
            operation -> {
              if (operation.kind() == FileOperation.Kind.DELETE
                  && operation.path().equals(orphan)) {
                events.add("orphan deleted");
              } else if (operation.kind() == FileOperation.Kind.CREATE
                  && operation.path().toString().contains(".manifest")) {
                events.add("manifest created");
              }
            });
    try (Store store = openIdle(watched)) {
      store.flush();
      assertEquals(List.of("orphan deleted", "manifest created"), events);
      load(store.keyspace("k"), LOADS);
      try (Store recovered = open(left.kill())) {
        assertEquals(LOADS + 1, recovered.keyspace("k").count());
      }
    }
  }

  private static String manifestOf(FileSystem files) throws IOException {
    return files.list(StoreFixture.DIRECTORY).stream()
        .filter(name -> name.endsWith(".manifest"))
        .findFirst()
        .orElseThrow();
  }

  /** Drops the keyspace, on another thread, when its manifest is about to be synced. */
  private static final class Dropping {
    private @Nullable Store store;
    private @Nullable Thread thread;

    void before(FileOperation operation) {
      Store open = store;
      if (open != null
          && operation.kind() == FileOperation.Kind.SYNC
          && operation.path().toString().contains(".manifest")) {
        store = null;
        Thread dropping = Thread.ofPlatform().start(() -> open.dropKeyspace("k"));
        thread = dropping;
        for (int looks = 0; looks < LOOKS_MAX && dropping.isAlive(); looks++) {
          looks = dropping.getState() == Thread.State.RUNNABLE ? 0 : looks;
          LockSupport.parkNanos(NAP_NANOS);
        }
      }
    }
  }

  @Test
  void what_only_the_log_names_is_no_orphan_of_a_keyspace_that_is_dropped() throws Exception {
    try (Store store = open(fs)) {
      load(store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM)), 0);
      store.flush();
    }
    MemoryFileSystem left;
    // Loaded by a process that dies before its background gets to it.
    try (Store store = openIdle(fs)) {
      load(store.keyspace("k"), 1);
      store.sync();
      left = fs.kill();
    }
    Dropping dropping = new Dropping();
    try (Store store = openIdle(new FaultFileSystem(left, dropping::before))) {
      dropping.store = store;
      store.flush();
      assertNotNull(dropping.thread);
      dropping.thread.join();
      try (Store recovered = open(left.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)))) {
        recovered.findKeyspace("k").ifPresent(keyspace -> assertEquals(2, keyspace.count()));
      }
    }
  }

  /// Runs nothing in the background. An inline flush would hold its commit's lock while it waits
  /// for another thread's sync, which needs that lock.
  private static Store openIdle(FileSystem where) {
    Background idle =
        new Background() {
          @Override
          public void submit(Runnable work) {}

          @Override
          public void submitAfter(Duration delay, Runnable work) {}

          @Override
          public void close() {}
        };
    return StoreFixture.open(
        where,
        StoreOptions.defaults()
            .withMemory(ByteSize.ofMebibytes(8))
            .withDurability(Durability.NONE)
            .withSegment(ByteSize.ofMebibytes(1)),
        idle,
        Clock.SYSTEM);
  }
}
