package dev.varve.sql.catalog;

import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// The versions of the rules by which index entries are computed and ordered. To correct a function
/// or an order, raise [#CURRENT], and extend [#isAffected] and [#isRecorded].
///
/// Version 1 orders `pg_lsn` by number, and corrects what users' functions compute: they have their
/// arguments' collation, and `date AT TIME ZONE interval` has changed.
public final class IndexRules {
  /// The rules of this release. Those up to 0.3.0 are 0.
  public static final int CURRENT = 1;

  private IndexRules() {}

  /// Returns whether any correction can concern an index. Others store no version.
  static boolean isRecorded(Table table, Index index) {
    return index.isComputed() || hasPositions(table, index);
  }

  /// Gives a stored entry's indexes the current version, unless a correction affects them.
  static Entry review(Entry entry) {
    return entry.definition() instanceof Table table
        ? entry.with(current(table, index -> !isAffected(entry, table, index)))
        : entry;
  }

  /// Gives some of a table's outdated indexes the current version.
  static Table current(Table table, Predicate<Index> unaffected) {
    List<Index> reviewed = new ArrayList<>();
    for (Index index : table.indexes()) {
      reviewed.add(
          index.isOutdated() && unaffected.test(index) ? index.withSpace(index.space()) : index);
    }
    return table.withIndexes(reviewed);
  }

  private static boolean isAffected(Entry entry, Table table, Index index) {
    return hasPositions(table, index)
        || (index.isComputed()
            && index.shape().texts().stream().anyMatch(sql -> isAffected(entry, table, sql)));
  }

  private static boolean isAffected(Entry entry, Table table, String sql) {
    return sql.toLowerCase(Locale.ROOT).contains("pg_lsn")
        || PgConstraint.columnsIn(table, sql).stream()
            .anyMatch(i -> hasPositions(table.columns().get(i).type()))
        || entry.references().stream()
            .filter(each -> each.sql().equals(sql))
            .flatMap(each -> each.bindings().stream())
            .anyMatch(StoredQuery.Binding::isRoutine);
  }

  private static boolean hasPositions(Table table, Index index) {
    for (int part = 0; part < index.columns().size(); part++) {
      if (hasPositions(index.type(table, part))) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasPositions(SqlType type) {
    return type.kind() == SqlType.Kind.OTHER
        && UserTypes.anyPart(type, part -> part.base().equals(Lsn.TYPE));
  }

  /// Throws if a table's unique keys cannot be checked, because their entries have an earlier
  /// encoding.
  public static void requireUsableKeys(Table table) {
    for (Index index : table.indexes()) {
      if (index.isOutdated() && index.unique() && hasPositions(table, index)) {
        throw new SqlException(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "index "
                    + Names.quote(index.name())
                    + " must be rebuilt before its table takes new rows")
            .withHint("Finish the upgrade, delete any duplicates, and run REINDEX.");
      }
    }
  }
}
