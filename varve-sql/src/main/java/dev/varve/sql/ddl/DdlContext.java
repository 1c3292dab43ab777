package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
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

/// Name resolution and compilation for one DDL statement.
record DdlContext(StatementContext statement, SchemaEditor editor, FunctionRegistry functions) {
  Schema schema() {
    return editor.schema();
  }

  Table put(Table table) {
    editor.set(schema().with(table));
    return table;
  }

  Table lock(Name name) {
    return at(name.position(), () -> editor.lock(schema().table(name.text())));
  }

  /// Tables, views and indexes share one namespace.
  boolean exists(String name) {
    return schema().findTable(name) != null
        || schema().findView(name) != null
        || schema().findIndexOwner(name) != null;
  }

  String newName(Name name) {
    if (exists(name.text())) {
      throw error(SqlState.DUPLICATE_TABLE, "a table, view or index named", name, "already exists");
    }
    if (name.text().contains(".")) {
      throw error(
          SqlState.INVALID_SCHEMA_NAME,
          "the name",
          name,
          "cannot contain a dot; the only schema is public");
    }
    return name.text();
  }

  SqlType type(TypeName name) {
    return at(name.position(), () -> SqlType.named(name.name(), name.arguments()));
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
      throw new SqlException(e.state(), e.reason(), e.getCause())
          .at(position + Math.max(0, e.position()));
    }
  }

  static SqlException error(SqlState state, String subject, Name name, String problem) {
    return new SqlException(state, subject + " " + Names.quote(name.text()) + " " + problem)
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
