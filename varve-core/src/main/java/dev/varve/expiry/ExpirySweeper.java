package dev.varve.expiry;

import dev.varve.base.Background;
import dev.varve.base.BackgroundThreads;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Deletes expired entries in the background, once a second.
///
/// It has its own thread because its writes can wait for flushes and compactions. It refers to the
/// tables weakly, so that a store that was never closed is still detected as a leak.
///
/// @threads safe
public final class ExpirySweeper {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final WeakReference<ExpiryTables> tables;
  private @Nullable Background thread;
  private boolean closed;

  public ExpirySweeper(ExpiryTables tables) {
    this.tables = new WeakReference<>(tables);
  }

  /// Starts sweeping, unless it has started or is closed.
  public synchronized void start() {
    if (thread == null && !closed) {
      thread = new BackgroundThreads("varve-expiry", 1, ExpirySweeper::warn);
      schedule(thread, INTERVAL);
    }
  }

  /// Stops sweeping and waits for the current round.
  public synchronized void close() {
    closed = true;
    if (thread != null) {
      thread.close();
    }
  }

  private void schedule(Background on, Duration delay) {
    on.submitAfter(
        delay,
        () -> {
          boolean more = false;
          try {
            ExpiryTables alive = tables.get();
            more = alive != null && alive.sweep();
          } finally {
            schedule(on, more ? Duration.ZERO : INTERVAL);
          }
        });
  }

  static void warn(Throwable cause) {
    System.getLogger("dev.varve")
        .log(System.Logger.Level.WARNING, "cannot delete expired entries; will retry", cause);
  }
}
