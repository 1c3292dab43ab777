package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/// A deep verification opens the files of an `LSM` keyspace a second time, while compactions
/// replace them.
final class VerifyDuringCompactionTest {
  private final Thread verifier = Thread.currentThread();
  private final List<Path> openedTooLate = new ArrayList<>();
  private final Set<Path> deleted = ConcurrentHashMap.newKeySet();
  private volatile Runnable beforeOpen = () -> {};
  private int compactions;

  private void observe(FileOperation operation) {
    if (operation.kind() == FileOperation.Kind.DELETE) {
      deleted.add(operation.path());
    } else if (Thread.currentThread() == verifier
        && operation.kind() == FileOperation.Kind.OPEN
        && operation.path().toString().endsWith(".sst")) {
      beforeOpen.run();
      if (deleted.contains(operation.path())) {
        openedTooLate.add(operation.path());
      }
    }
  }

  @Test
  void no_file_is_deleted_before_the_verification_opens_it() {
    FaultFileSystem fs = new FaultFileSystem(StoreFixture.memory(), this::observe);
    StoreOptions options = StoreOptions.defaults().withDurability(Durability.NONE);
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.LSM));
      Runnable replaceFiles =
          () -> {
            keyspace.put(new byte[] {1}, new byte[] {(byte) compactions++});
            store.compact(keyspace);
          };
      replaceFiles.run();
      store.flush();
      beforeOpen = () -> CompletableFuture.runAsync(replaceFiles).join();
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
      beforeOpen = () -> {};
      assertTrue(compactions > 2, compactions + " compactions");
      assertEquals(List.of(), openedTooLate);
    }
    assertTrue(deleted.stream().anyMatch(path -> path.toString().endsWith(".sst")));
  }
}
