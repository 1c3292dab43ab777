package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.testing.Samples;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Samples of the crash, error and damage harnesses on encrypted stores.
@Tag("slow")
final class EncryptedRigsTest {
  private static final long SEED = Long.getLong("varve.seed", 1);

  private static Findings sweep(int steps, BiConsumer<RigCase, Findings> explore) {
    Findings findings = new Findings();
    for (RigCase one :
        List.of(
            new RigCase(EngineKind.HASH, Durability.SYNC, 3, SEED, steps),
            new RigCase(EngineKind.BTREE, Durability.SYNC, 1, SEED, steps),
            new RigCase(EngineKind.LSM, Durability.SYNC, 3, SEED, steps))) {
      explore.accept(one.withEncryption(true), findings);
    }
    assertEquals(List.of(), findings.violations());
    return findings;
  }

  private static void atLeast(long least, Findings findings, String what) {
    assertTrue(findings.counted(what) >= least, what + ": " + findings.counted(what));
  }

  @Test
  void crashes_lose_nothing() {
    CrashRig.Sample sample = new CrashRig.Sample(Samples.size(1201, 307), 20, -1);
    Findings findings =
        sweep(300, (one, found) -> CrashRig.explore(one, CrashRig.Planted.NOTHING, sample, found));
    atLeast(Samples.size(15, 60), findings, "images");
    atLeast(Samples.size(1, 5), findings, "checkpoints opened");
    atLeast(Samples.size(1, 5), findings, "backups restored");
    atLeast(1, findings, "merges");
    atLeast(1, findings, "blob files");
    atLeast(1, findings, "leaves divided");
  }

  @Test
  @Tag("acceptance")
  void io_errors_lose_nothing() {
    ErrorRig.Sample sample = new ErrorRig.Sample(499, -1);
    Findings findings =
        sweep(120, (one, found) -> ErrorRig.explore(one, CrashRig.Planted.NOTHING, sample, found));
    atLeast(10, findings, "runs");
  }

  @Test
  @Tag("acceptance")
  void damage_and_forgeries_give_the_right_result_or_a_typed_error() {
    DamageRig.Sample sample = new DamageRig.Sample(2003, -1);
    Findings findings =
        sweep(
            60,
            (one, found) -> {
              try (DamageRig rig = new DamageRig(one, DamageRig.PLAIN, sample, 60_000, found)) {
                rig.sweep();
              }
            });
    atLeast(1_000, findings, "flips");
    atLeast(50, findings, "forgeries");
  }
}
