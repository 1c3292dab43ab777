package dev.varve.sql.storage;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.commit.KeyCommits;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Finds out whether a locked row has been written after a snapshot.
///
/// A row's version is the core's sequence number. Some rows have none of their own, because they
/// are in a segment, borrowed from a template, or visible before they are stored. Those are
/// compared by value, and [KeyCommits] catches the writes of equal values.
///
/// @threads safe
@NullMarked
public final class RowVersions {
  private static final int BUDGET_PER_SLOT = 8 << 10;
  private static final int MOVES_LISTED_MAX = 256;

  /// The old keys of the rows to which one transaction has given new ones.
  static final class Moves {
    private final List<Long> hashes = new ArrayList<>();
    private final Set<Space> unlisted = new HashSet<>();
  }

  private final SqlStore store;
  private final KeyCommits written;
  private final KeyCommits moved;

  RowVersions(SqlStore store, long memory) {
    this.store = store;
    written = new KeyCommits(Math.clamp(memory / BUDGET_PER_SLOT, 1 << 11, 1 << 15));
    moved = new KeyCommits(written.slots);
  }

  /// Returns whether another transaction has written a row after the statement's snapshot.
  public static boolean isChanged(StatementContext context, WriteSet.Node row) {
    return row.set.space.lastCommit > context.view.commit
        && row.version() == null
        && context.transaction.store.versions.isChanged(
            context.view, SpaceState.of(row.set), row.key, context.transaction.hasFixedSnapshot());
  }

  private boolean isChanged(
      ReadView view, SpaceState state, byte[] key, boolean countsEqualValues) {
    Space space = state.space;
    // Writes move only toward their keyspace, so this order never misses one.
    boolean stored = !space.columnar() && store.committer.pending().isEmpty();
    StagedCommit staged = store.staged.of(space);
    if (staged != null
        && staged != view.staged.get(space)
        && staged.writes.latest(staged.staging, key) != null) {
      return true;
    }
    boolean newer = !space.columnar() && state.keyspace.isChangedSince(key, view.snapshot);
    if (view.readsStoredRows(space) && (newer || stored)) {
      return newer;
    }
    byte[] seen = view.get(space, key);
    return !state.isSameValue(view, state.committed(key), seen)
        || (countsEqualValues
            && seen != null
            && (newer || !stored)
            && written.mayFollow(key, view.commit));
  }

  /// Returns whether a changed row may have got another key, under which it cannot be found.
  public static boolean mayHaveMoved(StatementContext context, byte[] key) {
    return context.transaction.store.versions.moved.mayFollow(key, context.view.commit);
  }

  /// Notes that a row leaves its key without being deleted.
  public static void moving(SqlTransaction transaction, WriteSet.Node row) {
    Moves moves = transaction.moves == null ? new Moves() : transaction.moves;
    transaction.moves = moves;
    if (moves.hashes.size() < MOVES_LISTED_MAX) {
      moves.hashes.add(Keys.hash(0, row.key));
    } else {
      moves.unlisted.add(row.set.space.space);
    }
  }

  /// Notes the writes of a transaction that still has its locks.
  void committing(SqlTransaction transaction, long commit) {
    Moves moves = transaction.moves;
    if (moves != null) {
      moves.hashes.forEach(hash -> moved.note(hash, commit));
      moves.unlisted.forEach(space -> moved.noteAll(space, commit));
    }
    for (WriteSet writes : transaction.writeSets()) {
      SpaceState state = SpaceState.of(writes);
      // A prepared transaction's image does not say which of its writes were moves.
      if (transaction.inheritsLocks || transaction.purpose() == SqlTransaction.Purpose.MOVE) {
        note(moved, writes, commit, true);
      }
      // Only tables have rules, but those of a prepared transaction may not have them yet.
      if ((state.rules != null || transaction.inheritsLocks) && mayLackVersions(state)) {
        note(written, writes, commit, !state.space.columnar());
      }
    }
  }

  private boolean mayLackVersions(SpaceState state) {
    return state.space.columnar()
        || state.wasStaged
        || store.borrowed.mayBorrow(state.space)
        || store.storage.role() != ShardRole.STANDALONE;
  }

  /// @param deletions whether they count, because their keys can be used again
  private static void note(KeyCommits keys, WriteSet writes, long commit, boolean deletions) {
    Space space = writes.space.space;
    int changes = writes.changes();
    if (changes == (deletions ? writes.rowDelta : Math.abs(writes.rowDelta))
        && writes.appended == null) {
      return;
    }
    int left = keys.slots / 8;
    try (WriteScan scan = writes.scan(Keys.all(space), false, Integer.MAX_VALUE)) {
      for (byte[] key = scan.next(); key != null; key = scan.next()) {
        WriteSet.Version version = scan.version();
        if (left-- == 0) {
          keys.noteAll(space, commit);
          return;
        }
        if (version != null && (version.rowDelta() <= 0 || version.older() != null)) {
          keys.note(Keys.hash(0, key), commit);
        }
      }
    }
  }

  void forget(Space space) {
    written.forget(space);
    moved.forget(space);
  }
}
