package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.txn.WriteSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of a commit that changes column tables and time series. Their stored form depends on
/// the latest segments.
///
/// @param appends null unless the transaction has appended whole segments
@NullMarked
record SeriesWrites(TransactionCommit commit, @Nullable Appends appends) implements Contributor {
  @Override
  public void validate() {
    if (appends != null) {
      appends.validate();
    }
  }

  @Override
  public void contribute(WriteBatch batch, long number) {
    SqlTransaction transaction = commit.transaction;
    Schema schema = commit.schema();
    transaction.interrupts.zoneLags.write(commit.store, batch, schema);
    for (TableRows rows : transaction.tables().all()) {
      Table table = rows.table.space().columnar() ? schema.findTable(rows.table.id()) : null;
      WriteSet writes =
          table == null || !table.space().columnar() ? null : transaction.findWrites(table.space());
      if (table != null && writes != null) {
        Map<Integer, List<Encoded>> appended =
            appends == null ? Map.of() : appends.segments(writes);
        if (!appended.isEmpty()) {
          writes.space.lastCommit = number;
        }
        transaction.retentionDue |=
            SeriesCommit.write(commit.store, table, writes, batch, appended)
                || (writes.hasStagedWrites() && transaction.isStaged());
      }
    }
  }

  /// Notes which time series change in a way that roll-ups show.
  @Override
  public void storing(long number) {
    commit
        .transaction
        .tables()
        .seriesChanges()
        .forEach((space, changes) -> {
          SpaceState state = commit.store.find(space);
          if (state != null && state.lastCommit == number && !changes.keepsRollUps) {
            state.lastRollUpChange = number;
          }
        });
  }
}
