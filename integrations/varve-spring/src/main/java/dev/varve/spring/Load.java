package dev.varve.spring;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The computation of a missing cache entry, which all callers of its key share.
///
/// A loader may read caches itself. Those reads are recorded, across all caches, so that none waits
/// for a load that is waiting for it. A read on another thread cannot be traced to its loader, so a
/// load that is overdue may also be attempted again.
///
/// @threads safe
final class Load {
  private static final ScopedValue<Load> RUNNING = ScopedValue.newInstance();

  /// Guards `needs` of all loads.
  private static final Object GRAPH = new Object();

  private final Set<Load> needs = new HashSet<>();
  private final CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();
  private final long patienceNanos;

  /// Guards the write of the result. It is not `this`, so that [#claim] does not wait for I/O.
  private final Object writing = new Object();

  private long dueAt = System.nanoTime();
  private boolean closed;

  Load(Duration patience) {
    patienceNanos = patience.toNanos();
  }

  /// Returns whether the caller should run its loader: it is the first, or the load is overdue.
  synchronized boolean claim() {
    long now = System.nanoTime();
    boolean due = now - dueAt >= 0;
    if (due) {
      dueAt = now + patienceNanos;
    }
    return due;
  }

  /// Runs a loader on behalf of this load.
  <T extends @Nullable Object> T run(Supplier<T> loader) {
    return ScopedValue.where(RUNNING, this).call(loader::get);
  }

  /// Records that the caller's own load, if any, needs this one. Returns false if waiting for this
  /// one would deadlock.
  boolean follow() {
    if (!RUNNING.isBound()) {
      return true;
    }
    Load outer = RUNNING.get();
    synchronized (GRAPH) {
      if (reaches(outer, new HashSet<>())) {
        return false;
      }
      outer.needs.add(this);
    }
    var _ = result.whenComplete((_, _) -> outer.forget(this));
    return true;
  }

  private boolean reaches(Load target, Set<Load> seen) {
    return this == target
        || (seen.add(this) && needs.stream().anyMatch(next -> next.reaches(target, seen)));
  }

  private void forget(Load finished) {
    synchronized (GRAPH) {
      needs.remove(finished);
    }
  }

  /// Returns the serialized value, the loader's failure, or null once the load is overdue.
  synchronized CompletableFuture<byte @Nullable []> outcome() {
    return result.copy().completeOnTimeout(null, dueAt - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /// Runs the write that caches the result, unless the load is closed, and closes it.
  void write(Runnable write) {
    synchronized (writing) {
      if (!closed) {
        closed = true;
        write.run();
      }
    }
  }

  /// Prevents a later [#write], and waits for one in progress.
  void close() {
    write(() -> {});
  }

  /// Passes the serialized value to the callers that wait.
  void complete(byte[] value) {
    result.complete(value);
  }

  /// Passes a failure to the callers that wait.
  void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
