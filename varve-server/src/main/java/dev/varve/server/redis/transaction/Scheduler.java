package dev.varve.server.redis.transaction;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Limits how many transactions run at once, and queues a bounded number of others by priority.
///
/// @threads safe
final class Scheduler {
  private record Waiting(long due, long number, Runnable work) {}

  private final int runningMax;
  private final int waitingMax;
  private final LongSupplier clock;
  private final Executor threads;
  private final Queue<Waiting> waiting =
      new PriorityQueue<>(
          Comparator.comparingLong(Waiting::due).thenComparingLong(Waiting::number));
  private int running;
  private long submitted;

  Scheduler(int runningMax, int waitingMax, LongSupplier clock, Executor threads) {
    this.runningMax = runningMax;
    this.waitingMax = waitingMax;
    this.clock = clock;
    this.threads = threads;
  }

  /// Returns false if the queue is full. `work` must not throw.
  synchronized boolean offer(Priority priority, Runnable work) {
    if (running < runningMax) {
      running++;
      threads.execute(() -> drain(work));
      return true;
    }
    return waiting.size() < waitingMax
        && waiting.add(new Waiting(clock.getAsLong() + priority.handicapNanos, submitted++, work));
  }

  private void drain(Runnable first) {
    for (Runnable work = first; work != null; work = next()) {
      work.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Waiting next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next == null ? null : next.work;
  }

  synchronized int running() {
    return running;
  }

  synchronized int waiting() {
    return waiting.size();
  }
}
