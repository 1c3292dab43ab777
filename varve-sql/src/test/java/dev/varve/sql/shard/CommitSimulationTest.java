package dev.varve.sql.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.simulation.InjectedBug;
import dev.varve.simulation.Simulation;
import dev.varve.testing.Samples;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the commit protocol of distributed tables in the simulator.
@NullMarked
@Tag("slow")
class CommitSimulationTest {
  private static final String PACKAGE = "dev.varve.sql.shard.";

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void transactions_are_strictly_serializable_under_faults() {
    Simulation.sweep(Samples.size(200, 100_000), new CommitScenario.Player());
  }

  @Test
  void a_seed_gives_one_run() {
    for (int seed = 1; seed <= 5; seed++) {
      assertEquals(
          Simulation.run(seed, new CommitScenario.Player()),
          Simulation.run(seed, new CommitScenario.Player()));
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a snapshot misses a decision that shard 0 shows, Sequencer, observe, test, 0",
    "a new coordinator forgets decisions, Sequencer, start, add, 0",
    "one acknowledgment deletes a decision, Sequencer, acknowledge, isEmpty, 1",
    "a rejected decision counts as committed, CommitRound, findOutcome, hasDecision, 1",
    "reads on other shards are not validated, CommitRound, run, validate, 0",
    "a validation does not exclude commits, CommitRound, turn, validates, 0",
    "a validated commit has one phase, CommitRound, hasTwoPhases, validates, 0",
    "a snapshot ignores a commit that was given up, ApplyOrder, follow, hasDropped, 0",
    "views are never released, ApplyOrder, follow, isOpen, 1",
    "an intent overtakes a snapshot, ApplyOrder, advance, isAfter, 1",
    "a pending batch is acknowledged, ApplyOrder, appliedThrough, hasSucceeded, 1",
    "a validation ignores earlier permits, ApplyOrder, enter, permits, 1",
    "a deputy reads before a decided commit, ApplyOrder, captureForDeputies, isAfter, 1",
    "a deputy writes in a moving slot, Barrier, excludes, get, 0",
    "a deputy writes in a locked table, Barrier, excludes, conflictsWith, 0",
    "recovery keeps the horizon, Agenda, horizonAfter, hasCommitted, 0",
    "recovery aborts an undecided intent, Agenda, resolves, hasDropped, 1"
  })
  void an_injected_bug_is_found(String bug, String type, String method, String callee, int result)
      throws ReflectiveOperationException {
    assertTrue(
        new InjectedBug(PACKAGE + type, method, callee, result)
            .find(CommitScenario.Player.class, 2000, PACKAGE)
            .isPresent(),
        bug);
  }
}
