package dev.varve.engine.btree;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class FlushPaceTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void a_slow_writer_is_flushed_when_it_stops_or_by_size_or_age() {
    assertTrue(FlushPace.isTrickle(100_000, 90_000, 1 << 20, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(100_000, 100_000, 1 << 20, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(5 << 20, 4 << 20, 10 << 20, 30 * SECOND));
    assertFalse(FlushPace.isTrickle(100_000, 90_000, 1 << 20, 121 * SECOND));
  }

  @Test
  void scattered_writes_share_a_flush_up_to_a_larger_size() {
    assertTrue(FlushPace.isTrickle(15 << 20, 12 << 20, 200 << 20, 8 * SECOND));
    assertFalse(FlushPace.isTrickle(17 << 20, 15 << 20, 200 << 20, 10 * SECOND));
    assertFalse(FlushPace.isTrickle(15 << 20, 15 << 20, 200 << 20, 10 * SECOND));
  }
}
