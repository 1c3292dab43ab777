package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.model.OperationDraw;
import dev.varve.model.OperationList;
import dev.varve.testing.Samples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every rig at the size of a push: a sample of what the command `varve-rigs` does in full.
final class RigsTest {
  private static final long SEED = Long.getLong("varve.seed", 1);
  private static final int CRASH_STRIDE = 499;
  private static final int ERROR_STRIDE = 997;
  private static final int DAMAGE_STRIDE = 2003;
  private static final int CASE_STRIDE = Samples.size(3, 1);
  private static final int FUZZ_ATTEMPTS = 400;
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final int METAMORPHIC_STEPS = 900;
  private static final int METAMORPHIC_STRIDE = 5;

  /// Returns every case with `-Psoak`. By default it returns a third, in which every engine,
  /// durability level and lane count still occurs.
  private static List<RigCase> cases(int steps) {
    List<RigCase> all = RigCase.all(SEED, steps);
    return IntStream.iterate(0, at -> at < all.size(), at -> at + CASE_STRIDE)
        .mapToObj(all::get)
        .toList();
  }

  /// Checks a count whose bound is stated for all cases.
  private static void atLeastInSample(long least, Findings findings, String what) {
    atLeast(Math.max(1, least / Samples.size(4, 1)), findings, what);
  }

  private static Findings sweep(List<RigCase> cases, BiConsumer<RigCase, Findings> explore) {
    Findings findings = new Findings();
    cases.parallelStream()
        .forEach(
            one -> {
              Findings own = new Findings();
              explore.accept(one, own);
              findings.add(own);
              if (one.engine() == EngineKind.LSM) {
                requireReached(own);
              } else if (one.engine() == EngineKind.BTREE) {
                requireReachedOfTree(own);
              }
            });
    requireNone(findings);
    return findings;
  }

  /// A script shows nothing of an LSM that does not get to its files and levels.
  private static void requireReached(Findings findings) {
    atLeast(1, findings, "full memtables");
    atLeast(3, findings, "merges");
    atLeast(1, findings, "levels below the first");
    atLeast(1, findings, "bulk loads");
    atLeast(1, findings, "blob files");
  }

  /// Nor of a B+Tree whose leaves are never divided and written.
  private static void requireReachedOfTree(Findings findings) {
    atLeast(3, findings, "epochs flushed");
    atLeast(2, findings, "leaves divided");
    atLeast(10, findings, "values kept apart");
  }

  /// What a long script gets to besides.
  private static void requireReachedInLong(Findings findings) {
    atLeast(6, findings, "full memtables");
    atLeast(1, findings, "moves");
    atLeast(1, findings, "blob files of moved values");
    atLeast(1, findings, "blob files gone");
  }

  private static void requireNone(Findings findings) {
    if (findings.violationCount() > 0) {
      fail(findings.violations().toString());
    }
  }

  private static void atLeast(long least, Findings findings, String what) {
    long counted = findings.counted(what);
    assertTrue(counted >= least, () -> what + ": " + counted);
  }

  @Test
  @Tag("slow")
  void crashes_at_sampled_operations_lose_nothing_for_all_engines_levels_and_lanes() {
    CrashRig.Sample sample = new CrashRig.Sample(CRASH_STRIDE, 20, -1);
    Findings findings =
        sweep(
            cases(300),
            (one, found) -> {
              CrashRig.explore(one, CrashRig.Planted.NOTHING, sample, found);
              if (one.engine() == EngineKind.LSM) {
                requireReachedInLong(found);
              }
            });
    atLeastInSample(33_000, findings, "cuts");
    atLeastInSample(800, findings, "images");
    atLeastInSample(32, findings, "images cut again");
    atLeastInSample(400, findings, "recovered with prepared");
    atLeastInSample(100, findings, "recovered with another engine");
    atLeastInSample(200, findings, "checkpoints opened");
    atLeastInSample(100, findings, "backups restored");
    atLeastInSample(5, findings, "restored between backups");
    atLeastInSample(100, findings, "recovered with a named snapshot");
    atLeastInSample(8, findings, "manifests replaced");
    atLeastInSample(8, findings, "tombstones dropped");
    atLeastInSample(8, findings, "leaves joined");
    atLeastInSample(16, findings, "maps replaced");
    atLeastInSample(1, findings, "objects moved");
  }

  @Test
  @Tag("slow")
  void errors_at_sampled_operations_are_final_and_lose_nothing() {
    ErrorRig.Sample sample = new ErrorRig.Sample(ERROR_STRIDE, -1);
    Findings findings =
        sweep(
            cases(120),
            (one, found) -> ErrorRig.explore(one, CrashRig.Planted.NOTHING, sample, found));
    atLeastInSample(100, findings, "runs");
    atLeastInSample(100, findings, "checkpoints opened");
    atLeastInSample(50, findings, "backups restored");
  }

  @Test
  @Tag("slow")
  void damage_gives_the_right_answer_or_a_typed_error() {
    DamageRig.Sample sample = new DamageRig.Sample(DAMAGE_STRIDE, -1);
    List<RigCase> cases =
        RigCase.all(SEED, 60).stream()
            .filter(one -> one.level() == Durability.SYNC)
            .filter(one -> CASE_STRIDE == 1 || one.lanes() == (one.engine().isOrdered() ? 1 : 3))
            .toList();
    Findings findings =
        sweep(
            cases,
            (one, found) -> {
              try (DamageRig rig =
                  new DamageRig(one, DamageRig.PLAIN, sample, TIMEOUT_MILLIS, found)) {
                rig.sweep();
              }
            });
    atLeastInSample(5_000, findings, "flips");
    atLeastInSample(20, findings, "stale files");
  }

  @Test
  @Tag("slow")
  void files_changed_behind_their_checksums_give_an_answer_or_a_typed_error() {
    Findings findings = new Findings();
    RigCase.all(SEED, 60).stream()
        .filter(one -> one.level() == Durability.SYNC && one.engine() != EngineKind.ARRAY)
        .parallel()
        .forEach(
            one -> {
              FuzzRig.Sample sample = new FuzzRig.Sample(FUZZ_ATTEMPTS, -1);
              try (FuzzRig rig =
                  new FuzzRig(one, DamageRig.PLAIN, sample, TIMEOUT_MILLIS, findings)) {
                rig.run();
              }
            });
    DecoderFuzz.targets()
        .forEach(target -> DecoderFuzz.run(target, SEED, 50L * FUZZ_ATTEMPTS, findings));
    requireNone(findings);
    // Else the checksums were not right, and nothing behind them was read.
    atLeast(FUZZ_ATTEMPTS, findings, "read whole");
    for (String kind :
        List.of("CATALOG", "seg", "snap", "sst", "blob", "manifest", "heap", "map")) {
      atLeast(FUZZ_ATTEMPTS / 5, findings, "of " + kind);
    }
  }

  @Test
  @Tag("slow")
  void one_list_is_answered_alike_with_all_options() {
    Findings findings = new Findings();
    MetamorphicRig rig = new MetamorphicRig(Path.of("target", "metamorphic"), findings);
    Stream.of(true, false).forEach(ordered -> metamorphic(rig, ordered));
    requireNone(findings);
    atLeast(160L / METAMORPHIC_STRIDE * METAMORPHIC_STEPS, findings, "operations");
    requireReached(findings);
    requireReachedInLong(findings);
    requireReachedOfTree(findings);
    atLeast(200 / METAMORPHIC_STRIDE, findings, "leaves joined");
    atLeast(400 / METAMORPHIC_STRIDE, findings, "objects moved");
    atLeast(400 / METAMORPHIC_STRIDE, findings, "maps replaced");
  }

  /** A fifth of the sets of options that the command goes through. */
  private static List<OptionSet> sets(EngineKind engine) {
    List<OptionSet> all = OptionSets.of(engine, SEED, MetamorphicCommand.SETS);
    return IntStream.iterate(0, at -> at < all.size(), at -> at + METAMORPHIC_STRIDE)
        .mapToObj(all::get)
        .toList();
  }

  private static void metamorphic(MetamorphicRig rig, boolean ordered) {
    OperationList list = OperationDraw.draw(SEED, METAMORPHIC_STEPS, ordered);
    TinyEngines.kinds().stream()
        .filter(engine -> engine.isOrdered() == ordered)
        .flatMap(
            engine ->
                sets(engine).stream()
                    .map(set -> new MetamorphicRig.Run(engine, set, SEED, PlantedBug.NONE)))
        .parallel()
        .forEach(
            run -> {
              boolean _ =
                  rig.run(
                      "push",
                      list,
                      run,
                      "--seed "
                          + SEED
                          + " --steps "
                          + METAMORPHIC_STEPS
                          + " --engine "
                          + run.engineName()
                          + " --options \""
                          + run.options()
                          + "\"");
            });
  }

  @Test
  void a_killed_process_loses_nothing(@TempDir Path directory) throws Exception {
    Findings findings = new Findings();
    new KillRig(directory, SEED, KillWriter.Bug.NONE, findings).run(EngineKind.values().length);
    requireNone(findings);
    atLeast(EngineKind.values().length, findings, "kills");
  }

  @ParameterizedTest
  @EnumSource(names = {"SNAPSHOT", "SERIALIZABLE"})
  @Tag("slow")
  void transactions_that_are_killed_are_whole_and_isolated(Isolation level, @TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    new TransactionRig(
            directory.resolve("store"), SEED, level, TransactionWriter.Planted.NOTHING, findings)
        .run(Samples.size(400, 1000), Samples.size(2, 4));
    requireNone(findings);
    atLeast(Samples.size(120, 300), findings, "committed");
  }

  @Test
  @Tag("soak")
  void a_process_that_runs_out_of_something_loses_nothing(@TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    for (Hardship hardship : List.of(Hardship.HEAP, Hardship.DESCRIPTORS, Hardship.STACK)) {
      Path own = directory.resolve(hardship.name());
      new KillRig(own, SEED, KillWriter.Bug.NONE, hardship, Ending.KILL, findings).run(2);
    }
    requireNone(findings);
    atLeast(1, findings, "calls that failed");
  }

  @Test
  @Tag("slow")
  void interrupts_and_closing_disturb_nobody_else(@TempDir Path directory) {
    Findings findings = new Findings();
    new StormRig(directory, SEED, 6, StormRig.Bug.NONE, findings).run(EngineKind.values().length);
    requireNone(findings);
    atLeast(100, findings, "interrupts");
  }

  @Test
  @Tag("soak")
  void a_power_cut_of_a_real_file_system_loses_nothing_durable(@TempDir Path directory)
      throws Exception {
    Findings findings = new Findings();
    try (PowerCut cut = PowerCut.on(directory)) {
      assumeTrue(cut != null);
      new KillRig(cut.directory(), SEED, KillWriter.Bug.NONE, Hardship.NONE, cut, findings).run(5);
    }
    requireNone(findings);
    atLeast(5, findings, "kills");
  }

  @Test
  @Tag("soak")
  void a_call_of_the_system_that_fails_loses_nothing(@TempDir Path directory) throws Exception {
    Findings findings = new Findings();
    Path stores = Files.createDirectory(directory.resolve("stores"));
    SystemFaults faults = SystemFaults.in(directory, stores);
    assumeTrue(faults != null);
    new KillRig(stores, SEED, KillWriter.Bug.NONE, Hardship.NONE, faults, findings).run(10);
    requireNone(findings);
    atLeast(10, findings, "kills");
  }
}
