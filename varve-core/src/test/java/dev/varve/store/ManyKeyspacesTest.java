package dev.varve.store;

import static dev.varve.store.BudgetFixture.MIB;
import static dev.varve.store.BudgetFixture.assertFilled;
import static dev.varve.store.BudgetFixture.fill;
import static dev.varve.store.BudgetFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.Store;
import dev.varve.store.commit.StoreCore;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Many keyspaces share the write memory of one store.
final class ManyKeyspacesTest {
  private static List<Keyspace> create(Store store, EngineKind engine, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> store.keyspace("k" + i, KeyspaceOptions.of(engine)))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"LSM,false", "LSM,true", "BTREE,false", "BTREE,true"})
  @Tag("slow")
  void evenly_spread_writes_are_never_rejected(EngineKind engine, boolean threads) {
    BudgetFixture budget = new BudgetFixture(4 * MIB, threads);
    try (Store store = budget.open(MemoryFileSystem.withoutCrashes())) {
      List<Keyspace> all = create(store, engine, 125);
      for (int i = 0; i < 100; i++) {
        for (Keyspace keyspace : all) {
          fill(keyspace, i, i + 1);
        }
      }
      all.forEach(keyspace -> assertFilled(keyspace, 100));
    }
    budget.assertWithinBudget();
  }

  @Test
  void a_writer_whose_memory_others_took_after_its_wait_is_not_rejected() {
    try (Store store = new BudgetFixture(8 * MIB, false).open(new MemoryFileSystem())) {
      List<Keyspace> all = create(store, EngineKind.LSM, 4);
      all.forEach(keyspace -> fill(keyspace, 0, 500));
      StoreCore core = ((OpenStore) store).core();
      int lane = core.pipeline().lock();
      try {
        core.budget().use(8 * MIB - core.budget().used());
        MutationWriter writer = core.pipeline().scratch(lane);
        writer.put(all.getFirst().id(), key(-1), new byte[MIB]);
        long _ = core.pipeline().commit(lane, writer, Durability.NONE, false);
      } finally {
        core.pipeline().unlock(lane);
      }
      assertEquals(501, all.getFirst().count());
    }
  }

  @Test
  void only_the_largest_memtables_are_flushed() {
    try (Store store = new BudgetFixture(4 * MIB, false).open(new MemoryFileSystem())) {
      List<Keyspace> all = create(store, EngineKind.LSM, 60);
      for (int i = 0; i < all.size(); i++) {
        fill(all.get(i), 0, i < 30 ? 5 : 200);
      }
      List<Integer> flushed =
          store.stats().keyspaces().stream()
              .filter(each -> each.fileBytes() > 0)
              .map(KeyspaceStats::id)
              .toList();
      assertTrue(flushed.size() >= 20 && flushed.getFirst() > 30, flushed.toString());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void writes_continue_in_the_little_memory_that_others_leave(EngineKind engine) {
    try (Store store = new BudgetFixture(16 * MIB, true).open(new MemoryFileSystem())) {
      ((OpenStore) store).core().budget().use(15 * MIB + MIB / 4);
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      fill(keyspace, 0, 2000);
      assertFilled(keyspace, 2000);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "HASH"})
  @Tag("slow")
  void opening_does_work_in_proportion_to_the_keyspaces(EngineKind engine) {
    long few = bytesAllocatedToOpen(engine, 100);
    long many = bytesAllocatedToOpen(engine, 800);
    assertTrue(many < 9 * few, few + " and " + many);
  }

  private static long bytesAllocatedToOpen(EngineKind engine, int count) {
    MemoryFileSystem fs = MemoryFileSystem.withoutCrashes();
    BudgetFixture budget = new BudgetFixture(256 * MIB, false);
    AtomicInteger listings = new AtomicInteger();
    FileSystem counted =
        new FaultFileSystem(
            fs, call -> listings.addAndGet(call.kind() == FileOperation.Kind.LIST ? 1 : 0));
    try (Store store = budget.open(counted)) {
      create(store, engine, count).forEach(keyspace -> keyspace.put(key(1), key(1)));
      store.flush();
    }
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    try (Store _ = budget.open(counted)) {
      assertTrue(listings.get() < 12, listings + " directory listings");
      return threads.getCurrentThreadAllocatedBytes() - before;
    }
  }
}
