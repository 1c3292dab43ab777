package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The part of a transaction that knows only keys: its write sets, their locks and memory, the log
/// that undoes them, and the batch that commits them.
///
/// @threads one at a time
public abstract class Transaction {
  /// Memory is reserved in steps of this size, and the first step is free.
  private static final long RESERVATION_STEP = 256 << 10;

  private static final int VERSION_BYTES = 56;

  /// False while the transaction gives up on a lock instead of waiting for it.
  public boolean waits = true;

  /// The number of the current statement, which its writes carry.
  protected int statement;

  final LockOwner session;
  final LockWaits lockWaits;
  private final Map<Space, WriteSet> sets = new HashMap<>();
  private final List<WriteSet> counted = new ArrayList<>();
  private final ArrayList<WriteSet.Node> written = new ArrayList<>();
  private final ArrayList<WriteSet.Node> locked = new ArrayList<>();
  private long credit = RESERVATION_STEP;
  private long reserved;

  /// Creates a transaction without writes or locks.
  protected Transaction(LockOwner session, LockWaits lockWaits) {
    this.session = session;
    this.lockWaits = lockWaits;
  }

  /// Takes memory from the budget, which may wait, or returns it if the number is negative.
  protected abstract void reserve(long bytes);

  /// Called when the transaction gets its first write set.
  protected abstract void startedWriting();

  /// Notes that a result depends on the value of a key.
  public abstract void observe(byte[] key);

  /// Returns the write set of a space, or null if the transaction has none.
  public final @Nullable WriteSet findWrites(Space space) {
    return sets.isEmpty() ? null : sets.get(space);
  }

  /// Returns the write set of a space. Creating it waits while the space is locked exclusively.
  public final WriteSet writes(SharedSpace state) {
    WriteSet writes = sets.get(state.space);
    if (writes == null) {
      writes = state.join(this);
      sets.put(state.space, writes);
      if (sets.size() == 1) {
        startedWriting();
      }
    }
    return writes;
  }

  /// Returns whether the transaction has a write set.
  protected final boolean isWriter() {
    return !sets.isEmpty();
  }

  /// Sets the value of a key; null deletes it.
  public final void write(WriteSet.Node node, byte @Nullable [] value, int rowDelta) {
    charge(cost(node, value));
    WriteSet.Version version = new WriteSet.Version(value, statement, rowDelta, node.version);
    written.add(node);
    node.version = version;
    node.set.rowDelta += rowDelta;
    if (rowDelta != 0) {
      saveCounters(node.set);
    }
  }

  /// Returns the key of each write, in the order of the writes.
  public final List<WriteSet.Node> written() {
    return written;
  }

  /// Undoes the writes after the first `count`, and keeps their locks.
  protected final void undoAfter(int count) {
    while (written.size() > count) {
      WriteSet.Node node = written.removeLast();
      WriteSet.Version version = requireNonNull(node.version);
      node.set.rowDelta -= version.rowDelta();
      node.version = version.older();
      credit += cost(node, version.value());
    }
  }

  /// Includes a table's counters in the commit.
  public final void saveCounters(WriteSet rows) {
    if (!counted.contains(rows)) {
      counted.add(rows);
    }
  }

  /// Returns the write sets whose counters the commit stores.
  public final List<WriteSet> counted() {
    return counted;
  }

  void locked(WriteSet.Node node) {
    locked.add(node);
  }

  /// Returns the number of key locks granted so far.
  public final int lockCount() {
    return locked.size();
  }

  /// Releases the key locks after the first `count`, which must not cover any writes.
  public final void unlockAfter(int count) {
    if (locked.size() > count) {
      while (locked.size() > count) {
        WriteSet.Node node = locked.removeLast();
        node.set.space.unlock(node);
      }
      lockWaits.released(session);
    }
  }

  void await(SharedSpace monitor, Supplier<List<LockOwner>> holders) {
    if (!holders.get().isEmpty()) {
      await(monitor, System.nanoTime(), holders);
    }
  }

  /// Waits for a lock that is taken.
  void await(SharedSpace monitor, long start, Supplier<List<LockOwner>> holders) {
    if (!waits) {
      throw LockWaits.notAvailable("a row");
    }
    lockWaits.await(session, monitor, start, holders);
  }

  /// A value counts twice, because the commit copies it into a batch. A large row of a time series
  /// is also copied into a segment of its own size.
  private static long cost(WriteSet.Node node, byte @Nullable [] value) {
    long length = value == null ? 0 : value.length;
    return VERSION_BYTES
        + length * (length > RESERVATION_STEP && node.set.space.space.columnar() ? 3 : 2);
  }

  /// Charges memory. It may wait, so the caller must hold no monitor.
  public final void charge(long bytes) {
    if (bytes > credit) {
      long more = Math.max(bytes - credit, RESERVATION_STEP);
      reserve(more);
      reserved += more;
      credit += more;
    }
    credit -= bytes;
  }

  /// Notes memory that the next [#charge] pays for.
  void owe(long bytes) {
    credit -= bytes;
  }

  /// Returns the memory taken from the budget.
  protected final long reserved() {
    return reserved;
  }

  /// Returns the memory of undone writes to the budget.
  protected final void trimMemory() {
    long spare = Math.min(reserved, credit - RESERVATION_STEP);
    if (spare > 0) {
      reserve(-spare);
      reserved -= spare;
      credit -= spare;
    }
  }

  /// Adds the writes to a batch, except for those of columnar spaces, whose stored form differs.
  /// Returns the greatest key written in each space.
  protected final List<WriteSet.Node> addWrites(WriteBatch batch) {
    List<WriteSet.Node> lastWrites = new ArrayList<>();
    for (WriteSet writes : sets.values()) {
      WriteSet.Node last = null;
      for (WriteSet.Node node = writes.first(); node != null; node = node.next) {
        if (node.version != null) {
          add(batch, writes.space, node.key, node.version.value());
          last = node;
        }
      }
      if (last != null) {
        lastWrites.add(last);
      }
    }
    return lastWrites;
  }

  private static void add(
      WriteBatch batch, SharedSpace state, byte[] key, byte @Nullable [] value) {
    if (state.space.columnar()) {
      return;
    }
    if (value == null) {
      batch.delete(state.keyspace, key);
    } else {
      batch.put(state.keyspace, key, value);
    }
  }

  /// Frees the write sets of a transaction whose batch is about to be applied.
  protected final void discardWrites() {
    written.clear();
    written.trimToSize();
    locked.clear();
    locked.trimToSize();
    sets.values().forEach(writes -> writes.space.discard(writes));
  }

  /// Releases all key locks and the memory.
  protected final void leave() {
    if (!sets.isEmpty()) {
      sets.forEach((_, writes) -> writes.space.leave(writes));
      lockWaits.released(session);
    }
    if (reserved > 0) {
      reserve(-reserved);
    }
  }
}
