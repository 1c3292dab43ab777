package dev.varve.server.pg;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;

/// An error after which the connection closes.
final class FatalException extends IOException {
  private static final long serialVersionUID = 1;

  final SqlException error;

  /// Whether the unsent replies must be dropped, because they could not be confirmed.
  final boolean discardsOutput;

  FatalException(SqlState state, String message) {
    this(new SqlException(state, message), false);
  }

  FatalException(SqlException error, boolean discardsOutput) {
    super(error.reason());
    this.error = error;
    this.discardsOutput = discardsOutput;
  }
}
