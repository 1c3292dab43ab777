package dev.varve.sql.session;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.shard.DeputyLink;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.outbox.Outboxes;
import dev.varve.sql.storage.remote.Deputy;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.series.SeriesUpkeep;
import dev.varve.sql.storage.shard.RowMover;
import dev.varve.sql.storage.spatial.SpatialKind;

/// Adds the built-in features to a store's tables.
final class Features {
  private Features() {}

  static void install(SqlStore tables, Storage storage) {
    for (SpatialKind kind : SpatialKind.values()) {
      tables.register(kind.registration());
    }
    SeriesUpkeep.install(tables);
    tables.install(new Outboxes());
    tables.install(new ChangeLog(tables));
    if (storage.role() == ShardRole.COORDINATOR) {
      ShardCoordinator coordinator = new ShardCoordinator(tables, requireNonNull(storage.link()));
      tables.install(coordinator);
      tables.install(new RowMover(coordinator));
    }
    DeputyLink link = storage.deputyLink();
    if (link != null) {
      tables.install(new Deputy(tables, link));
    }
  }
}
