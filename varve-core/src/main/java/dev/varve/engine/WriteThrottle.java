package dev.varve.engine;

import dev.varve.base.Nap;
import dev.varve.events.Recording;
import dev.varve.events.StallEvent;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.StallStats;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Delays writers in proportion to the flush backlog, so that they slow to the disk's throughput
/// without stopping.
///
/// @threads safe
public final class WriteThrottle {
  /* Writers together get a share of the pace of flushes: more than all of it while there is room for
   * what they are ahead, all of it half the way to the most that may wait, and the less the nearer
   * that is. So a short load passes, a lasting one settles at the pace of flushes, and a heavier one
   * meets no wall.
   *
   * Waits are put together, so that one write in many sleeps: a thread cannot sleep for as short as
   * one write takes, and a writer whose bytes were paid for by the time that passed since does not
   * wait at all. */

  /** Whoever finds nobody behind it may be ahead by so much. */
  private static final long BURST_NANOS = 1_000_000;

  private static final long SLEEP_NANOS_MIN = 50_000;

  /** What is owed for so many writes is slept off at once, as far as it is not too long. */
  private static final int WRITES_PER_SLEEP = 2_000;

  private static final long GATHERED_NANOS_MAX = 20_000_000;

  /** Of dearer writes about one in a thousand would sleep, or more: so their sleeps are short. */
  private static final long DEAR_NANOS = 16_000;

  private static final long DEAR_GATHERED_NANOS = 2_000_000;
  private static final long SLEEP_NANOS_MAX = 100_000_000;
  private static final long FULL_SLEEP_NANOS_MIN = 1_000_000;
  private static final long FULL_SLEEP_NANOS_MAX = 32_000_000;

  /** A write that is taken waits less than a second here. */
  private static final long FULL_WAIT_NANOS_MAX = 800_000_000;

  /** In bytes for each nanosecond, before the first flush: 64 MB/s. */
  private static final double FIRST_PACE = 0.064;

  /** 256 KB/s. */
  private static final double PACE_MIN = 0.000_256;

  /** What the last flush counts for in the pace. */
  private static final double LAST_SHARE = 0.3;

  private final EngineContext context;
  private final Backlog backlog;

  /** When what was let through so far is paid for. */
  private final AtomicLong paidAt;

  private volatile double pace = FIRST_PACE;
  private final StallCounters stalls = new StallCounters();

  /// An engine's unflushed data.
  ///
  /// @threads safe
  public interface Backlog {
    /// Returns the fraction of flush throughput granted to writers: 0 stops them, infinity is no
    /// limit.
    double share();

    /// Returns how many bytes of memory come back when it is written.
    long drainingBytes();

    /// Requests a background flush.
    void request();

    /// Why it cannot be written, or null.
    @Nullable Exception failure();

    /// Describes the backlog for error messages: "2 memtables of 10 bytes".
    String text();

    /// Adds the backlog to an event.
    void describe(StallEvent event);
  }

  /// @param backlog asked before each write
  public WriteThrottle(EngineContext context, Backlog backlog) {
    this.context = context;
    this.backlog = backlog;
    this.paidAt = new AtomicLong(context.clock().nanos() - BURST_NANOS);
  }

  /// Returns the fraction of flush throughput granted to writers: 1 halfway between the slowdown
  /// and stop thresholds, and less toward the stop.
  ///
  /// @param debt as [#debt] has it
  public static double share(double debt) {
    return debt == 0 ? Double.POSITIVE_INFINITY : (1 - debt) / debt;
  }

  /// Scales a backlog so that `slow` is 0 and twice that is 1.
  public static double debt(long much, long slow) {
    return Math.clamp((double) (much - slow) / slow, 0, 1);
  }

  /// Returns the nanoseconds that `bytes` cost at a share of `pace` bytes per nanosecond.
  static long nanos(long bytes, double share, double pace) {
    return (long) (bytes / Math.max(PACE_MIN, pace * share));
  }

  /// Returns the sleep for a writer that owes `owed` nanoseconds, `cost` of them for this write:
  /// none yet, or all.
  static long sleep(long owed, long cost) {
    long gathered =
        cost > DEAR_NANOS
            ? DEAR_GATHERED_NANOS
            : Math.clamp(WRITES_PER_SLEEP * cost, SLEEP_NANOS_MIN, GATHERED_NANOS_MAX);
    return owed < gathered ? 0 : Math.min(owed, SLEEP_NANOS_MAX);
  }

  /// Returns the time at which a write costing `cost` nanoseconds is paid, following one paid at
  /// `before`. Debt is capped at one sleep, so it does not outlast a slowdown.
  static long paidAt(long before, long now, long cost) {
    long begin = Math.clamp(before, now - BURST_NANOS, now + SLEEP_NANOS_MAX);
    return begin + Math.min(cost, SLEEP_NANOS_MAX);
  }

  /// Records the written bytes that a flush covered.
  public void flushed(long bytes, long nanos) {
    pace = (1 - LAST_SHARE) * pace + LAST_SHARE * bytes / Math.max(1, nanos);
  }

  /// Like [Engine#awaitRoom].
  public void await(long bytes, boolean mayRefuse) {
    double share = backlog.share();
    if (share == Double.POSITIVE_INFINITY || !context.services().isStarted()) {
      return;
    }
    backlog.request();
    long pause = share > 0 ? pause(nanos(bytes, share, pace)) : 0;
    if (share > 0 && pause == 0) {
      return;
    }
    StallEvent event = Recording.isOn() ? new StallEvent() : null;
    if (event != null) {
      backlog.describe(event);
      event.begin();
    }
    long begun = context.clock().nanos();
    try {
      if (pause > 0) {
        Nap.of(this, pause);
      } else {
        awaitNotFull(mayRefuse);
      }
    } finally {
      stalls.held(pause == 0, context.clock().nanos() - begun);
      if (event != null && event.shouldCommit()) {
        event.keyspace = context.name();
        event.stopped = pause == 0;
        event.commit();
      }
    }
  }

  /// Like [Engine#requireFlushable].
  public void requireFlushable() {
    if (backlog.failure() != null && backlog.share() == 0) {
      backlog.request();
      awaitNotFull(true);
    }
  }

  /// Space may have returned since a flush last failed, so a lack of it rejects a write only if a
  /// flush that began during the wait fails too.
  private void awaitNotFull(boolean mayRefuse) {
    long begun = context.clock().nanos();
    long nap = FULL_SLEEP_NANOS_MIN;
    Exception why = backlog.failure();
    int newFailures = 0;
    // A busy machine wakes a thread late, so the clock counts; a clock that stands still does not.
    for (long waited = 0;
        Math.max(waited, context.clock().nanos() - begun) < FULL_WAIT_NANOS_MAX;
        waited += nap) {
      if (why != null && !mayRefuse) {
        return;
      }
      // The first new failure may be that of a flush that began before the space returned.
      if (why != null && (newFailures > 1 || !(why instanceof NoSpaceException))) {
        throw refused(why);
      }
      nap = Math.min(2 * nap, FULL_SLEEP_NANOS_MAX);
      Nap.of(this, nap);
      if (backlog.share() > 0) {
        return;
      }
      Exception latest = backlog.failure();
      newFailures += latest != null && !latest.equals(why) ? 1 : 0;
      why = latest;
      // The flush that was under way may not have been enough.
      backlog.request();
    }
  }

  /// Like [Engine#drainingBytes].
  public long drainingBytes() {
    return backlog.failure() == null ? backlog.drainingBytes() : 0;
  }

  /// Returns the stall statistics.
  public StallStats stats() {
    return stalls.stats();
  }

  /** Notes what a write costs; answers for how long the writer is to sleep. */
  private long pause(long cost) {
    long now = context.clock().nanos();
    long before = paidAt.get();
    long paid = paidAt(before, now, cost);
    while (!paidAt.compareAndSet(before, paid)) {
      before = paidAt.get();
      paid = paidAt(before, now, cost);
    }
    return sleep(paid - now, cost);
  }

  private VarveException refused(Exception why) {
    stalls.refused();
    String what =
        "keyspace '"
            + context.name()
            + "' holds "
            + backlog.text()
            + " that cannot be flushed: the write was rejected, reads and deletes still work";
    return why instanceof NoSpaceException full
        ? new DiskFullException(what + ". Free disk space; writes resume automatically", full)
        : new StoreIoException(what, why instanceof IOException io ? io : new IOException(why));
  }
}
