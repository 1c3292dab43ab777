package dev.varve.server.maintenance;

import dev.varve.kv.Store;
import dev.varve.server.maintenance.Maintenance.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/// Archives the store's log at an interval. It has its own thread, because a verification can
/// occupy that of [Maintenance] for hours.
///
/// @threads safe
final class LogArchiver implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LogArchiver.class.getName());

  /// A failed attempt can be a whole backup, so the pause after it doubles up to this length.
  private static final long RETRY_MILLIS_MAX = 60_000;

  /// The time that a shutdown allows for the last commits.
  private static final Duration CLOSING = Duration.ofSeconds(10);

  private final Store store;
  private final Path directory;
  private final Lock directoryLock;
  private final long intervalMillis;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread;
  private volatile Status status = new Status(0, null);
  private volatile long stoppedAt;
  private long archived = -1;

  /// Starts archiving.
  ///
  /// @param directoryLock serializes archiving with backups and pruning
  LogArchiver(Store store, Path directory, Lock directoryLock, long intervalMillis) {
    this.store = store;
    this.directory = directory;
    this.directoryLock = directoryLock;
    this.intervalMillis = intervalMillis;
    thread = Thread.ofPlatform().name("varve-archive").start(this::run);
  }

  private void run() {
    try {
      long pause = intervalMillis;
      do {
        pause =
            archive()
                ? intervalMillis
                : Math.max(intervalMillis, Math.min(2 * pause, RETRY_MILLIS_MAX));
      } while (!stop.await(pause, TimeUnit.MILLISECONDS));
      archive();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean archive() {
    String problem = null;
    directoryLock.lock();
    try {
      if (store.lastSequence() != archived) {
        archived = store.archiveLog(directory, _ -> hasTime()).sequenceNumber();
      }
    } catch (RuntimeException e) {
      problem = String.valueOf(e.getMessage());
      LOG.log(System.Logger.Level.ERROR, "Archiving the log failed: " + problem);
    } finally {
      directoryLock.unlock();
    }
    status = status().after(problem);
    return problem == null;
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
