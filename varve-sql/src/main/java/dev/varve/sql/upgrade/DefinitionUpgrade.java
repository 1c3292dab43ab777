package dev.varve.sql.upgrade;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.type.SqlException;
import java.util.List;

/// Stores the [explicit forms][ExplicitDefinitions] of the SQL that releases up to 0.4.0 wrote.
final class DefinitionUpgrade {
  /// A second run would change the meaning of definitions, so their commit records this number.
  static final int STEP = 1;

  private DefinitionUpgrade() {}

  /// If the forms cannot be stored, the store uses them without storing them.
  static void run(SqlStore store, FunctionRegistry functions) {
    List<Entry> changed = ExplicitDefinitions.of(store.schema().catalog(), functions);
    try {
      save(store, changed);
    } catch (SqlException | VarveException e) {
      store.assume(changed);
      throw e;
    }
  }

  private static void save(SqlStore store, List<Entry> changed) {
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
            CatalogRecords.putUpgrades(own, STEP);
            return true;
          });
      own.commit();
    }
  }
}
