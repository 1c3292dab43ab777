package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.WriteSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of the database that follows the changes of a store's tables, and that the store knows
/// only through this interface.
///
/// @threads safe
public interface Feature {
  /// A commit that has been validated, and whose batch is not complete yet.
  ///
  /// @param schema the schema after the commit
  /// @param changes empty unless it changes the catalog
  /// @param staged the transaction's staged writes, if the batch does not hold them
  record Commit(
      SqlTransaction transaction,
      WriteBatch batch,
      Schema schema,
      List<Catalog.Change> changes,
      @Nullable StagedCommit staged) {}

  /// Returns what must see a transaction's changes of a table that it has locked, or null. At most
  /// one feature watches a table.
  default @Nullable RowWatcher watch(SqlTransaction transaction, Table table, WriteSet rows) {
    return null;
  }

  /// Returns the rows of a time series that this feature has yet to send, or null.
  default @Nullable Backlog backlog(SqlStore store, Table table) {
    return null;
  }

  /// Called before a row is written with a time that is older than its table's TTL. It may reject
  /// the row.
  default void writingExpired(StatementContext context, Table table, long time) {}

  /// Called after a statement that reads `source` has inserted rows into `target`.
  default void filled(StatementContext context, Table target, Table source) {}

  /// Called before a table's rows move to another space, which starts empty.
  default void replacing(StatementContext context, Table table, SpaceState next) {}

  /// Adds to the batch of a commit that changes the schema or a time series, or rejects it. The
  /// caller holds the commit lock.
  default void committing(Commit commit) {}

  /// Gives a piece of [Participant#save] to the transaction that commits a prepared one.
  default void restore(SqlTransaction transaction, Participant.Role role, byte[] piece) {}

  /// Called once a schema change is durable.
  default void schemaChanged() {}

  /// Does the upkeep that is due, and keeps doing it in the background until [#close]. Called when
  /// the database opens, and after a commit that may have exceeded a limit or changed one.
  default void maintain() {}

  /// Stops the background work.
  default void close() {}
}
