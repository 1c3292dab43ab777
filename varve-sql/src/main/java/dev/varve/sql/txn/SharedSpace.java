package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.type.ByteStrings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The counters and locks of one space, shared by all transactions.
///
/// There is no lock table: a writer searches the write sets of the space's other writers. A lone
/// writer therefore locks almost for free, and a commit releases any number of locks at once.
public abstract class SharedSpace {
  public final Space space;
  public final Keyspace keyspace;
  public final AtomicLong lastRowId = new AtomicLong();
  public final AtomicLong lastAutoIncrement = new AtomicLong();
  public volatile long rows;

  /// The number of the last commit that wrote here, set before that commit becomes visible.
  public volatile long lastCommit;

  /// No committed key is greater, so appending needs no search for a duplicate.
  private volatile byte @Nullable [] ceiling;

  /// The lock of `LOCK TABLE`, if the space holds a table's rows.
  public final ModeLock tableLock = new ModeLock();

  private final List<WriteSet> writers = new ArrayList<>();
  private final LockQueues queues = new LockQueues();
  private @Nullable Transaction exclusive;

  /// Whether [#exclusive] still waits for other writers.
  private boolean exclusiveWaits;

  /// Creates the state of a space without writers.
  protected SharedSpace(Space space, Keyspace keyspace) {
    this.space = space;
    this.keyspace = keyspace;
  }

  /// Returns whether this is the catalog, whose keys lack the prefix of a space.
  final boolean isCatalog() {
    return space.id() == 0;
  }

  /// Returns the range of the keyspace that belongs to the space.
  protected abstract KeyRange keys();

  /// Returns the ranges in each of which new keys tend to follow the stored ones.
  protected List<KeyRange> parts() {
    return List.of(keys());
  }

  /// Returns the view through which the stored entries are read.
  protected abstract KeyspaceView latest();

  /// Receives each write set when its transaction has ended, before its locks are released.
  protected abstract void leaving(WriteSet writes);

  /// Returns the latest committed value of a key, or null. The caller must have a write set here.
  public byte @Nullable [] committed(byte[] key) {
    return Arrays.compareUnsigned(key, ceiling) > 0 ? null : latest().get(key);
  }

  /// Returns the engine that the keyspace has now.
  public final EngineKind engine() {
    return keyspace.options().engine();
  }

  /// Notes a key that is about to be committed.
  public void raiseCeiling(byte[] key) {
    if (Arrays.compareUnsigned(key, ceiling) > 0) {
      ceiling = key;
    }
  }

  /// Reads the greatest committed key, unless it is known.
  public synchronized void findCeiling() {
    if (ceiling == null) {
      try (Cursor cursor = latest().cursor(keys())) {
        ceiling = cursor.seekToLast() ? cursor.key() : new byte[0];
      }
    }
  }

  /// Takes the shared lock that every writer of the space holds.
  synchronized WriteSet join(Transaction transaction) {
    if (exclusive != null) {
      transaction.await(this, System.nanoTime(), this::exclusiveHolder, () -> exclusiveWaits);
    }
    findCeiling();
    WriteSet writes = new WriteSet(transaction, this);
    writers.add(writes);
    return writes;
  }

  /// Returns the transactions that have a write set here.
  public synchronized List<Transaction> owners() {
    return writers.stream().map(each -> each.owner).toList();
  }

  /// Waits for the transactions that have a write set here now, and lets new ones in meanwhile.
  public synchronized void awaitEarlierWriters(Transaction transaction) {
    awaitEnd(transaction, List.copyOf(writers));
    // One of them may have handed its writes to a prepared transaction.
    awaitEnd(transaction, writers.stream().filter(each -> each.owner.inheritsLocks).toList());
  }

  private void awaitEnd(Transaction transaction, List<WriteSet> earlier) {
    transaction.await(
        this,
        () ->
            earlier.stream()
                .filter(each -> each.owner != transaction && writers.contains(each))
                .map(each -> each.owner.session)
                .toList());
  }

  /// Blocks new writers, then waits for the current ones to finish.
  public synchronized WriteSet lockExclusive(Transaction transaction) {
    WriteSet own = transaction.writes(this);
    if (exclusive != transaction) {
      transaction.await(this, this::exclusiveHolder);
      exclusive = transaction;
      exclusiveWaits = true;
      try {
        transaction.await(
            this,
            () ->
                writers.stream()
                    .filter(each -> each != own)
                    .map(each -> each.owner.session)
                    .toList());
      } catch (RuntimeException e) {
        exclusive = null;
        notifyAll();
        throw e;
      } finally {
        exclusiveWaits = false;
      }
    }
    return own;
  }

  /// Blocks new writers and returns true if the set's transaction is the only one.
  public synchronized boolean tryLockExclusive(WriteSet own) {
    exclusive = writers.size() == 1 ? own.owner : exclusive;
    return writers.size() == 1;
  }

  /// Takes a combination of the locks defined in [WriteSet].
  public WriteSet.Node lock(WriteSet own, byte[] key, int locks) {

    own.owner.makeSpace(0); // Pays for the previous node, outside the monitor.
    WriteSet.Node node;
    LockQueues.Ticket ticket;
    synchronized (this) {
      node = own.node(key);
      // A transaction that already has a lock on the key may be what the queue is waiting for.
      if ((locks & WriteSet.WRITE) == 0
          || node.locks != 0
          || writers.size() == 1
          || !own.owner.waits
          || ((own.staged != null || own.bulk != null) && own.locks(key) != 0)) {
        return acquire(node, locks, 0);
      }
      if (!queues.has(key) && holders(own, key, locks).isEmpty()) {
        return grant(node, locks);
      }
      ticket = queues.join(key, own.owner.session);
    }
    try {
      long start = System.nanoTime();
      ticket.awaitTurn(own.owner.lockWaits, start);
      return acquire(node, locks, start);
    } finally {
      synchronized (this) {
        queues.leave(key, ticket);
      }
      if (node.locks == 0) {
        own.owner.lockWaits.released(own.owner.session);
      }
    }
  }

  /// Like [#lock], but returns null instead of waiting.
  public WriteSet.@Nullable Node tryLock(WriteSet own, byte[] key, int locks) {

    own.owner.makeSpace(0);
    synchronized (this) {
      if (!holders(own, key, locks).isEmpty()) {
        return null;
      }
      WriteSet.Node node = own.node(key);
      return grant(node, locks & ~node.locks);
    }
  }

  /// Adds bulk inserts, and with them the locks of unique keys. Returns false, with none added, if
  /// this or another transaction has anything to do with one of the keys.
  synchronized boolean insert(
      BulkWrites bulk, ByteStrings keys, ByteStrings values, boolean unique) {
    WriteSet own = bulk.set;
    boolean shared = unique && writers.size() > 1;
    boolean alone = !shared && own.first() == null && own.staged == null;
    ByteSlice key = new ByteSlice();
    ByteSlice value = new ByteSlice();
    int added = 0;
    try {
      while (added < keys.count()
          && (alone || isUntouched(own, keys.get(added), shared))
          && bulk.entries.add(
              keys.view(added, key), values.view(added, value), own.owner.statement)) {
        added++;
      }
      return added == keys.count();
    } finally {
      if (added > 0 && added < keys.count()) {
        bulk.entries.truncate(bulk.entries.count() - added);
      }
    }
  }

  private boolean isUntouched(WriteSet own, byte[] key, boolean shared) {
    return (own.first() == null || own.find(key) == null)
        && (own.staged == null || own.staged.entry(key) == null)
        && !(shared && (queues.has(key) || !holders(own, key, WriteSet.WRITE).isEmpty()));
  }

  /// Returns whether one of the keys has a [#committed] value.
  final boolean hasAny(ByteStrings keys, boolean ascending) {
    // A staged write raises the ceiling when it is applied, so it must be ruled out first.
    byte[] greatest = hasStagedCommit() ? null : ceiling;
    ByteSlice key = new ByteSlice();
    for (int i = 0; i < keys.count(); i++) {
      if (greatest != null && keys.view(i, key).compareTo(greatest) > 0) {
        if (ascending) {
          return false;
        }
      } else if (i == 0 && ascending && keys.count() > 1 && fitGap(keys)) {
        return false;
      } else if (committed(keys.get(i)) != null) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether ascending keys have no stored key among them. On an LSM, that search could
  /// pass any number of deletions.
  private boolean fitGap(ByteStrings keys) {
    if (engine() != EngineKind.BTREE || space.columnar() || hasStagedCommit()) {
      return false;
    }
    try (Cursor stored =
        latest().cursor(KeyRange.closed(keys.get(0), keys.get(keys.count() - 1)))) {
      return !stored.seekToFirst();
    }
  }

  /// Returns whether committed writes may still be in the staging keyspace.
  protected boolean hasStagedCommit() {
    return false;
  }

  /// Returns whether another transaction may be about to commit the deletion of a key.
  public synchronized boolean isBeingDeleted(WriteSet own, byte[] key) {
    for (WriteSet other : writers) {
      WriteSet.Node node = other == own ? null : other.find(key);
      WriteSet.Version version = node == null ? null : node.version;
      if (version == null
          ? other != own
              && (other.locks(key) & ~(node == null ? 0 : node.locks) & WriteSet.WRITE) != 0
          : version.value() == null) {
        return true;
      }
    }
    return false;
  }

  /// @param start when the wait began, or 0 if it begins now
  private synchronized WriteSet.Node acquire(WriteSet.Node node, int locks, long start) {
    int needed = locks & ~node.locks;
    if (needed != 0 && writers.size() > 1 && !holders(node.set, node.key, needed).isEmpty()) {
      node.set.owner.await(
          this, start == 0 ? System.nanoTime() : start, () -> holders(node.set, node.key, needed));
    }
    return grant(node, needed);
  }

  private WriteSet.Node grant(WriteSet.Node node, int needed) {
    if (needed != 0) {
      assert Thread.holdsLock(this) && (node.set.owner.inheritsLocks || isGrantable(node, needed))
          : "granted conflicting locks";
      node.set.owner.locked(node);
      node.earlierLocks = (short) (node.earlierLocks << WriteSet.LOCK_BITS | node.locks);
      node.locks = (byte) (node.locks | needed);
      node.set.owner.observe(node.key);
    }
    return node;
  }

  private boolean isGrantable(WriteSet.Node node, int locks) {
    for (WriteSet other : writers) {
      WriteSet.Node rival = other == node.set ? null : other.find(node.key);
      if (rival != null && (rival.locks & WriteSet.conflicts(locks)) != 0) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether a transaction keeps all other writers out.
  public synchronized boolean isExclusive(Transaction transaction) {
    return exclusive == transaction;
  }

  private List<LockOwner> exclusiveHolder() {
    return exclusive == null ? List.of() : List.of(exclusive.session);
  }

  private List<LockOwner> holders(WriteSet own, byte[] key, int locks) {
    List<LockOwner> holders = new ArrayList<>(0);
    int conflicting = WriteSet.conflicts(locks);
    long bit = WriteSet.filterBit(key);
    for (WriteSet other : writers) {
      assert other.mayLock(bit) || other.locks(key) == 0 : "the filter hides a lock";
      if (other != own && other.mayLock(bit) && (other.locks(key) & conflicting) != 0) {
        holders.add(other.owner.session);
      }
    }
    return holders;
  }

  /// Undoes the last grant on a key.
  synchronized void unlock(WriteSet.Node node) {
    node.locks = (byte) (node.earlierLocks & ((1 << WriteSet.LOCK_BITS) - 1));
    node.earlierLocks = (short) (node.earlierLocks >> WriteSet.LOCK_BITS);
    notifyAll();
  }

  /// Releases the staged locks of a set if they all follow its transaction's first `count`.
  synchronized void unlockStaged(WriteSet own, long count) {
    if (own.staged != null) {
      own.staged.unlockAfter(count);
      notifyAll();
    }
  }

  /// Frees the nodes of a set, whose locks others then find in the staging keyspace.
  ///
  /// @param firstLock the number of locks before the first of this set's nodes, or -1
  synchronized void spilled(WriteSet own, Spill spill, long firstWrite, long firstLock) {
    own.spilled(spill, firstWrite);
    if (own.staged != null && firstLock >= 0) {
      own.staged.lockedAfter(firstLock);
    }
  }

  /// Frees a write set whose commit is about to be applied.
  synchronized void discard(WriteSet own) {
    own.discard();
  }

  synchronized void leave(WriteSet own) {
    leaving(own);
    assert writers.contains(own) : "left a space twice";
    writers.remove(own);
    if (exclusive == own.owner) {
      exclusive = null;
    }
    notifyAll();
  }
}
