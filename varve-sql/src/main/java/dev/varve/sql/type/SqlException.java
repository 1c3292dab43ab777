package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// A failed statement: its SQLSTATE and, where known, the position in its text.
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final SqlState state;
  private int position = -1;
  private String location = "";

  /// Creates an error without a position.
  public SqlException(SqlState state, String message) {
    this(state, message, null);
  }

  /// Creates an error that another exception caused.
  public SqlException(SqlState state, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.state = state;
  }

  /// Returns the SQLSTATE.
  public SqlState state() {
    return state;
  }

  /// Returns the zero-based character offset in the statement, or -1.
  public int position() {
    return position;
  }

  /// Sets the position unless the error already has one.
  public SqlException at(int offset) {
    if (position < 0) {
      position = offset;
    }
    return this;
  }

  /// Adds the position's line and column in `sql` to the message.
  public SqlException in(String sql) {
    if (position >= 0 && position <= sql.length() && location.isEmpty()) {
      long line = 1 + sql.chars().limit(position).filter(c -> c == '\n').count();
      int column = position - sql.lastIndexOf('\n', position - 1);
      location = " (line " + line + ", column " + column + ")";
    }
    return this;
  }

  /// Returns the message without the line and column.
  public String reason() {
    return String.valueOf(super.getMessage());
  }

  @Override
  public String getMessage() {
    return reason() + location;
  }
}
