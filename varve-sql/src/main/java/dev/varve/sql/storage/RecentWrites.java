package dev.varve.sql.storage;

import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import org.jspecify.annotations.Nullable;

/// The last updates and deletes of rows, with their commits.
///
/// Comparing a row with a snapshot misses a write that has left or restored its values.
/// Applications make such writes in order to conflict with each other.
///
/// @threads safe
final class RecentWrites {
  private static final int WRITES_MIN = 1 << 11;
  private static final int WRITES_MAX = 1 << 15;

  /// A write takes 32 bytes, so the history has 1/256 of the store's memory.
  private static final long BUDGET_PER_WRITE = 32 * 256;

  private final int capacity;

  // A ring of the writes, which are numbered from 1.
  private long[] hashes = {};
  private long[] commits = {};
  private long written;

  // Chains of the writes by hash, newest first. Only searches extend them, which keeps commits
  // cheap.
  private long[] heads = {};
  private long[] earlier = {};
  private long chained;

  RecentWrites(long memory) {
    capacity = Integer.highestOneBit(Math.clamp(memory / BUDGET_PER_WRITE, WRITES_MIN, WRITES_MAX));
  }

  /// Notes the writes of a transaction that still has its locks. Only the first keys of a large
  /// write set count, so that it does not displace the whole history.
  synchronized void add(SqlTransaction transaction, long commit) {
    for (WriteSet writes : transaction.writeSets()) {
      // Only tables have rules, but those of a prepared transaction may not have them yet.
      if (SpaceState.of(writes).rules != null || transaction.inheritsLocks) {
        add(writes, commit);
      }
    }
  }

  private void add(WriteSet writes, long commit) {
    int left = capacity / 8;
    if (!writes.hasStagedWrites()) {
      for (WriteSet.Node node = writes.first(); node != null && left-- > 0; node = node.next) {
        addUnlessNew(node.key, node.version(), commit);
      }
      return;
    }
    try (WriteScan scan = writes.scan(Keys.all(writes.space.space), false, Integer.MAX_VALUE)) {
      for (byte[] key = scan.next(); key != null && left-- > 0; key = scan.next()) {
        addUnlessNew(key, scan.version(), commit);
      }
    }
  }

  private void addUnlessNew(byte[] key, WriteSet.@Nullable Version version, long commit) {
    if (version != null && (version.rowDelta() <= 0 || version.older() != null)) {
      add(key, commit);
    }
  }

  /// The caller holds this object's monitor.
  void add(byte[] key, long commit) {
    if (written == 0) {
      hashes = new long[capacity];
      commits = new long[capacity];
    }
    int slot = slot(++written);
    hashes[slot] = Keys.hash(0, key);
    commits[slot] = commit;
  }

  /// Returns whether a row is known to have been written after a commit.
  synchronized boolean isAfter(byte[] key, long commit) {
    long forgotten = Math.max(0, written - capacity);
    chainAfter(forgotten);
    long hash = Keys.hash(0, key);
    for (long write = heads[slot(hash)];
        write > forgotten && commits[slot(write)] > commit;
        write = earlier[slot(write)]) {
      if (hashes[slot(write)] == hash) {
        return true;
      }
    }
    return false;
  }

  private void chainAfter(long forgotten) {
    if (earlier.length == 0) {
      heads = new long[capacity];
      earlier = new long[capacity];
    }
    for (long write = Math.max(chained, forgotten) + 1; write <= written; write++) {
      int chain = slot(hashes[slot(write)]);
      earlier[slot(write)] = heads[chain];
      heads[chain] = write;
    }
    chained = written;
  }

  private int slot(long number) {
    return (int) number & (capacity - 1);
  }
}
