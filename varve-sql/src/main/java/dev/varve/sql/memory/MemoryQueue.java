package dev.varve.sql.memory;

import dev.varve.kv.Store;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Admits statements while their minimums fit, and queues the others in order of arrival.
///
/// A statement's minimum is the memory with which it can finish by spilling. A statement that makes
/// no progress may be waiting for its client, for a lock, or for one in the queue. It is therefore
/// *suspended*: only what it holds counts, and it queues again, at the front, before it continues.
/// So some statement always runs.
///
/// The heap belongs to the process, so all stores share the queues.
///
/// @threads safe
public final class MemoryQueue {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// The largest minimum of a statement in the queue that keeps simple ones from waiting for joins.
  private static final long LIGHT_BYTES_MAX = 2 << 20;

  private static final MemoryQueue LIGHT = new MemoryQueue(0.25);
  private static final MemoryQueue HEAVY = new MemoryQueue(0.75);

  /// Index builds and copies of tables can take hours, so no query waits behind them.
  private static final MemoryQueue REBUILDS = new MemoryQueue(2);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// This queue's memory, relative to that for the minimums of all queries.
  private final double share;

  private final ReentrantLock lock = new ReentrantLock();
  private final List<Ticket> admitted = new ArrayList<>();
  private final Deque<Ticket> waiting = new ArrayDeque<>();
  private long inspectedAt;

  private MemoryQueue(double share) {
    this.share = share;
  }

  /// Returns a query's ticket, which has yet to [enter][Ticket#enter].
  ///
  /// @param held returns the part of the minimum that is in use, on any thread
  public static Ticket forQuery(Store store, Activity session, long minimum, LongSupplier held) {
    return ofQueries(minimum).new Ticket(store, session, minimum, held, () -> false);
  }

  /// Returns a ticket that enters once, and keeps all its memory until it leaves.
  ///
  /// @param busy replaces the reports of progress, on any thread
  public static Ticket forSample(Store store, Activity session, long bytes, BooleanSupplier busy) {
    return ofQueries(bytes).new Ticket(store, session, bytes, () -> bytes, busy);
  }

  /// Like [#forSample], in the queue of index builds and copies of tables.
  public static Ticket forRebuild(Store store, Activity session, long bytes, BooleanSupplier busy) {
    return REBUILDS.new Ticket(store, session, bytes, () -> bytes, busy);
  }

  private static MemoryQueue ofQueries(long minimum) {
    return minimum <= LIGHT_BYTES_MAX ? LIGHT : HEAVY;
  }

  /// One statement's place.
  public final class Ticket {
    private final Store store;
    private final Activity session;
    private final long minimum;
    private final LongSupplier held;
    private final BooleanSupplier busy;
    private final Condition turn = lock.newCondition();
    private volatile boolean running;
    private volatile boolean progressed;
    private long idleNanos;

    private Ticket(
        Store store, Activity session, long minimum, LongSupplier held, BooleanSupplier busy) {
      this.busy = busy;
      this.store = store;
      this.session = session;
      this.minimum = minimum;
      this.held = held;
    }

    /// Reports progress, and waits unless the statement is admitted and not suspended.
    ///
    /// @param check throws if the statement was cancelled
    /// @throws SqlException with SQLSTATE 53200 if suspended statements keep too much for too long
    public void enter(Runnable check) {
      progressed = true;
      if (!running) {
        synchronized (this) { // Several of the statement's threads may call.
          if (!running) {
            admit(this, check);
          }
        }
      }
    }

    /// Gives up the place.
    public void leave() {
      lock.lock();
      try {
        admitted.remove(this);
        wakeFirst();
      } finally {
        lock.unlock();
      }
    }

    private long bytes() {
      return running ? minimum : Math.min(minimum, held.getAsLong());
    }
  }

  private void admit(Ticket ticket, Runnable check) {
    lock.lock();
    try {
      boolean holds = false;
      for (Ticket other : admitted) {
        holds |= other.session == ticket.session;
      }
      if (holds) {
        waiting.addFirst(ticket);
      } else {
        waiting.addLast(ticket);
      }
      awaitTurn(ticket, check);
      if (!admitted.contains(ticket)) {
        admitted.add(ticket);
      }
      ticket.idleNanos = 0;
      ticket.running = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SqlException(SqlState.QUERY_CANCELED, "interrupted while waiting for memory", e);
    } finally {
      ticket.session.waitsForMemory = false;
      waiting.remove(ticket);
      wakeFirst();
      lock.unlock();
    }
  }

  private void awaitTurn(Ticket ticket, Runnable check) throws InterruptedException {
    long since = System.nanoTime();
    while (true) {
      boolean first = ticket.equals(waiting.peek());
      if (first && fits(ticket)) {
        return;
      }
      if (first) {
        suspendIdle(ticket.session);
      }
      if (admitted.stream().anyMatch(each -> each.running || each.busy.getAsBoolean())) {
        since = System.nanoTime();
      } else if (first && (admitted.contains(ticket) || heldBytes() < share * HEAP_BYTES / 4)) {
        return;
      } else if (System.nanoTime() - since >= WAIT_NANOS) {
        throw new SqlException(
            SqlState.OUT_OF_MEMORY,
            "other open cursors and waiting statements hold "
                + (heldBytes() >> 10)
                + " KiB, which leaves too little memory for this statement; close some, or raise"
                + " the heap size");
      }
      check.run();
      ticket.session.waitsForMemory = true;
      var _ = ticket.turn.awaitNanos(first ? POLL_NANOS : 10 * POLL_NANOS);
    }
  }

  /// Queries' minimums may take an eighth of the heap, and those of one store a quarter of its
  /// budget.
  private boolean fits(Ticket ticket) {
    long all = ticket.minimum;
    long own = ticket.minimum;
    for (Ticket other : admitted) {
      long bytes = other.equals(ticket) ? 0 : other.bytes();
      all += bytes;
      own += other.store == ticket.store ? bytes : 0;
    }
    return all <= share * HEAP_BYTES / 8
        && own <= share * ticket.store.options().memory().bytes() / 4;
  }

  private long heldBytes() {
    return admitted.stream().mapToLong(Ticket::bytes).sum();
  }

  private void suspendIdle(Activity waitingSession) {
    long now = System.nanoTime();
    // A pause of the whole JVM counts as one poll.
    long elapsed = Math.min(now - inspectedAt, 2 * POLL_NANOS);
    inspectedAt = now;
    for (Ticket each : admitted) {
      each.idleNanos = each.progressed ? 0 : each.idleNanos + elapsed;
      each.progressed = false;
      each.running &= each.idleNanos < IDLE_NANOS && each.session != waitingSession;
    }
  }

  private void wakeFirst() {
    Ticket first = waiting.peek();
    if (first != null) {
      first.turn.signal();
    }
  }
}
