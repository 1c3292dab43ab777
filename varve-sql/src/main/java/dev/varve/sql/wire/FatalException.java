package dev.varve.sql.wire;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;

/// An error after which the connection closes.
public final class FatalException extends IOException {
  private static final long serialVersionUID = 1;

  public final SqlException error;

  /// Whether the unsent replies must be dropped, because they could not be confirmed.
  final boolean discardsOutput;

  public FatalException(SqlState state, String message) {
    this(new SqlException(state, message), false);
  }

  public FatalException(SqlException error, boolean discardsOutput) {
    super(error.reason());
    this.error = error;
    this.discardsOutput = discardsOutput;
  }
}
