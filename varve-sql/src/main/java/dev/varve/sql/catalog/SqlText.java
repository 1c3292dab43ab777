package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// Decides how stored SQL is shown. The default methods show it as it was written.
public interface SqlText {
  /// Shows everything as it was written.
  SqlText AS_WRITTEN = new SqlText() {};

  /// Returns a name, in quotes if it needs them.
  default String name(String name) {
    return Parser.quote(name);
  }

  /// Returns the name of an operator class.
  default String operatorClass(String name) {
    return name;
  }

  /// Returns an operator between two values of a type.
  default String operator(String symbol, SqlType type) {
    return symbol;
  }

  /// Returns a check or another expression over the given columns.
  default String expression(String sql, List<Column> columns) {
    return sql;
  }

  /// Returns the condition of a partial index.
  default String predicate(String sql, List<Column> columns) {
    return Identifiers.parenthesize(sql);
  }

  /// Returns a default or a generated value for a column of the given type.
  default String value(String sql, List<Column> columns, SqlType target) {
    return sql;
  }

  /// Returns a check of a domain.
  default String check(String sql, Domain domain) {
    return sql;
  }

  /// Returns the query of a view or materialized view.
  default String view(Entry view) {
    return requireNonNull(view.query()).sql();
  }

  /// Returns a condition of a policy.
  default String policy(StoredQuery condition) {
    return condition.sql().substring(condition.sql().indexOf(" WHERE ") + " WHERE ".length());
  }

  /// Returns a statement of a routine or the condition of a trigger.
  ///
  /// @param routine the label of the variables with these names and types
  /// @param expression whether to leave out the `SELECT` before a single expression
  default String statement(
      StoredQuery query,
      String routine,
      List<String> names,
      List<SqlType> types,
      boolean expression) {
    return query.sql().substring(expression ? "SELECT ".length() : 0);
  }
}
