package dev.varve.sql.storage.series;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;

/// Keeps a store's time series within their limits, and their roll-ups and summaries current.
public final class SeriesUpkeep implements Feature {

  private final Expiry expiry;
  private final Arrivals arrivals;
  private final Retention retention;
  final RollUps rollUps;

  private SeriesUpkeep(SqlStore store) {
    expiry = new Expiry(store);
    arrivals = new Arrivals(store);
    retention = new Retention(store, expiry, arrivals);
    rollUps = new RollUps(store, retention);
  }

  /// Adds the feature to a store.
  public static void install(SqlStore store) {
    store.install(new SeriesUpkeep(store));
    store.pinWith(Pins::new);
  }

  @Override
  public void committing(Commit commit) {
    rollUps.committing(commit.transaction(), commit.batch(), commit.schema());
    if (!commit.transaction().tables().seriesChanges().isEmpty()) {
      LatestRows.committing(commit.transaction());
    }
    expiry.committing(commit);
    arrivals.committing(commit);
  }

  @Override
  public void writingExpired(StatementContext context, Table table, long time) {
    expiry.admit(context, table, time);
  }

  @Override
  public void maintain() {
    retention.enforce();
    rollUps.start();
  }

  @Override
  public void close() {
    rollUps.close();
    retention.close();
  }
}
