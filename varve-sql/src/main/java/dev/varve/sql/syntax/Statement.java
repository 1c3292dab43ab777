package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A parsed statement. The query engine runs [Query], [Dml] and [Explain]; the session runs the
/// rest.
public sealed interface Statement
    permits Query, Ddl, Statement.Dml, Statement.Explain, Statement.Control {
  /// A statement that changes rows.
  sealed interface Dml extends Statement {
    /// Returns the common table expressions before the statement.
    List<Query.CommonTable> with();

    /// Returns the table to change.
    Query.Named target();

    /// Returns the `RETURNING` list, which may be empty.
    List<Query.Item> returning();
  }

  /// `INSERT`. `DEFAULT VALUES` is a source of one empty row.
  record Insert(
      List<Query.CommonTable> with,
      Query.Named target,
      List<Name> columns,
      Query source,
      @Nullable OnConflict onConflict,
      List<Query.Item> returning)
      implements Dml {}

  /// `ON CONFLICT`; without assignments it means `DO NOTHING`.
  record OnConflict(
      List<Name> columns,
      @Nullable Name constraint,
      List<Assignment> assignments,
      @Nullable Expr where,
      int position) {}

  /// One entry of `SET`.
  record Assignment(Name column, Expr value) {}

  /// `UPDATE`.
  record Update(
      List<Query.CommonTable> with,
      Query.Named target,
      List<Assignment> assignments,
      Query.@Nullable From from,
      @Nullable Expr where,
      List<Query.Item> returning)
      implements Dml {}

  /// `DELETE`.
  record Delete(
      List<Query.CommonTable> with,
      Query.Named target,
      Query.@Nullable From using,
      @Nullable Expr where,
      List<Query.Item> returning)
      implements Dml {}

  /// `EXPLAIN [ANALYZE]` of a query or of DML.
  record Explain(Statement statement, boolean analyze) implements Statement {}

  /// A statement about the session or its transaction.
  sealed interface Control extends Statement {}

  /// `BEGIN`. The isolation is `read uncommitted`, `read committed`, `repeatable read`, `snapshot`
  /// or `serializable`; null means not given.
  record Begin(@Nullable String isolation, @Nullable Boolean readOnly) implements Control {}

  /// `SET TRANSACTION`, or `SET SESSION CHARACTERISTICS AS TRANSACTION`.
  record SetTransaction(@Nullable String isolation, @Nullable Boolean readOnly, boolean session)
      implements Control {}

  /// `COMMIT` or `END`.
  record Commit() implements Control {}

  /// `ROLLBACK [TO SAVEPOINT name]`.
  record Rollback(@Nullable Name savepoint) implements Control {}

  /// `SAVEPOINT name`.
  record Savepoint(Name name) implements Control {}

  /// `RELEASE SAVEPOINT name`.
  record Release(Name name) implements Control {}

  /// `SET [LOCAL] name = value`. The value is null for `DEFAULT` and for `RESET name`, where the
  /// name may be `all`.
  record SetOption(Name name, @Nullable String value, boolean local) implements Control {}

  /// `DEALLOCATE name`, or `DEALLOCATE ALL` without a name.
  record Deallocate(@Nullable Name name) implements Control {}

  /// `DISCARD ALL`.
  record Discard() implements Control {}

  /// `COPY table FROM STDIN`, or `COPY ... TO STDOUT` of a table or a query.
  record Copy(
      @Nullable Name table,
      List<Name> columns,
      Ddl.@Nullable Source query,
      boolean in,
      Map<String, String> options)
      implements Control {}

  /// `SHOW subject [FROM table]`, such as `tables`, `indexes`, `create table` or an option.
  /// `DESCRIBE t` has the subject `columns`.
  record Show(Name subject, @Nullable Name table) implements Control {}
}
