package dev.varve.sql.upgrade;

import dev.varve.kv.VarveException;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.ddl.IndexRebuild;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Finds and rebuilds the indexes whose entries release 0.4.0 has corrected. Since then `pg_lsn` is
/// ordered by number, users' functions have their arguments' collation, and `date AT TIME ZONE
/// interval` has another result.
final class OutdatedIndexes {
  private OutdatedIndexes() {}

  /// Marks the affected indexes of a table's entry, except for those with some ids.
  static Entry mark(Entry entry, Set<Integer> corrected) {
    Table table = (Table) entry.definition();
    List<Index> indexes = new ArrayList<>(table.indexes());
    indexes.replaceAll(index ->
        !corrected.contains(index.id()) && isAffected(entry, table, index)
            ? index.asOutdated()
            : index);
    return entry.with(table.withIndexes(indexes));
  }

  private static boolean isAffected(Entry entry, Table table, Index index) {
    return index.hasPositions(table)
        || (index.isComputed()
            && index.shape().texts().stream().anyMatch(sql -> isAffected(entry, table, sql)));
  }

  private static boolean isAffected(Entry entry, Table table, String sql) {
    return sql.toLowerCase(Locale.ROOT).contains("pg_lsn")
        || PgConstraint.columnsIn(table, sql).stream()
            .map(i -> table.columns().get(i).type())
            .anyMatch(type -> UserTypes.anyPart(type, part -> part.base().equals(Lsn.TYPE)))
        || entry.references().stream()
            .filter(each -> each.sql().equals(sql))
            .flatMap(each -> each.bindings().stream())
            .anyMatch(StoredQuery.Binding::isRoutine);
  }

  /// Rebuilds the marked indexes. One that fails stays marked, and affects no other.
  static void rebuild(SqlStore store, FunctionRegistry functions) {
    for (Table table : store.schema().tablesOfAllDatabases()) {
      for (Index index : table.indexes()) {
        if (index.isOutdated()) {
          String name = Names.quote(index.name());
          Upgrade.log(
              System.Logger.Level.INFO, "Rebuilding the index " + name + " for this release");
          try {
            IndexRebuild.run(store, functions, table, index);
          } catch (SqlException | VarveException e) {
            Upgrade.log(
                System.Logger.Level.WARNING,
                "Queries ignore the index " + name + " until REINDEX succeeds: " + e.getMessage());
          }
        }
      }
    }
  }
}
