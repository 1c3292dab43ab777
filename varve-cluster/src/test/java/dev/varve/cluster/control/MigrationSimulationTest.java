package dev.varve.cluster.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.partition.Ownership;
import dev.varve.server.partition.Transfer;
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
  private static final String TRANSFER = Transfer.class.getName();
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
    "leaves the old copy, Mover, finish, purge, 0, stray copy",
    "keeps the copy of a failed attempt, Mover, step, purge, 0, stray copy",
    "ignores locks at the fence, Transfer, handle, isLocked, 0, not linearizable|stray copy",
    "skips the last changes, Transfer, handle, isCurrent, 1, not linearizable",
    "never takes the slots, Transfer, handle, switchOwner, 0, no convergence",
    "obeys an earlier attempt, Transfer, handle, requireCurrent, 0, owner|linearizable|stray",
    "deletes a shard that has rows, Controller, settle, mayHoldRows, 0, deleted shard",
    "replaces no node, Controller, tick, repair, 0, no convergence"
  })
  void finds_an_injected_bug(
      String bug, String type, String method, String callee, int result, String symptom)
      throws ReflectiveOperationException {
    String found =
        new InjectedBug(
                type.equals("Transfer") ? TRANSFER : CONTROL + "." + type, method, callee, result)
            .find(MigrationScenario.Play.class, 500, CONTROL, TRANSFER, Ownership.class.getName())
            .map(AssertionError::getMessage)
            .orElse("");
    assertTrue(Pattern.compile(symptom).matcher(found).find(), bug + ": " + found);
  }
}
