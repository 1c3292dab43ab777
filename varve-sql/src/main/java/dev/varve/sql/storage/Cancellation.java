package dev.varve.sql.storage;

import java.util.concurrent.TimeUnit;

/// Ends one execution early, on request or after a timeout. Only time spent inside Varve counts, so
/// a caller that reads its rows slowly does not time out.
///
/// @threads [#cancel] from any thread
public final class Cancellation {
  private volatile boolean cancelled;
  private final long timeoutNanos;
  long spentNanos;

  /// Allows this much time; 0 means the session's `statement_timeout`.
  public Cancellation(long timeoutMillis) {
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /// Makes the execution fail with SQLSTATE 57014.
  public void cancel() {
    cancelled = true;
  }

  boolean isCancelled() {
    return cancelled;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }
}
