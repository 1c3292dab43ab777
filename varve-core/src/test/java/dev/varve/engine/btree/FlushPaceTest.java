package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class FlushPaceTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void a_slow_writer_is_flushed_when_it_stops_or_by_size_or_age() {
    assertTrue(FlushPace.isTrickle(100_000, 90_000, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(100_000, 100_000, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(5 << 20, 4 << 20, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(100_000, 90_000, 121 * SECOND));
  }
}
