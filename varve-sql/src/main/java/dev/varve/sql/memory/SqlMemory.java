package dev.varve.sql.memory;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.sql.txn.FaultPoint;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The memory that SQL cannot spill: syntax trees, plans, parameters, large values and uncommitted
/// changes. Each session charges it to an [Account], which reserves it in the store's budget.
///
/// Half of the budget is always granted. More is granted up to [#limit] if the budget has it free,
/// and to the largest running statement first: statements that grew side by side would all fail.
/// Where [LargeValues] lends more than that limit, a large charge is borrowed instead.
///
/// @threads safe; an account belongs to its session's thread
public final class SqlMemory {
  /// What a session may use without a reservation, so that short statements never wait or fail.
  public static final long FREE_BYTES = 64 << 10;

  private static final long STEP_BYTES = 64 << 10;
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
  private static final long POLL_MILLIS = 10;

  private final Store store;
  private final Map<Class<?>, Object> caches = new ConcurrentHashMap<>();
  private final long budget;
  private final long limit;

  // Guarded by this.
  private final Set<Account> holders = new HashSet<>();
  private long total;
  private long cachedTotal;

  /// When an account last released all its memory.
  private long lastFinishNanos = System.nanoTime();

  /// Creates the memory of the databases within a store's budget.
  public SqlMemory(Store store) {
    this.store = store;
    budget = store.options().memory().bytes();
    // A commit briefly needs more than was charged, so the heap must be twice as large.
    limit = Math.max(budget / 2, Math.min(budget, Runtime.getRuntime().maxMemory() / 2) / 16 * 13);
  }

  /// Returns the cache of a class that all databases within this budget share.
  public <C> C cache(Class<C> type, Function<Store, C> factory) {
    return type.cast(caches.computeIfAbsent(type, _ -> factory.apply(store)));
  }

  /// Opens the account of a session.
  public Account open(MemoryUser session) {
    return new Account(session);
  }

  /// Returns the memory that all sessions have reserved.
  public synchronized long total() {
    return total;
  }

  /// The memory of one session.
  public final class Account {
    final MemoryUser session;
    private @Nullable MemoryReservation reservation;
    private final LargeValues.Loan loan = LargeValues.SHARED.new Loan();
    private long used;
    private boolean closed;

    /// How long the session's current call has waited for memory.
    long waitNanos;

    /// Whether the session is running work under [Admission].
    boolean admitted;

    // Changed under the monitor, where other sessions read them.
    private long reserved;
    private long cached;
    private boolean waiting;

    private Account(MemoryUser session) {
      this.session = session;
    }

    /// Adds bytes, or releases them if the number is negative. May wait for other statements.
    ///
    /// @throws SqlException with SQLSTATE 53200, and nothing added, if they do not fit
    public void charge(long bytes) {
      assert !closed || bytes == 0 : "charged " + bytes + " bytes to a closed account";
      assert used + bytes >= 0 : "released " + -bytes + " of " + used + " bytes";
      assert bytes <= 0 || session.passes(FaultPoint.CHARGE);
      long excess = used + bytes - FREE_BYTES - reserved;
      if (loan.bytes > 0 || (bytes >= LargeValues.BYTES_MIN && exceedsBudget(excess))) {
        setLoan(excess > LargeValues.BYTES_MIN ? excess : 0, bytes);
        excess -= loan.bytes;
      }
      if (bytes > 0 && excess > 0) {
        grow(Math.max(excess, STEP_BYTES), used + bytes);
      } else if (bytes < 0 && reserved > 0 && -excess >= Math.min(reserved, STEP_BYTES)) {
        shrink(Math.min(reserved, -excess));
      }
      used += bytes;
    }

    private boolean exceedsBudget(long more) {
      return LargeValues.SHARED.capacity > limit && reserved + more > budget / 4;
    }

    /// A release never waits or fails. What it leaves of a loan, the next charge reserves.
    private void setLoan(long wanted, long change) {
      try {
        if (wanted <= loan.bytes) {
          loan.repay(loan.bytes - wanted);
        } else if (change > 0 && !loan.borrow(wanted - loan.bytes, WAIT_NANOS, session::check)) {

          throw loan.isPossible(wanted - loan.bytes)
              ? loansAreTaken()
              : refusal(
                  used + change,
                  "there is memory for one value of "
                      + size(LargeValues.SHARED.valueBytes())
                      + " (varve.largeValue, or a tenth of the heap)");
        }
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    /// Gives a new call of the session its full time to wait for memory.
    public void startCall() {
      waitNanos = 0;
    }

    /// Adds a few bytes without waiting or failing. The next [#charge] reserves them.
    public void overdraw(long bytes) {
      used += bytes;
    }

    /// Returns the bytes that are charged.
    public long used() {
      return used;
    }

    /// Asserts that the account is empty. Only assertions call this.
    public boolean close() {
      closed = true;
      assert used == 0 && reserved == 0 && cached == 0
          : "closed with " + used + " bytes used, " + reserved + " reserved, " + cached + " cached";
      return true;
    }

    private void grow(long bytes, long needed) {
      MemoryReservation held = reservation();
      boolean guaranteed = take(bytes, needed);
      boolean granted = false;
      try {
        if (guaranteed) {
          held.reserve(bytes);
        } else if (!awaitBudget(held, bytes)) {
          throw refusal(
              needed,
              "other sessions and the store's data leave too little of the "
                  + size(budget)
                  + " budget");
        }
        granted = true;
      } finally {
        if (!granted) {
          shrink(bytes);
        }
      }
    }

    /// Reserves bytes beyond half of the budget. Retries for a limited time while another statement
    /// runs, because that statement may release memory or may have taken what a flush just freed.
    private boolean awaitBudget(MemoryReservation held, long bytes) {
      long began = System.nanoTime();
      while (!held.tryReserve(bytes) && !held.awaitReserve(bytes)) {
        synchronized (SqlMemory.this) {
          if (System.nanoTime() - began >= WAIT_NANOS
              || holders.stream().noneMatch(other -> other != this && other.session.isWorking())) {
            return false;
          }
          pause();
        }
      }
      return true;
    }

    /// Takes bytes from the total, and returns whether that is within half of the budget.
    private boolean take(long bytes, long needed) {
      if (reserved + bytes > limit) {
        throw refusal(needed, "the limit is " + size(limit));
      }
      synchronized (SqlMemory.this) {
        while (mustYield(bytes)) {
          pause();
        }
        if (total + bytes > limit) {
          throw refusal(
              needed,
              "other sessions and cached plans hold "
                  + size(total - reserved)
                  + " of the limit of "
                  + size(limit));
        }
        holders.add(this);
        reserved += bytes;
        total += bytes;
        return total <= budget / 2;
      }
    }

    /// Returns whether a charge should wait for another session, which can be expected to release
    /// its memory soon. The last eighth of the limit is what lets the largest statement finish. A
    /// charge that reaches it also waits for loads whose clients are slow, and waits longer while
    /// statements are finishing.
    private boolean mustYield(long bytes) {
      long wanted = total + bytes;
      boolean scarce = wanted > limit - limit / 8;
      boolean patient =
          waitNanos < WAIT_NANOS
              || (scarce
                  && waitNanos < WAIT_NANOS_MAX
                  && System.nanoTime() - lastFinishNanos < WAIT_NANOS / 2);
      long least = wanted > limit ? 0 : reserved;
      return wanted > budget / 2
          && patient
          && holders.stream()
              .anyMatch(other ->
                  other != this
                      && other.reserved > least
                      && !other.waiting
                      && (other.session.isWorking() || (scarce && other.isLoading())));
    }

    private boolean isLoading() {
      return session.activity().copy() != null;
    }

    private void pause() {
      session.check();
      long began = System.nanoTime();
      waiting = true;
      try {
        SqlMemory.this.wait(POLL_MILLIS);
      } catch (InterruptedException e) {
        throw interrupted(e);
      } finally {
        waiting = false;
      }
      waitNanos += System.nanoTime() - began;
    }

    private void shrink(long bytes) {
      synchronized (SqlMemory.this) {
        reserved -= bytes;
        total -= bytes;
        assert reserved >= 0 && total >= reserved : reserved + " reserved of " + total;
        if (reserved == 0) {
          holders.remove(this);
          lastFinishNanos = System.nanoTime();
        }
      }
      releaseSurplus();
    }

    private void releaseSurplus() {
      if (reservation != null) {
        reservation.release(Math.max(0, reservation.bytes() - reserved - cached));
      }
    }

    /// Lets the engines use bytes that a commit is about to release. They still count here.
    public void lend(long bytes) {
      if (reservation != null) {
        reservation.release(Math.min(bytes, reservation.bytes()));
      }
    }

    /// Sets the size of the session's cached statements, unless that exceeds a thirty-second of the
    /// budget, or an eighth for all sessions. Never waits.
    public boolean tryCache(long bytes) {
      long wanted = Math.ceilDiv(Math.max(0, bytes - FREE_BYTES), STEP_BYTES) * STEP_BYTES;
      long more = wanted - cached;
      if (more == 0 || (more == -STEP_BYTES && bytes > 0)) {
        return true;
      }
      synchronized (SqlMemory.this) {
        if (more > 0
            && (wanted > budget / 32 || cachedTotal + more > budget / 8 || total + more > limit)) {
          return false;
        }
        cached = wanted;
        cachedTotal += more;
        total += more;
      }
      if (more > 0) {
        reservation().reserve(more);
      } else {
        releaseSurplus();
      }
      return true;
    }

    private MemoryReservation reservation() {
      if (reservation == null) {
        reservation = store.memoryReservation();
      }
      return reservation;
    }
  }

  private static SqlException loansAreTaken() {
    return new SqlException(
        SqlState.OUT_OF_MEMORY,
        "another session's transaction or open result holds the memory for large values; try again"
            + " when it has ended");
  }

  private static SqlException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new SqlException(SqlState.QUERY_CANCELED, "interrupted while waiting for memory", cause);
  }

  private static SqlException refusal(long needed, String reason) {
    return new SqlException(
        SqlState.OUT_OF_MEMORY,
        "the statement and its transaction's uncommitted changes need at least "
            + size(needed)
            + " of memory, but "
            + reason
            + "; use smaller statements, values or transactions, or raise the heap size and the"
            + " 'memory' option");
  }

  private static String size(long bytes) {
    return bytes < 1 << 20
        ? (bytes >> 10) + " KiB"
        : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
  }
}
