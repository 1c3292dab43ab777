package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The counters and locks of one space, shared by all transactions.
///
/// There is no lock table: a writer searches the write sets of the space's other writers. A lone
/// writer therefore locks almost for free, and a commit releases any number of locks at once.
final class SpaceState {
  final Space space;
  final Keyspace keyspace;
  final AtomicLong lastRowId = new AtomicLong();
  final AtomicLong lastAutoIncrement = new AtomicLong();
  volatile long rows;

  /// The number of the last commit that wrote here, set before that commit becomes visible.
  volatile long lastCommit;

  /// No committed key is greater, so appending needs no search for a duplicate.
  private volatile byte @Nullable [] ceiling;

  volatile @Nullable RowRules rules;

  /// The online index builds on this table.
  final List<IndexBackfill> backfills = new CopyOnWriteArrayList<>();

  private final List<WriteSet> writers = new ArrayList<>();
  private final LockQueues queues = new LockQueues();
  private @Nullable SqlTransaction exclusive;
  private final @Nullable SeriesView series;

  SpaceState(Space space, Keyspace keyspace) {
    this.space = space;
    this.keyspace = keyspace;
    series = space.columnar() ? new SeriesView(space, keyspace, false) : null;
  }

  byte @Nullable [] committed(byte[] key) {
    if (series != null) {
      return series.get(key);
    }
    return Arrays.compareUnsigned(key, ceiling) > 0 ? null : keyspace.get(key);
  }

  /// Scans the latest committed entries.
  Entries committed(KeyRange range) {
    return series == null
        ? new Entries.Stored(keyspace.cursor(range), false)
        : new SeriesEntries(new SeriesView(space, keyspace, false), range, false);
  }

  void raiseCeiling(byte[] key) {
    if (Arrays.compareUnsigned(key, ceiling) > 0) {
      ceiling = key;
    }
  }

  /// Takes the shared lock that every writer of the space holds.
  synchronized WriteSet join(SqlTransaction transaction) {
    transaction.await(this, () -> exclusive);
    if (ceiling == null) {
      try (Cursor cursor = keyspace.cursor(Keys.all(space))) {
        ceiling = cursor.seekToLast() ? cursor.key() : new byte[0];
      }
    }
    WriteSet writes = new WriteSet(transaction, this);
    writers.add(writes);
    return writes;
  }

  /// Blocks new writers, then waits for the current ones to finish.
  synchronized WriteSet lockExclusive(SqlTransaction transaction) {
    WriteSet own = transaction.writes(this);
    if (exclusive != transaction) {
      transaction.await(this, () -> exclusive);
      exclusive = transaction;
      try {
        transaction.await(
            this,
            () -> writers.size() == 1 ? null : writers.get(writers.get(0) == own ? 1 : 0).owner);
      } catch (RuntimeException e) {
        exclusive = null;
        notifyAll();
        throw e;
      }
    }
    return own;
  }

  /// Takes a combination of the locks defined in [WriteSet].
  WriteSet.Node lock(WriteSet own, byte[] key, int locks) {
    own.owner.charge(0); // Pays for the previous node, outside the monitor.
    WriteSet.Node node;
    LockQueues.Ticket ticket;
    synchronized (this) {
      node = own.node(key);
      // A transaction that already has a lock on the key may be what the queue is waiting for.
      if (locks != WriteSet.WRITE || node.locks != 0 || writers.size() == 1) {
        return acquire(node, locks, 0);
      }
      if (!queues.has(key) && holder(own, key, locks) == null) {
        return grant(node, locks);
      }
      ticket = queues.join(key, own.owner);
    }
    try {
      long start = System.nanoTime();
      ticket.awaitTurn(start);
      return acquire(node, locks, start);
    } finally {
      synchronized (this) {
        queues.leave(key, ticket);
      }
      if (node.locks == 0) {
        own.owner.store.lockWaits.released(own.owner);
      }
    }
  }

  /// @param start when the wait began, or 0 if it begins now
  private synchronized WriteSet.Node acquire(WriteSet.Node node, int locks, long start) {
    int needed = locks & ~node.locks;
    if (needed != 0 && writers.size() > 1 && holder(node.set, node.key, needed) != null) {
      SqlTransaction owner = node.set.owner;
      owner.store.lockWaits.await(
          owner,
          this,
          start == 0 ? System.nanoTime() : start,
          () -> holder(node.set, node.key, needed));
    }
    return grant(node, needed);
  }

  private static WriteSet.Node grant(WriteSet.Node node, int needed) {
    if (needed != 0) {
      if (node.locks == 0) {
        node.set.owner.locked(node);
      }
      node.locks |= needed;
      node.set.owner.observe(node.key);
    }
    return node;
  }

  private @Nullable SqlTransaction holder(WriteSet own, byte[] key, int locks) {
    int conflicting =
        (locks & WriteSet.WRITE)
            | ((locks & WriteSet.REFERENCE) != 0 ? WriteSet.REMOVE : 0)
            | ((locks & WriteSet.REMOVE) != 0 ? WriteSet.REFERENCE : 0);
    for (WriteSet other : writers) {
      WriteSet.Node node = other == own ? null : other.find(key);
      if (node == null ? other != own && other.isDiscarded() : (node.locks & conflicting) != 0) {
        return other.owner;
      }
    }
    return null;
  }

  synchronized void unlock(WriteSet.Node node) {
    node.locks = 0;
    notifyAll();
  }

  /// Frees a write set whose commit is about to be applied.
  synchronized void discard(WriteSet own) {
    own.discard();
  }

  synchronized void leave(WriteSet own) {
    backfills.forEach(backfill -> backfill.note(own));
    writers.remove(own);
    if (exclusive == own.owner) {
      exclusive = null;
    }
    notifyAll();
  }
}
