package dev.varve.sql.storage.write;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import java.util.List;

/// What one catalog asks of a table's writers. A plan keeps it, so that a run searches for nothing.
///
/// @param references the foreign keys that can refer to the table's rows
/// @param enforcesKeys whether any foreign key from or to the table is enabled
/// @param triggers all of them, whether or not they fire in a session
public record WriteTarget(
    Catalog catalog,
    Table table,
    List<Schema.Reference> references,
    boolean enforcesKeys,
    List<Trigger> triggers) {

  /// Resolves a table, without its descendants.
  public static WriteTarget of(Schema schema, Table target) {
    Table table = target.alone();
    List<Schema.Reference> references = schema.referencesToRows(table);
    return new WriteTarget(
        schema.catalog(),
        table,
        references,
        (!table.foreignKeys().isEmpty() || !references.isEmpty())
            && !schema.entry(table.id()).flags().contains(Entry.Flag.FOREIGN_KEYS_DISABLED),
        schema.catalog().triggers(table.id()));
  }
}
