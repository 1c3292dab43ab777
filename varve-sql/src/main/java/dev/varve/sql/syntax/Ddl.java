package dev.varve.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A statement that changes the schema. Expressions and queries that the catalog stores are text.
public sealed interface Ddl extends Statement {
  /// A syntactically valid expression or query, and its offset in the statement.
  record Source(String text, int position) {}

  /// `CREATE TABLE`. Column constraints are listed with the table's. The options hold `WITH (...)`,
  /// `engine`, `auto_increment`, `timeseries` (a column) and `ttl` (an interval).
  record CreateTable(
      Name name,
      boolean ifNotExists,
      List<ColumnSpec> columns,
      List<Constraint> constraints,
      List<Like> likes,
      Map<String, String> options,
      @Nullable PartitionOf partitionOf,
      @Nullable PartitionBy partitionBy,
      List<Name> parents)
      implements Ddl {}

  /// The ways to divide a table.
  enum Strategy {
    RANGE,
    LIST,
    HASH
  }

  /// `PARTITION BY`.
  record PartitionBy(Strategy strategy, List<IndexColumn> parts) {}

  /// `PARTITION OF`. The statement's columns then only add clauses to those of the parent.
  record PartitionOf(Name parent, Bound bound) {}

  /// `FOR VALUES`, or `DEFAULT` without a strategy.
  ///
  /// @param values those after `IN` or `FROM`
  record Bound(
      @Nullable Strategy strategy,
      List<Source> values,
      List<Source> to,
      int modulus,
      int remainder,
      int position) {}

  /// `ATTACH PARTITION`, which has no bound for an index.
  record Attach(Name partition, @Nullable Bound bound) implements Change {}

  /// `INHERIT` or `NO INHERIT`.
  record SetParent(Name parent, boolean inherits) implements Change {}

  /// `DETACH PARTITION`.
  record Detach(Name partition, boolean concurrently) implements Change {}

  /// `LIKE source`, which follows `columnsBefore` of the declared columns. `included` holds the
  /// lower-case words after `INCLUDING`.
  record Like(Name source, int columnsBefore, Set<String> included) {}

  /// A column.
  record ColumnSpec(
      Name name, TypeName type, @Nullable Source defaultValue, @Nullable Generator generator) {}

  /// A source of a column's values other than `DEFAULT`.
  sealed interface Generator {}

  /// `AUTO_INCREMENT [= start]`.
  record AutoIncrement(long start) implements Generator {}

  /// One of the `SERIAL` types.
  record Serial() implements Generator {}

  /// `GENERATED ... AS IDENTITY`.
  record Identity(boolean always, SequenceOptions options) implements Generator {}

  /// `GENERATED ALWAYS AS (expression)`.
  record Computed(Source expression, boolean stored) implements Generator {}

  /// The attributes after a constraint; null means not given.
  record Checking(
      @Nullable Boolean deferrable,
      boolean deferred,
      boolean notValid,
      @Nullable Boolean enforced,
      boolean noInherit) {
    /// No attribute.
    public static final Checking NONE = new Checking(null, false, false, null, false);

    /// Returns whether the constraint can be deferred.
    public boolean isDeferrable() {
      return deferrable != null && deferrable;
    }
  }

  /// A table constraint.
  sealed interface Constraint {
    /// Returns the name after `CONSTRAINT`, if any.
    @Nullable Name name();
  }

  /// `NOT NULL`.
  record NotNull(@Nullable Name name, Name column, Checking checking) implements Constraint {}

  /// `PRIMARY KEY` or `UNIQUE`.
  record Key(
      @Nullable Name name,
      boolean primary,
      List<Name> columns,
      List<Name> included,
      boolean nullsNotDistinct,
      Map<String, String> options,
      Checking checking)
      implements Constraint {}

  /// `EXCLUDE`, with an operator for each part of its index.
  record Exclude(@Nullable Name name, CreateIndex index, List<String> operators, Checking checking)
      implements Constraint {}

  /// `PRIMARY KEY` or `UNIQUE` with `USING INDEX`.
  record KeyFromIndex(@Nullable Name name, boolean primary, Name index, Checking checking)
      implements Constraint {}

  /// `CHECK`.
  record Check(@Nullable Name name, Source condition, Checking checking) implements Constraint {}

  /// `FOREIGN KEY`; without parent columns it refers to the primary key.
  record ForeignKey(
      @Nullable Name name,
      List<Name> columns,
      Name parent,
      List<Name> parentColumns,
      Action onDelete,
      Action onUpdate,
      boolean matchFull,
      List<Name> resetOnDelete,
      Checking checking)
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
      Map<String, String> options,
      List<Name> included,
      boolean nullsNotDistinct,
      @Nullable Source predicate,
      boolean only,
      boolean concurrently)
      implements Ddl {
    /// Creates the index of a constraint.
    public CreateIndex(
        @Nullable Name name,
        boolean ifNotExists,
        Name table,
        List<IndexColumn> columns,
        boolean unique,
        String kind,
        Map<String, String> options,
        List<Name> included,
        boolean nullsNotDistinct,
        @Nullable Source predicate,
        boolean only) {
      this(
          name,
          ifNotExists,
          table,
          columns,
          unique,
          kind,
          options,
          included,
          nullsNotDistinct,
          predicate,
          only,
          false);
    }
  }

  /// A part of an index's key: a column, or an expression and the word that stands for it.
  record IndexColumn(
      Name name,
      @Nullable Source expression,
      boolean descending,
      boolean nullsFirst,
      @Nullable Name operatorClass) {
    /// Creates an ascending column.
    public IndexColumn(Name name) {
      this(name, null, false, false, null);
    }
  }

  /// `CREATE SEQUENCE`.
  record CreateSequence(Name name, boolean ifNotExists, SequenceOptions options) implements Ddl {}

  /// `ALTER SEQUENCE` with options.
  record AlterSequence(Name name, boolean ifExists, SequenceOptions options) implements Ddl {}

  /// `CREATE VIEW`.
  record CreateView(
      Name name,
      boolean orReplace,
      boolean ifNotExists,
      List<Name> columns,
      Source query,
      Map<String, String> options)
      implements Ddl {}

  /// The kinds of schema object.
  enum ObjectKind {
    TABLE,
    VIEW,
    INDEX,
    SCHEMA,
    MATERIALIZED_VIEW,
    SEQUENCE,
    EXTENSION,
    COLLATION,
    TYPE,
    DOMAIN;

    /// Returns the keywords.
    public String sql() {
      return name().replace('_', ' ');
    }
  }

  /// A statement of the catalog itself.
  record OfCatalog(CatalogCommand command) implements Ddl {}

  /// `DROP`.
  ///
  /// @param table the table after `ON`, to which the indexes must belong
  record Drop(
      ObjectKind kind,
      List<Name> names,
      @Nullable Name table,
      boolean ifExists,
      boolean cascade,
      boolean concurrently)
      implements Ddl {}

  /// `TRUNCATE`.
  ///
  /// @param only the tables that have `ONLY`
  record Truncate(List<Name> tables, List<Name> only, boolean restartIdentity, boolean cascade)
      implements Ddl {}

  /// `ANALYZE` or `VACUUM`, with the listed columns of each table. No table stands for all.
  ///
  /// @param samples false for `VACUUM` without `ANALYZE`
  /// @param full whether it is `VACUUM FULL`
  record Analyze(String tag, Map<Name, List<Name>> tables, boolean samples, boolean full)
      implements Ddl {}

  /// `ALTER`. An index or a view takes only [RenameTo], [SetOptions] and [Hint].
  record Alter(ObjectKind kind, Name name, boolean ifExists, boolean only, List<Change> changes)
      implements Ddl {}

  /// One action of `ALTER`.
  sealed interface Change {}

  /// `ENABLE ROW LEVEL SECURITY` or `DISABLE ROW LEVEL SECURITY`.
  record SwitchRowSecurity(boolean on) implements Change {}

  /// `FORCE ROW LEVEL SECURITY` or `NO FORCE ROW LEVEL SECURITY`.
  record ForceRowSecurity(boolean on) implements Change {}

  /// `REPLICA IDENTITY`, with its letter in `pg_class.relreplident`.
  record SetReplicaIdentity(char kind, @Nullable Name index) implements Change {}

  /// `ENABLE TRIGGER` or `DISABLE TRIGGER`.
  ///
  /// @param name null for `ALL` or `USER`
  /// @param all whether it is `ALL`, which includes the checks and actions of foreign keys
  record SwitchTriggers(@Nullable Name name, boolean all, RoutineCommand.Firing firing)
      implements Change {}

  /// `OWNER TO` beside other actions; null stands for the current role.
  record OwnerTo(@Nullable Name owner) implements Change {}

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
  record SetType(Name column, TypeName type, @Nullable Source using) implements Change {}

  /// `SET EXPRESSION`, or `DROP EXPRESSION` without an expression.
  record SetExpression(Name column, @Nullable Source expression, boolean ifExists)
      implements Change {}

  /// `ADD GENERATED ... AS IDENTITY`.
  record AddIdentity(Name column, Identity identity) implements Change {}

  /// `SET GENERATED`, `RESTART` and the options of an identity column's sequence.
  record AlterIdentity(Name column, @Nullable Boolean always, SequenceOptions options)
      implements Change {}

  /// `DROP IDENTITY`.
  record DropIdentity(Name column, boolean ifExists) implements Change {}

  /// `RENAME CONSTRAINT`.
  record RenameConstraint(Name name, Name to) implements Change {}

  /// `ALTER CONSTRAINT`.
  record AlterConstraint(Name name, Checking checking) implements Change {}

  /// `VALIDATE CONSTRAINT`.
  record ValidateConstraint(Name name) implements Change {}

  /// `SET STATISTICS` for a part of an index, counted from 1. It is a hint.
  record IndexStatistics(int part) implements Change {}

  /// An action that cannot change a result, and the column or index that it names.
  record Hint(@Nullable Name column, @Nullable Name index) implements Change {}

  /// `SET (...)` or a table option of [CreateTable].
  record SetOptions(Map<String, String> options) implements Change {}

  /// `ALTER COLUMN` with `SET (...)` or `RESET (...)`.
  record SetColumnOptions(Name column, Map<String, String> options, boolean reset)
      implements Change {}
}
