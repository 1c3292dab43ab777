package dev.varve.store;

import static dev.varve.store.BudgetFixture.MIB;
import static dev.varve.store.BudgetFixture.assertFilled;
import static dev.varve.store.BudgetFixture.fill;
import static dev.varve.store.BudgetFixture.key;
import static dev.varve.store.BudgetFixture.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.format.StoreFileName;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Recovers logs that are longer than the memory budget of the opening process.
final class RecoveryMemoryTest {
  /** Returns the files of a store with ample memory that is killed after `work`. */
  private static MemoryFileSystem killedAfter(Consumer<Store> work) {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store store = new BudgetFixture(1024 * MIB, false).open(fs)) {
      work.accept(store);
      return fs.kill();
    }
  }

  private static MemoryFileSystem killed(EngineKind engine, int entries) {
    return killedAfter(store -> fill(store.keyspace("k", KeyspaceOptions.of(engine)), 0, entries));
  }

  private static Store openSmall(FileSystem fs) {
    return new BudgetFixture(MIB, false).open(fs);
  }

  @ParameterizedTest
  @CsvSource({
    "LSM,1,false",
    "LSM,1,true",
    "LSM,30,true",
    "BTREE,1,false",
    "BTREE,1,true",
    "BTREE,30,true"
  })
  @Tag("slow")
  void replay_stays_within_the_budget_and_is_not_repeated(
      EngineKind engine, int keyspaces, boolean threads) {
    int each = 15_000 / keyspaces;
    MemoryFileSystem fs =
        killedAfter(
            store -> {
              for (int i = 0; i < each * keyspaces; i++) {
                fill(
                    store.keyspace("k" + i % keyspaces, KeyspaceOptions.of(engine)),
                    i / keyspaces,
                    i / keyspaces + 1);
              }
            });
    BudgetFixture small = new BudgetFixture(3 * MIB, threads);
    small.open(fs).close();
    small.assertWithinBudget();
    try (Store store = small.open(fs)) {
      assertEquals(0, store.recovery().commits());
      assertEquals(keyspaces, store.keyspaces().size());
      store.keyspaces().forEach(keyspace -> assertFilled(keyspace, each));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void a_power_loss_during_recovery_leaves_a_prefix_of_the_commits(EngineKind engine) {
    crashDuringRecovery(engine, 7);
  }

  @Tag("soak")
  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void a_power_loss_at_every_operation_of_recovery(EngineKind engine) {
    crashDuringRecovery(engine, 1);
  }

  /** One keyspace has files that the catalog names; the other exists only in the log. */
  private static void crashDuringRecovery(EngineKind engine, int stride) {
    MemoryFileSystem fs =
        killedAfter(
            store -> {
              fill(store.keyspace("a", KeyspaceOptions.of(engine)), 0, 1);
              store.flush();
              for (int i = 1; i < 1000; i++) {
                fill(
                    store.keyspace(i % 2 == 0 ? "a" : "b", KeyspaceOptions.of(engine)),
                    i / 2,
                    i / 2 + 1);
                if (i == 600) {
                  store.sync();
                }
              }
            });
    AtomicInteger changes = new AtomicInteger();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    openSmall(
            new FaultFileSystem(
                fs,
                operation -> {
                  if (operation.kind().changes() && changes.incrementAndGet() % stride == 0) {
                    try (Store store =
                        openSmall(
                            fs.crash(
                                new CrashImage(
                                    changes.get(), modes[changes.get() % modes.length])))) {
                      int puts = (int) store.recovery().lastSequence() - 2;
                      assertTrue(puts > 600, operation.toString());
                      assertFilled(store.keyspace("a"), (puts + 1) / 2);
                      assertFilled(store.keyspace("b"), puts / 2);
                    }
                  }
                }))
        .close();
    assertTrue(changes.get() > 30, "recovery flushed");
  }

  @Test
  void a_btree_whose_files_are_ahead_of_replay_is_left_alone() {
    MemoryFileSystem fs =
        killedAfter(
            store -> {
              Keyspace ahead = store.keyspace("ahead", KeyspaceOptions.of(EngineKind.BTREE));
              fill(ahead, 0, 1);
              store.flush();
              fill(store.keyspace("behind"), 0, 2000);
              fill(ahead, 1, 100);
              try {
                var _ =
                    Objects.requireNonNull(((OpenStore) store).core().keyspaceTable().find("ahead"))
                        .engine()
                        .flush(store.lastSequence(), ProgressListener.NONE);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    try (Store store = openSmall(fs)) {
      assertEquals(
          0, Objects.requireNonNull(store.keyspace("ahead").stats().btree()).writtenBytes());
      assertFilled(store.keyspace("ahead"), 100);
      assertFilled(store.keyspace("behind"), 2000);
    }
  }

  @Test
  void bulk_loads_later_in_the_log_keep_their_files() {
    MemoryFileSystem fs =
        killedAfter(
            store -> {
              fill(store.keyspace("holds the log"), 0, 1);
              for (String name : List.of("before the first flush", "after it")) {
                fill(store.keyspace(name), 0, 1500);
                try (BulkLoad load = store.keyspace(name).bulkLoad()) {
                  load.put(key(1500), value(1500));
                  load.commit();
                }
              }
            });
    try (Store store = openSmall(fs)) {
      store.dropKeyspace("holds the log");
      assertEquals(2, store.keyspaces().size());
      store.keyspaces().forEach(keyspace -> assertFilled(keyspace, 1501));
      assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    }
  }

  @Test
  void a_long_log_with_a_corrupt_end_is_rejected_before_any_write() throws IOException {
    MemoryFileSystem fs = killed(EngineKind.LSM, 3000);
    Path late = StoreFixture.DIRECTORY.resolve(StoreFileName.segment(0, 10));
    byte[] bytes = fs.bytes(late);
    bytes[1000] ^= 1;
    fs.replaceBytes(late, bytes);
    List<FileOperation.Kind> calls = new ArrayList<>();
    assertThrows(
        CorruptionException.class,
        () -> openSmall(new FaultFileSystem(fs, call -> calls.add(call.kind()))));
    assertEquals(
        List.of(FileOperation.Kind.LOCK),
        calls.stream().filter(FileOperation.Kind::changes).toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void on_a_full_disk_replay_continues_in_memory(EngineKind engine) {
    MemoryFileSystem fs = killed(engine, 1200);
    fs.limit(0);
    try (Store store = openSmall(fs)) {
      assertFilled(store.keyspace("k"), 1200);
      fs.limit(Long.MAX_VALUE);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void an_io_error_during_recovery_loses_nothing(EngineKind engine) {
    MemoryFileSystem killed = killed(engine, 1000);
    FaultFileSystem counted = new FaultFileSystem(killed.kill());
    openSmall(counted).close();
    int failures = 0;
    for (long at = 0; at < counted.operationCount(); at += 13) {
      MemoryFileSystem fs = killed.kill();
      try {
        openSmall(
                new FaultFileSystem(fs)
                    .with(
                        FaultRule.when(FaultRule.index(at))
                            .then(new Fault.Refused(Fault.Errno.EIO))))
            .close();
      } catch (StoreIoException | StoreFailedException expected) {
        failures++;
      }
      assertEquals(List.of(), fs.openFiles());
      try (Store store = openSmall(fs)) {
        assertFilled(store.keyspace("k"), 1000);
      }
    }
    assertTrue(failures > 3);
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void flushed_files_are_used_although_an_idle_keyspace_holds_the_log(EngineKind engine) {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store store = new BudgetFixture(2 * MIB, false).open(fs)) {
      fill(store.keyspace("idle", KeyspaceOptions.of(EngineKind.HASH)), 0, 1);
      fill(store.keyspace("k", KeyspaceOptions.of(engine)), 0, 5000);
      try (Store copy = new BudgetFixture(64 * MIB, false).open(fs.kill())) {
        assertTrue(copy.recovery().snapshotEntries() > 4000, copy.recovery().toString());
      }
    }
  }
}
