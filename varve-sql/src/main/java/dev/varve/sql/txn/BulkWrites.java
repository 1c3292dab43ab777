package dev.varve.sql.txn;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.kv.SortedRun;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The new keys that a transaction has inserted in bulk into one space. The nodes of its [WriteSet]
/// override them. A unique key is locked for as long as it is here.
///
/// @threads the owner's; others call [#locks] under the monitor of the space
final class BulkWrites implements Appended {
  final WriteSet set;
  final SortedInserts entries;

  /// The change that an entry makes to the number of rows.
  final int rowDelta;

  /// The size of the keys and values, including undone ones.
  long bytes;

  /// The size of the entries in memory at which a final run is considered.
  long nextRunBytes;

  /// Whether further keys are better off as nodes, because inserts alternate with scans or deletes.
  boolean stopped;

  /// The runs that the commit adopts, once it has written them.
  @Nullable List<SortedRun> adopted;

  /// Whether the commit has copied the entries to the staging keyspace.
  boolean staged;

  /// The greatest key, if it has copied them to their space instead.
  byte @Nullable [] lastFilled;

  private final boolean unique;
  private final int firstStatement;

  BulkWrites(WriteSet set, boolean unique, int rowDelta, long budget) {
    this.set = set;
    this.unique = unique;
    this.rowDelta = rowDelta;
    firstStatement = set.owner.statement;
    entries = new SortedInserts(unique, set.space, set.owner.session, budget);
  }

  int locks(byte[] key) {
    return unique && entries.find(key) != null ? WriteSet.WRITE : 0;
  }

  /// Returns the least or the greatest key. There must be one.
  byte[] edge(boolean greatest) {
    return requireNonNull(edge(KeyRange.all(), greatest));
  }

  /// Likewise within a range, or null if it has no entry.
  byte @Nullable [] edge(KeyRange range, boolean greatest) {
    try (InsertScan scan = entries.scan(range, greatest)) {
      return scan.next() ? scan.key.toArray() : null;
    }
  }

  @Override
  public WriteSet.@Nullable Version version(byte[] key, int statement) {
    if (statement <= firstStatement) {
      return null;
    }
    stopped |= !unique && entries.packed.wastesSort();
    WriteSet.Version found = entries.find(key);
    return found != null && found.statement() < statement ? found : null;
  }

  @Override
  public WriteScan scan(KeyRange range, boolean reverse, int statement) {
    return new WriteScan() {
      private @Nullable InsertScan scan;
      private int changes;
      private byte @Nullable [] key;

      @Override
      public byte @Nullable [] next() {
        if (statement <= firstStatement) {
          return null;
        }
        if (scan == null || changes != entries.changes) {
          close();
          changes = entries.changes;
          stopped |= entries.packed.wastesSort();
          scan =
              entries.scan(
                  key == null
                      ? range
                      : range.intersect(
                          reverse ? KeyRange.lessThan(key) : KeyRange.greaterThan(key)),
                  reverse);
        }
        while (scan.next()) {
          if (scan.statement < statement) {
            key = scan.key.toArray();
            return key;
          }
        }
        return null;
      }

      @Override
      public WriteSet.@Nullable Version version() {
        return changes == entries.changes
            ? requireNonNull(scan).version()
            : BulkWrites.this.version(requireNonNull(key), statement);
      }

      @Override
      public void close() {
        if (scan != null) {
          scan.close();
          scan = null;
        }
      }
    };
  }

  /// Passes the entries that no later write overrides to an action, in key order.
  void forEachCurrent(Consumer<InsertScan> action) {
    try (Overrides overrides = new Overrides(set);
        InsertScan scan = entries.scan(KeyRange.all(), false)) {
      while (scan.next()) {
        if (!overrides.has(scan.key)) {
          action.accept(scan);
        }
      }
    }
  }

  /// Drops the entries with their locks, and deletes the runs that no commit has adopted.
  void close() {
    synchronized (set.space) {
      entries.close();
    }
    if (adopted != null) {
      adopted.forEach(SortedRun::close);
    }
  }
}
