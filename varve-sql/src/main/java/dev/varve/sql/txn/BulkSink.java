package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ByteStrings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Takes the new rows and index entries of a transaction that inserts many. They collect in memory,
/// leave it as sorted runs, and reach their tables in one of three ways: the commit adopts the
/// runs, or puts few entries in its batch, or else [stages][Spill] them.
///
/// @threads the transaction's
public final class BulkSink {
  /// What the sink needs to know of the store.
  public interface Host {
    /// Returns the store's memory budget.
    long budget();

    /// Returns whether a space holds the pieces of long values, which exceed the usual entries.
    boolean holdsPieces(Space space);

    /// Returns the keyspace for scratch runs.
    Keyspace scratch();

    /// Starts a run that the commit may adopt. Any thread may call it.
    SortedRun newRun(Keyspace keyspace);

    /// Waits for a running move between engines, if that is faster than staging a load.
    void awaitMove(Keyspace keyspace, long loadBytes);

    /// Returns whether the commit could now adopt runs into a space.
    boolean mayAdopt(Space space);

    /// Returns whether the shard would now reject a batch of runs as too large.
    boolean rejects(WriteBatch runs);

    /// Returns whether nobody can read a space before the commit, so that it needs no staging.
    boolean mayFill(Space space);

    /// Ensures that the entries of such a space are deleted unless a batch [keeps][#keepFilled]
    /// them.
    void markFilled(Space space);

    /// Adds the removal of that mark to the batch of the commit.
    void keepFilled(WriteBatch batch, Space space);
  }

  /// Final runs grow with a load up to this size.
  private static final long RUN_BYTES_MAX = 32 << 20;

  /// An LSM run keeps its values inline, so a larger one would make a block that slows its
  /// neighbours.
  private static final int LSM_ENTRY_BYTES_MAX = 16 << 10;

  /// An existing key among the new ones can make a commit hold a leaf and its copies in memory.
  private static final long BUDGET_PER_EXISTING_KEY = 256 << 10;

  private final Transaction owner;
  private final Host host;
  private final Tuning tuning;
  private final List<BulkWrites> spaces = new ArrayList<>();

  /// The memory of the entries that are in no run, and what the others took.
  private long memoryBytes;

  private long flushedBytes;
  private boolean stopped;
  private boolean prepared;
  private int runWeight = 1;

  BulkSink(Transaction owner, Host host, Tuning tuning) {
    this.owner = owner;
    this.host = host;
    this.tuning = tuning;
  }

  /// See [Transaction#insert].
  boolean add(
      WriteSet set,
      ByteStrings keys,
      ByteStrings values,
      boolean unique,
      int rowDelta,
      long lastSeen) {
    BulkWrites bulk = set.bulk != null ? set.bulk : start(set, unique, rowDelta);
    if (stopped
        || bulk.stopped
        || bulk.entries.packed.isFull(keys.count())
        || !(areSmall(set.space, keys, values) || host.holdsPieces(set.space.space))
        || (unique && set.space.lastCommit > lastSeen)) {
      return false;
    }
    if (bulk.entries.packed.bytes() >= bulk.nextRunBytes) {
      flushIfFinal(bulk);
    }
    int size = keys.size() + values.size();
    long cost = PackedWrites.cost(keys.count(), size);
    owner.makeSpace(cost);
    owner.charge(cost);
    if (!set.space.insert(bulk, keys, values, unique)) {
      owner.charge(-cost);
      return false;
    }
    memoryBytes += cost;
    bulk.bytes += size;
    set.rowDelta += (long) rowDelta * keys.count();
    // Now that the keys are locked, no other commit can add them.
    if (unique
        && (set.space.lastCommit > lastSeen
            || set.space.hasAny(keys, bulk.entries.packed.isAscending()))) {
      truncate(bulk, bulk.entries.count() - keys.count());
      return false;
    }
    return true;
  }

  private static boolean areSmall(SharedSpace space, ByteStrings keys, ByteStrings values) {
    int limit =
        space.engine() == EngineKind.LSM ? LSM_ENTRY_BYTES_MAX : PackedWrites.ENTRY_BYTES_MAX;
    for (int i = keys.size() + values.size() > limit ? 0 : keys.count(); i < keys.count(); i++) {
      if (keys.length(i) + values.length(i) > limit) {
        return false;
      }
    }
    return true;
  }

  private BulkWrites start(WriteSet set, boolean unique, int rowDelta) {
    BulkWrites bulk = new BulkWrites(set, unique, rowDelta, host.budget());
    bulk.nextRunBytes = tuning.get(Threshold.RUN_BYTES);
    spaces.add(bulk);
    synchronized (set.space) {
      set.bulk = bulk;
    }
    set.appended = bulk;
    if (rowDelta != 0) {
      owner.saveCounters(set);
    }
    return bulk;
  }

  /// Entries that arrive in order gain nothing from waiting in memory.
  private void flushIfFinal(BulkWrites bulk) {
    if (mayBeFinal(bulk)) {
      boolean concurrently =
          tuning.reaches(Threshold.CONCURRENT_RUN_BYTES, bulk.entries.packed.bytes());
      freeing(bulk, entries -> entries.startFinal(runsOf(bulk), concurrently));
      if (!concurrently) {
        freeing(bulk, SortedInserts::settle);
      }
    }
    long step = Math.max(tuning.get(Threshold.RUN_BYTES), Math.min(RUN_BYTES_MAX, bulk.bytes / 16));
    bulk.nextRunBytes = 2 * bulk.entries.packed.bytes() + step;
  }

  private Supplier<SortedRun> runsOf(BulkWrites bulk) {
    return () -> host.newRun(bulk.set.space.keyspace);
  }

  private boolean mayBeFinal(BulkWrites bulk) {
    PackedWrites packed = bulk.entries.packed;
    return bulk.entries.mayBeFinal()
        && host.mayAdopt(bulk.set.space.space)
        && !isCrowded(bulk.set.space, packed.key(0), packed.key(packed.count() - 1));
  }

  private boolean isCrowded(BulkWrites bulk) {
    for (KeyRange part : bulk.set.space.parts()) {
      byte[] first = bulk.edge(part, false);
      if (first != null
          && isCrowded(bulk.set.space, first, requireNonNull(bulk.edge(part, true)))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a B+Tree has so many keys in a range that it could not merge a run with them.
  private boolean isCrowded(SharedSpace space, byte[] first, byte[] last) {
    if (space.engine() != EngineKind.BTREE) {
      return false;
    }
    long allowed = host.budget() / BUDGET_PER_EXISTING_KEY;
    try (Cursor existing = space.keyspace.cursor(KeyRange.closed(first, last))) {
      for (boolean valid = existing.seekToFirst(); valid && allowed >= 0; valid = existing.next()) {
        allowed--;
      }
    }
    return allowed < 0;
  }

  /// Runs a step that moves entries out of memory.
  private void freeing(BulkWrites bulk, Consumer<SortedInserts> step) {
    long before = bulk.entries.memoryBytes();
    try {
      step.accept(bulk.entries);
    } finally {
      long freed = before - bulk.entries.memoryBytes();
      flushedBytes += freed;
      release(freed);
    }
  }

  private void release(long bytes) {
    memoryBytes -= bytes;
    owner.charge(-bytes);
  }

  long memoryBytes() {
    return memoryBytes;
  }

  /// Entries stay where they are once the commit has chosen their way.
  boolean mayRelieve() {
    return !prepared;
  }

  /// Returns the memory that the entries in runs would take.
  public long flushedBytes() {
    return flushedBytes;
  }

  /// Frees at least half of the memory, largest spaces first.
  void relieve() {
    long goal = memoryBytes / 2;
    spaces.forEach(each -> freeing(each, SortedInserts::settle));
    while (memoryBytes > goal) {
      BulkWrites largest =
          Collections.max(spaces, Comparator.comparingLong(each -> each.entries.memoryBytes()));
      if (mayBeFinal(largest)) {
        largest.entries.startFinal(runsOf(largest), false);
        freeing(largest, SortedInserts::settle);
      } else {
        freeing(largest, entries -> entries.flush(host.scratch()));
      }
    }
  }

  /// Returns the number of entries.
  long count() {
    return spaces.stream().mapToLong(each -> each.entries.count()).sum();
  }

  /// Returns whether some entries are rows, and not those of indexes.
  boolean hasRows() {
    return spaces.stream().anyMatch(each -> each.rowDelta > 0 && each.entries.count() > 0);
  }

  /// Returns what [#rollBack] needs to return to the present state.
  public long[] mark() {
    long[] counts = new long[spaces.size()];
    for (int i = 0; i < counts.length; i++) {
      counts[i] = spaces.get(i).entries.count();
    }
    return counts;
  }

  /// Undoes the inserts after a mark, and releases their locks.
  public void rollBack(long[] mark) {
    for (int i = 0; i < spaces.size(); i++) {
      truncate(spaces.get(i), i < mark.length ? mark[i] : 0);
    }
  }

  private void truncate(BulkWrites bulk, long kept) {
    long undone = bulk.entries.count() - kept;
    if (undone > 0) {
      long before = bulk.entries.memoryBytes();
      synchronized (bulk.set.space) {
        bulk.entries.truncate(kept);
        bulk.set.space.notifyAll();
      }
      bulk.set.rowDelta -= undone * bulk.rowDelta;
      release(before - bulk.entries.memoryBytes());
    }
  }

  private List<BulkWrites> uncommitted() {
    return spaces.stream().filter(each -> !each.staged && each.entries.count() > 0).toList();
  }

  /// Makes smaller inserts into runs too, because the commit would stage them otherwise.
  public void preferRuns() {
    runWeight = 16;
  }

  /// Returns whether [#prepare] has work to do.
  public boolean needsRuns() {
    return uncommitted().stream().anyMatch(this::needsRuns);
  }

  private boolean needsRuns(BulkWrites bulk) {
    return bulk.adopted == null
        && (bulk.entries.hasRuns()
            || tuning.reaches(Threshold.RUN_BYTES, runWeight * bulk.entries.packed.bytes()));
  }

  /// Writes the runs that the commit will adopt, and returns whether other entries must be staged.
  /// The sink then takes no more.
  ///
  /// @param dropped whether the commit deletes a space
  public boolean prepare(Predicate<Space> dropped) {
    prepared = true;
    stopped = true;
    boolean stages = false;
    for (BulkWrites bulk : uncommitted()) {
      SharedSpace space = bulk.set.space;
      if (!needsRuns(bulk)) {
        continue;
      }
      if (dropped.test(space.space)) {
        bulk.adopted = List.of();
      } else if (host.mayAdopt(space.space) && (bulk.entries.isOrdered() || !isCrowded(bulk))) {
        freeing(bulk, SortedInserts::settle);
        bulk.adopted = FinalRuns.of(bulk, runsOf(bulk));
      } else {
        stages |= bulk.entries.hasRuns();
      }
    }
    followMoves();
    return stages;
  }

  /// While a keyspace changes its engine, runs go through the log. A load that has caused the
  /// change is faster if it waits, and then has its first runs written again.
  private void followMoves() {
    long bytes = spaces.stream().mapToLong(each -> each.bytes).sum();
    for (BulkWrites bulk : uncommitted()) {
      if (bulk.adopted != null) {
        host.awaitMove(bulk.set.space.keyspace, bytes);
        bulk.adopted.forEach(SortedRun::sync);
      }
    }
  }

  /// Returns whether some entries would go into the batch after [#prepare].
  public boolean hasPuts() {
    return uncommitted().stream().anyMatch(each -> each.adopted == null);
  }

  /// Returns whether the shard would not adopt the runs that [#prepare] has written.
  public boolean areRunsRejected() {
    WriteBatch runs = new WriteBatch();
    for (BulkWrites bulk : uncommitted()) {
      if (bulk.adopted != null) {
        bulk.adopted.forEach(runs::adopt);
      }
    }
    return adopts() && host.rejects(runs);
  }

  /// Returns whether the commit adopts runs.
  public boolean adopts() {
    return spaces.stream()
        .anyMatch(each -> !each.staged && each.adopted != null && !each.adopted.isEmpty());
  }

  /// Copies entries to the staging keyspace or to their new space, after the transaction's last
  /// spill.
  ///
  /// @param all whether to include those whose runs the store has refused to adopt
  /// @param keep whether an open result may still read the runs
  public void stage(Spill spill, boolean all, boolean keep) {
    for (BulkWrites bulk : uncommitted()) {
      if (bulk.adopted == null || (all && !bulk.adopted.isEmpty())) {
        Space space = bulk.set.space.space;
        if (host.mayFill(space)) {
          spill.filled.add(space);
          host.markFilled(space);
          spill.fill(bulk);
          bulk.lastFilled = bulk.edge(true);
        } else {
          spill.stage(
              bulk,
              owner.takePosition(),
              owner.onlyRemoves(),
              tuning.reaches(Threshold.STAGED_FILE_BYTES, bulk.bytes));
        }
        bulk.staged = true;
        if (!keep) {
          release(bulk.entries.memoryBytes());
          bulk.close();
        }
      }
    }
    owner.trimMemory();
  }

  /// Adds the entries that are not staged to a batch, and the greatest key of each space to a list.
  void addTo(WriteBatch batch, long otherBytes, List<WriteSet.Node> lastWrites) {
    List<BulkWrites> rest = uncommitted();
    batch.reserve(
        otherBytes
            + rest.stream()
                .filter(each -> each.adopted == null)
                .mapToLong(each -> each.entries.packed.bytes() + 6 * each.entries.count())
                .sum());
    for (BulkWrites bulk : spaces) {
      if (bulk.lastFilled != null) {
        host.keepFilled(batch, bulk.set.space.space);
        lastWrites.add(new WriteSet.Node(bulk.set, bulk.lastFilled, 0));
      }
    }
    for (BulkWrites bulk : rest) {
      if (bulk.adopted != null) {
        bulk.adopted.forEach(batch::adopt);
      } else {
        bulk.forEachCurrent(
            entry -> batch.putSlices(bulk.set.space.keyspace, entry.key, entry.value));
      }
      lastWrites.add(new WriteSet.Node(bulk.set, bulk.edge(true), 0));
    }
  }

  /// Drops all entries, and deletes the runs that no commit has adopted.
  public void close() {
    spaces.forEach(BulkWrites::close);
  }
}
