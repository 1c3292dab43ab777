package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.InformationSchema;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.PgCatalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.SchemaEditor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Name resolution and compilation for one DDL statement.
record DdlContext(StatementContext statement, SchemaEditor editor, FunctionRegistry functions) {
  Schema schema() {
    return editor.schema();
  }

  /// Replaces an entry.
  void put(Entry entry) {
    editor.set(schema().with(entry));
  }

  /// Replaces a table, or adds it to a schema.
  Table put(int namespace, Table table) {
    Entry old = schema().catalog().find(table.id());
    if (old == null) {
      add(namespace, table);
    } else {
      put(old.with(table));
    }
    return table;
  }

  /// Adds an entry, which the caller owns.
  Entry add(int namespace, Definition definition) {
    Caller caller = statement.caller();
    Entry entry =
        new Entry(definition, namespace)
            .with(Grants.NONE.withOwner(caller.isAdministrator() ? null : caller.user()));
    put(entry);
    return entry;
  }

  Table lock(Name name) {
    return at(name.position(), () -> editor.lock(schema().table(name)));
  }

  /// Returns whether the search path or the name's own schema has a relation or an index of this
  /// name, for `IF EXISTS`.
  boolean exists(Name name) {
    return schema().findOccupant(false, name) != null;
  }

  /// Returns the id of the schema in which the caller creates an object of this name.
  int home(Name name) {
    List<Namespace> path = schema().searchedSchemas(false);
    if (name.schema() == null && path.isEmpty()) {
      throw new SqlException(
              SqlState.INVALID_SCHEMA_NAME,
              "no schema has been selected to create in; name one, or set search_path")
          .at(name.position());
    }
    Namespace home =
        name.schema() == null
            ? path.getFirst()
            : schema().namespace(name.schema(), name.position());
    Privileges.requireCreate(statement, home);
    return home.id();
  }

  /// Returns the relation, or the table of the index, that has a name in a schema; or null.
  @Nullable Entry occupant(int namespace, String name) {
    return schema().catalog().find(new Catalog.Key(namespace, false, name));
  }

  /// Returns whether a relation or an index has a name in a schema, for `IF NOT EXISTS`.
  boolean isTaken(int namespace, String name) {
    return occupant(namespace, name) != null;
  }

  /// Checks that a name is free for a relation or an index.
  String newName(int namespace, Name name) {
    if (isTaken(namespace, name.text())
        || (name.text().startsWith("pg_")
            && schema().findTable(new Name("pg_catalog", name.text(), 0)) != null)) {
      throw error(SqlState.DUPLICATE_TABLE, "a table, view or index named", name, "already exists");
    }
    if (schema().catalog().find(new Catalog.Key(namespace, true, name.text())) != null) {
      throw error(SqlState.DUPLICATE_OBJECT, "type", name, "already exists");
    }
    if (name.text().startsWith(PgCatalog.PREFIX)
        || name.text().startsWith(InformationSchema.PREFIX)) {
      throw error(SqlState.RESERVED_NAME, "the name", name, "is reserved for system tables");
    }
    return name.text();
  }

  /// Returns an entry's kind and name for a message.
  String describe(Entry entry) {
    String name =
        schema().isOnPath(entry) ? Names.quote(entry.name()) : schema().qualifiedName(entry);
    return entry.kind().noun() + " " + name;
  }

  static void requireKind(Entry entry, Name name, EntryKind kind) {
    if (entry.kind() != kind || (entry.id() != 0 && !entry.name().equals(name.text()))) {
      throw new SqlException(
              SqlState.WRONG_OBJECT_TYPE, Names.quote(name.text()) + " is not a " + kind.noun())
          .at(name.position());
    }
  }

  SqlType type(TypeName name) {
    return name.builtIn();
  }

  RowExpression compile(String sql, List<Column> columns) {
    return RowExpression.compile(sql, columns, functions);
  }

  Prepared prepare(String query) {
    return Prepared.prepare(Parser.parse(query).statement(), statement, functions, List.of());
  }

  /// Runs an action on a part of the statement, and makes error positions relative to the whole.
  static <T> T at(int position, Supplier<T> action) {
    try {
      return action.get();
    } catch (SqlException e) {
      throw e.movedBy(position);
    }
  }

  static SqlException error(SqlState state, String subject, Name name, String problem) {
    return new SqlException(state, subject + " " + Names.quote(name.qualified()) + " " + problem)
        .at(name.position());
  }

  static SqlException dependency(String dependent, String name, String remedy) {
    return new SqlException(
        SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
        dependent + " depends on " + Names.quote(name) + "; " + remedy);
  }

  /// Drops the foreign keys that refer to a table and match, or fails without `cascade`.
  void dropReferences(Table parent, Predicate<Schema.Reference> matches, boolean cascade) {
    for (Schema.Reference reference :
        schema().referencesTo(parent).stream().filter(matches).toList()) {
      if (!cascade) {
        throw dependency(
            "foreign key " + Names.quote(reference.key().name()),
            parent.name(),
            "drop it first or use CASCADE");
      }
      TableDraft child = new TableDraft(this, editor.lock(schema().table(reference.child().id())));
      child.foreignKeys.remove(reference.key());
      child.save();
    }
  }
}
