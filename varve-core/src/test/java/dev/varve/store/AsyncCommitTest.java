package dev.varve.store;

import static dev.varve.store.TransactionFixture.n;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Background;
import dev.varve.base.Clock;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Asynchronous commits: visibility, durability, failure and the sync thread.
class AsyncCommitTest {
  private static final StoreOptions GROUP =
      TransactionFixture.options().withDurability(Durability.GROUP);

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
  private final FaultFileSystem fs =
      new FaultFileSystem(
          disk,
          operation -> {
            if (Thread.currentThread().getName().equals("varve-sync")) {
              gate.join();
            }
          });

  private static CompletableFuture<Void> put(Store store, long key) {
    return store.whenDurable(
        store.writeAsync(new WriteBatch().put(store.keyspace("k"), n(key), n(key))));
  }

  /** Opens a store whose only syncs from now on are those of the sync thread, which is held. */
  private Store openHeld() {
    Store store =
        StoreFixture.open(
            fs,
            StoreOptions.defaults().withDurability(Durability.GROUP),
            new Background() {
              @Override
              public void submit(Runnable work) {}

              @Override
              public void submitAfter(Duration delay, Runnable work) {}

              @Override
              public void close() {}
            },
            Clock.SYSTEM);
    store.keyspace("k");
    gate = new CompletableFuture<>();
    return store;
  }

  private long countAfterPowerLoss() {
    try (Store store =
        StoreFixture.openThreaded(
            disk.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)), GROUP)) {
      return store.keyspace("k").count();
    }
  }

  @Test
  void one_thread_keeps_thousands_of_writes_in_flight() {
    try (Store store = openHeld()) {
      long syncs = store.stats().log().syncs();
      var futures = IntStream.range(0, 3000).mapToObj(i -> put(store, i)).toList();
      long visible = store.keyspace("k").count();
      boolean early = futures.stream().anyMatch(CompletableFuture::isDone);
      gate.complete(true);
      futures.forEach(CompletableFuture::join);
      assertEquals(3000, visible);
      assertFalse(early);
      assertTrue(store.stats().log().syncs() - syncs <= 2);
      assertEquals(3000, countAfterPowerLoss());
    }
  }

  @Test
  void completed_future_survives_power_loss_with_several_lanes() {
    try (Store store = StoreFixture.openThreaded(fs, GROUP.withLanes(3))) {
      for (int round = 0; round < 10; round++) {
        IntStream.range(round * 50, round * 50 + 50)
            .parallel()
            .mapToObj(i -> put(store, i))
            .toList()
            .forEach(CompletableFuture::join);
        assertEquals(round * 50L + 50, countAfterPowerLoss());
      }
    }
  }

  @Test
  void failed_sync_fails_pending_futures_only() {
    Store store = openHeld();
    long durable = store.lastSequence();
    fs.with(
        FaultRule.when(FaultRule.kind(FileOperation.Kind.FORCE, FileOperation.Kind.SYNC))
            .then(new Fault.Refused(Fault.Errno.EIO)));
    var futures = List.of(put(store, 1), put(store, 2));
    gate.complete(true);
    for (var future : futures) {
      assertInstanceOf(
          StoreFailedException.class,
          assertThrows(CompletionException.class, future::join).getCause());
    }
    store.whenDurable(durable).join();
    assertThrows(CompletionException.class, store.whenDurable(durable + 1)::join);
    assertThrows(StoreFailedException.class, store::close);
  }

  @Test
  void action_may_write_and_close_the_store() {
    Store store = openHeld();
    var last =
        put(store, 1)
            .thenCompose(
                _ -> {
                  store.keyspace("k").put(n(2), n(2));
                  var pending = put(store, 3);
                  store.close();
                  return pending;
                });
    gate.complete(true);
    last.join();
    assertEquals(3, countAfterPowerLoss());
  }

  @Test
  void action_that_waits_for_a_later_commit_fails_instead_of_deadlocking() {
    try (Store store = openHeld()) {
      var nested = put(store, 1).thenRun(() -> put(store, 2).join());
      gate.complete(true);
      assertInstanceOf(
          UsageException.class, assertThrows(CompletionException.class, nested::join).getCause());
      put(store, 3).join();
    }
  }

  @Test
  void cancelling_a_future_affects_neither_the_commit_nor_other_futures() {
    try (Store store = openHeld()) {
      put(store, 1).cancel(true);
      var other = store.whenDurable(store.writeAsync(new WriteBatch()));
      gate.complete(true);
      other.join();
      assertEquals(1, countAfterPowerLoss());
    }
  }

  @Test
  void unsynced_store_syncs_on_request() {
    try (Store store = StoreFixture.openThreaded(fs, GROUP.withDurability(Durability.NONE))) {
      put(store, 1).join();
      assertEquals(1, countAfterPowerLoss());
      assertThrows(UsageException.class, () -> store.whenDurable(store.lastSequence() + 1).join());
    }
  }
}
