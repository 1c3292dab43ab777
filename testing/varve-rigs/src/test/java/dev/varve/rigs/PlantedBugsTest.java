package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.isolation.ListAppend;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A rig counts only if it finds its planted bugs: each run here must find at least one violation.
final class PlantedBugsTest {
  private static final long SEED = Long.getLong("varve.seed", 1);

  private static RigCase rigCase(Durability level, int steps) {
    return new RigCase(EngineKind.RBTREE, level, 1, SEED, steps);
  }

  private static void requireFound(Findings findings, Object bug) {
    Violation first = findings.first();
    assertTrue(first != null, () -> "nobody found " + bug + ": " + findings);
    assertNotNull(first);
    assertTrue(first.toString().contains("repeat with: varve-rigs "), first.toString());
  }

  /// For the crash rig.
  @ParameterizedTest
  @EnumSource(
      names = {
        "SEGMENT_SYNC_SKIPPED",
        "FORCE_SKIPPED",
        "SNAPSHOT_SYNC_SKIPPED",
        "CATALOG_SYNC_SKIPPED",
        "DIRECTORY_SYNC_SKIPPED",
        "SHORT_WRITE_REPORTED_WHOLE",
        "RENAME_NOT_ATOMIC",
        "STALE_CATALOG_READ"
      })
  @Tag("soak")
  void the_crash_rig_finds_a_lie(Lie lie) {
    Findings findings = new Findings();
    CrashRig.Sample sample = new CrashRig.Sample(7, 1000, -1);
    CrashRig.explore(rigCase(Durability.SYNC, 80), CrashRig.Planted.lie(lie), sample, findings);
    requireFound(findings, lie);
  }

  /** Has scripts of several seeds run until one shows a bug: not each comes to where it is. */
  private static void search(Object bug, BiConsumer<Long, Findings> explore) {
    Findings findings = new Findings();
    for (long seed = SEED; seed < SEED + 5 && findings.first() == null; seed++) {
      explore.accept(seed, findings);
    }
    requireFound(findings, bug);
  }

  private static void searchCuts(EngineKind engine, Durability level, PlantedBug bug) {
    search(
        bug,
        (seed, findings) ->
            CrashRig.explore(
                new RigCase(engine, level, 1, seed, 150, bug),
                CrashRig.Planted.NOTHING,
                new CrashRig.Sample(17, 1000, -1),
                findings));
  }

  private static RigCase lsmCase(Durability level, int steps) {
    return new RigCase(EngineKind.LSM, level, 1, SEED, steps);
  }

  private static RigCase btreeCase(Durability level, int steps) {
    return new RigCase(EngineKind.BTREE, level, 1, SEED, steps);
  }

  /// For the crash rig, of files that only an LSM has.
  @ParameterizedTest
  @EnumSource(names = {"SSTABLE_SYNC_SKIPPED", "SSTABLE_NAME_NOT_SYNCED", "EDIT_SYNC_SKIPPED"})
  @Tag("soak")
  void the_crash_rig_finds_a_lie_about_sstables_and_manifests(Lie lie) {
    Findings findings = new Findings();
    CrashRig.explore(
        lsmCase(Durability.SYNC, 80),
        CrashRig.Planted.lie(lie),
        new CrashRig.Sample(17, 1000, -1),
        findings);
    requireFound(findings, lie);
  }

  /// For the crash rig, in the engine.
  @ParameterizedTest
  @EnumSource(names = {"LOG_NOT_SYNCED_BEFORE_FLUSH", "SNAPSHOTS_FORGOTTEN"})
  @Tag("soak")
  void the_crash_rig_finds_a_bug_of_the_lsm(FilesBug bug) {
    searchCuts(EngineKind.LSM, Durability.NONE, bug);
  }

  /// For the crash rig, of files that only a B+Tree has: slots that are not durable, or were freed
  /// too early.
  @ParameterizedTest
  @EnumSource(names = {"HEAP_SYNC_SKIPPED", "HEAP_MAP_SYNC_SKIPPED"})
  @Tag("soak")
  void the_crash_rig_finds_a_lie_about_heaps_and_their_maps(Lie lie) {
    Findings findings = new Findings();
    CrashRig.explore(
        btreeCase(Durability.SYNC, 80),
        CrashRig.Planted.lie(lie),
        new CrashRig.Sample(17, 1000, -1),
        findings);
    requireFound(findings, lie);
  }

  /// For the crash rig, in the engine.
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DAMAGE_TAKEN_FOR_THE_END")
  @Tag("soak")
  void the_crash_rig_finds_a_bug_of_the_btree(FilesBug bug) {
    searchCuts(EngineKind.BTREE, Durability.NONE, bug);
  }

  /// For the crash rig, in what only scripts do.
  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void the_crash_rig_finds_a_bug_of_what_scripts_do(ScriptBug bug) {
    searchCuts(EngineKind.RBTREE, Durability.SYNC, bug);
  }

  /// For the crash rig, of what only backups have.
  @Test
  @Tag("soak")
  void the_crash_rig_finds_a_lie_about_backups() {
    Findings findings = new Findings();
    CrashRig.explore(
        rigCase(Durability.SYNC, 120),
        CrashRig.Planted.lie(Lie.BACKUP_SYNC_SKIPPED),
        new CrashRig.Sample(17, 1000, -1),
        findings);
    requireFound(findings, Lie.BACKUP_SYNC_SKIPPED);
  }

  /// For the error rig, in the engine or around it.
  @ParameterizedTest
  @EnumSource(names = {"SYNC_ERROR_SWALLOWED", "READ_ERROR_GIVES_ZEROS"})
  @Tag("slow")
  void the_error_rig_finds_a_lie_to_the_btree(Lie lie) {
    Findings findings = new Findings();
    ErrorRig.explore(
        btreeCase(Durability.SYNC, 60),
        CrashRig.Planted.lie(lie),
        new ErrorRig.Sample(3, -1),
        findings);
    requireFound(findings, lie);
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void the_damage_rig_finds_damage_that_is_taken_for_the_end(EngineKind engine) {
    FilesBug bug = FilesBug.DAMAGE_TAKEN_FOR_THE_END;
    DamageRig.Sample sample = new DamageRig.Sample(1009, -1);
    search(
        bug,
        (seed, findings) -> {
          RigCase rigCase = new RigCase(engine, Durability.SYNC, 1, seed, 60, bug);
          try (DamageRig rig = new DamageRig(rigCase, DamageRig.PLAIN, sample, 60_000, findings)) {
            rig.sweep();
          }
        });
  }

  /// A store that acknowledges before it syncs: it works at a lower level than it is judged by.
  @ParameterizedTest
  @EnumSource(names = {"NONE", "PERIODIC"})
  void the_crash_rig_finds_acknowledgments_before_their_sync(Durability real) {
    Findings findings = new Findings();
    CrashRig.Planted planted = new CrashRig.Planted(UnaryOperator.identity(), Durability.SYNC);
    CrashRig.explore(rigCase(real, 60), planted, new CrashRig.Sample(7, 1000, -1), findings);
    requireFound(findings, real + " taken for SYNC");
  }

  /// For the error rig.
  @ParameterizedTest
  @EnumSource(
      names = {
        "SYNC_ERROR_SWALLOWED",
        "SYNC_RETRIED",
        "WRITE_ERROR_SWALLOWED",
        "FULL_DISK_REPORTED_AS_BROKEN",
        "READ_ERROR_GIVES_ZEROS"
      })
  @Tag("soak")
  void the_error_rig_finds_a_lie(Lie lie) {
    Findings findings = new Findings();
    for (int stride : new int[] {11, 1}) {
      if (findings.first() == null) {
        ErrorRig.explore(
            rigCase(Durability.SYNC, 40),
            CrashRig.Planted.lie(lie),
            new ErrorRig.Sample(stride, -1),
            findings);
      }
    }
    requireFound(findings, lie);
  }

  /// What a store that is damaged could do wrong.
  enum BadReader implements DamageRig.Reader {
    /// It takes what it finds for a new store.
    FORGETS_WHAT_IS_DAMAGED {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        try {
          return DamageRig.PLAIN.open(fs, rigCase);
        } catch (CorruptionException e) {
          return DamageRig.PLAIN.open(new MemoryFileSystem(), rigCase);
        }
      }
    },
    /// It throws what is not a store's.
    THROWS_UNTYPED {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        try {
          return DamageRig.PLAIN.open(fs, rigCase);
        } catch (CorruptionException e) {
          throw new IllegalStateException(e);
        }
      }
    },
    /// It says that there is damage, and not where.
    NAMES_NO_PLACE {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        try {
          return DamageRig.PLAIN.open(fs, rigCase);
        } catch (CorruptionException e) {
          throw new CorruptionException(RigStore.DIRECTORY, -1, e.expected(), e.found());
        }
      }
    },
    /// It changes a file before it refuses.
    CHANGES_FILES {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        try {
          return DamageRig.PLAIN.open(fs, rigCase);
        } catch (CorruptionException e) {
          fs.replaceBytes(RigStore.DIRECTORY.resolve("CATALOG"), new byte[1]);
          throw e;
        }
      }
    },
    /// It never ends.
    HANGS {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        try {
          return DamageRig.PLAIN.open(fs, rigCase);
        } catch (CorruptionException e) {
          try {
            Thread.sleep(Duration.ofHours(1));
          } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
          }
          throw e;
        }
      }
    },
    /// It believes a length and makes room for it.
    ALLOCATES {
      @Override
      public RigStore open(MemoryFileSystem fs, RigCase rigCase) {
        byte[] room = new byte[100 << 20];
        assertTrue(room.length > 0);
        return DamageRig.PLAIN.open(fs, rigCase);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void the_damage_rig_finds_a_bad_reader(BadReader bug) {
    Findings findings = new Findings();
    long timeoutMillis = bug == BadReader.HANGS ? 50 : 60_000;
    RigCase rigCase = new RigCase(EngineKind.HASH, Durability.SYNC, 3, SEED, 60);
    try (DamageRig rig =
        new DamageRig(rigCase, bug, new DamageRig.Sample(1009, -1), timeoutMillis, findings)) {
      rig.sweep();
    }
    requireFound(findings, bug);
  }

  /// The others only the damage rig can see, which knows the right answer.
  @ParameterizedTest
  @EnumSource(names = {"THROWS_UNTYPED", "NAMES_NO_PLACE", "HANGS", "ALLOCATES"})
  @Tag("soak")
  void the_fuzz_rig_finds_a_bad_reader(BadReader bug) {
    Findings findings = new Findings();
    long timeoutMillis = bug == BadReader.HANGS ? 50 : 60_000;
    RigCase rigCase = new RigCase(EngineKind.HASH, Durability.SYNC, 1, SEED, 60);
    FuzzRig.Sample sample = new FuzzRig.Sample(200, -1);
    try (FuzzRig rig = new FuzzRig(rigCase, bug, sample, timeoutMillis, findings)) {
      rig.run();
    }
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "NEVER_SYNCS", "SWALLOWS_WRITE_ERRORS"})
  @Tag("soak")
  void the_kill_rig_finds_a_bad_writer(KillWriter.Bug bug, @TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    new KillRig(directory, SEED, bug, findings).run(9);
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(names = {"ACKNOWLEDGES_FIRST", "SPLITS", "FORGETS", "GARBLES"})
  @Tag("soak")
  void the_exhaustion_rig_finds_a_bad_writer(KillWriter.Bug bug, @TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    new KillRig(directory, SEED, bug, Hardship.DESCRIPTORS, Ending.KILL, findings).run(9);
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("soak")
  void the_storm_rig_finds_a_bad_store(StormRig.Bug bug, @TempDir Path directory) {
    Findings findings = new Findings();
    new StormRig(directory, SEED, 4, bug, findings).run(9);
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(names = {"NEVER_SYNCS", "ACKNOWLEDGES_FIRST", "SPLITS", "GARBLES"})
  @Tag("soak")
  void the_power_rig_finds_a_bad_writer(KillWriter.Bug bug, @TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    try (PowerCut cut = PowerCut.on(directory)) {
      assumeTrue(cut != null);
      new KillRig(cut.directory(), SEED, bug, Hardship.NONE, cut, findings).run(12);
    }
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(names = {"SWALLOWS_WRITE_ERRORS", "ACKNOWLEDGES_FIRST", "FORGETS", "GARBLES"})
  @Tag("soak")
  void the_syscall_rig_finds_a_bad_writer(KillWriter.Bug bug, @TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    Path stores = Files.createDirectory(directory.resolve("stores"));
    SystemFaults faults = SystemFaults.in(directory, stores);
    assumeTrue(faults != null);
    new KillRig(stores, SEED, bug, Hardship.NONE, faults, findings).run(60);
    requireFound(findings, bug);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "STALE_MOMENT"})
  @Tag("soak")
  void the_transaction_rig_finds_a_bad_commit(ListAppend.Bug bug, @TempDir Path directory)
      throws Exception {
    findTransactions(new TransactionWriter.Planted(bug, false), directory);
  }

  @Test
  @Tag("soak")
  void the_transaction_rig_finds_acknowledgments_before_the_commit(@TempDir Path directory)
      throws Exception {
    findTransactions(new TransactionWriter.Planted(ListAppend.Bug.NONE, true), directory);
  }

  private static void findTransactions(TransactionWriter.Planted bug, Path directory)
      throws Exception {
    Findings findings = new Findings();
    Isolation level =
        bug.lists() == ListAppend.Bug.READS_THE_NEWEST
            ? Isolation.SNAPSHOT
            : Isolation.SERIALIZABLE;
    for (int i = 0; i < 8 && findings.first() == null; i++) {
      new TransactionRig(directory.resolve("store " + i), SEED + i, level, bug, findings)
          .run(600, 1);
    }
    requireFound(findings, bug);
  }
}
