package dev.varve.cluster.group;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Delays a round briefly for the clients that the round before it has released. A round costs
/// every replica messages, thread switches and a sync however few batches it has, and those clients
/// are about to return.
///
/// @threads under the proposer's monitor
final class Gathering {
  static final Duration DELAY = Duration.ofNanos(1_500_000);

  /// One or two clients never wait. Redis commands fill one batch and so count as one client.
  private static final int RELEASED_MIN = 3;

  private final long delayNanos;
  private int expected;
  private long deadline;
  private boolean retries;

  /// @param delay the longest time from the end of a round to the start of the next
  Gathering(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /// Notes the end of a round with `released` batches, while `waiting` others are in the next.
  /// Waiting for the last of the released clients would leave the processors idle.
  void roundEnded(int released, int waiting) {
    expected = released < RELEASED_MIN ? 0 : waiting + released * 3 / 4;
    deadline = System.nanoTime() + delayNanos;
    retries = false;
  }

  /// Returns whether a round with this many batches should wait for more. If so, `retry` runs when
  /// the time is up.
  boolean delays(int batches, Runnable retry) {
    long left = batches >= expected ? 0 : deadline - System.nanoTime();
    if (left > 0 && !retries) {
      retries = true;
      CompletableFuture.delayedExecutor(left, TimeUnit.NANOSECONDS, Runnable::run).execute(retry);
    }
    return left > 0;
  }
}
