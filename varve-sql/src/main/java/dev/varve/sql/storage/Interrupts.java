package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One session's user, timeouts and search effort, and the execution to which they currently apply.
///
/// @threads [#cancel] from any thread, the rest from the session's
public final class Interrupts {
  /// The default of `lock_timeout`.
  public static final long LOCK_TIMEOUT_MILLIS = 10_000;

  private volatile Cancellation current = new Cancellation(0);
  private long statementTimeoutMillis;
  private long lockTimeoutMillis = LOCK_TIMEOUT_MILLIS;
  private int efSearch;
  private long limit;
  private long start;

  private Caller caller = Caller.EMBEDDED;

  /// The last commit that the session's results may depend on, and the last known to be durable.
  long observed;

  long confirmed;

  SqlMemory.@Nullable Account memory;

  /// How long the current call has waited for memory.
  long memoryWaitNanos;

  /// Whether the session is in a call and waits for no lock. Sessions that wait for memory poll it.
  boolean working;

  /// Creates the state of an idle session.
  public Interrupts() {}

  /// Starts or resumes an execution's clock.
  public void enter(Cancellation execution) {
    working = true;
    memoryWaitNanos = 0;
    if (current != execution) {
      current = execution;
    }
    limit =
        execution.timeoutNanos() != 0
            ? execution.timeoutNanos()
            : TimeUnit.MILLISECONDS.toNanos(statementTimeoutMillis);
    start = limit == 0 ? 0 : System.nanoTime() - execution.spentNanos;
  }

  /// Returns whether an execution has been entered.
  public boolean isWorking() {
    return working;
  }

  /// Stops the clock.
  public void exit() {
    working = false;
    if (limit != 0) {
      current.spentNanos = System.nanoTime() - start;
      limit = 0;
    }
  }

  /// Cancels the execution that ran last.
  public void cancel() {
    current.cancel();
  }

  /// Returns the default timeout; 0 means no limit.
  public long statementTimeoutMillis() {
    return statementTimeoutMillis;
  }

  /// Sets the default timeout.
  public void statementTimeoutMillis(long millis) {
    statementTimeoutMillis = millis;
  }

  /// Returns the longest wait for one lock; 0 means no limit.
  public long lockTimeoutMillis() {
    return lockTimeoutMillis;
  }

  /// Sets the longest wait for one lock.
  public void lockTimeoutMillis(long millis) {
    lockTimeoutMillis = millis;
  }

  /// Returns the number of candidates that a vector search keeps; 0 leaves it to the index.
  public int efSearch() {
    return efSearch;
  }

  /// Sets the number of candidates that a vector search keeps.
  public void efSearch(int candidates) {
    efSearch = candidates;
  }

  /// Returns the session's user.
  public Caller caller() {
    return caller;
  }

  /// Sets the session's user, and starts tracking which commits the session reads.
  public void caller(Caller value) {
    caller = value;
  }

  boolean tracksReads() {
    return caller != Caller.EMBEDDED;
  }

  void observe(long commit) {
    observed = Math.max(observed, commit);
  }

  /// Throws if the execution was cancelled or has timed out.
  public void check() {
    if (current.isCancelled()) {
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
    }
    if (limit != 0 && System.nanoTime() - start >= limit) {
      throw new SqlException(
          SqlState.QUERY_CANCELED,
          "the statement exceeded its timeout of " + limit / 1_000_000 + " ms",
          new java.util.concurrent.TimeoutException());
    }
  }
}
