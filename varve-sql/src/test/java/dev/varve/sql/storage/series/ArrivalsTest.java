package dev.varve.sql.storage.series;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ArrivalsTest {

  private final Arrivals.Watch watch = new Arrivals.Watch();

  /// Commits a row of some age, and returns whether it counts as backfilled.
  private boolean isBackfill(Duration sinceStart, Duration age) {
    long now = sinceStart.plusDays(10_000).toNanos() / 1000;
    long time = now - age.toNanos() / 1000;
    return time < watch.threshold(time, now, sinceStart.toNanos());
  }

  @Test
  void two_backfills_of_a_similar_age_are_no_lagging_clock() {
    assertTrue(isBackfill(Duration.ZERO, Duration.ofDays(8)));
    assertTrue(isBackfill(Duration.ofDays(3), Duration.ofDays(8).plusHours(1)));
  }

  @Test
  void a_lagging_clock_is_live_from_its_second_commit() {
    assertTrue(isBackfill(Duration.ZERO, Duration.ofDays(8)));
    assertFalse(isBackfill(Duration.ofHours(1), Duration.ofDays(8).plusSeconds(5)));
    assertFalse(isBackfill(Duration.ofHours(2), Duration.ofDays(8).plusMinutes(5)));
  }
}
