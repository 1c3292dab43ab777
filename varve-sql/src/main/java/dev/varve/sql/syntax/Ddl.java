package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement that changes the schema. Expressions and queries that the catalog stores are text.
public sealed interface Ddl extends Statement {
  /// A syntactically valid expression or query, and its offset in the statement.
  record Source(String text, int position) {}

  /// `CREATE TABLE`. Column constraints are listed with the table's. The options hold `WITH (...)`,
  /// `engine`, `auto_increment`, `timeseries` (a column) and `ttl` (seconds).
  record CreateTable(
      Name name,
      boolean ifNotExists,
      List<ColumnSpec> columns,
      List<Constraint> constraints,
      Map<String, String> options,
      @Nullable Source asQuery)
      implements Ddl {}

  /// A column. `autoIncrement` is the first value of an identity or serial column.
  record ColumnSpec(
      Name name,
      TypeName type,
      boolean notNull,
      @Nullable Source defaultValue,
      @Nullable Long autoIncrement) {}

  /// A table constraint.
  sealed interface Constraint {
    /// Returns the name after `CONSTRAINT`, if any.
    @Nullable Name name();
  }

  /// `PRIMARY KEY`.
  record PrimaryKey(@Nullable Name name, List<Name> columns) implements Constraint {}

  /// `UNIQUE`.
  record Unique(@Nullable Name name, List<Name> columns) implements Constraint {}

  /// `CHECK`.
  record Check(@Nullable Name name, Source condition) implements Constraint {}

  /// `FOREIGN KEY`; without parent columns it refers to the primary key.
  record ForeignKey(
      @Nullable Name name,
      List<Name> columns,
      Name parent,
      List<Name> parentColumns,
      Action onDelete,
      Action onUpdate)
      implements Constraint {}

  /// The referential actions.
  enum Action {
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL,
    SET_DEFAULT
  }

  /// `CREATE INDEX`. The kind is `btree`, `text`, `vector`, `spatial` or another word after
  /// `USING`.
  record CreateIndex(
      @Nullable Name name,
      boolean ifNotExists,
      Name table,
      List<IndexColumn> columns,
      boolean unique,
      String kind,
      Map<String, String> options)
      implements Ddl {}

  /// A column of an index.
  record IndexColumn(Name name, boolean descending) {}

  /// `CREATE VIEW`.
  record CreateView(
      Name name,
      boolean orReplace,
      boolean ifNotExists,
      List<Name> columns,
      Source query,
      Map<String, String> options)
      implements Ddl {
    /// Creates the statement without options.
    public CreateView(
        Name name, boolean orReplace, boolean ifNotExists, List<Name> columns, Source query) {
      this(name, orReplace, ifNotExists, columns, query, Map.of());
    }
  }

  /// The kinds of schema object.
  enum ObjectKind {
    TABLE,
    VIEW,
    INDEX,
    SCHEMA,
    MATERIALIZED_VIEW,
    TYPE,
    DOMAIN
  }

  /// `DROP`.
  record Drop(ObjectKind kind, List<Name> names, boolean ifExists, boolean cascade)
      implements Ddl {}

  /// `TRUNCATE`.
  record Truncate(List<Name> tables, boolean restartIdentity, boolean cascade) implements Ddl {}

  /// `GRANT` or `REVOKE`.
  ///
  /// @param privileges in lower case; empty for `ALL`
  /// @param schemas the schemas themselves if `onSchema` is set, otherwise all tables in them
  /// @param users the empty name stands for `PUBLIC`
  record Grant(
      boolean revoke,
      List<Name> privileges,
      boolean onSchema,
      List<Name> schemas,
      List<Name> relations,
      List<Name> users)
      implements Ddl {}

  /// `ANALYZE [table]` or `VACUUM [table]`.
  record Analyze(@Nullable Name table) implements Ddl {}

  /// `ALTER`. An index takes only [RenameTo], and a view also [SetOptions].
  record Alter(ObjectKind kind, Name name, boolean ifExists, List<Change> changes) implements Ddl {}

  /// One action of `ALTER`.
  sealed interface Change {}

  /// `RENAME TO`.
  record RenameTo(Name name) implements Change {}

  /// `RENAME COLUMN`.
  record RenameColumn(Name column, Name to) implements Change {}

  /// `ADD COLUMN`.
  record AddColumn(ColumnSpec column, List<Constraint> constraints, boolean ifNotExists)
      implements Change {}

  /// `DROP COLUMN`.
  record DropColumn(Name column, boolean ifExists, boolean cascade) implements Change {}

  /// `ADD CONSTRAINT`.
  record AddConstraint(Constraint constraint) implements Change {}

  /// `DROP CONSTRAINT`.
  record DropConstraint(Name name, boolean ifExists, boolean cascade) implements Change {}

  /// `SET DEFAULT`, or `DROP DEFAULT` without a value.
  record SetDefault(Name column, @Nullable Source value) implements Change {}

  /// `SET NOT NULL` or `DROP NOT NULL`.
  record SetNotNull(Name column, boolean notNull) implements Change {}

  /// `ALTER COLUMN ... TYPE`.
  record SetType(Name column, TypeName type) implements Change {}

  /// `SET (...)` or a table option of [CreateTable].
  record SetOptions(Map<String, String> options) implements Change {}
}
