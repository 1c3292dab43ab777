package dev.varve.store;

import static dev.varve.store.BudgetFixture.MIB;
import static dev.varve.store.BudgetFixture.assertFilled;
import static dev.varve.store.BudgetFixture.fill;
import static dev.varve.store.BudgetFixture.key;
import static dev.varve.store.BudgetFixture.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.SharedResources;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.UsageException;
import dev.varve.store.state.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The builder, and stores that share memory, cache and threads.
final class SharedResourcesTest {
  @TempDir private Path directory;

  private static StoreBuilder builder(FileSystem fs) {
    return Varve.builder(StoreFixture.DIRECTORY).fileSystem(fs).options(BudgetFixture.OPTIONS);
  }

  private static Store open(SharedResources shared) {
    return builder(MemoryFileSystem.withoutCrashes()).resources(shared).open();
  }

  @Test
  void the_builder_example_creates_a_store_that_keeps_its_options() {
    assertThrows(
        FormatException.class,
        () -> Varve.builder(directory).options(StoreOptions.defaults()).mustExist().open());
    byte[] key = key(0);
    byte[] value = value(0);
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(64));
    try (Store store = Varve.builder(directory).options(options).open()) {
      store.keyspace("users").put(key, value);
    }
    try (Store store = Varve.builder(directory).mustExist().open()) {
      assertEquals(options, store.options());
      assertFilled(store.keyspace("users"), 1);
    }
  }

  @Test
  void the_sharing_example_uses_one_budget() {
    byte[] key = key(0);
    byte[] value = new byte[MIB];
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(64), 2);
    try (Store orders = Varve.builder(directory.resolve("orders")).resources(shared).open();
        Store events = Varve.builder(directory.resolve("events")).resources(shared).open()) {
      orders.keyspace("open").put(key, value);
      events.keyspace("today").put(key, value);
    }
    assertEquals(64 * MIB, shared.memory().bytes());
    assertEquals(0, shared.memoryUsed().bytes());
  }

  @Test
  void a_cancelled_open_releases_its_resources() {
    MemoryFileSystem fs = new MemoryFileSystem();
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(2));
    try (Store store = new BudgetFixture(256 * MIB, false).open(fs)) {
      fill(store.keyspace("k"), 0, 5000);
      assertThrows(
          CancellationException.class,
          () -> builder(fs.kill()).resources(shared).progress(_ -> false).open());
    }
    assertEquals(0, shared.memoryUsed().bytes());
  }

  @Test
  void stores_without_an_explicit_budget_share_one() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store first = builder(fs).open();
        Store second = Varve.inMemory();
        Store apart = Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(9)))) {
      fill(first.keyspace("k", KeyspaceOptions.of(EngineKind.HASH)), 0, 3000);
      assertTrue(second.stats().memoryBytes() > 3_000_000);
      assertTrue(apart.stats().memoryBytes() < MIB);
    }
    // A process with another heap must find the default, not this process's number.
    assertFalse(
        Catalog.read(fs, StoreFixture.DIRECTORY.resolve("CATALOG")).options().contains("memory"));
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void idle_stores_give_their_memory_to_the_busy_one(EngineKind engine) {
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(4), 2);
    List<Store> stores = new ArrayList<>();
    Set<Thread> workers = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 30; i++) {
      FileSystem fs =
          new FaultFileSystem(
              MemoryFileSystem.withoutCrashes(), _ -> workers.add(Thread.currentThread()));
      stores.add(builder(fs).resources(shared).open());
      fill(stores.getLast().keyspace("k", KeyspaceOptions.of(engine)), 0, 300 + i);
      assertTrue(shared.memoryUsed().bytes() < 5 * MIB);
    }
    assertTrue(workers.stream().filter(Thread::isAlive).count() <= 1 + 3 * 2, workers.toString());
    for (int i = 0; i < stores.size(); i++) {
      try (Store store = stores.get(i)) {
        assertFilled(store.keyspace("k"), 300 + i);
      }
    }
    assertEquals(0, shared.memoryUsed().bytes());
  }

  @Test
  void the_block_cache_takes_memory_from_an_idle_btree() {
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(4));
    try (Store idle = open(shared);
        Store busy = open(shared)) {
      fill(busy.keyspace("k"), 0, 1000);
      busy.flush();
      fill(idle.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE)), 0, 5000);
      idle.flush();
      assertFilled(idle.keyspace("k"), 5000);
      assertFilled(busy.keyspace("k"), 1000);
      assertTrue(busy.stats().cache().bytes() > 800_000, busy.stats().cache().toString());
      assertEquals(0, idle.stats().cache().hits());
    }
  }

  @Test
  void a_failed_store_with_an_open_transaction_leaves_the_others_working() {
    SharedResources shared = SharedResources.of(ByteSize.ofMebibytes(4));
    FaultFileSystem fs = new FaultFileSystem(new MemoryFileSystem());
    try (Store healthy = open(shared)) {
      Store failing = builder(fs).resources(shared).open();
      try (Transaction forgotten = failing.begin(Isolation.SNAPSHOT)) {
        forgotten.put(failing.keyspace("k"), key(0), new byte[MIB]);
        fs.with(FaultRule.when(FaultRule.changes()).then(new Fault.Refused(Fault.Errno.EIO)));
        assertThrows(StoreFailedException.class, failing::sync);
        assertThrows(StoreFailedException.class, failing::close);
        assertTrue(shared.memoryUsed().bytes() < MIB / 2);
      }
      fill(healthy.keyspace("k"), 0, 6000);
      assertFilled(healthy.keyspace("k"), 6000);
    }
    assertEquals(0, shared.memoryUsed().bytes());
  }

  @Test
  void a_store_does_not_keep_the_buffer_of_a_large_commit() {
    try (Store store = open(SharedResources.of(ByteSize.ofMebibytes(4)))) {
      store.keyspace("k").put(key(0), new byte[MIB / 2]);
      assertTrue(((OpenStore) store).core().pipeline().scratch(0).array().length < 1024);
    }
  }

  @Test
  void values_out_of_range_are_rejected() {
    assertThrows(UsageException.class, () -> SharedResources.of(ByteSize.ofKibibytes(1)));
    assertThrows(UsageException.class, () -> SharedResources.of(ByteSize.ofMebibytes(1), 1));
  }
}
