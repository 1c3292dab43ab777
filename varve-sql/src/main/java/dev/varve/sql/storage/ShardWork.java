package dev.varve.sql.storage;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.txn.LockMode;

/// What one statement of the coordinator does on data shards.
///
/// @threads the statement's
public interface ShardWork {
  /// A store's connection to the data shards.
  interface Source {
    /// Starts a statement's work.
    ShardWork open(StatementContext context);

    /// Takes the snapshot of a transaction, or of its next statement.
    ReadView view(SqlTransaction transaction);

    /// Returns whether other shards may have rows, and so commits that this store does not count.
    boolean isSharded();

    /// Precedes a lock on the table in a space, and extends it to the transactions that other nodes
    /// coordinate. Returns what ends that.
    default Runnable exclude(SqlTransaction transaction, Space rows, LockMode mode, boolean wait) {
      return () -> {};
    }
  }

  /// Returns the shards.
  ShardAccess access();

  /// Estimates the size of a table's space on the data shards.
  long bytes(Table table, Space space);

  /// Waits until the shards have made the statement's changes so far.
  void flush();

  /// Like [#flush], at the statement's end.
  ///
  /// @param checked whether the shards must also have run their referential actions and checks
  void settle(boolean checked);

  /// Makes the writes so far visible to reads.
  void advance();
}
