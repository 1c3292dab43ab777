package dev.varve.sql.function;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ObjectIdType;
import java.util.Iterator;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions that describe the session and the objects of `pg_catalog`.
final class CatalogFunctions {
  private CatalogFunctions() {}

  static void addTo(Builtins table) {
    table.add("version() text", _ -> "PostgreSQL 18.0 (Varve)");
    table.add("current_user current_role() text", a -> a.context().caller().user(), STABLE);
    table.add("session_user() text", a -> a.context().sessionUser(), STABLE);

    table.add("pg_is_in_recovery() boolean", _ -> false);
    table.add("quote_ident(text) text", a -> Parser.quote(a.text(0)));
    table.add(
        "pg_get_userbyid(bigint) text",
        a -> PgRoles.name(a.context().schema(), a.integer(0)),
        STABLE);
    table.add(
        "pg_get_constraintdef(bigint, boolean?) text",
        a -> constraintText(a.context().schema(), a.integer(0)),
        STABLE);
    table.add(
        "pg_get_indexdef(bigint, bigint?, boolean?) text",
        a -> indexText(a.context().schema(), a.integer(0), a.count() > 1 ? a.integer(1) : 0),
        STABLE);
    table.add("pg_get_viewdef(bigint, any?) text", a -> viewText(a, a.integer(0)), STABLE);
    table.add(
        "pg_get_viewdef(text, any?) text",
        a ->
            viewText(
                a, new CatalogNames(a.context().schema()).oid(ObjectIdType.REGCLASS, a.text(0))),
        STABLE);
    table.add("pg_get_expr(text, bigint, boolean?) text", a -> a.text(0));
    table.add(
        "_pg_expandarray(anyarray) anyelement",
        TableFunction.rows("x anyelement, n integer", CatalogFunctions::numbered)
            .estimating(_ -> 3));
    table.add(
        "pg_get_keywords() text",
        TableFunction.rows(
            "word text, catcode \"char\", barelabel boolean, catdesc text, baredesc text",
            _ ->
                new TreeSet<>(Parser.keywords())
                    .stream().map(CatalogFunctions::keyword).iterator()));
    table.add("pg_encoding_to_char(bigint) text", _ -> "UTF8");
  }

  private static Iterator<?> numbered(Arguments a) {
    ArrayValue array = a.array(0);
    return IntStream.range(0, array.size())
        .mapToObj(i -> new @Nullable Object[] {array.get(i), i + 1L})
        .iterator();
  }

  private static Object[] keyword(String word) {
    return Parser.quote(word).equals(word)
        ? new Object[] {word, "U", true, "unreserved", "can be bare label"}
        : new Object[] {word, "R", false, "reserved", "requires AS"};
  }

  private static @Nullable String constraintText(Schema schema, long oid) {
    PgConstraint constraint = PgConstraint.find(schema, oid);
    if (constraint == null) {
      return null;
    }
    Definition owner = constraint.entry().definition();
    return switch (constraint.source()) {
      case Index index -> TableSql.key((Table) owner, index);
      case Check check -> TableSql.check(check);
      case Column column -> TableSql.notNull(column);
      case ForeignKey key ->
          TableSql.foreignKey(
              (Table) owner,
              key,
              schema.table(key.parentId()),
              schema.displayName(schema.entry(key.parentId())));
      default -> "NOT NULL";
    };
  }

  private static @Nullable String indexText(Schema schema, long oid, long column) {
    PgRelation relation = PgRelation.find(schema, oid);
    Index index = relation == null ? null : relation.index();
    if (relation == null || index == null || column < 0 || column > relation.columns().size()) {
      return null;
    }
    Table table = (Table) relation.entry().definition();
    if (column == 0) {
      return TableSql.index(table, index, schema.qualifiedName(relation.entry()));
    }
    return column <= index.columns().size()
        ? TableSql.part(table, index, (int) column - 1)
        : Parser.quote(relation.columns().get((int) column - 1).name());
  }

  private static @Nullable String viewText(Arguments a, long oid) {
    PgRelation relation = PgRelation.find(a.context().schema(), oid);
    StoredQuery query =
        relation == null || relation.index() != null ? null : relation.entry().query();
    return query == null ? null : QueryText.of(a.context().schema(), query);
  }
}
