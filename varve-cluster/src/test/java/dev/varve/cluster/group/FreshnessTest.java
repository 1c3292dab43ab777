package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FreshnessTest {
  private static final long TICK = Duration.ofMillis(200).toNanos();

  private final Freshness freshness = new Freshness(Duration.ofSeconds(2), 0);
  private long now;

  private int probes(int ticks, long applied, boolean succeed) {
    int probes = 0;
    for (int i = 0; i < ticks; i++) {
      now += TICK;
      if (freshness.beginProbe(now, applied)) {
        probes++;
        freshness.endProbe(now, succeed);
      }
      assertTrue(!succeed || freshness.isFresh(now + 7 * TICK));
    }
    return probes;
  }

  @Test
  void an_idle_replica_stays_fresh_with_a_third_of_the_probes() {
    assertEquals(25, probes(25, 0, true));
    assertEquals(100, probes(300, 0, true));
    assertEquals(26, probes(26, 1, true));
    assertEquals(10, probes(30, 1, true));
    freshness.asked(now);
    assertEquals(300, probes(300, 1, true));
  }

  @Test
  void an_idle_replica_that_is_cut_off_becomes_stale_at_the_bound() {
    assertEquals(35, probes(55, 0, true));
    assertEquals(8, probes(10, 0, false));
    assertFalse(freshness.isFresh(now));
  }

  @Test
  void only_a_majority_of_applied_logs_proves_freshness() {
    List<Integer> voters = List.of(1, 2, 3, 4);
    freshness.logEnded(1, 7, 4 * TICK);
    freshness.logEnded(2, 6, 2 * TICK);
    freshness.logEnded(3, 8, 3 * TICK);
    freshness.logEnded(9, 0, 4 * TICK);
    freshness.prove(4 * TICK, 7, voters);
    assertFalse(freshness.isFresh(4 * TICK));
    freshness.prove(5 * TICK, 8, voters);
    assertTrue(freshness.isFresh(12 * TICK - 1));
    assertFalse(freshness.isFresh(12 * TICK));
  }

  @Test
  void reports_replace_probes_until_they_stop() {
    for (int report = 0; report < 50; report++) {
      freshness.logEnded(1, report, now);
      freshness.logEnded(2, report, now);
      freshness.prove(now, report, List.of(1, 2, 3));
      assertEquals(0, probes(3, report, false));
      assertTrue(freshness.isFresh(now + 6 * TICK));
    }
    assertEquals(7, probes(7, 49, false));
    assertFalse(freshness.isFresh(now));
  }
}
