package dev.varve.server.maintenance;

import dev.varve.kv.ProgressListener;
import dev.varve.server.maintenance.Maintenance.Status;
import dev.varve.sql.monitor.Supervisor;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Archives the log at an interval. It has its own thread, because a verification can occupy that
/// of [Maintenance] for hours.
///
/// @threads safe
final class LogArchiver implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LogArchiver.class.getName());

  /// The pause after a failure doubles up to this length, if the attempts are short.
  private static final long RETRY_MILLIS = 2000;

  /// A failed attempt can be a whole backup, so a long one gets a pause of up to this length.
  private static final long RETRY_MILLIS_MAX = 60_000;

  /// The time that a shutdown allows for the last commits.
  private static final Duration CLOSING = Duration.ofSeconds(10);

  /// One round of archiving.
  @FunctionalInterface
  interface Step {
    /// Returns false if this server has no archive to add to at present.
    boolean archive(ProgressListener hasTime);
  }

  private final Step step;
  private final long intervalMillis;
  private final long retryMillisMax;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread;
  private volatile Status status = new Status(0, null);
  private volatile long stoppedAt;
  private long retryMillis;
  private volatile Supervisor.Archiving rounds = Supervisor.Archiving.NONE;

  /// Starts archiving.
  ///
  /// @param remote whether the archive is in object storage, whose requests back off by themselves
  LogArchiver(Step step, long intervalMillis, boolean remote) {
    retryMillisMax = remote ? RETRY_MILLIS : RETRY_MILLIS_MAX;
    this.step = step;
    this.intervalMillis = intervalMillis;
    thread = Thread.ofPlatform().name("varve-archive").start(this::run);
  }

  private void run() {
    try {
      long pause;
      do {
        pause = archive() ? intervalMillis : retryMillis;
      } while (!stop.await(pause, TimeUnit.MILLISECONDS));
      archive();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean archive() {
    long began = System.nanoTime();
    try {
      if (step.archive(_ -> hasTime())) {
        status = status().after(null);
        retryMillis = 0;
        rounds =
            new Supervisor.Archiving(
                rounds().succeeded() + 1, now(), rounds().failed(), rounds().lastFailure());
      } else {
        status = new Status(0, null);
      }
      return true;
    } catch (RuntimeException | OutOfMemoryError e) {
      if (!String.valueOf(e.getMessage()).equals(status().problem())) {
        LOG.log(System.Logger.Level.ERROR, "Archiving the log failed: " + e.getMessage());
      }
      status = status().after(String.valueOf(e.getMessage()));
      long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      retryMillis =
          Math.min(
              2 * Math.max(intervalMillis, retryMillis),
              Math.clamp(10 * took, RETRY_MILLIS, retryMillisMax));
      rounds =
          new Supervisor.Archiving(
              rounds().succeeded(), rounds().lastSuccess(), rounds().failed() + 1, now());
      return false;
    }
  }

  private static Instant now() {
    return Instant.ofEpochMilli(System.currentTimeMillis());
  }

  Supervisor.Archiving rounds() {
    return rounds;
  }

  private boolean hasTime() {
    return stop.getCount() > 0 || System.nanoTime() - stoppedAt < CLOSING.toNanos();
  }

  Status status() {
    return status;
  }

  /// Archives the last commits, and waits for that.
  @Override
  public void close() {
    stoppedAt = System.nanoTime();
    stop.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
