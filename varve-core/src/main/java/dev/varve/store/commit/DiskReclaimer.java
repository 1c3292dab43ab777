package dev.varve.store.commit;

import dev.varve.base.Background;
import dev.varve.base.Nap;
import dev.varve.kv.VarveException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.MeteredFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Frees disk space for a store that is nearly full: flushes it, releases its log and compacts its
/// keyspaces. A run has its own thread, because it waits for the flush and compaction threads.
///
/// @threads safe
final class DiskReclaimer {
  private static final Duration DELAY = Duration.ofSeconds(1);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// Writers wait for one run this long at most.
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Work that may gain little takes at most one part in this many of the time.
  private static final int PAUSE_FACTOR = 10;

  /// A run ends after this many passes in a row that free nothing.
  private static final int FUTILE_PASSES = 2;

  private final StoreCore store;
  private final DiskBudget budget;
  private final MeteredFiles files;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile boolean closed;

  // Guarded by the lock.
  private @Nullable Background thread;
  private boolean running;
  private boolean overdue;
  private long loggedAtRun;
  private long oldestReaderAtRun = -1;
  private long retryNanos;

  /// When keyspaces with little garbage may be compacted again. Used by the run.
  private long thoroughNanos;

  DiskReclaimer(StoreCore store, DiskBudget budget, MeteredFiles files) {
    this.store = store;
    this.budget = budget;
    this.files = files;
    this.retryNanos = store.clock().nanos();
    this.thoroughNanos = retryNanos;
  }

  /// Starts a run if one could gain something, and waits until it ends or `wanted` bytes are
  /// available.
  ///
  /// @param urgent whether the caller is about to be rejected
  void await(boolean urgent, long wanted) {
    if (store.flusher().isFlushing()) {
      return;
    }
    // A run that is under way may have begun before the delete that frees the space.
    if (awaitEnd(wanted) && start(urgent)) {
      boolean _ = awaitEnd(wanted);
    }
  }

  /// Returns whether no run is under way and space is still wanted.
  private boolean awaitEnd(long wanted) {
    boolean interrupted = false;
    try {
      for (long waited = 0; budget.grant() < wanted && !closed; waited += POLL_NANOS) {
        lock.lock();
        try {
          overdue |= running && waited >= WAIT_NANOS;
          if (!running || overdue) {
            return !running;
          }
          long _ = ended.awaitNanos(POLL_NANOS);
        } catch (InterruptedException _) {
          interrupted = true;
        } finally {
          lock.unlock();
        }
      }
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Has a run start soon, so that space returns even if no writer asks for it.
  void runLater() {
    if (scheduled.compareAndSet(false, true)) {
      store
          .background()
          .submitAfter(
              DELAY,
              () -> {
                scheduled.set(false);
                if (!hasPlenty()) {
                  boolean _ = start(true);
                }
              });
    }
  }

  /// Returns whether a run is under way.
  private boolean start(boolean urgent) {
    long oldestReader = store.moments().readable()[0];
    Background runner;
    lock.lock();
    try {
      long written = budget.logged() - loggedAtRun;
      boolean changed = written > 0 || oldestReader != oldestReaderAtRun;
      boolean due =
          written > budget.reserve() / 8
              || (urgent && (changed || store.clock().nanos() - retryNanos >= 0));
      if (running || closed || !due) {
        return running;
      }
      running = true;
      overdue = false;
      loggedAtRun = budget.logged();
      oldestReaderAtRun = oldestReader;
      if (thread == null) {
        thread = store.environment().background().apply(this::fail);
      }
      runner = thread;
    } finally {
      lock.unlock();
    }
    runner.submit(this::run);
    return true;
  }

  private void fail(Throwable cause) {
    Throwable _ = store.failure().fail(cause);
  }

  private void run() {
    long begun = store.clock().nanos();
    boolean thorough = begun - thoroughNanos >= 0;
    try {
      // On a full disk, each pass makes the room for the next.
      long least = files.used();
      for (int futile = 0, pass = 0; futile < FUTILE_PASSES && mayGoOn(); pass++) {
        pass(thorough && pass == 0);
        if (budget.available() >= budget.reserve() / 2) {
          return;
        }
        if (files.used() >= least) {
          // Replaced files go only when their last reader, often another job, has let go of them.
          Nap.of(this, POLL_NANOS);
        }
        futile = files.used() < least ? 0 : futile + 1;
        least = Math.min(least, files.used());
      }
      if (thorough && budget.available() < budget.reserve() / 8) {
        for (KeyspaceState keyspace : store.keyspaceTable().all()) {
          attempt(() -> keyspace.engine().squeeze(_ -> mayGoOn()));
        }
      }
    } finally {
      long now = store.clock().nanos();
      long next = now + Math.max(DELAY.toNanos(), PAUSE_FACTOR * (now - begun));
      thoroughNanos = thorough ? next : thoroughNanos;
      lock.lock();
      try {
        retryNanos = next;
        running = false;
        ended.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private void pass(boolean thorough) {
    attempt(store.flusher()::flushWhatFits);
    attempt(store.log().space()::releaseIdle);
    for (KeyspaceState keyspace : store.keyspaceTable().all()) {
      attempt(() -> keyspace.engine().reclaimDisk(thorough, _ -> mayGoOn()));
    }
  }

  private boolean mayGoOn() {
    return !closed && !store.failure().isFailed() && !hasPlenty();
  }

  private boolean hasPlenty() {
    return budget.available() > 4 * budget.reserve();
  }

  private interface Step {
    void run() throws IOException;
  }

  private void attempt(Step step) {
    try {
      if (mayGoOn()) {
        step.run();
      }
    } catch (IOException | VarveException | CancellationException _) {
      // Nothing is lost. An error that leaves files in an unknown state has failed the store.
    }
  }

  void close() {
    Background runner;
    lock.lock();
    try {
      closed = true;
      runner = thread;
    } finally {
      lock.unlock();
    }
    if (runner != null) {
      runner.close();
    }
  }
}
