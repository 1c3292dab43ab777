package dev.varve.compatibility;

import java.time.Duration;
import java.util.concurrent.Callable;

final class Waits {
  static final Duration LIMIT = Duration.ofMinutes(2);

  private Waits() {}

  /// Waits until `problem` returns null, and fails with its last result after [#LIMIT].
  static void untilNo(Callable<?> problem) throws Exception {
    long start = System.nanoTime();
    for (Object last = problem.call(); last != null; last = problem.call()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new AssertionError("timed out: " + last);
      }
      Thread.sleep(20);
    }
  }
}
