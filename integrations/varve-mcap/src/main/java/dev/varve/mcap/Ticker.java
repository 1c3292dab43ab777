package dev.varve.mcap;

import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import java.time.Duration;
import java.util.concurrent.CancellationException;

/// Reports the progress of one task, and ends it when the listener cancels.
final class Ticker {
  private final ProgressListener listener;
  private final String task;
  private final String unit;
  private final long total;
  private final long begun = System.nanoTime();

  Ticker(ProgressListener listener, String task, String unit, long total) {
    this.listener = listener;
    this.task = task;
    this.unit = unit;
    this.total = total;
  }

  void tick(long done) {
    if (!listener.onProgress(
        new Progress(task, unit, done, total, Duration.ofNanos(System.nanoTime() - begun)))) {
      throw new CancellationException(task + " was cancelled");
    }
  }
}
