package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Decides what becomes of a value that a statement gives for a `GENERATED` column.
final class GeneratedColumns {
  private GeneratedColumns() {}

  /// Returns whether `INSERT` uses the value instead of the default, or rejects the value.
  static boolean takesInserted(Column column, Statement.Overriding overriding, int position) {
    if (column.isIdentity() && overriding == Statement.Overriding.USER) {
      return false;
    }
    if (column.generatedSql() != null) {
      throw rejected("cannot insert a non-DEFAULT value into column %s", column, position);
    }
    if (column.generation() == Column.Generation.ALWAYS
        && overriding != Statement.Overriding.SYSTEM) {
      throw rejected("cannot insert a non-DEFAULT value into column %s", column, position)
          .withHint("Use OVERRIDING SYSTEM VALUE to override.");
    }
    return true;
  }

  /// Rejects a value in `SET` unless the column can be updated.
  static void requireUpdatable(Column column, int position) {
    if (column.generatedSql() != null || column.generation() == Column.Generation.ALWAYS) {
      throw rejected("column %s can only be updated to DEFAULT", column, position);
    }
  }

  private static SqlException rejected(String format, Column column, int position) {
    String name = Names.quote(column.name());
    return new SqlException(SqlState.GENERATED_ALWAYS, format.replace("%s", name))
        .withDetail(
            "Column "
                + name
                + (column.isIdentity()
                    ? " is an identity column defined as GENERATED ALWAYS."
                    : " is a generated column."))
        .at(position);
  }
}
