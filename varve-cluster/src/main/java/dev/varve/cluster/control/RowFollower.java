package dev.varve.cluster.control;

import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.task.Tasks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Makes the rows of distributed tables follow their slots, within the same limit as the keys.
///
/// @threads one calls [#run] at a time; [#begin] is called under the lock of [Movers]
final class RowFollower {
  /// A shard can also be dismissed, or a table distributed, while the slots stay.
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);

  private final Movers movers;
  private final Host host;
  private final Tasks tasks;
  private volatile boolean running;

  // The layout that the rows last agreed with, and when that was checked.
  private @Nullable Layout followed;
  private long followedAt;

  RowFollower(Movers movers, Host host, Tasks tasks) {
    this.movers = movers;
    this.host = host;
    this.tasks = tasks;
  }

  /// Returns whether the caller is to start [#run].
  boolean begin() {
    if (running
        || !host.hasRows()
        || (host.layout().equals(followed) && tasks.nanoTime() - followedAt < RECHECK_NANOS)) {
      return false;
    }
    running = true;
    return true;
  }

  /// Works until the rows are in place, or a step fails.
  void run() {
    try {
      while (movers.mayRun() && step()) {
        // Each step rests as long as it has to.
      }
    } finally {
      running = false;
    }
  }

  private boolean step() {
    Layout layout = host.layout();
    long began = tasks.nanoTime();
    CompletableFuture<Long> moved = host.moveRows();
    try {
      var _ = tasks.done(moved);
    } catch (IllegalStateException stopping) {
      return false;
    }
    long took = tasks.nanoTime() - began;
    if (moved.isCompletedExceptionally()) {
      // The step has kept writers from its slots in vain.
      movers.rest(Math.min(REST_NANOS_MAX, 3 * took), () -> true);
      return false;
    }
    long bytes = moved.resultNow();
    if (bytes < 0) {
      followed = layout;
      followedAt = began;
      return false;
    }
    double total = movers.charge(bytes);
    // The steps count as commands too, so they would soon make the cluster's total look busy.
    if (bytes > 0
        && (host.hasSqlClients()
            || movers.commandRates().anyMatch(rate -> rate >= Movers.BUSY_COMMANDS))) {
      movers.rest(took, () -> true);
    }
    movers.rest(Long.MAX_VALUE, () -> bytes > 0 && !movers.allows(total));
    return true;
  }
}
