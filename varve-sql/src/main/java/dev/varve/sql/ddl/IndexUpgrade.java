package dev.varve.sql.ddl;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Rebuilds the indexes that a correction has outdated; see [dev.varve.sql.catalog.IndexRules].
///
/// @threads safe
public final class IndexUpgrade {
  private final SqlStore store;
  private final FunctionRegistry functions;
  private final AtomicBoolean started = new AtomicBoolean();

  /// Creates the upgrade of a store's tables.
  public IndexUpgrade(SqlStore store, FunctionRegistry functions) {
    this.store = store;
    this.functions = functions;
  }

  /// Runs at the first call at which every node follows the current rules. An index that fails
  /// stays outdated, and the others are rebuilt.
  public void runIfDue() {
    if (started.get()
        || store.isReadOnly()
        || !store.mayChangeSchema()
        || !store.storage.hasVersion4()
        || started.getAndSet(true)) {
      return;
    }
    for (Table table : store.schema().tablesOfAllDatabases()) {
      for (Index index : table.indexes()) {
        if (index.isOutdated()) {
          rebuild(table, index);
        }
      }
    }
  }

  private void rebuild(Table table, Index index) {
    System.Logger log = System.getLogger(IndexUpgrade.class.getName());
    log.log(
        System.Logger.Level.INFO,
        "Rebuilding the index " + Names.quote(index.name()) + " for this release");
    Interrupts session = new Interrupts();
    session.enterDatabase(store.schema().homeOf(table).path().database());
    try (SqlTransaction transaction = store.begin(Isolation.READ_COMMITTED, false, session)) {
      var _ =
          transaction.run(
              0,
              context -> {
                // Rebuilding the primary key has rebuilt the others too.
                Table latest = context.schema().findTable(table.id());
                if (latest != null && latest.indexes().stream().anyMatch(Index::isOutdated)) {
                  new Reindexing(new DdlContext(context, new SchemaEditor(context), functions))
                      .rebuild(latest, each -> each.id() == index.id());
                }
                return true;
              });
      transaction.commit();
    } catch (SqlException | VarveException e) {
      log.log(
          System.Logger.Level.WARNING,
          "Queries ignore the index "
              + Names.quote(index.name())
              + " until REINDEX succeeds: "
              + e.getMessage());
    }
  }
}
