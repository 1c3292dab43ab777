package dev.varve.engine.lsm.memtable;

import dev.varve.base.BranchNode;
import dev.varve.base.HeapLayout;
import dev.varve.base.Invariants;
import dev.varve.base.ReaderEpochs;
import dev.varve.cache.MemoryBudget;
import dev.varve.engine.KeyBatch;
import dev.varve.engine.Visibility;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// What was written last to a keyspace, in memory, in key order, with every revision of a key that
/// a reader may need. See [#dropReplaced].
///
/// An entry is named by an `int`, as [#find] gives it; 0 is none. A name stays valid while its
/// reader holds a pin or stays in a reader epoch.
///
/// @threads one writer at a time, which calls [#apply], [#seal] and [#close]; any number of
///   readers, which never wait for it nor for each other
/// @lifetime the caller closes it when nobody reads it any more. A reader that is late finds what
///   it always found, since the memory is the collector's; but it then is not in the budget
/// @source Mao, Kohler, Morris, Cache craftiness for fast multicore key-value storage, EuroSys
///   2012: slots that are filled once and an order beside them that says which key is where. Here
///   the order is of 64 keys, too large to be replaced by one store, and readers have a way without
///   it
public final class Memtable implements AutoCloseable {
  /* Structure. Records (RecordArena) are written once, and reused when unreachable.
   * A B+Tree (KeyTree) leads from a key to its newest record, each record to the revision before.
   * Ranges (RangeTombstones) are a persistent tree.
   *
   * I1: a record is complete before its address is released, and does not change while a
   *     reader can reach it.
   * I2: the records of a key have falling sequence numbers from its newest on. The last mutation of a
   *     commit on a key takes the place of the ones before: its record links past them.
   * I3: a reader at sequence number s, taken after commit s was applied, sees all of what commits up
   *     to s did and nothing of later ones, however far the writer has come.
   * I4: a range tombstone hides entries of smaller sequence numbers, never of its own: what a commit
   *     put before it deleted a range gets tombstones in the same commit.
   * I5: every read ends after a number of its own steps that the memtable's content bounds: the tree's
   *     height, the slots of a leaf, the logarithm of a key's revisions. None depends on a store of the
   *     writer that has not happened. Leaf says why.
   * I6: memoryBytes is the sum of the arrays and nodes that the structure refers to. Nodes that were
   *     replaced are the collector's, even where a reader still has one.
   */

  private static final int ENTRIES = 0;
  private static final int TOMBSTONES = 1;
  private static final int KEY_BYTES = 2;
  private static final int VALUE_BYTES = 3;
  private static final int SMALLEST_SEQUENCE = 4;
  private static final int LARGEST_SEQUENCE = 5;
  private static final int FIGURES = 6;

  private static final int COMMIT_RECORDS_MIN = 16;
  private static final int COMMIT_RECORDS_KEPT = 1 << 10;

  /** The tree of a smaller memtable is usually in the processor's cache. */
  private static final int PREFETCH_ENTRIES_MIN = 1 << 15;

  /// A memtable expects overwrites once they are more than one entry in this many.
  private static final int ENTRIES_PER_OVERWRITE = 4;

  /// Fewer overwrites are not worth hints, and fewer replaced records not a look at the pins.
  private static final int OVERWRITES_MIN = 32;

  private static final byte[] LEAST_KEY = {};

  private final long number;
  private final MemoryBudget budget;
  private final AtomicLong memoryBytes = new AtomicLong();
  private final AtomicLongArray figures = new AtomicLongArray(FIGURES);
  private final RecordArena arena;
  private final KeyTree tree;
  private final WeakReference<Memtable> weakReference = new WeakReference<>(this);
  private volatile RangeTombstones rangeTombstones = RangeTombstones.NONE;
  private volatile boolean sealed;
  private boolean closed;

  /** The records with values of the commit that is being applied. */
  private int[] commitRecords = new int[COMMIT_RECORDS_MIN];

  private int commitRecordCount;

  private long overwrites;
  private boolean expectsOverwrites;

  /// An empty one. `number` tells it from others; memory is taken from `budget`.
  public Memtable(long number, MemoryBudget budget) {
    this.number = number;
    this.budget = budget;
    this.arena = new RecordArena(budget, memoryBytes);
    this.tree = new KeyTree(arena, budget, memoryBytes);
    account(HeapLayout.bytesOf(commitRecords));
  }

  private void account(long bytes) {
    memoryBytes.setRelease(memoryBytes.getPlain() + bytes);
    budget.use(bytes);
  }

  /// What tells it from other memtables.
  public long number() {
    return number;
  }

  /// Applies a put, delete or range delete of a commit. Numbers never fall; several mutations may
  /// have the same one, and of these on one key the last one wins.
  ///
  /// @throws dev.varve.base.InvariantError when the memtable is sealed, or the number falls
  /// @throws OutOfMemoryError when there is no memory; the memtable is then good for reading only
  public void apply(long sequence, MutationReader mutation) {
    Invariants.require(!sealed, "a sealed memtable takes no mutation");
    long largest = figures.getPlain(LARGEST_SEQUENCE);
    if (sequence != largest) {
      Invariants.require(sequence > largest, "sequence numbers never fall");
      beginCommit(sequence, largest);
    }
    switch (mutation.kind()) {
      case PUT ->
          put(
              sequence,
              mutation.array(),
              mutation.keyOffset(),
              mutation.keyLength(),
              mutation.valueOffset(),
              mutation.valueLength());
      case DELETE -> delete(sequence, mutation.array(), mutation.keyOffset(), mutation.keyLength());
      case DELETE_RANGE -> deleteRange(sequence, mutation.range());
      case CREATE_KEYSPACE, DROP_KEYSPACE, INGEST ->
          throw new IllegalArgumentException("a memtable takes what concerns entries only");
    }
  }

  /// Lets later commits reuse the space of all replaced revisions, unless a pin precedes the last
  /// commit. A key that is overwritten again and again then takes the memory of one entry. Call it
  /// between commits.
  ///
  /// @param epochs those in which every reader without a pin stays
  public void dropReplaced(Visibility visibility, ReaderEpochs epochs) {
    long largest = figures.getPlain(LARGEST_SEQUENCE);
    if (arena.replacedCount() >= OVERWRITES_MIN && visibility.visibleThrough() >= largest) {
      VarHandle.fullFence();
      if (visibility.oldestPinned() >= largest) {
        arena.raiseFloor(largest, epochs);
      }
    }
  }

  /// Returns the bytes that were written into the space of dropped revisions. For the writer.
  public long reusedBytes() {
    return arena.reusedBytes();
  }

  /// Returns how many entries were written, including dropped revisions. For the writer.
  public long writes() {
    return figures.getPlain(ENTRIES);
  }

  /// Implements [dev.varve.engine.Engine#prefetch].
  public boolean prefetch(KeyBatch keys) {
    return figures.getPlain(ENTRIES) >= PREFETCH_ENTRIES_MIN && tree.prefetch(keys);
  }

  private void beginCommit(long sequence, long largest) {
    if (largest == 0) {
      figures.setRelease(SMALLEST_SEQUENCE, sequence);
    }
    figures.setRelease(LARGEST_SEQUENCE, sequence);
    commitRecordCount = 0;
    if (commitRecords.length > COMMIT_RECORDS_KEPT) {
      replaceCommitRecords(new int[COMMIT_RECORDS_MIN]);
    }
  }

  private void replaceCommitRecords(int[] replacement) {
    account(HeapLayout.bytesOf(replacement) - HeapLayout.bytesOf(commitRecords));
    commitRecords = replacement;
  }

  private void put(
      long sequence, byte[] array, int keyOffset, int keyLength, int valueOffset, int valueLength) {
    if (commitRecordCount == commitRecords.length) {
      replaceCommitRecords(Arrays.copyOf(commitRecords, commitRecordCount * 2));
    }
    int record = add(sequence, array, keyOffset, keyLength, valueOffset, valueLength);
    commitRecords[commitRecordCount++] = record;
  }

  private void delete(long sequence, byte[] array, int keyOffset, int keyLength) {
    add(sequence, array, keyOffset, keyLength, 0, -1);
  }

  private int add(
      long sequence, byte[] array, int keyOffset, int keyLength, int valueOffset, int valueLength) {
    int newest = tree.locate(array, keyOffset, keyLength);
    int older = newest;
    int replaced = 0;
    if (older != 0 && arena.sequence(older) == sequence) {
      replaced = older;
      older = arena.older(older);
    }
    int record = arena.add(sequence, older, array, keyOffset, keyLength, valueOffset, valueLength);
    tree.set(array, keyOffset, keyLength, record);
    if (replaced != 0) {
      boolean tombstone = arena.kind(replaced) == RecordArena.TOMBSTONE;
      count(-1, keyLength, tombstone ? -1 : (int) arena.value(replaced));
    }
    count(1, keyLength, valueLength);
    if (newest != 0) {
      noteOverwrite(newest);
    }
    return record;
  }

  private void noteOverwrite(int replaced) {
    overwrites++;
    if (expectsOverwrites) {
      arena.replace(replaced);
    } else if (hasManyOverwrites()) {
      expectOverwrites();
    }
  }

  private boolean hasManyOverwrites() {
    return overwrites >= OVERWRITES_MIN
        && overwrites * ENTRIES_PER_OVERWRITE > figures.getPlain(ENTRIES);
  }

  private void expectOverwrites() {
    expectsOverwrites = true;
    arena.expectOverwrites();
    tree.expectOverwrites();
  }

  /// Returns an empty memtable to follow this one, prepared for writes like those that it had. Call
  /// it between commits.
  public Memtable successor(long nextNumber) {
    Memtable next = new Memtable(nextNumber, budget);
    if (hasManyOverwrites()) {
      next.expectOverwrites();
    }
    return next;
  }

  private void count(int sign, int keyLength, int valueLength) {
    figure(ENTRIES, sign);
    figure(KEY_BYTES, (long) sign * keyLength);
    if (valueLength < 0) {
      figure(TOMBSTONES, sign);
    } else {
      figure(VALUE_BYTES, (long) sign * valueLength);
    }
  }

  private void figure(int which, long change) {
    figures.setRelease(which, figures.getPlain(which) + change);
  }

  private void deleteRange(long sequence, KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    byte[] from = range.from();
    byte[] least = from == null ? LEAST_KEY : from;
    byte[] past = range.to();
    if (!deleteOfCommitByWalking(sequence, least, past)) {
      deleteOfCommitByRecord(sequence, least, past);
    }
    RangeTombstones before = rangeTombstones;
    RangeTombstones after = before.with(least, past, sequence);
    account(after.memoryBytes() - before.memoryBytes());
    rangeTombstones = after;
  }

  /** Looks through the keys of a range, unless they are more than this commit's; see I4. */
  private boolean deleteOfCommitByWalking(long sequence, byte[] from, byte @Nullable [] to) {
    if (commitRecordCount == 0) {
      return true;
    }
    int steps = 0;
    MemtableCursor cursor = cursor(sequence, true);
    for (boolean valid = cursor.seek(from);
        valid && (to == null || cursor.compareKey(to) < 0);
        valid = cursor.next()) {
      if (steps++ == commitRecordCount) {
        return false;
      }
      if (cursor.sequence() == sequence && !cursor.isTombstone()) {
        delete(sequence, cursor.array(), cursor.keyOffset(), cursor.keyLength());
      }
    }
    return true;
  }

  /** Looks through the records of this commit, and forgets those in the range; see I4. */
  private void deleteOfCommitByRecord(long sequence, byte[] from, byte @Nullable [] to) {
    int kept = 0;
    for (int i = 0; i < commitRecordCount; i++) {
      int record = commitRecords[i];
      if (arena.compareKey(from, 0, from.length, record) > 0
          || (to != null && arena.compareKey(to, 0, to.length, record) <= 0)) {
        commitRecords[kept++] = record;
        continue;
      }
      long key = arena.key(record);
      int offset = (int) (key >>> 32);
      int newest = tree.locate(arena.array(record), offset, (int) key);
      if (arena.kind(newest) != RecordArena.TOMBSTONE) {
        delete(sequence, arena.array(record), offset, (int) key);
      }
    }
    commitRecordCount = kept;
  }

  /// The newest entry of a key up to a sequence number, or 0 when it has none. Range tombstones are
  /// not asked.
  public int find(byte[] key, int offset, int length, long sequence) {
    int newest = tree.find(key, offset, length);
    return newest == 0 ? 0 : arena.newestThrough(newest, sequence);
  }

  /// As the other `find`, for a whole array.
  public int find(byte[] key, long sequence) {
    return find(key, 0, key.length, sequence);
  }

  /// Like [#find(byte[], long)], for a sequence number whose pin may have been released. It may
  /// then miss a revision that was replaced. The caller stays in a reader epoch.
  public int findIfKept(byte[] key, long sequence) {
    if (sequence >= arena.floor()) {
      return find(key, sequence);
    }
    int newest = tree.find(key, 0, key.length);
    return newest != 0 && arena.sequence(newest) <= sequence ? newest : 0;
  }

  /// The number of the newest commit, up to `sequence`, that deleted a range with this key; 0 when
  /// none did. It hides entries of smaller numbers.
  public long rangeTombstoneCovering(byte[] key, long sequence) {
    return rangeTombstoneCovering(key, 0, key.length, sequence);
  }

  /// As the other `rangeTombstoneCovering`, for a part of an array.
  public long rangeTombstoneCovering(byte[] key, int offset, int length, long sequence) {
    return rangeTombstones.covering(key, offset, length, sequence);
  }

  /// The deleted ranges as they are now.
  public RangeTombstones rangeTombstones() {
    return rangeTombstones;
  }

  /// The number of the commit that made an entry.
  public long sequence(int entry) {
    return arena.sequence(entry);
  }

  /// Whether an entry says that its key is absent.
  public boolean isTombstone(int entry) {
    return arena.kind(entry) == RecordArena.TOMBSTONE;
  }

  /// How many bytes an entry's value has; a tombstone has none.
  public int valueLength(int entry) {
    return (int) arena.value(entry);
  }

  /// A copy of an entry's value.
  public byte[] value(int entry) {
    long value = arena.value(entry);
    int offset = (int) (value >>> 32);
    return Arrays.copyOfRange(arena.array(entry), offset, offset + (int) value);
  }

  /// A cursor over the entries up to a sequence number: of each key all revisions, or only the
  /// newest of these.
  public MemtableCursor cursor(long sequence, boolean newestOnly) {
    return new MemtableCursor(arena, tree, sequence, newestOnly);
  }

  /// Refuses mutations from now on.
  public void seal() {
    sealed = true;
  }

  /// Whether mutations are refused.
  public boolean isSealed() {
    return sealed;
  }

  /// Whether nothing was applied but empty ranges.
  public boolean isEmpty() {
    return figures.getAcquire(ENTRIES) == 0 && rangeTombstones.count() == 0;
  }

  /// Returns the sequence number of the last commit applied, or 0.
  public long largestSequence() {
    return figures.getAcquire(LARGEST_SEQUENCE);
  }

  /// Estimates the fraction of its keys in a non-empty range; a null bound is open.
  public double share(byte @Nullable [] from, byte @Nullable [] to) {
    return BranchNode.share(
        tree.root(),
        from,
        to,
        Inner.class,
        (node, key) -> node.childFor(arena, key, 0, key.length));
  }

  /// Figures of this moment; while a commit is being applied each one is right by itself. They
  /// include dropped revisions.
  public MemtableStats stats() {
    return new MemtableStats(
        figures.getAcquire(ENTRIES),
        figures.getAcquire(TOMBSTONES),
        rangeTombstones.count(),
        figures.getAcquire(KEY_BYTES),
        figures.getAcquire(VALUE_BYTES),
        figures.getAcquire(SMALLEST_SEQUENCE),
        figures.getAcquire(LARGEST_SEQUENCE));
  }

  /// What it takes of the budget, in bytes.
  public long memoryBytes() {
    return memoryBytes.getAcquire();
  }

  /// Seals it and gives its memory back to the budget, once.
  @Override
  public void close() {
    seal();
    if (!closed) {
      closed = true;
      account(-memoryBytes.getPlain());
    }
  }

  /// Returns a reference that does not keep the memtable in the heap after its flush.
  public WeakReference<Memtable> weakReference() {
    return weakReference;
  }
}
