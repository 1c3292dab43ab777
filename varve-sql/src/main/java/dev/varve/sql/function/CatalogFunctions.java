package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgObjects;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that describe the session and the objects of `pg_catalog`.
final class CatalogFunctions {
  private CatalogFunctions() {}

  static void addTo(Builtins table) {
    table.add("version() text", _ -> "PostgreSQL 15.0 (Varve)");
    table.add("current_user session_user() text", a -> a.context().caller().user(), STABLE);
    table.add("pg_is_in_recovery() boolean", _ -> false);
    table.add("quote_ident(text) text", a -> Parser.quote(a.text(0)));
    table.add(
        "format_type(bigint, bigint) text",
        a ->
            a.values()[0] == null
                ? null
                : typeName(a.integer(0), a.values()[1] == null ? -1 : a.integer(1)),
        ACCEPTS_NULL);
    table.add("regtype(bigint) text", a -> typeName(a.integer(0), -1));
    table.add(
        "regtype(text) bigint", a -> (long) PgType.of(SqlType.named(a.text(0), List.of())).oid());
    table.add("to_regtype(text) bigint", CatalogFunctions::findType);
    table.add("regproc(text) text", a -> a.text(0));
    table.add(
        "regclass(bigint) text",
        a -> relation(a).map(each -> Parser.quote(each.name())).orElse(Long.toString(a.integer(0))),
        STABLE);
    table.add("regclass(text) bigint", CatalogFunctions::requireOid, STABLE);
    table.add("to_regclass(text) bigint", CatalogFunctions::findOid, STABLE);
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
    table.add("pg_get_viewdef(text, any?) text", a -> viewText(a, (Long) requireOid(a)), STABLE);
    table.add("pg_get_expr(text, bigint, boolean?) text", a -> a.text(0));
    table.add("pg_partition_ancestors(bigint) bigint", a -> a.get(0));
    table.add("pg_encoding_to_char(bigint) text", _ -> "UTF8");
    // Tables share their files.
    table.add("pg_table_size(bigint) bigint", _ -> null);
    table.add("pg_size_pretty(bigint) text", a -> a.integer(0) + " bytes");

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

  private static Optional<PgObjects.Relation> relation(Arguments a) {
    return Optional.ofNullable(objects(a).find(a.integer(0)));
  }

  private static List<String> elements(Arguments a) {
    return Stream.of(a.text(0).split("[{}, ]", -1)).filter(each -> !each.isEmpty()).toList();
  }

  private static String typeName(long oid, long modifier) {
    PgType type = PgType.find(oid);
    return type == null ? "???" : type.format(modifier);
  }

  private static @Nullable Object findType(Arguments a) {
    try {
      return (long) PgType.of(SqlType.named(a.text(0), List.of())).oid();
    } catch (SqlException _) {
      return null;
    }
  }

  private static @Nullable Long findOid(Arguments a) {
    if (a.text(0).matches("\\d{1,10}")) {
      return Long.valueOf(a.text(0));
    }
    List<String> parts = Identifiers.split(a.text(0), '.');
    Name name = new Name(parts.size() > 1 ? parts.getFirst() : null, parts.getLast(), 0);
    Entry entry = a.context().schema().findOccupant(false, name);
    if (entry == null || entry.id() == 0) {
      return entry == null ? null : Oids.SYSTEM_TABLES.getOrDefault(name.text(), 0L);
    }
    return entry.name().equals(name.text())
        ? Oids.of(entry.id())
        : Oids.of(
            ((Table) entry.definition())
                .indexes().stream()
                    .filter(i -> i.name().equals(name.text()))
                    .findAny()
                    .orElseThrow());
  }

  private static @Nullable String viewText(Arguments a, long oid) {
    PgObjects.Relation relation = objects(a).find(oid);
    StoredQuery query =
        relation == null || relation.index() != null ? null : relation.entry().query();
    return query == null ? null : QueryText.of(a.context().schema(), query);
  }

  private static Object requireOid(Arguments a) {
    Long oid = findOid(a);
    if (oid == null) {
      throw new SqlException(
          SqlState.UNDEFINED_TABLE, "relation " + Names.quote(a.text(0)) + " does not exist");
    }
    return oid;
  }
}
