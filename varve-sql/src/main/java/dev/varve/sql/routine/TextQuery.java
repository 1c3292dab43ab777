package dev.varve.sql.routine;

import dev.varve.sql.function.Variables;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A query that a built-in function receives as text.
record TextQuery(String sql, List<SqlType> columns) {
  /// Passes each row on, and returns their number.
  long run(Activation on, Consumer<@Nullable Object[]> sink) {
    Embedded query = new Embedded(sql, Parser.parse(sql, on.context::charge).statement());
    Variables none = new Variables.Listed("", List.of(), List.of(), null);
    try (Rows rows = query.open(on, new Embedded.Fixed(none, new Object[0]))) {
      if (!rows.requireType().fields().stream()
          .map(field -> field.type().unconstrained())
          .toList()
          .equals(columns)) {
        throw new SqlException(
            SqlState.INVALID_PARAMETER_VALUE,
            "the query must return columns of the types " + columns);
      }
      long count = 0;
      for (Object[] row = rows.next(); row != null; row = rows.next(), count++) {
        sink.accept(row);
      }
      return count;
    }
  }
}
