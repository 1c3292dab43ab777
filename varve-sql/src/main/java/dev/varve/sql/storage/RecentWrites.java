package dev.varve.sql.storage;

import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import org.jspecify.annotations.Nullable;

/// The commits that have last updated or deleted rows, for a bounded number of rows.
///
/// Comparing a row with a snapshot misses a write that has left or restored its values.
/// Applications make such writes in order to conflict with each other.
///
/// @threads safe
final class RecentWrites {
  private static final int KEYS_MIN = 1 << 10;
  private static final int KEYS_MAX = 1 << 14;

  /// A key takes 64 bytes, so the history has 1/256 of the store's memory.
  private static final long BUDGET_PER_KEY = 64 * 256;

  /// A table from the hashes of keys to commits, with linear probing. A free slot has the commit 0.
  private static final class Generation {
    final long[] hashes;
    final long[] commits;
    int size;

    Generation(int slots) {
      hashes = new long[slots];
      commits = new long[slots];
    }

    int slotOf(long hash) {
      int mask = hashes.length - 1;
      int slot = (int) hash & mask;
      while (commits[slot] != 0 && hashes[slot] != hash) {
        slot = (slot + 1) & mask;
      }
      return slot;
    }

    long commitOf(long hash) {
      return commits[slotOf(hash)];
    }
  }

  private final int keysMax;
  private Generation newer = new Generation(1);
  private Generation older = new Generation(1);

  RecentWrites(long memory) {
    keysMax = Integer.highestOneBit(Math.clamp(memory / BUDGET_PER_KEY, KEYS_MIN, KEYS_MAX));
  }

  /// Notes the writes of a transaction that still has its locks. Only the first keys of a large
  /// write set count, so that it does not displace the whole history.
  void add(SqlTransaction transaction, long commit) {
    for (WriteSet writes : transaction.writeSets()) {
      // Only tables have rules, but those of a prepared transaction may not have them yet.
      if (SpaceState.of(writes).rules != null || transaction.inheritsLocks) {
        add(writes, commit);
      }
    }
  }

  private void add(WriteSet writes, long commit) {
    int left = keysMax / 4;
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

  synchronized void add(byte[] key, long commit) {
    if (newer.size == newer.hashes.length / 2) {
      older = newer;
      newer = new Generation(2 * keysMax);
    }
    long hash = hash(key);
    int slot = newer.slotOf(hash);
    newer.size += newer.commits[slot] == 0 ? 1 : 0;
    newer.hashes[slot] = hash;
    newer.commits[slot] = commit;
  }

  /// Returns whether a row is known to have been written after a commit.
  synchronized boolean isAfter(byte[] key, long commit) {
    long hash = hash(key);
    return newer.commitOf(hash) > commit || older.commitOf(hash) > commit;
  }

  private static long hash(byte[] key) {
    return TableVerifier.hash(0, key);
  }
}
