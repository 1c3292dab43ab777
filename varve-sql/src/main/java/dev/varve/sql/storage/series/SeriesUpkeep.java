package dev.varve.sql.storage.series;

import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.SqlStore;

/// Keeps a store's time series within their limits, and their roll-ups and summaries current.
public final class SeriesUpkeep implements Feature {
  private final SqlStore store;
  private final Retention retention;
  final RollUps rollUps;

  private SeriesUpkeep(SqlStore store) {
    this.store = store;
    retention = new Retention(store);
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
    ExpiryClock.carryOver(store, commit.batch(), commit.changes());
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
