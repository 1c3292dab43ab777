package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import java.util.Objects;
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
        "pg_my_temp_schema() oid",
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
          if (entry == null || !entry.kind().isType()) {
            return a.context().findSystemRows("pg_type", "oid", a.get(0)).isEmpty() ? null : true;
          }
          Entry found = schema(a).findOccupant(true, new Name(entry.name(), 0));
          return found != null && found.id() == entry.id();
        },
        STABLE);
    table.add(
        "obj_description(bigint, text?) text",
        a -> comment(a, "pg_description", a.count() > 1 ? a.text(1) : null, 0),
        STABLE);
    table.add(
        "col_description(bigint, bigint) text",
        a -> a.integer(1) < 0 ? null : comment(a, "pg_description", "pg_class", a.integer(1)),
        STABLE);
    table.add(
        "shobj_description(bigint, text) text",
        a -> comment(a, "pg_shdescription", a.text(1), -1),
        STABLE);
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
    PgRelation relation = PgRelation.find(schema(a), a.integer(0));
    if (relation != null) {
      return relation.isOnPath(schema(a));
    }
    SystemTable system = SystemTable.find(a.integer(0));
    return system == null ? null : schema(a).isOnPath(system);
  }

  /// @param catalog the system table that lists the object, or null for any
  private static @Nullable Object comment(
      Arguments a, String table, @Nullable String catalog, long column) {
    SystemTable listing = catalog == null ? null : SystemTable.find(Namespace.PG_CATALOG, catalog);
    for (SystemRow row : a.context().findSystemRows(table, "objoid", a.get(0))) {
      if ((catalog == null
              || (listing != null && Objects.equals(row.get("classoid"), listing.oid())))
          && (column < 0 || Objects.equals(row.get("objsubid"), column))) {
        return row.get("description");
      }
    }
    return null;
  }
}
