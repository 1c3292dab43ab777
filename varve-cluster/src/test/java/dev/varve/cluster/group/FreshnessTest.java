package dev.varve.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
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
}
