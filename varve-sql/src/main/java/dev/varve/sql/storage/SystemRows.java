package dev.varve.sql.storage;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes the rows of the system tables.
///
/// @threads safe
public interface SystemRows {
  /// Returns at least the rows that have one of the keys in a column.
  ///
  /// @param column the position of a [key][SystemTable#key], or -1 for all rows
  /// @param wanted the positions of the columns that will be read
  Iterator<SystemRow> rows(
      StatementContext context, SystemTable table, int column, Set<Object> keys, int[] wanted);

  /// Returns for each column of a relation whether it can be assigned, or null if no row can be
  /// changed.
  @Nullable List<Boolean> assignableColumns(Schema schema, Entry relation);

  /// Returns what writes stored SQL for a statement.
  SqlText deparser(StatementContext context, boolean pretty);

  /// Guesses the number of rows.
  long estimate(Schema schema, SystemTable table);
}
