package dev.varve.cluster.group;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for conditions that JRaft has no callback for.
public final class Waits {
  private static final long POLL_NANOS = 20_000_000;

  private Waits() {}

  /// Returns whether the condition became true in time.
  public static boolean until(Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }

  public static void pause(Duration time) {
    until(time, () -> false);
  }
}
