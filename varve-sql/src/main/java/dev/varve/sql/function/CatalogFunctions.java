package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.PgObjects;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that describe the session and the objects of `pg_catalog`.
final class CatalogFunctions {
  private CatalogFunctions() {}

  static void addTo(Builtins table) {
    table.add("version() text", _ -> "PostgreSQL 15.0 (Varve)");
    table.add("current_user current_role() text", a -> a.context().caller().user(), STABLE);
    table.add("session_user() text", a -> a.context().sessionUser(), STABLE);
    table.add("pg_is_in_recovery() boolean", _ -> false);
    table.add("quote_ident(text) text", a -> Parser.quote(a.text(0)));
    table.add("pg_get_userbyid(bigint) text", a -> objects(a).role(a.integer(0)), STABLE);
    table.add(
        "pg_get_constraintdef(bigint, boolean?) text",
        a -> objects(a).constraintDefinition(a.integer(0)),
        STABLE);
    table.add(
        "pg_get_indexdef(bigint, bigint?, boolean?) text",
        a -> objects(a).indexDefinition(a.integer(0), a.count() > 1 ? a.integer(1) : 0),
        STABLE);
    table.add("pg_get_viewdef(bigint, any?) text", a -> viewText(a, a.integer(0)), STABLE);
    table.add(
        "pg_get_viewdef(text, any?) text",
        a ->
            viewText(
                a, new CatalogNames(a.context().schema()).oid(ObjectIdType.REGCLASS, a.text(0))),
        STABLE);
    table.add("pg_get_expr(text, bigint, boolean?) text", a -> a.text(0));
    table.add("pg_partition_ancestors(bigint) bigint", a -> a.get(0));
    table.add("pg_encoding_to_char(bigint) text", _ -> "UTF8");
    table.add(
        "pg_array_position(text, bigint) integer",
        a -> {
          long index = elements(a).indexOf(Long.toString(a.integer(1)));
          return index < 0 ? null : index + 1;
        });
    table.add(
        "pg_array_element(text, bigint) integer",
        a -> {
          // An array in braces counts from 1, and an int2vector from 0.
          long index = a.integer(1) - (a.text(0).startsWith("{") ? 1 : 0);
          List<String> elements = elements(a);
          return index < 0 || index >= elements.size()
              ? null
              : Casts.convert(elements.get((int) index), SqlType.INTEGER);
        });
  }

  private static PgObjects objects(Arguments a) {
    return a.context().schema().pgObjects();
  }

  private static List<String> elements(Arguments a) {
    return Stream.of(a.text(0).split("[{}, ]", -1)).filter(each -> !each.isEmpty()).toList();
  }

  private static @Nullable String viewText(Arguments a, long oid) {
    PgObjects.Relation relation = objects(a).find(oid);
    StoredQuery query =
        relation == null || relation.index() != null ? null : relation.entry().query();
    return query == null ? null : QueryText.of(a.context().schema(), query);
  }
}
