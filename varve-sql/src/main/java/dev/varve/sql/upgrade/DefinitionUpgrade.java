package dev.varve.sql.upgrade;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;

/// Stores the [explicit forms][ExplicitDefinitions] of the SQL that releases up to 0.4.0 wrote, and
/// the [grants][SerialGrants] that they implied. A store that cannot be written uses them without
/// storing them.
///
/// @threads safe
public final class DefinitionUpgrade {
  private static final int STEP = 2;

  private final SqlStore store;
  private final FunctionRegistry functions;
  private volatile boolean tried;

  /// Creates the upgrade of a store's definitions.
  public DefinitionUpgrade(SqlStore store, FunctionRegistry functions) {
    this.store = store;
    this.functions = functions;
  }

  /// Runs unless the store has had the upgrade, while other callers wait. Followers and data shards
  /// get the result from their leader.
  public void runIfDue() {
    ShardRole role = store.storage.role();
    if (!tried && role != ShardRole.FOLLOWER && role != ShardRole.DATA_SHARD) {
      synchronized (this) {
        if (!tried) {
          CatalogRecords.of(store.storage.store())
              .filter(records -> records.readUpgrades() < STEP)
              .ifPresent(this::run);
          tried = true;
        }
      }
    }
  }

  private void run(CatalogRecords records) {
    Catalog catalog = store.schema().catalog();
    List<Entry> changed = new ArrayList<>(ExplicitDefinitions.of(catalog, functions));
    changed.addAll(SerialGrants.of(catalog));
    if (store.isReadOnly()) {
      store.assume(changed);
      return;
    }
    try {
      save(changed);
      changed = List.of();
      if (records.readUpgrades() == STEP - 1) {
        WriteBatch batch = new WriteBatch().markFreesSpace();
        records.putUpgrades(batch, STEP);
        store.commitAside(batch);
      }
    } catch (SqlException | VarveException e) {
      store.assume(changed);
      System.getLogger(DefinitionUpgrade.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "The upgrade of stored definitions runs again at the next opening: "
                  + e.getMessage());
    }
  }

  private void save(List<Entry> changed) {
    if (changed.isEmpty()) {
      return;
    }
    try (SqlTransaction own = store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      own.run(
          0,
          context -> {
            SchemaEditor editor = new SchemaEditor(context);
            Schema schema = editor.schema();
            for (Entry entry : changed) {
              schema = schema.with(entry);
            }
            editor.set(schema);
            return true;
          });
      own.commit();
    }
  }
}
