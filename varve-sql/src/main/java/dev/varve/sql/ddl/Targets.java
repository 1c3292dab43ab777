package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Finds the entry that `DROP`, `ALTER` or `COMMENT` names, and checks that the caller owns it.
///
/// @param check replaces the test of ownership
record Targets(DdlContext ddl, BiConsumer<StatementContext, Entry> check) {
  Targets(DdlContext ddl) {
    this(ddl, Privileges::requireOwner);
  }

  Entry owned(Ddl.ObjectKind kind, Name name) {
    return requireNonNull(owned(kind, name, false));
  }

  /// Returns null only if the entry does not exist and `ifExists` is set.
  @Nullable Entry owned(Ddl.ObjectKind kind, Name name, boolean ifExists) {
    if (kind == Ddl.ObjectKind.EXTENSION) {
      return new Extensions(ddl).owned(name);
    }
    String noun = kind.sql().toLowerCase(Locale.ROOT);
    boolean type = kind == Ddl.ObjectKind.TYPE || kind == Ddl.ObjectKind.DOMAIN;
    Schema schema = ddl.schema();
    Entry entry =
        switch (kind) {
          case SCHEMA -> schema(name);
          case COLLATION -> UserCollation.find(schema, name);
          default -> schema.findOccupant(type, name);
        };
    if (entry == null && ifExists) {
      ddl.skipMissing(noun, name);
      return null;
    }
    if (entry == null) {
      if (name.schema() != null) {
        var _ = schema.namespace(name.schema(), name.position());
      }
      List<String> known =
          schema.entries().stream()
              .filter(e -> e.kind().noun().equals(noun))
              .map(Entry::name)
              .toList();
      throw error(
          kind == Ddl.ObjectKind.SCHEMA
              ? SqlState.INVALID_SCHEMA_NAME
              : type || kind == Ddl.ObjectKind.COLLATION
                  ? SqlState.UNDEFINED_OBJECT
                  : SqlState.UNDEFINED_TABLE,
          noun,
          name,
          "does not exist" + Names.suggest(name.text(), known));
    }
    if (entry.id() == 0) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "table", name, "is read-only");
    }
    if (kind != Ddl.ObjectKind.TYPE) {
      DdlContext.requireKind(entry, name, EntryKind.valueOf(kind.name()));
    } else if (!entry.kind().isDeclaredType()) {
      throw error(
          SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
          "type",
          name,
          "is the row type of " + ddl.describe(entry) + "; name that instead");
    }
    check.accept(ddl.statement(), entry);
    return entry;
  }

  /// Like [#owned], but `ALTER TABLE` also works on the other relations.
  @Nullable Entry altered(Ddl.ObjectKind kind, Name name, boolean ifExists) {
    if (kind == Ddl.ObjectKind.INDEX) {
      throw error(
          SqlState.WRONG_OBJECT_TYPE, "index", name, "follows its table; alter that instead");
    }
    return kind == Ddl.ObjectKind.TABLE && ddl.exists(name)
        ? relation(name)
        : owned(kind, name, ifExists);
  }

  /// Finds a relation of any kind.
  Entry relation(Name name) {
    Entry entry = ddl.schema().relation(name);
    if (entry.id() == 0) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "table", name, "is read-only");
    }
    check.accept(ddl.statement(), entry);
    return entry;
  }

  Entry tableOfIndex(Name name) {
    Table table = ddl.schema().findIndexOwner(name);
    if (table == null && ddl.exists(name)) {
      throw error(SqlState.WRONG_OBJECT_TYPE, "relation", name, "is not an index");
    }
    if (table == null) {
      List<String> known =
          ddl.schema().tables().stream()
              .flatMap(t -> t.indexes().stream())
              .map(Index::name)
              .toList();
      throw error(
          SqlState.UNDEFINED_OBJECT,
          "index",
          name,
          "does not exist" + Names.suggest(name.text(), known));
    }
    Entry entry = ddl.schema().entry(table.id());
    check.accept(ddl.statement(), entry);
    return entry;
  }

  private @Nullable Entry schema(Name name) {
    Namespace namespace = name.schema() == null ? ddl.schema().findNamespace(name.text()) : null;
    if (namespace != null && (namespace.isSystem() || namespace.isTemporary())) {
      throw error(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "schema", name, "is built in");
    }
    return namespace == null ? null : ddl.schema().entry(namespace.id());
  }
}
