package dev.varve.sql.ddl;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.schema.SchemaEditor;

/// Rebuilds an outdated index in a transaction of its own.
public final class IndexRebuild {
  private IndexRebuild() {}

  /// Rebuilds the index, unless its table no longer has an outdated one.
  public static void run(SqlStore store, FunctionRegistry functions, Table table, Index index) {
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
    }
  }
}
