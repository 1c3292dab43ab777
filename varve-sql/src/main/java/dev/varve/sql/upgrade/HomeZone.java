package dev.varve.sql.upgrade;

import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.time.Zone;

/// Gives a store of a release up to 0.4.0 the time zone of sessions that name none.
///
/// Those releases used the JVM's zone in process, and UTC on a server. The first session stores the
/// one that it had, so an application that uses only one of the two notices no change.
public final class HomeZone {
  private HomeZone() {}

  /// Returns the store's zone, or UTC while it has none.
  public static Zone peek(SqlStore store) {
    return CatalogRecords.of(store.storage.store()).map(CatalogRecords::readZone).orElse(Zone.UTC);
  }

  /// Returns the store's zone. If it has none, stores and returns `former`.
  public static Zone of(SqlStore store, Zone former) {
    CatalogRecords records = CatalogRecords.of(store.storage.store()).orElse(null);
    Zone stored = records == null ? Zone.ofJvm() : records.readZone();
    if (records == null || stored != null || store.isReadOnly()) {
      return stored != null ? stored : former;
    }
    try {
      WriteBatch batch = new WriteBatch().markFreesSpace();
      records.putZone(batch, former);
      store.committer.write(batch);
    } catch (SqlException | VarveException _) {
      // A store that cannot be written can still be read. The next session tries again.
    }
    return former;
  }
}
