package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.Supplier;

/// An error that the data causes. It makes a predicate unknown, and `silent` suppresses it.
final class PathFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final SqlState state;

  PathFailure(SqlState state, String message) {
    super(message, null, false, false);
    this.state = state;
  }

  /// Runs a conversion or calculation that cannot be cancelled, and makes its error a failure.
  static <T> T suppressible(Supplier<T> calculation) {
    try {
      return calculation.get();
    } catch (SqlException e) {
      throw new PathFailure(e.state(), e.reason());
    }
  }

  SqlException toSqlException() {
    return new SqlException(state, String.valueOf(getMessage()));
  }
}
