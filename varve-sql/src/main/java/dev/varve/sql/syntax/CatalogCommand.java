package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Ddl.ObjectKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement about schemas, or about what all kinds of catalog entry have in common.
public sealed interface CatalogCommand {
  /// Returns the name by which PostgreSQL reports the statement.
  String tag();

  /// Returns the object that the statement is about.
  Name name();

  /// How long a new object lasts.
  enum Persistence {
    PERMANENT,
    UNLOGGED,
    TEMPORARY,
    /// Temporary, with `ON COMMIT DELETE ROWS`.
    DELETE_ROWS,
    /// Temporary, with `ON COMMIT DROP`.
    DROP;

    /// Returns whether the object belongs to its session.
    public boolean isTemporary() {
      return compareTo(TEMPORARY) >= 0;
    }
  }

  /// `CREATE TEMPORARY ...` or `CREATE UNLOGGED ...`.
  record CreateWith(Persistence persistence, Ddl create, String tag, Name name)
      implements CatalogCommand {}

  /// `CREATE TABLE AS`, `SELECT INTO` or `CREATE MATERIALIZED VIEW`.
  record CreateFromQuery(
      ObjectKind kind,
      Persistence persistence,
      Name name,
      boolean ifNotExists,
      List<Name> columns,
      Map<String, String> options,
      Ddl.Source query,
      boolean withData)
      implements CatalogCommand {
    @Override
    public String tag() {
      return kind == ObjectKind.TABLE ? "CREATE TABLE" : "CREATE MATERIALIZED VIEW";
    }
  }

  /// `ALTER SYSTEM`.
  record SetSystem(SetDatabase change) implements CatalogCommand {
    @Override
    public Name name() {
      return change.name();
    }

    @Override
    public String tag() {
      return "ALTER SYSTEM";
    }
  }

  /// `ALTER DATABASE ... SET` or `RESET`.
  ///
  /// @param setting null for all
  /// @param values null to reset it
  record SetDatabase(Name name, @Nullable Name setting, @Nullable List<String> values)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "ALTER DATABASE";
    }
  }

  /// `CREATE COLLATION`, as a copy of another or from options.
  record CreateCollation(
      Name name, boolean ifNotExists, @Nullable Name source, Map<String, String> options)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "CREATE COLLATION";
    }
  }

  /// `CREATE EXTENSION`.
  record CreateExtension(
      Name name,
      boolean ifNotExists,
      @Nullable Name schema,
      @Nullable String version,
      boolean cascade)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "CREATE EXTENSION";
    }
  }

  /// `ALTER EXTENSION ... SET SCHEMA`, or `UPDATE` if the schema is null.
  record AlterExtension(Name name, @Nullable Name schema, @Nullable String version)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "ALTER EXTENSION";
    }
  }

  /// `DROP EXTENSION`.
  record DropExtension(List<Name> names, boolean ifExists, boolean cascade)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "DROP EXTENSION";
    }

    @Override
    public Name name() {
      return names.getFirst();
    }
  }

  /// A statement that cannot change any result.
  record Ignored(String tag, Name name, String reason) implements CatalogCommand {}

  /// A statement about roles or privileges.
  record Access(String tag, Name name, AccessCommand command) implements CatalogCommand {}

  /// `REINDEX SCHEMA` or `REINDEX DATABASE`.
  record ReindexAll(Name name, boolean ofSchema, boolean concurrently) implements CatalogCommand {
    @Override
    public String tag() {
      return "REINDEX";
    }
  }

  /// `REINDEX INDEX` or `REINDEX TABLE`.
  record Reindex(Name name, boolean wholeTable, boolean concurrently) implements CatalogCommand {
    @Override
    public String tag() {
      return "REINDEX";
    }
  }

  /// `REFRESH MATERIALIZED VIEW`.
  record Refresh(Name name, boolean concurrently, boolean withData) implements CatalogCommand {
    @Override
    public String tag() {
      return "REFRESH MATERIALIZED VIEW";
    }
  }

  /// `CREATE SCHEMA`, with the statements that create its first objects.
  ///
  /// @param name empty for the caller's name
  /// @param owner null for the caller
  record CreateSchema(Name name, boolean ifNotExists, @Nullable Name owner, List<Ddl> elements)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "CREATE SCHEMA";
    }
  }

  /// `CREATE TYPE` or `CREATE DOMAIN`.
  record CreateType(Name name, TypeCommand body) implements CatalogCommand {
    @Override
    public String tag() {
      return body instanceof TypeCommand.CreateDomain ? "CREATE DOMAIN" : "CREATE TYPE";
    }
  }

  /// An `ALTER` statement.
  sealed interface Alter extends CatalogCommand {
    /// Returns the kind of the object.
    ObjectKind kind();

    @Override
    default String tag() {
      return "ALTER " + kind().sql();
    }
  }

  /// `RENAME TO` of a schema or a type.
  record Rename(ObjectKind kind, Name name, Name to) implements Alter {}

  /// `ALTER TYPE` or `ALTER DOMAIN`.
  record AlterType(ObjectKind kind, Name name, List<TypeCommand> changes) implements Alter {}

  /// `SET SCHEMA`.
  record SetSchema(ObjectKind kind, Name name, boolean ifExists, Name schema) implements Alter {}

  /// `UPDATE` or `DELETE` on `pg_description`.
  ///
  /// @param query returns the three columns of each row's key, and then its four new values
  record ChangeComments(String tag, Name name, String query) implements CatalogCommand {}

  /// `SET LOGGED` or `SET UNLOGGED`.
  record SetLogged(ObjectKind kind, Name name, boolean ifExists, boolean logged) implements Alter {}

  /// `OWNER TO`; a null owner is the caller.
  record SetOwner(ObjectKind kind, Name name, boolean ifExists, @Nullable Name owner)
      implements Alter {}

  /// `COMMENT ON` an object, or on one of its columns or constraints.
  record Comment(
      ObjectKind kind,
      Name name,
      @Nullable Name column,
      @Nullable Name constraint,
      @Nullable String text)
      implements CatalogCommand {
    @Override
    public String tag() {
      return "COMMENT";
    }
  }

  /// A statement about a routine or a trigger.
  record OfRoutine(String tag, Name name, RoutineCommand command) implements CatalogCommand {}

  /// `DISCARD TEMP`.
  record DiscardTemporary(Name name) implements CatalogCommand {
    @Override
    public String tag() {
      return "DISCARD TEMP";
    }
  }
}
