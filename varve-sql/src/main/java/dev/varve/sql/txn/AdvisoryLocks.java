package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PersistentMap;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One session's advisory locks, whose keys mean something only to the application. A lock that is
/// taken several times must be released as often.
///
/// @threads the session's
public final class AdvisoryLocks {
  /// The most locks that a session holds.
  private static final int COUNT_MAX = 10_000;

  /// A lock and its mode. Keys given as a pair of integers are apart from those given as one.
  public record Request(long key, boolean pair, boolean shared) implements Comparable<Request> {
    private static final Comparator<Request> ORDER =
        Comparator.comparingLong(Request::key)
            .thenComparing(Request::pair)
            .thenComparing(Request::shared);

    @Override
    public int compareTo(Request other) {
      return ORDER.compare(this, other);
    }
  }

  /// How often the session has taken each of its session locks, at one time.
  public record Counts(PersistentMap<Request, Long> all) {
    /// No locks.
    public static final Counts NONE = new Counts(new PersistentMap<>());

    long of(Request request) {
      return Objects.requireNonNullElse(all.get(request), 0L);
    }

    Counts with(Request request, long count) {
      return new Counts(all.with(request, count == 0 ? null : count));
    }
  }

  /// The locks of all sessions of a store.
  ///
  /// @threads safe
  public static final class Table {
    private record Key(int database, long value, boolean pair) {}

    /// @param users the number of sessions that hold the lock or ask for it, for each mode
    private record Entry(ModeLock lock, int users) {}

    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
    private final LockWaits waits;

    /// Creates an empty table.
    public Table(LockWaits waits) {
      this.waits = waits;
    }

    /// Reports each grant and each waiting request.
    public void forEach(BiConsumer<Request, ModeLock.Claim> action) {
      entries.forEach(
          (key, entry) ->
              entry
                  .lock()
                  .claims()
                  .forEach(
                      claim ->
                          action.accept(
                              new Request(key.value(), key.pair(), claim.mode() == LockMode.SHARE),
                              claim)));
    }

    private ModeLock retain(LockOwner owner, Request request) {
      return entries
          .merge(
              new Key(owner.activity().database(), request.key(), request.pair()),
              new Entry(new ModeLock(), 1),
              (old, _) -> new Entry(old.lock(), old.users() + 1))
          .lock();
    }

    private void release(LockOwner owner, Request request) {
      entries.computeIfPresent(
          new Key(owner.activity().database(), request.key(), request.pair()),
          (_, old) -> old.users() == 1 ? null : new Entry(old.lock(), old.users() - 1));
    }
  }

  private static final class Held {
    final ModeLock.Hold hold;

    boolean byTransaction;

    /// The number of undone attempts that keep it until their statement ends.
    int attempts;

    Held(ModeLock.Hold hold) {
      this.hold = hold;
    }
  }

  private final Table table;
  private final LockOwner owner;
  private final Map<Request, Held> held = new HashMap<>();
  private final List<Request> ofTransaction = new ArrayList<>();
  private Counts counts = Counts.NONE;
  private boolean transactionEnded;

  /// Creates a session's empty set of locks.
  public AdvisoryLocks(Table table, LockOwner owner) {
    this.table = table;
    this.owner = owner;
  }

  /// Notes whether the running statement's transaction has ended, as it has when the later rows of
  /// a result are read. The statement's transaction locks are then released at once.
  public void transactionEnded(boolean ended) {
    transactionEnded = ended;
  }

  /// Takes a lock for the session or until the transaction ends, and returns whether it did.
  public boolean lock(Request request, boolean forTransaction, boolean wait) {
    Held known = held.get(request);
    if (known == null) {
      known = acquire(request, wait);
      if (known == null) {
        return false;
      }
      held.put(request, known);
    }
    if (!forTransaction) {
      counts = counts.with(request, counts.of(request) + 1);
    } else if (transactionEnded) {
      releaseIfUnused(request, known);
    } else if (!known.byTransaction) {
      known.byTransaction = true;
      ofTransaction.add(request);
    }
    return true;
  }

  private @Nullable Held acquire(Request request, boolean wait) {
    if (held.size() == COUNT_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a session can hold at most " + COUNT_MAX + " advisory locks");
    }
    LockMode mode = request.shared() ? LockMode.SHARE : LockMode.EXCLUSIVE;
    ModeLock lock = table.retain(owner, request);
    ModeLock.Hold hold = null;
    try {
      hold = wait ? lock.acquire(owner, mode, table.waits) : lock.tryAcquire(owner, mode);
      return hold == null ? null : new Held(hold);
    } finally {
      if (hold == null) {
        table.release(owner, request);
      }
    }
  }

  /// Releases a session lock once, and returns false if it was not held.
  public boolean unlock(Request request) {
    Held known = held.get(request);
    if (known == null || counts.of(request) == 0) {
      return false;
    }
    counts = counts.with(request, counts.of(request) - 1);
    releaseIfUnused(request, known);
    return true;
  }

  /// Releases all session locks.
  public void unlockAll() {
    counts = Counts.NONE;
    Map.copyOf(held).forEach(this::releaseIfUnused);
  }

  /// Returns the session locks, for [#restore].
  public Counts counts() {
    return counts;
  }

  /// Undoes what a statement that runs again has done to the session locks. Those that it took stay
  /// until the returned action runs, so that it gets them again. One that it released may have a
  /// new holder.
  public Runnable restore(Counts earlier) {
    Map<Request, Held> kept = new HashMap<>(held);
    kept.keySet().removeIf(request -> counts.of(request) == 0);
    kept.values().forEach(known -> known.attempts++);
    counts = Counts.NONE;
    earlier.all.forEach(
        (request, count) -> {
          if (lock(request, false, false)) {
            counts = counts.with(request, count);
          }
        });
    return () ->
        kept.forEach(
            (request, known) -> {
              known.attempts--;
              releaseIfUnused(request, known);
            });
  }

  /// Returns the locks that end with the transaction.
  public List<Request> ofTransaction() {
    return List.copyOf(ofTransaction);
  }

  /// Takes a transaction's lock from a holder that is about to release it.
  public void inherit(Request request) {
    LockMode mode = request.shared() ? LockMode.SHARE : LockMode.EXCLUSIVE;
    held.put(request, new Held(table.retain(owner, request).inherit(owner, mode)));
    var _ = lock(request, true, false);
  }

  /// Returns the number of the transaction's locks, for [#rollbackTo].
  public int mark() {
    return ofTransaction.size();
  }

  /// Releases the locks that the transaction took after a mark.
  public void rollbackTo(int mark) {
    while (ofTransaction.size() > mark) {
      Request request = ofTransaction.removeLast();
      Held known = requireNonNull(held.get(request));
      known.byTransaction = false;
      releaseIfUnused(request, known);
    }
  }

  private void releaseIfUnused(Request request, Held known) {
    if (counts.of(request) == 0 && !known.byTransaction && known.attempts == 0) {
      held.remove(request);
      known.hold.release();
      table.release(owner, request);
      table.waits.released(owner);
    }
  }
}
