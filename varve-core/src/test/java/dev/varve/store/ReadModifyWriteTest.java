package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Counter;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.SwapResult;
import dev.varve.kv.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A read-modify-write is atomic, and other writers proceed while it reads the disk.
class ReadModifyWriteTest {
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().withDurability(Durability.NONE);

  private final Thread caller = Thread.currentThread();
  private final AtomicReference<Runnable> duringRead = new AtomicReference<>();
  private final FaultFileSystem fs =
      new FaultFileSystem(
          new MemoryFileSystem(),
          operation -> {
            if (Thread.currentThread() == caller
                && operation.kind() == FileOperation.Kind.READ
                && duringRead.get() != null) {
              CompletableFuture.runAsync(duringRead.get(), Thread.ofPlatform()::start)
                  .orTimeout(60, TimeUnit.SECONDS)
                  .join();
            }
          });

  /** Opens a store whose only entry is on disk and in no cache. */
  private Store openCold(EngineKind engine, byte[] value) {
    duringRead.set(null);
    try (Store store = StoreFixture.openThreaded(fs, OPTIONS)) {
      store.keyspace("k", KeyspaceOptions.of(engine)).put(b("m"), value);
      store.flush();
    }
    return StoreFixture.openThreaded(fs, OPTIONS);
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void other_writers_commit_during_every_disk_read(EngineKind engine) {
    byte[] large = new byte[300_000];
    List<Function<Keyspace, byte[]>> operations =
        List.of(
            k -> k.getAndPut(b("m"), b("x")),
            k -> k.putIfAbsent(b("m"), b("x")),
            k -> k.replace(b("m"), b("x")),
            k -> k.remove(b("m")),
            k -> ((SwapResult.Swapped) k.compareAndSet(b("m"), large, null)).previous(),
            k -> k.popFirst().value(),
            k -> k.popLast().value());
    for (Function<Keyspace, byte[]> operation : operations) {
      try (Store store = openCold(engine, large)) {
        Keyspace other = store.keyspace("other");
        AtomicInteger commits = new AtomicInteger();
        duringRead.set(() -> other.put(b("a"), n(commits.incrementAndGet())));
        byte[] found = operation.apply(store.keyspace("k"));
        duringRead.set(null);
        assertArrayEquals(large, found);
        assertTrue(commits.get() > 0);
      }
    }
  }

  private <T> T racing(Consumer<Keyspace> write, Function<Keyspace, T> operation) {
    try (Store store = openCold(EngineKind.LSM, Counter.encode(1))) {
      duringRead.set(
          () -> {
            duringRead.set(null);
            write.accept(store.keyspace("k"));
          });
      return operation.apply(store.keyspace("k"));
    }
  }

  @Test
  void write_during_the_disk_read_is_seen() {
    assertEquals(
        8, this.<Long>racing(k -> k.put(b("m"), Counter.encode(7)), k -> k.increment(b("m"), 1)));
    assertNull(racing(Keyspace::clear, k -> k.remove(b("m"))));
    assertNull(racing(k -> k.delete(b("m")), Keyspace::popFirst));
    assertEquals("a", s(racing(k -> k.put(b("a"), b("")), Keyspace::popFirst).key()));
    assertEquals("z", s(racing(k -> k.put(b("z"), b("")), Keyspace::popLast).key()));
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void increments_racing_with_transactions_lose_no_update(EngineKind engine) {
    try (Store store = StoreFixture.openThreaded(fs, OPTIONS.withLanes(3))) {
      Keyspace k = store.keyspace("k", KeyspaceOptions.of(engine));
      AtomicLong expected = new AtomicLong();
      Runnable work =
          () -> {
            for (int i = 0; i < 3000; i++) {
              k.increment(b("m"), 1);
              try (Transaction tx = store.begin(Isolation.SNAPSHOT)) {
                tx.put(k, b("m"), Counter.encode(Counter.decode(tx.get(k, b("m"))) + 1));
                expected.addAndGet(tx.tryCommit().isCommitted() ? 2 : 1);
              }
            }
          };
      Stream.generate(() -> CompletableFuture.runAsync(work, Thread.ofPlatform()::start))
          .limit(4)
          .toList()
          .forEach(CompletableFuture::join);
      assertEquals(expected.get(), Counter.decode(k.get(b("m"))));
    }
  }
}
