package dev.varve.sql.function;

import dev.varve.kv.LogStats;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.txn.Signals;
import dev.varve.sql.txn.TransactionIds;
import org.jspecify.annotations.Nullable;

/// The live state that a statement's functions reach.
public interface SessionAccess {
  /// Returns the statement's own session.
  Activity activity();

  /// Returns all sessions.
  Activities activities();

  /// Returns how many rows of a table were changed in one way.
  long changedRows(Table table, RowCounts.Kind kind);

  /// Returns the counts of an index's scans, or for null those of the whole table.
  ScanCounts scans(Table table, @Nullable Index index);

  /// Starts the counts of a table and its indexes again from zero.
  void resetCounts(Table table);

  /// Returns the statistics of the store's log.
  LogStats log();

  /// Reloads the configuration, or throws and changes nothing.
  void reload();

  /// Returns the replication slots.
  SlotAccess slots();

  /// Returns the channels of notifications.
  Channels channels();

  /// Returns what the statement's transaction sends when it commits.
  Signals signals();

  /// Offers the statement's snapshot to other transactions, and returns its identifier.
  String exportSnapshot();

  /// Returns a database's large objects as the statement sees them.
  LargeObjects largeObjects(int database);

  /// Returns the large objects of the session's database.
  default LargeObjects largeObjects() {
    return largeObjects(activity().database());
  }

  /// Returns the id of the statement's transaction, which gets one now if it has none.
  long transactionId();

  /// Returns the ids of all transactions, which only a leader has.
  TransactionIds transactionIds();

  /// Returns the transactions that the statement does not see.
  TransactionIds.State snapshot();

  /// Returns the `xmin` of a row that the statement sees, or for a null key that of the rows of
  /// system tables.
  long writerOf(Table table, byte @Nullable [] key);
}
