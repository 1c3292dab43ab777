package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.simulation.InjectedBug;
import dev.varve.simulation.Simulation;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MigrationSimulationTest {
  private static final String CONTROL = "dev.varve.cluster.control";
  private static final String PARTITION = "dev.varve.server.redis.partition";
  private static final String TRANSACTION = "dev.varve.server.redis.transaction";
  private static final Logger LOG = Logger.getLogger(CONTROL);

  @BeforeAll
  static void silenceLog() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLog() {
    LOG.setLevel(null);
  }

  @Test
  @Tag("slow")
  void migrations_and_rebalancing_survive_faults() {
    Simulation.sweep(200, new MigrationScenario.Play());
  }

  @Test
  @Tag("soak")
  void migrations_and_rebalancing_survive_many_seeds() {
    Simulation.sweep(100_000, new MigrationScenario.Play());
  }

  @Test
  void one_seed_gives_one_run() {
    assertEquals(
        Simulation.run(3, new MigrationScenario.Play()),
        Simulation.run(3, new MigrationScenario.Play()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "switches without a fence, Mover, copy, fence, 1, wrong owner",
    "switches before the rows have arrived, Mover, step, awaitsRows, 0, keys without their rows",
    "leaves stray rows, Mover, run, moveRows, 0, no convergence",
    "leaves the old copy, Mover, finish, purge, 0, stray copy",
    "keeps the copy of a failed attempt, Mover, step, purge, 0, stray copy",
    "ignores locks at the fence, Transfer, handle, isLocked, 0, not serializable|stray copy",
    "skips the last changes, Transfer, handle, isCurrent, 1, not serializable",
    "never takes the slots, Transfer, handle, switchOwner, 0, no convergence",
    "obeys an earlier attempt, Transfer, handle, requireCurrent, 0, owner|serializable|stray",
    "deletes a shard that has rows, Controller, settle, mayHoldRows, 0, deleted shard",
    "replaces no node, Controller, tick, repair, 0, no convergence",
    "stores no intent, Participant, run, put, 0, lost a write|is gone",
    "stores no decision, Participant, commit, put, 0, lost a write|is gone",
    "locks no intent after an election, Participant, load, tryLock, 1, not serializable|stray copy",
    "takes every outcome for an abort, Participant, resolve, containsKey, 0, lost a write|is gone",
    "drops an undelivered decision, Participant, tick, isCompletedExceptionally, 0, lost a write",
    "never asks the home, Participant, tick, askHome, 0, no convergence|unavailable key",
    "locks a slot that has moved, Participant, granted, serves, 1, not serializable|stray copy",
    "grants a lock twice, Locks, tryLock, conflicts, 0, not serializable|stray copy",
    "reads before it has all locks, Attempt, release, keep, 0, not serializable"
  })
  @Tag("slow")
  void finds_an_injected_bug(
      String bug, String type, String method, String callee, int result, String symptom)
      throws ReflectiveOperationException {
    String place =
        switch (type) {
          case "Transfer", "Participant", "Locks" -> PARTITION;
          case "Attempt" -> TRANSACTION;
          default -> CONTROL;
        };
    String found =
        new InjectedBug(place + "." + type, method, callee, result)
            .find(MigrationScenario.Play.class, 500, CONTROL, PARTITION, TRANSACTION)
            .map(AssertionError::getMessage)
            .orElse("");
    assertTrue(Pattern.compile(symptom).matcher(found).find(), bug + ": " + found);
  }
}
