package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ByteStrings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The part of a transaction that knows only keys: its write sets, their locks and memory, the log
/// that undoes them, and the batch that commits them.
///
/// @threads one at a time
public abstract class Transaction {
  private static final long INLINE_COST_MAX = 8 << 20;

  /// Memory is reserved in steps of this size, and the first step is free.
  private static final long RESERVATION_STEP = 256 << 10;

  private static final int VERSION_BYTES = 64;

  /// False while the transaction gives up on a lock instead of waiting for it.
  public boolean waits = true;

  /// Whether every lock is granted at once, because the transaction stands in for their holder.
  public boolean inheritsLocks;

  /// The number of the current statement, which its writes carry.
  protected int statement;

  final LockOwner session;
  final LockWaits lockWaits;
  private Map<Space, WriteSet> sets = Map.of();
  private final List<WriteSet> counted = new ArrayList<>();
  private final ArrayList<WriteSet.Node> written = new ArrayList<>();
  private final ArrayList<WriteSet.Node> locked = new ArrayList<>();
  private long credit = RESERVATION_STEP;
  private long reserved;
  private boolean left;

  /// The memory that a spill would free, and the part of it that the largest value takes.
  private long held;

  private long largest;

  private final Tuning tuning;

  /// The growth after which [#isSpillDue] is asked again.
  private final long checkStep;

  private long nextCheck;

  /// The numbers of writes and locks before those in memory.
  private long firstWrite;

  private long firstLock;
  private @Nullable Spill spill;

  /// Null until the transaction has written much.
  protected @Nullable BulkSink sink;

  /// The writes and locks before those, in sets that stay in memory.
  private List<WriteSet.Node> keptWrites = List.of();

  private List<KeptLock> keptLocks = List.of();

  private record KeptLock(WriteSet.Node node, long position) {}

  /// Creates a transaction without writes or locks.
  protected Transaction(LockOwner session, LockWaits lockWaits, Tuning tuning) {
    this.tuning = tuning;
    checkStep = Math.min(RESERVATION_STEP, tuning.get(Threshold.STAGED_BYTES));
    nextCheck = checkStep;
    this.session = session;
    this.lockWaits = lockWaits;
  }

  /// Takes memory from the budget, which may wait, or returns it if the number is negative.
  protected abstract void reserve(long bytes);

  /// Returns whether writes and locks of this size should leave memory.
  protected abstract boolean isSpillDue(long bytes);

  /// Creates the transaction's spill.
  protected abstract Spill newSpill();

  /// Creates what the sink knows of the store.
  protected abstract BulkSink.Host newSinkHost();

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
      assert !left : "joined a space after the transaction's end";
      writes = state.join(this);
      sets = sets.isEmpty() ? new HashMap<>(4) : sets;
      sets.put(state.space, writes);
      if (sets.size() == 1) {
        startedWriting();
      }
    }
    return writes;
  }

  /// Returns an empty write set that takes no locks and is no part of the commit.
  public final WriteSet unshared(SharedSpace state) {
    return new WriteSet(this, state);
  }

  /// Returns whether the transaction has a write set.
  protected final boolean isWriter() {
    return !sets.isEmpty();
  }

  /// Sets the value of a key; null deletes it.
  public final void write(WriteSet.Node locked, byte @Nullable [] value, int rowDelta) {
    assert !left && locked.set.owner == this : "wrote outside the key's transaction";
    long cost = cost(locked, value);
    makeSpace(cost);
    WriteSet set = locked.set;
    WriteSet.Node node =
        locked.isSpilled() ? set.space.lock(set, locked.key, locked.locks) : locked;
    WriteSet.Version older = set.replaced(node, statement);
    charge(cost);
    held += cost;
    largest = Math.max(largest, cost);
    WriteSet.Version version =
        new WriteSet.Version(value, statement, rowDelta, writeCount(), older);
    written.add(node);
    node.version = version;
    set.rowDelta += rowDelta;
    if (value == null && set.bulk != null) {
      set.bulk.stopped = true;
    }
    if (rowDelta != 0) {
      saveCounters(set);
    }
  }

  /// Locks and writes a new key through the [sink][BulkSink], if the transaction writes many.
  /// Returns false if the key needs a node, for example because it is taken.
  ///
  /// @param unique whether another row could have the key; the same for all keys of a set
  /// @param lastSeen the last commit to the space that cannot be a conflict
  public final boolean insert(
      WriteSet set, byte[] key, byte[] value, boolean unique, int rowDelta, long lastSeen) {
    expectWrites(0);
    return sink != null
        && insert(set, ByteStrings.of(key), ByteStrings.of(value), unique, rowDelta, lastSeen);
  }

  /// Likewise inserts all of a batch of at most a few megabytes, or none.
  public final boolean insert(
      WriteSet set,
      ByteStrings keys,
      ByteStrings values,
      boolean unique,
      int rowDelta,
      long lastSeen) {
    expectWrites(keys.count());
    return sink != null && sink.add(set, keys, values, unique, rowDelta, lastSeen);
  }

  /// Announces writes, so that even the first of many goes to the sink.
  public final void expectWrites(long count) {
    if (sink == null && tuning.reaches(Threshold.BULK_WRITES, writeCount() + count)) {
      sink = new BulkSink(this, newSinkHost(), tuning);
    }
  }

  /// Returns the sink, or null unless the transaction has written much.
  public final @Nullable BulkSink sink() {
    return sink;
  }

  /// Returns whether the sink has rows.
  public final boolean hasBulkRows() {
    return sink != null && sink.hasRows();
  }

  /// Returns the number of entries in the sink.
  public final long bulkWrites() {
    return sink == null ? 0 : sink.count();
  }

  /// Returns a position for writes that are staged without nodes.
  final long takePosition() {
    assert written.isEmpty() : "nodes must be staged first";
    return firstWrite++;
  }

  /// Pays for the nodes so far, and spills them if they and `more` bytes are too many. One large
  /// value alone is no reason, because staging it would only copy it.
  final void makeSpace(long more) {
    long bulk = sink == null ? 0 : sink.memoryBytes();
    nextCheck = Math.min(nextCheck, held + bulk + checkStep);
    if (held + bulk + more > nextCheck) {
      nextCheck = held + bulk + checkStep;
      if (isSpillDue(held + bulk + more - Math.max(largest, more))) {
        if (sink != null && bulk > held && sink.mayRelieve()) {
          sink.relieve();
          trimMemory();
        } else {
          spill();
        }
      }
    }
    charge(0);
  }

  /// Moves the writes and locks to the staging keyspace, except for those of the catalog.
  public final Spill spill() {
    Spill target = spill == null ? newSpill() : spill;
    spill = target;
    List<WriteSet> staged =
        sets.values().stream()
            .filter(set -> !set.space.isCatalog())
            .sorted(Comparator.comparingInt(set -> set.space.space.id()))
            .toList();
    assert staged.stream().allMatch(WriteSet::isValid);
    // A file keeps values inline, so a scan would hold a huge one for each file.
    boolean large = largest < INLINE_COST_MAX && tuning.reaches(Threshold.STAGED_FILE_BYTES, held);
    target.stage(staged, written, firstWrite, onlyRemoves(), large);
    keptWrites = new ArrayList<>(keptWrites);
    written.stream().filter(node -> node.set.space.isCatalog()).forEach(keptWrites::add);
    keptLocks = new ArrayList<>(keptLocks);
    Map<WriteSet, Long> firstLocks = new HashMap<>();
    for (int i = 0; i < locked.size(); i++) {
      WriteSet.Node node = locked.get(i);
      if (node.set.space.isCatalog()) {
        keptLocks.add(new KeptLock(node, firstLock + i));
      } else if (!firstLocks.containsKey(node.set)) {
        firstLocks.put(node.set, firstLock + i);
      }
    }
    for (WriteSet set : staged) {
      set.space.spilled(set, target, firstWrite, firstLocks.getOrDefault(set, -1L));
    }
    firstWrite += written.size();
    firstLock += locked.size();
    forgetNodes();
    credit += held;
    held = 0;
    largest = 0;
    nextCheck = checkStep;
    trimMemory();
    return target;
  }

  /// Returns whether a commit must take writes from the staging keyspace.
  public final boolean isStaged() {
    return spill != null
        && spill.hasWrites()
        && sets.values().stream().anyMatch(WriteSet::hasStagedWrites);
  }

  /// Returns the spill, or null if there has been none.
  public final @Nullable Spill spilled() {
    return spill;
  }

  /// Returns whether the transaction has deleted rows, and added rows to no table.
  public final boolean onlyRemoves() {
    return counted.stream().anyMatch(set -> set.rowDelta < 0)
        && counted.stream().noneMatch(set -> set.rowDelta > 0);
  }

  /// Returns whether a commit would write a key.
  public final boolean hasWrites() {
    return !written.isEmpty() || (spill != null && spill.hasWrites()) || bulkWrites() > 0;
  }

  /// Returns the position of the next write.
  public final long writeCount() {
    return firstWrite + written.size();
  }

  /// Returns all write sets.
  public final Collection<WriteSet> writeSets() {
    return sets.values();
  }

  /// Returns the key of each write since the last spill, in the order of the writes.
  public final List<WriteSet.Node> written() {
    return written;
  }

  /// Undoes the writes after the first `count`, and keeps their locks.
  protected final void undoAfter(long count) {
    while (!written.isEmpty() && writeCount() > count) {
      WriteSet.Node node = written.removeLast();

      WriteSet.Version version = requireNonNull(node.version);
      assert version.position() == writeCount() : "undid writes out of order";
      node.set.rowDelta -= version.rowDelta();
      node.version = version.older();
      long cost = cost(node, version.value());
      credit += cost;
      held -= cost;
    }
    if (spill != null && count < firstWrite) {
      spill.undo(sets.values(), count, firstWrite);
      sets.values().forEach(WriteSet::forgetUndone);
      while (!keptWrites.isEmpty() && keptWrites.getLast().lastWrite() >= count) {
        WriteSet.Node node = keptWrites.removeLast();
        node.version = requireNonNull(node.version).older();
      }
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
    assert !left : "locked a key after the transaction's end";
    locked.add(node);
  }

  /// Returns the number of key locks granted so far.
  public final long lockCount() {
    return firstLock + locked.size();
  }

  /// Releases the key locks after the first `count`, which must not cover any writes. Staged locks
  /// stay unless all of their set follow these.
  public final void unlockAfter(long count) {
    if (lockCount() > count) {
      while (!locked.isEmpty() && lockCount() > count) {
        WriteSet.Node node = locked.removeLast();
        node.set.space.unlock(node);
      }
      if (count < firstLock) {
        sets.values().forEach(set -> set.space.unlockStaged(set, count));
        while (!keptLocks.isEmpty() && keptLocks.getLast().position >= count) {
          WriteSet.Node node = keptLocks.removeLast().node;
          node.set.space.unlock(node);
        }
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
    await(monitor, start, holders, () -> false);
  }

  void await(
      SharedSpace monitor,
      long start,
      Supplier<List<LockOwner>> holders,
      BooleanSupplier onlyQueued) {
    if (inheritsLocks) {
      return;
    }
    if (!waits) {
      throw LockWaits.notAvailable("a row");
    }
    lockWaits.await(session, monitor, start, holders, onlyQueued);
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
    assert (bytes <= 0 && bytes <= credit) || passes(FaultPoint.CHARGE);
    if (bytes > credit) {
      long more = Math.max(bytes - credit, RESERVATION_STEP);
      reserve(more);
      reserved += more;
      credit += more;
    }
    credit -= bytes;
  }

  /// See [LockOwner#passes].
  public final boolean passes(FaultPoint point) {
    return session.passes(point);
  }

  /// Notes memory of a node, which the next [#charge] pays for.
  void hold(long bytes) {
    held += bytes;
    credit -= bytes;
  }

  /// Returns the size of the writes and locks in memory, without the largest value.
  public final long divisibleBytes() {
    return held - largest;
  }

  /// Returns the memory taken from the budget.
  public final long reserved() {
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
  public final List<WriteSet.Node> addWrites(WriteBatch batch) {
    List<WriteSet.Node> lastWrites = new ArrayList<>();
    if (sink != null) {
      sink.addTo(batch, Math.min(held, sink.memoryBytes()) / 2 + 4096, lastWrites);
    }
    for (WriteSet writes : sets.values()) {
      assert writes.isValid();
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
    forgetNodes();
    sets.values().forEach(writes -> writes.space.discard(writes));
    if (sink != null) {
      sink.close();
    }
  }

  private void forgetNodes() {
    written.clear();
    written.trimToSize();
    locked.clear();
    locked.trimToSize();
  }

  /// Releases all key locks and the memory.
  protected final void leave() {
    assert !left : "ended a transaction twice";
    left = true;
    if (!sets.isEmpty()) {
      sets.forEach((_, writes) -> writes.space.leave(writes));
      lockWaits.released(session);
    }
    if (reserved > 0) {
      reserve(-reserved);
    }
  }
}
