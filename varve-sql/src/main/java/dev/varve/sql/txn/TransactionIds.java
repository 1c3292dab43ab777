package dev.varve.sql.txn;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Hands out a store's transaction ids, and knows which of them are running. A transaction gets one
/// when it writes a row or asks for it.
///
/// @threads safe
public final class TransactionIds {
  /// The `xmin` of a row that is older than every transaction.
  public static final long FROZEN = 2;

  /// The number of latest ids whose outcome is known.
  private static final int REMEMBERED = 1 << 18;

  /// How far a stored limit lies ahead. Reopening the store skips the rest.
  private static final int RESERVED = 1 << 14;

  /// The ids at one instant.
  public static final class State {
    private final long next;
    private final long[] running;

    private State(long next, long[] running) {
      this.next = next;
      this.running = running;
    }

    /// Returns the id that the next transaction gets.
    public long next() {
      return next;
    }

    /// Returns the ids of the open transactions, in ascending order.
    public LongStream running() {
      return LongStream.of(running).sorted();
    }
  }

  private final BitSet aborted = new BitSet(0);
  private volatile State state = new State(FROZEN + 1, new long[0]);
  private long first = state.next;

  /// No id from this one on has been used, as far as a reopened store knows.
  private volatile long limit = first;

  private WeakReference<@Nullable Object> lastCatalog = new WeakReference<>(null);
  private long catalogId;

  /// Creates the ids of a new store.
  public TransactionIds() {}

  /// Continues at a stored limit.
  public synchronized void startAt(long stored) {
    first = limit = stored;
    state = new State(stored, state.running);
  }

  /// Returns the present state. A transaction leaves it after its commit has become visible.
  public State state() {
    return state;
  }

  /// Returns the id of a new transaction.
  public synchronized long begin() {
    long id = Math.max(state.next, (state.next & ~0xFFFF_FFFFL) + FROZEN + 1);
    resume(id);
    return id;
  }

  /// Notes a transaction that has an id already, because it was prepared.
  public synchronized void resume(long id) {
    long[] running = Arrays.copyOf(state.running, state.running.length + 1);
    running[running.length - 1] = id;
    state = new State(Math.max(state.next, id + 1), running);
  }

  /// Undoes one [#begin] or [#resume].
  public synchronized void end(long id, boolean committed) {
    long[] running = Arrays.copyOf(state.running, state.running.length - 1);
    for (int i = 0; i < running.length; i++) {
      if (running[i] == id) {
        running[i] = state.running[running.length];
        break;
      }
    }
    state = new State(state.next, running);
    if (isRemembered(id)) {
      aborted.set(slot(id), !committed);
    }
  }

  private boolean isRemembered(long id) {
    return id >= Math.max(first, state.next - REMEMBERED);
  }

  private int slot(long id) {
    return (int) ((id - first) % REMEMBERED);
  }

  /// Returns the result of `pg_xact_status`, which is null for an id that is too old.
  public synchronized @Nullable String status(long id) {
    if (id >= state.next) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "transaction ID " + id + " is in the future");
    }
    if (LongStream.of(state.running).anyMatch(each -> each == id)) {
      return "in progress";
    }
    return id == FROZEN
        ? "committed"
        : !isRemembered(id) ? null : aborted.get(slot(id)) ? "aborted" : "committed";
  }

  /// Returns an id that is newer than the changes in a catalog, and the same until another catalog
  /// is asked for.
  public synchronized long ofCatalog(Object catalog) {
    if (!lastCatalog.refersTo(catalog)) {
      lastCatalog = new WeakReference<>(catalog);
      catalogId = begin();
      end(catalogId, true);
    }
    return catalogId;
  }

  /// Returns a limit that must be stored before the ids so far are, or 0 if the stored one covers
  /// them.
  public long dueLimit() {
    long next = state.next;
    return next > limit ? next + RESERVED : 0;
  }

  /// Notes that a commit has the result of [#dueLimit]. The caller holds the commit lock.
  public void stored(long value) {
    if (value != 0) {
      limit = value;
    }
  }
}
