package dev.varve.sync;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Extension;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sync.base.BaseFunctions;
import dev.varve.sync.subscription.Subscriptions;

/// Makes every database a possible base, by adding the functions `sync_grant`, `sync_publish` and
/// `sync_receive`, and runs its subscriptions. Having this module on the class path is enough.
public final class SyncExtension implements Extension {
  /// Called by the service loader.
  public SyncExtension() {}

  @Override
  public void install(SqlStore tables, FunctionRegistry functions) {
    tables.install(new Subscriptions(tables, functions));
    BaseFunctions.register(functions);
  }
}
