package dev.varve.store;

import static dev.varve.fs.FileOperation.Kind.PREALLOCATE;
import static dev.varve.fs.FileOperation.Kind.RENAME;
import static dev.varve.fs.FileOperation.Kind.WRITE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
final class ThrottlingTest {
  private static final int MEMORY = 16 << 20;
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().withMemory(ByteSize.ofBytes(MEMORY));
  private static final KeyspaceOptions LSM =
      KeyspaceOptions.of(EngineKind.LSM).withMemtable(ByteSize.ofBytes(256 << 10));

  private final CompletableFuture<Void> paused = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private Store store;

  /// Opens a store in which a class pauses at its first access to an sstable.
  private Keyspace openPausing(String className) {
    store =
        StoreFixture.openThreaded(
            new FaultFileSystem(
                new MemoryFileSystem(),
                operation -> {
                  if (operation.path().toString().contains(".sst") && isCalledBy(className)) {
                    paused.complete(null);
                    resumed.join();
                  }
                }),
            OPTIONS);
    return store.keyspace("k", LSM);
  }

  private static boolean isCalledBy(String className) {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(className)));
  }

  @AfterEach
  void close() {
    resumed.complete(null);
    store.close();
  }

  private static WriteBatch batch(Keyspace keyspace) {
    WriteBatch batch = new WriteBatch();
    for (byte key = 0; key < 100; key++) {
      batch.put(keyspace, new byte[] {key}, new byte[1000]);
    }
    return batch;
  }

  @Test
  void a_compaction_does_not_stop_writes_that_fit_in_scarce_memory() throws Exception {
    Keyspace keyspace = openPausing("CompactionJob");
    for (int file = 0; file < 6; file++) {
      store.write(batch(keyspace));
      store.flush();
    }
    paused.get();
    try (MemoryReservation taken = store.memoryReservation()) {
      taken.reserve(MEMORY - store.stats().memoryBytes() - MEMORY / 32);
      keyspace.put(new byte[] {1}, new byte[] {2});
    }
    assertEquals(0, keyspace.stats().lsm().stalls().stopped());
  }

  @Test
  void a_deferred_delay_follows_the_write() {
    Keyspace keyspace = openPausing("LsmFlush");
    WriteBatch batch = batch(keyspace).deferThrottling();
    for (int i = 0; i < 20; i++) {
      store.write(batch);
    }
    assertEquals(0, keyspace.stats().lsm().stalls().nanos());
    store.throttle(batch);
    assertEquals(1, keyspace.stats().lsm().stalls().stopped());

    close();
    assertDoesNotThrow(() -> store.throttle(batch));
    assertFalse(batch.clear().defersThrottling());
  }

  @Test
  void a_deferring_writer_is_rejected_if_flushes_fail() {
    FaultFileSystem files = new FaultFileSystem(new MemoryFileSystem());
    store = StoreFixture.openThreaded(files, OPTIONS);
    WriteBatch batch = batch(store.keyspace("k", LSM)).deferThrottling();
    files.with(
        FaultRule.when(FaultRule.path(".*\\.sst.*")).then(new Fault.Refused(Fault.Errno.EIO)));
    StoreIoException rejection =
        assertThrows(
            StoreIoException.class,
            () -> {
              for (int i = 0; i < 100; i++) {
                store.write(batch);
                assertDoesNotThrow(() -> store.throttle(batch));
              }
            });
    assertTrue(rejection.getMessage().contains("cannot be flushed"), rejection.getMessage());
    files.heal();
  }

  /// Writes until the backlog of flushes that find no space rejects a write.
  private static void fill(FaultFileSystem files, Runnable write) {
    files.with(
        FaultRule.when(FaultRule.path(".*\\.(sst|heap).*").and(FaultRule.kind(WRITE, PREALLOCATE)))
            .then(new Fault.Refused(Fault.Errno.ENOSPC)));
    DiskFullException rejection =
        assertThrows(
            DiskFullException.class,
            () -> {
              for (int i = 0; i < 1000; i++) {
                write.run();
              }
            });
    assertTrue(rejection.getMessage().contains("cannot be flushed"), rejection.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"LSM, false", "LSM, true", "BTREE, false", "BTREE, true"})
  @Tag("slow")
  void the_first_write_after_space_returns_succeeds(EngineKind engine, boolean deferred) {
    FaultFileSystem files = new FaultFileSystem(new MemoryFileSystem());
    store = StoreFixture.openThreaded(files, OPTIONS);
    Keyspace keyspace =
        store.keyspace("k", engine == EngineKind.LSM ? LSM : KeyspaceOptions.of(engine));
    int[] next = {0};
    Runnable write =
        () -> {
          WriteBatch batch = deferred ? new WriteBatch().deferThrottling() : new WriteBatch();
          for (int i = 0; i < 100; i++) {
            batch.put(keyspace, ByteBuffer.allocate(4).putInt(next[0]++).array(), new byte[1000]);
          }
          store.write(batch);
          store.throttle(batch);
        };
    for (int round = 0; round < 3; round++) {
      fill(files, write);
      files.heal();
      assertDoesNotThrow(write::run);
    }
  }

  @Test
  @Tag("slow")
  void a_flush_that_advances_again_rejects_no_write() {
    AtomicInteger finished = new AtomicInteger();
    FaultFileSystem files =
        new FaultFileSystem(
            new FaultFileSystem(
                new MemoryFileSystem(),
                operation -> {
                  if (operation.kind() == RENAME
                      && operation.path().toString().contains(".sst")
                      && finished.incrementAndGet() == 2) {
                    paused.complete(null);
                    resumed.join();
                  }
                }));
    store = StoreFixture.openThreaded(files, OPTIONS);
    Keyspace keyspace = store.keyspace("k", LSM);
    fill(files, () -> store.write(batch(keyspace)));
    // Deletes are not rejected, and keep the backlog full after the first flush.
    for (int i = 0; i < 1000; i++) {
      keyspace.delete(ByteBuffer.allocate(1000).putInt(i).array());
    }
    files.heal();
    paused.join();
    assertDoesNotThrow(() -> store.write(batch(keyspace)));
  }
}
