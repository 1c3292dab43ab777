package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A parsed statement. The query engine runs [Query], [Dml] and [Explain]; the session runs the
/// rest.
public sealed interface Statement
    permits Query, Ddl, Statement.Dml, Statement.Explain, Statement.Control {
  /// Returns whether the statement, or one in its `WITH`, changes rows.
  default boolean changesRows() {
    return this instanceof Dml
        || (this instanceof Query query
            && query.with().stream().anyMatch(table -> table.statement() instanceof Dml));
  }

  /// A statement that changes rows.
  sealed interface Dml extends Statement {
    /// Returns the common table expressions before the statement.
    List<Query.CommonTable> with();

    /// Returns the table to change.
    Query.Named target();

    /// Returns the `RETURNING` list, which may be empty.
    Returning returning();
  }

  /// `RETURNING`, with the names that `WITH (OLD AS ..., NEW AS ...)` gives.
  record Returning(List<Query.Item> items, @Nullable Name oldAlias, @Nullable Name newAlias) {
    /// Returns whether the clause is absent.
    public boolean isEmpty() {
      return items.isEmpty();
    }
  }

  /// `INSERT`. `DEFAULT VALUES` is a source of one empty row.
  ///
  /// @param paths the subscripts and fields after each column; empty if no column has any
  record Insert(
      List<Query.CommonTable> with,
      Query.Named target,
      List<Name> columns,
      List<List<Expr>> paths,
      Overriding overriding,
      Query source,
      @Nullable OnConflict onConflict,
      Returning returning)
      implements Dml {}

  /// `OVERRIDING ... VALUE`.
  enum Overriding {
    NONE,
    SYSTEM,
    USER
  }

  /// `ON CONFLICT`; without assignments it means `DO NOTHING`.
  record OnConflict(
      List<Ddl.IndexColumn> key,
      @Nullable Expr keyCondition,
      @Nullable Name constraint,
      List<Assignment> assignments,
      @Nullable Expr where,
      int position) {}

  /// One entry of `SET`. The columns of `(a, b) = (query)` each have an operation `column of` with
  /// the same subquery, the column's index and the number of columns.
  ///
  /// @param path the subscripts and fields after the column
  record Assignment(Name column, List<Expr> path, Expr value) {}

  /// `UPDATE`.
  record Update(
      List<Query.CommonTable> with,
      Query.Named target,
      List<Assignment> assignments,
      Query.@Nullable From from,
      @Nullable Expr where,
      Returning returning)
      implements Dml {}

  /// `DELETE`.
  record Delete(
      List<Query.CommonTable> with,
      Query.Named target,
      Query.@Nullable From using,
      @Nullable Expr where,
      Returning returning)
      implements Dml {}

  /// `MERGE`.
  record Merge(
      List<Query.CommonTable> with,
      Query.Named target,
      Query.From source,
      Expr on,
      List<When> clauses,
      Returning returning)
      implements Dml {}

  /// The sides of the join that a row of `MERGE` has.
  enum Match {
    BOTH,
    SOURCE_ONLY,
    TARGET_ONLY
  }

  /// A `WHEN` clause. Its action is an [Insert], [Update] or [Delete] of one row, or null for `DO
  /// NOTHING`.
  record When(Match match, @Nullable Expr condition, @Nullable Dml action) {}

  /// `EXPLAIN` of a query or of DML. `costs`, `timing` and `summary` say whether it shows
  /// estimates, times and totals.
  record Explain(
      Statement statement,
      boolean analyze,
      boolean costs,
      boolean timing,
      boolean summary,
      Format format)
      implements Statement {
    /// The option `FORMAT`.
    public enum Format {
      TEXT,
      JSON,
      XML,
      YAML
    }
  }

  /// A statement about the session or its transaction.
  sealed interface Control extends Statement {}

  /// A mode of a transaction, as the setting and the value that it stands for.
  record Mode(String setting, String value) {}

  /// `BEGIN`, or if `start` is set `START TRANSACTION`.
  record Begin(List<Mode> modes, boolean start) implements Control {}

  /// `SET TRANSACTION`, or `SET SESSION CHARACTERISTICS AS TRANSACTION`.
  record SetTransaction(List<Mode> modes, boolean session) implements Control {}

  /// `SET TRANSACTION SNAPSHOT`.
  record SetSnapshot(String id) implements Control {}

  /// `COMMIT [AND CHAIN]` or `END`.
  record Commit(boolean chain) implements Control {}

  /// `ROLLBACK [TO SAVEPOINT name | AND CHAIN]`.
  record Rollback(@Nullable Name savepoint, boolean chain) implements Control {}

  /// `PREPARE TRANSACTION`.
  record PrepareTransaction(String name) implements Control {}

  /// `COMMIT PREPARED` or `ROLLBACK PREPARED`.
  record FinishPrepared(String name, boolean commit) implements Control {}

  /// `SET CONSTRAINTS`; without names it means `ALL`.
  record SetConstraints(List<Name> names, boolean deferred) implements Control {}

  /// `DO`.
  record Do(Ddl.Source body, String language) implements Control {}

  /// `CALL`. Its arguments are planned like a select list.
  record Call(Expr.Call call) implements Control {}

  /// `SAVEPOINT name`.
  record Savepoint(Name name) implements Control {}

  /// `RELEASE SAVEPOINT name`.
  record Release(Name name) implements Control {}

  /// `SET [LOCAL] name = values`. The values are null for `DEFAULT`.
  record SetOption(Name name, @Nullable List<String> values, boolean local) implements Control {}

  /// `RESET name`, or `RESET ALL` without a name.
  record Reset(@Nullable Name name) implements Control {}

  /// `DEALLOCATE name`, or `DEALLOCATE ALL` without a name.
  record Deallocate(@Nullable Name name) implements Control {}

  /// `DISCARD all`, `plans`, `sequences` or `temp`.
  record Discard(String what) implements Control {}

  /// `USE database`.
  record Use(Name database) implements Control {}

  /// `LISTEN channel`.
  record Listen(Name channel) implements Control {}

  /// `UNLISTEN channel`, or `UNLISTEN *` without a name.
  record Unlisten(@Nullable Name channel) implements Control {}

  /// `NOTIFY channel, payload`.
  record Notify(Name channel, String payload) implements Control {}

  /// `PREPARE name (types) AS body`. The types are SQL text.
  record Prepare(Name name, List<String> types, Ddl.Source body, String sql) implements Control {}

  /// `[EXPLAIN] EXECUTE name (arguments)`. The arguments are SQL text.
  ///
  /// @param explain the text of `EXPLAIN` with its options, if the statement starts with that
  /// @param into the table of `CREATE TABLE AS EXECUTE`
  record Execute(
      Name name,
      List<String> arguments,
      @Nullable String explain,
      CatalogCommand.@Nullable CreateFromQuery into)
      implements Control {}

  /// `DECLARE name [BINARY] [[NO] SCROLL] CURSOR [WITH HOLD] FOR query`. It is planned like its
  /// query.
  record Declare(Name name, boolean binary, @Nullable Boolean scroll, boolean hold, Query query)
      implements Control {}

  /// What the count of `FETCH` means: a number of rows, or the position of one row.
  enum Direction {
    FORWARD,
    ABSOLUTE,
    RELATIVE
  }

  /// `FETCH` or `MOVE`. A negative count goes backward.
  record Fetch(Name cursor, Direction direction, long count, boolean move) implements Control {}

  /// `CLOSE cursor`, or `CLOSE ALL` without a name.
  record CloseCursor(@Nullable Name cursor) implements Control {}

  /// `LOCK TABLE`. The mode is in upper case, with underscores between its words.
  record LockTable(List<Name> tables, List<Name> only, String mode, boolean nowait)
      implements Control {}

  /// `COPY table FROM STDIN`, or `COPY ... TO STDOUT` of a table or a query.
  ///
  /// @param columnOptions the options that list columns; an empty list stands for all
  record Copy(
      @Nullable Name table,
      List<Name> columns,
      Ddl.@Nullable Source query,
      boolean in,
      Map<String, String> options,
      Map<String, List<Name>> columnOptions,
      Ddl.@Nullable Source where)
      implements Control {}

  /// `SHOW subject [FROM table]`, such as `tables`, `indexes`, `create table` or an option.
  /// `DESCRIBE t` has the subject `columns`.
  record Show(Name subject, @Nullable Name table) implements Control {}
}
