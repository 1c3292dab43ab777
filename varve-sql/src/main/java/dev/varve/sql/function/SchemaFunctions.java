package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgObjects;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions about schemas and comments.
final class SchemaFunctions {
  private SchemaFunctions() {}

  static void addTo(Builtins table) {
    table.add("current_schema() text", SchemaFunctions::currentSchema, STABLE);
    table.add(
        "current_schemas(boolean) text[]",
        a ->
            ArrayValue.of(
                SqlType.TEXT,
                schema(a).searchedSchemas((Boolean) a.get(0)).stream()
                    .map(Namespace::name)
                    .toArray()),
        STABLE);
    table.add(
        "pg_my_temp_schema() bigint",
        a -> {
          Namespace own = schema(a).findNamespace(Namespace.TEMPORARY);
          return own == null ? 0 : Oids.of(own.id());
        },
        STABLE);
    table.add(
        "pg_is_other_temp_schema(bigint) boolean",
        a -> {
          Entry entry = schema(a).catalog().find(Oids.id(a.integer(0)));
          return entry != null
              && entry.definition() instanceof Namespace
              && !schema(a).isVisible(entry);
        },
        STABLE);
    table.add("pg_table_is_visible(bigint) boolean", SchemaFunctions::isTableVisible, STABLE);
    table.add(
        "pg_type_is_visible(bigint) boolean",
        a -> {
          Entry entry = schema(a).catalog().find(Oids.id(a.integer(0)));
          return entry == null || schema(a).isOnPath(entry);
        },
        STABLE);
    table.add("obj_description(bigint, text?) text", SchemaFunctions::comment, STABLE);
    table.add("col_description(bigint, bigint) text", SchemaFunctions::columnComment, STABLE);
    // Databases and roles have no comments.
    table.add("shobj_description(bigint, text) text", _ -> null);
  }

  private static Schema schema(Arguments a) {
    return a.context().schema();
  }

  private static @Nullable Object currentSchema(Arguments a) {
    String name = schema(a).currentSchema();
    Namespace found = name == null ? null : schema(a).findNamespace(name);
    return found == null ? name : found.name();
  }

  private static @Nullable Object isTableVisible(Arguments a) {
    PgObjects.Relation relation = schema(a).pgObjects().find(a.integer(0));
    if (relation == null) {
      return Oids.SYSTEM_TABLES.containsValue(a.integer(0)) ? true : null;
    }
    Entry found = schema(a).findOccupant(false, new Name(relation.name(), 0));
    return found != null && found.id() == relation.entry().id();
  }

  private static @Nullable Object comment(Arguments a) {
    PgObjects.Description found = schema(a).pgObjects().description(a.integer(0));
    return found != null && found.catalog().equals(a.text(1, found.catalog()))
        ? found.text()
        : null;
  }

  private static @Nullable Object columnComment(Arguments a) {
    PgObjects.Relation relation = schema(a).pgObjects().find(a.integer(0));
    List<Column> columns =
        relation == null || relation.index() != null ? List.of() : relation.columns();
    long number = a.integer(1);
    return relation == null || number < 1 || number > columns.size()
        ? null
        : relation.entry().comments().get(Entry.part(columns.get((int) number - 1)));
  }
}
