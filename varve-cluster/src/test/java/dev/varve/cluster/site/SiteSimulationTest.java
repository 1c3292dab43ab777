package dev.varve.cluster.site;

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

final class SiteSimulationTest {
  private static final String SITE = "dev.varve.cluster.site";
  private static final Logger LOG = Logger.getLogger(SITE);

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
  void changes_of_role_survive_faults() {
    Simulation.sweep(50, new SiteScenario.Play());
  }

  @Test
  @Tag("soak")
  void changes_of_role_survive_many_seeds() {
    Simulation.sweep(20_000, new SiteScenario.Play());
  }

  @Test
  void one_seed_gives_one_run() {
    assertEquals(
        Simulation.run(3, new SiteScenario.Play()), Simulation.run(3, new SiteScenario.Play()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "writes to a frozen shard, Site, checkWrite, frozen, 0, two writable|lost",
    "takes over without applying the cut, Driver, settleShards, apply, 0, lost",
    "commits a cut that is not staged, Driver, round, allMatch, 1, lost|inconsistent",
    "never yields to the new primary, Contact, react, outranks, 0, no convergence"
  })
  @Tag("slow")
  void finds_an_injected_bug(
      String bug, String type, String method, String callee, int result, String symptom)
      throws ReflectiveOperationException {
    String found =
        new InjectedBug(SITE + "." + type, method, callee, result)
            .find(SiteScenario.Play.class, 200, SITE)
            .map(AssertionError::getMessage)
            .orElse("");
    assertTrue(Pattern.compile(symptom).matcher(found).find(), bug + ": " + found);
  }
}
