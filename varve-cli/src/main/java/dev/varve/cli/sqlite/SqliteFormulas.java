package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteTerm.unsupported;

import dev.varve.cli.sqlite.SqliteRule.Kind;
import dev.varve.cli.sqlite.SqliteTerm.Sort;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Translates the generated columns of a table. A formula cannot use another generated column, so
/// that column's formula takes its place.
final class SqliteFormulas {
  private final SqliteTable table;
  private final Map<Integer, String> sources = new HashMap<>();
  private final Map<Integer, SqliteTerm> translated = new HashMap<>();

  private SqliteFormulas(SqliteTable table) {
    this.table = table;
    table
        .rules(Kind.FORMULA)
        .forEach(rule -> sources.put(table.indexOf(rule.columns.getFirst()), rule.detail));
  }

  /// Gives the table's columns their formulas and the types of those.
  static void translate(SqliteTable table, SchemaChanges changes) {
    SqliteFormulas formulas = new SqliteFormulas(table);
    for (int i = 0; i < table.columns().size(); i++) {
      int index = i;
      if (formulas.sources.containsKey(index)) {
        var _ =
            changes.translate(
                "the formula of " + table.path(table.columns().get(i)) + ", but not its values",
                () -> formulas.term(index, 0));
      }
    }
  }

  private @Nullable SqliteTerm find(String name, int depth) {
    int index = table.indexOf(name);
    return sources.containsKey(index) ? term(index, depth) : table.find("", name, depth);
  }

  private SqliteTerm term(int index, int depth) {
    SqliteTerm known = translated.get(index);
    if (known != null) {
      return known;
    }
    SqliteColumn column = table.columns().get(index);
    SqliteTerm value =
        stored(
            column,
            SqliteExpression.translate(
                SqliteToken.split(sources.getOrDefault(index, "")),
                (_, name, nesting) -> find(name, nesting),
                depth));
    String sql = value.collated(column.collation);
    column.formula = sql;
    column.fixedType = value.type();
    SqliteTerm term = SqliteTerm.column(sql, column);
    translated.put(index, term);
    return term;
  }

  /// Converts a value as the column's declared type does.
  private static SqliteTerm stored(SqliteColumn column, SqliteTerm value) {
    if (column.hasTextAffinity()) {
      return value.sort() == Sort.TEXT ? value : SqliteOperators.cast(value, "TEXT");
    }
    if (value.sort() == Sort.CONDITION && column.declared.startsWith("BOOL")) {
      return value;
    }
    if (value.sort().isNumeric()) {
      return SqliteOperators.cast(
          value, value.isWhole() && !column.hasRealAffinity() ? "INTEGER" : "REAL");
    }
    boolean isKept =
        value.sort() == Sort.TYPED
            || value.sort() == Sort.BLOB
            || (value.sort() == Sort.TEXT && column.declared.matches("|BLOB|ANY"));
    if (!isKept) {
      throw unsupported(value.describe() + " in a column of the type " + column.declared);
    }
    return value;
  }
}
