package dev.varve.sql.type;

import org.jspecify.annotations.Nullable;

/// A failed statement: its SQLSTATE and, where known, the position in its text and the objects that
/// it concerns. A `SQLException` of the JDBC driver has it as its cause.
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The most characters of [#context].
  private static final int CONTEXT_MAX = 16 << 10;

  private final SqlState state;
  private @Nullable String code;
  private @Nullable String context;
  private int position = -1;
  private String location = "";
  private @Nullable String detail;
  private @Nullable String hint;
  private @Nullable String schema;
  private @Nullable String table;
  private @Nullable String column;
  private @Nullable String constraint;
  private @Nullable String dataType;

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

  /// Returns the five-character code. A routine can raise one that [SqlState] lacks.
  public String code() {
    return code != null ? code : state.code();
  }

  /// Sets [#code].
  public SqlException withCode(String value) {
    code = value;
    return this;
  }

  /// Returns the routines and statements in which the error occurred, one in each line and the
  /// innermost first, or null.
  public @Nullable String context() {
    return context;
  }

  /// Adds a line to [#context], and drops the position, which was in a routine's text.
  public SqlException within(String line) {
    position = -1;
    if (context == null || context.length() < CONTEXT_MAX) {
      context = context == null ? line : context + "\n" + line;
    }
    return this;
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

  /// Makes the position, which was within a part that starts at `offset`, relative to the whole.
  public SqlException movedBy(int offset) {
    position = offset + Math.max(0, position);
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

  /// Returns further facts about the failure, or null.
  public @Nullable String detail() {
    return detail;
  }

  /// Returns advice on how to avoid the failure, or null.
  public @Nullable String hint() {
    return hint;
  }

  /// Returns the schema of the table or type concerned, or null.
  public @Nullable String schema() {
    return schema;
  }

  /// Returns the name of the table concerned, or null.
  public @Nullable String table() {
    return table;
  }

  /// Returns the name of the column concerned, or null.
  public @Nullable String column() {
    return column;
  }

  /// Returns the name of the violated constraint, or null.
  public @Nullable String constraint() {
    return constraint;
  }

  /// Returns the name of the type concerned, or null.
  public @Nullable String dataType() {
    return dataType;
  }

  /// Sets [#detail].
  public SqlException withDetail(String value) {
    detail = value;
    return this;
  }

  /// Sets [#hint].
  public SqlException withHint(String value) {
    hint = value;
    return this;
  }

  /// Sets [#column].
  public SqlException withColumn(String value) {
    column = value;
    return this;
  }

  /// Sets [#constraint].
  public SqlException withConstraint(String value) {
    constraint = value;
    return this;
  }

  /// Sets [#schema] and [#table].
  public SqlException withTable(@Nullable String schemaName, @Nullable String name) {
    schema = schemaName;
    table = name;
    return this;
  }

  /// Sets [#schema] and [#dataType].
  public SqlException withDataType(@Nullable String schemaName, @Nullable String name) {
    schema = schemaName;
    dataType = name;
    return this;
  }

  /// Returns a copy with another message and no position.
  public SqlException reworded(String message) {
    SqlException copy = new SqlException(state, message, getCause());
    copy.code = code;
    copy.context = context;
    copy.detail = detail;
    copy.hint = hint;
    copy.schema = schema;
    copy.table = table;
    copy.column = column;
    copy.constraint = constraint;
    copy.dataType = dataType;
    return copy;
  }

  /// Returns the message without the line and column.
  public String reason() {
    return String.valueOf(super.getMessage());
  }

  /// Returns the reason followed by the detail, for a report that has no other place for it.
  public String reasonAndDetail() {
    return detail == null ? reason() : reason() + ". " + detail.replaceFirst("\\.$", "");
  }

  @Override
  public String getMessage() {
    return reason() + location + (detail == null ? "" : ". " + detail);
  }
}
