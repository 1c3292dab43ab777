package dev.varve.sql.storage;

import java.util.concurrent.TimeUnit;

/// Ends one execution early, on request or after a timeout. Only time spent inside Varve counts, so
/// a caller that reads its rows slowly does not time out, unless it uses [#countFrom].
///
/// @threads [#cancel] from any thread
public final class Cancellation {
  /// How long an execution may run on a thread that was interrupted before it began. Clean-up code
  /// runs short statements on such threads.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private volatile boolean cancelled;
  private volatile boolean interrupted;
  private boolean entered;
  private boolean hasGrace;
  private long graceStart;
  private final long timeoutNanos;
  boolean ignoresCancel;
  private boolean countsWaits;
  private long began;
  long spentNanos;

  /// Allows this much time; 0 means the session's `statement_timeout`.
  public Cancellation(long timeoutMillis) {
    timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /// Creates one that neither [#cancel] nor a timeout ends.
  public static Cancellation never() {
    Cancellation never = new Cancellation(Long.MAX_VALUE);
    never.ignoresCancel = true;
    return never;
  }

  /// Makes the execution fail with SQLSTATE 57014.
  public void cancel() {
    cancelled = true;
  }

  /// Counts all time since this `System.nanoTime`, including the waits for a client.
  public void countFrom(long nanoTime) {
    countsWaits = true;
    began = nanoTime;
  }

  /// Returns the `System.nanoTime` from which the timeout counts if the execution resumes now.
  long start() {
    return countsWaits ? began : System.nanoTime() - spentNanos;
  }

  /// Notes the thread that starts or resumes the execution.
  void enter(Thread thread) {
    if (!entered) {
      entered = true;
      hasGrace = thread.isInterrupted();
      graceStart = hasGrace ? System.nanoTime() : 0;
    }
  }

  /// Returns whether an interrupt of this thread ends the execution. That stays true if the thread
  /// clears its status to wait for its helpers.
  boolean isEndedBy(Thread thread) {
    if (thread.isInterrupted()
        && !ignoresCancel
        && (!hasGrace || System.nanoTime() - graceStart >= GRACE_NANOS)) {
      interrupted = true;
    }
    return interrupted;
  }

  boolean isCancelled() {
    return cancelled && !ignoresCancel;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }
}
