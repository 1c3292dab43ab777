package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.SortedRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sorts any number of entries with distinct keys. They can be found, scanned, and undone from the
/// last one back. In order of arrival they are in final [runs][InsertRun], in scratch runs, and in
/// memory.
///
/// @threads the owner's, which holds the monitor for [#add], [#truncate] and [#close]. If the keys
///   are unique, others may call [#find] under it
public final class SortedInserts implements AutoCloseable {
  /// Long loops check for cancellation once for this many entries.
  static final int CHECK_ENTRIES = 8192;

  /// A scan of a run buffers up to 256 KiB, and a merge may take a sixteenth of the budget.
  private static final long BUDGET_PER_RUN = 4 << 20;

  /// A new unique key is looked up in every scratch run, so those are merged sooner.
  private static final int UNIQUE_FAN_IN = 16;

  private static final int FAN_IN = 128;

  /// A final run keeps a key for each statement, which must not be most of its entries.
  private static final int ENTRIES_PER_STATEMENT = 32;

  /// Disjoint runs, by their least keys.
  final NavigableMap<byte[], InsertRun> finals = new TreeMap<>(Arrays::compareUnsigned);

  /// The number of changes that invalidate open scans.
  int changes;

  PackedWrites packed;
  private final List<InsertRun> scratch = new ArrayList<>();
  private final boolean unique;
  private final Object monitor;
  private final LockOwner session;
  private final int fanIn;

  /// The number of entries in runs, and a key that none of them exceeds.
  private long stored;

  private byte[] ceiling = {};

  /// The last final run, while its entries are still in memory.
  private @Nullable InsertRun writing;

  /// Creates a sorter whose caller ensures distinct keys.
  public SortedInserts(LockOwner session, long budget) {
    this(false, new Object(), session, budget);
  }

  SortedInserts(boolean unique, Object monitor, LockOwner session, long budget) {
    this.unique = unique;
    this.monitor = monitor;
    this.session = session;
    packed = new PackedWrites(unique);
    fanIn = Math.clamp(budget / BUDGET_PER_RUN, 8, unique ? UNIQUE_FAN_IN : FAN_IN);
  }

  long count() {
    return stored + packed.count();
  }

  boolean hasRuns() {
    return stored > 0;
  }

  /// Returns whether all keys arrived in order, and are in memory or in final runs.
  boolean isOrdered() {
    return scratch.isEmpty()
        && packed.isAscending()
        && (packed.count() == 0 || Arrays.compareUnsigned(packed.key(0), ceiling) > 0);
  }

  /// Returns whether the entries in memory can become a final run.
  boolean mayBeFinal() {
    return isOrdered()
        && packed.statements()
            <= 2
                + packed.count() / ENTRIES_PER_STATEMENT
                + packed.bytes() / PackedWrites.ENTRY_BYTES_MAX;
  }

  /// Returns the memory that a flush frees. The caller flushes before it reaches 768 MiB.
  public long memoryBytes() {
    return packed.memoryBytes() + (writing == null ? 0 : writing.memoryBytes());
  }

  /// Adds an entry, unless the keys are unique and it is a duplicate.
  public boolean add(ByteSlice key, ByteSlice value, int statement) {
    return !(unique
            && stored > 0
            && key.compareTo(ceiling) <= 0
            && findStored(key.toArray()) != null)
        && packed.add(key, value, statement);
  }

  WriteSet.@Nullable Version find(byte[] key) {
    int entry = packed.find(key);
    return entry < 0
        ? findStored(key)
        : new WriteSet.Version(packed.value(entry), packed.statement(entry), 0, -1, null);
  }

  private WriteSet.@Nullable Version findStored(byte[] key) {
    if (stored == 0 || Arrays.compareUnsigned(key, ceiling) > 0) {
      return null;
    }
    Map.Entry<byte[], InsertRun> nearest = finals.floorEntry(key);
    WriteSet.Version found = nearest == null ? null : nearest.getValue().find(key);
    for (int i = 0; found == null && i < scratch.size(); i++) {
      found = scratch.get(i).find(key);
    }
    return found;
  }

  /// Moves the entries in memory to a scratch run. If this fails, they stay.
  public void flush(Keyspace keyspace) {
    mergeTiers(keyspace);
    InsertRun run =
        InsertRun.scratch(keyspace, packed.scan(KeyRange.all(), false, stored), stored, 0, session);
    synchronized (monitor) {
      scratch.add(run);
      added(run, null);
    }
  }

  /// Makes the entries in memory a final run; see [#mayBeFinal]. They stay there until [#settle].
  ///
  /// @param newRun starts a run of the keyspace that will adopt it
  /// @param concurrently whether another thread starts to write it
  void startFinal(Supplier<SortedRun> newRun, boolean concurrently) {
    PackedWrites spare = settle();
    InsertRun run = InsertRun.ofAscending(newRun, packed, stored, concurrently);
    synchronized (monitor) {
      finals.put(run.least, run);
      added(run, concurrently ? spare : null);
    }
    writing = run;
  }

  private void added(InsertRun run, @Nullable PackedWrites spare) {
    stored += run.count;
    ceiling = Arrays.compareUnsigned(run.greatest, ceiling) > 0 ? run.greatest : ceiling;
    packed = spare != null ? spare.recycled() : new PackedWrites(unique);
    changes++;
  }

  /// Completes the last final run, and returns the memory that it no longer needs, if any. After a
  /// failure its entries stay readable, and the next call writes them again.
  @Nullable PackedWrites settle() {
    InsertRun run = writing;
    if (run == null) {
      return null;
    }
    run.complete();
    synchronized (monitor) {
      writing = null;
      changes++;
      return run.leaveMemory();
    }
  }

  /// Merges the last runs while enough of them are of one tier, which keeps their number
  /// logarithmic.
  private void mergeTiers(Keyspace keyspace) {
    while (scratch.size() >= fanIn) {
      List<InsertRun> last = scratch.subList(scratch.size() - fanIn, scratch.size());
      InsertRun first = last.getFirst();
      if (first.tier != last.getLast().tier || stored - first.firstNumber > Integer.MAX_VALUE) {
        return;
      }
      InsertRun merged;
      try (InsertMerge entries = new InsertMerge(false)) {
        last.forEach(run -> entries.add(run.scan(KeyRange.all(), false)));
        merged = InsertRun.scratch(keyspace, entries, first.firstNumber, first.tier + 1, session);
      }
      List<InsertRun> replaced = List.copyOf(last);
      synchronized (monitor) {
        last.clear();
        scratch.add(merged);
        changes++;
      }
      replaced.forEach(InsertRun::close);
    }
  }

  /// Undoes the entries after the first `kept`.
  void truncate(long kept) {
    changes++;
    if (kept <= stored) {
      packed = new PackedWrites(unique);
    }
    while (packed.count() > 0 && count() > kept) {
      packed.removeLast();
    }
    while (stored > kept) {
      InsertRun run = scratch.isEmpty() ? finals.lastEntry().getValue() : scratch.getLast();
      stored = Math.max(kept, run.firstNumber);
      if (run.firstNumber < kept) {
        run.cut((int) (kept - run.firstNumber));
      } else {
        (scratch.isEmpty() ? finals.pollLastEntry().getValue() : scratch.removeLast()).close();
        writing = run == writing ? null : writing;
      }
    }
    ceiling = stored == 0 ? new byte[0] : ceiling;
  }

  /// Scans a range, until the next flush or truncation.
  public InsertScan scan(KeyRange range, boolean reverse) {
    return stored == 0 ? packed.scan(range, reverse, 0) : merge(range, reverse, true);
  }

  InsertMerge merge(KeyRange range, boolean reverse, boolean withFinals) {
    InsertMerge merge = new InsertMerge(reverse);
    try {
      merge.add(packed.scan(range, reverse, stored));
      scratch.stream()
          .filter(run -> run.overlaps(range))
          .forEach(run -> merge.add(run.scan(range, reverse)));
      if (withFinals) {
        merge.add(scanFinals(range, reverse));
      }
      return merge;
    } catch (RuntimeException | Error e) {
      merge.close();
      throw e;
    }
  }

  /// The final runs may be thousands, so only one is open at a time.
  private InsertScan scanFinals(KeyRange range, boolean reverse) {
    Iterator<InsertRun> runs =
        (reverse ? finals.descendingMap() : finals)
            .values().stream().filter(run -> run.overlaps(range)).iterator();
    return new InsertScan() {
      private InsertScan current = new InsertMerge(reverse);

      @Override
      public boolean next() {
        while (!current.next()) {
          if (!runs.hasNext()) {
            return false;
          }
          current = runs.next().scan(range, reverse);
        }
        key = current.key;
        value = current.value;
        statement = current.statement;
        return true;
      }

      @Override
      public void close() {
        current.close();
      }
    };
  }

  /// Drops all entries, and deletes the runs that were not adopted.
  @Override
  public void close() {
    truncate(0);
  }
}
