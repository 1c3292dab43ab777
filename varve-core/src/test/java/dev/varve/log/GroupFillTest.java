package dev.varve.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class GroupFillTest {
  private long yieldNanos;
  private int yields;
  private final GroupFill fill =
      new GroupFill(() -> {
        yields++;
        return yieldNanos;
      });

  /// Returns how many of some crowded syncs were preceded by a yield.
  private int yieldsIn(int syncs, long nanosEach) {
    yieldNanos = nanosEach;
    yields = 0;
    for (int i = 0; i < syncs; i++) {
      fill.afterSync(8);
      fill.beforeSync();
    }
    return yields;
  }

  @Test
  void short_yields_continue_despite_a_few_long_ones() {
    for (int round = 0; round < 10; round++) {
      assertEquals(20, yieldsIn(20, 200_000));
      assertEquals(1, yieldsIn(1, 2_000_000));
    }
  }

  @Test
  void long_yields_pause_and_short_ones_resume() {
    assertEquals(4, yieldsIn(68, 1_000_000));
    assertEquals(4, yieldsIn(68, 1_000_000));
    assertEquals(100, yieldsIn(100, 200_000));
  }
}
