package dev.varve.store;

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
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
}
