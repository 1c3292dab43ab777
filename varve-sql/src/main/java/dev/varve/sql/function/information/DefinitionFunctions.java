package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.NodeTree;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PartitionSql;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SqlText;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.function.RoutineText;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.ObjectIdType;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The functions that write the definitions of views, constraints, indexes and defaults.
final class DefinitionFunctions {
  private DefinitionFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_get_constraintdef(bigint, boolean?) text",
        a -> constraint(a, a.integer(0), text(a, 1)),
        STABLE);
    table.add(
        "pg_get_indexdef(bigint, bigint?, boolean?) text", DefinitionFunctions::index, STABLE);
    RoutineText.addTo(table);
    table.add("pg_get_viewdef(bigint, any?) text", a -> view(a, a.integer(0)), STABLE);
    table.add(
        "pg_get_viewdef(text, any?) text",
        a -> view(a, new CatalogNames(a.context().schema()).oid(ObjectIdType.REGCLASS, a.text(0))),
        STABLE);
    table.add("pg_get_ruledef(bigint, boolean?) text", DefinitionFunctions::rule, STABLE);
    table.add("pg_get_expr(text, bigint, boolean?) text", DefinitionFunctions::expression, STABLE);
  }

  /// A line width in place of the flag also asks for the pretty form.
  private static boolean isPretty(Arguments a, int flag) {
    return a.count() > flag && !Boolean.FALSE.equals(a.get(flag));
  }

  private static SqlText text(Arguments a, int flag) {
    return a.context().deparser(isPretty(a, flag));
  }

  private static @Nullable String constraint(Arguments a, long oid, SqlText text) {
    Schema schema = a.context().schema();
    PgConstraint constraint = PgConstraint.find(schema, oid);
    if (constraint == null) {
      return null;
    }
    Definition owner = constraint.entry().definition();
    TableSql sql = new TableSql(text);
    return switch (constraint.source()) {
      case Index index -> sql.key((Table) owner, index);
      case Check check -> sql.check(owner, check);
      case Column column -> sql.notNull(owner, column);
      case ForeignKey key ->
          sql.foreignKey(
              (Table) owner,
              key,
              schema.table(key.parentId()),
              schema.displayName(schema.entry(key.parentId())));
      default -> "NOT NULL";
    };
  }

  private static @Nullable String rule(Arguments a) {
    Schema schema = a.context().schema();
    for (Entry entry : Oids.owners(schema, a.integer(0))) {
      if (entry.query() != null && Oids.ofRule(entry.id()) == a.integer(0)) {
        return "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO %s DO INSTEAD %s"
            .formatted(
                isPretty(a, 1) ? schema.displayName(entry) : schema.qualifiedName(entry),
                view(a, Oids.of(entry)));
      }
    }
    return null;
  }

  private static @Nullable String index(Arguments a) {
    Schema schema = a.context().schema();
    long column = a.count() > 1 ? a.integer(1) : 0;
    PgRelation relation = PgRelation.find(schema, a.integer(0));
    Index index = relation == null ? null : relation.index();
    if (relation == null || index == null) {
      return null;
    }
    Entry entry = relation.entry();
    Table table = (Table) entry.definition();
    TableSql sql = new TableSql(text(a, 2));
    if (column == 0) {
      return sql.index(
          table,
          index,
          isPretty(a, 2) ? schema.displayName(entry) : schema.qualifiedName(entry),
          entry.hints().of(Entry.part(index)));
    }
    if (column < 0 || column > relation.columns().size()) {
      return "";
    }
    return column <= index.columns().size()
        ? sql.part(table, index.asDeclared(), (int) column - 1)
        : Spelling.name(relation.columns().get((int) column - 1).name());
  }

  private static @Nullable String view(Arguments a, long oid) {
    PgRelation relation = PgRelation.find(a.context().schema(), oid);
    return relation == null || relation.index() != null || relation.entry().query() == null
        ? null
        : text(a, 1).view(relation.entry());
  }

  private static @Nullable String expression(Arguments a) {
    NodeTree tree = NodeTree.parse(a.text(0));
    if (tree == null) {
      return a.text(0);
    }
    Schema schema = a.context().schema();
    SqlText text = text(a, 2);
    for (Entry entry : Oids.owners(schema, tree.oid())) {
      String found = expression(tree, entry, text, a);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private static @Nullable String expression(
      NodeTree tree, Entry entry, SqlText text, Arguments a) {
    Definition owner = entry.definition();
    Index index =
        PgRelation.of(entry).stream()
            .filter(relation -> relation.oid() == tree.oid())
            .findAny()
            .map(PgRelation::index)
            .orElse(null);
    return switch (tree.kind()) {
      case DEFAULT -> {
        int position = Oids.position(owner, tree.column());
        yield position < 0 ? null : value(owner, owner.columns().get(position), text);
      }
      case DOMAIN ->
          owner instanceof Domain domain && domain.defaultSql() != null
              ? text.value(domain.defaultSql(), List.of(), domain.base())
              : null;
      case CHECK ->
          PgConstraint.of(entry).stream()
              .filter(each -> each.oid() == tree.oid() && each.source() instanceof Check)
              .map(each -> new TableSql(text).condition(owner, (Check) each.source()))
              .findAny()
              .orElse(null);
      case KEYS ->
          index == null
              ? null
              : new TreeMap<>(index.shape().expressions())
                  .values().stream()
                      .map(key -> text.expression(key.sql(), owner.columns()))
                      .collect(Collectors.joining(", "));
      case USING, WITH_CHECK -> {
        StoredQuery condition =
            owner instanceof Policy policy
                ? (tree.kind() == NodeTree.Kind.USING ? policy.using() : policy.check())
                : owner instanceof PublicationMember member ? member.filter() : null;
        yield condition == null ? null : text.policy(condition);
      }
      case BOUND ->
          owner instanceof Table table && table.bound() != null
              ? new PartitionSql(text, a.context())
                  .bound(a.context().schema().table(table.bound().parent()), table)
              : null;
      case PARTITION_KEY ->
          owner instanceof Table table && table.partitionKey() != null
              ? table.partitionKey().expressions().stream()
                  .map(sql -> text.expression(sql, owner.columns()))
                  .collect(Collectors.joining(", "))
              : null;
      case PREDICATE ->
          index == null || index.shape().predicate() == null
              ? null
              : text.predicate(index.shape().predicate(), owner.columns());
    };
  }

  private static @Nullable String value(Definition owner, Column column, SqlText text) {
    if (column.generatedSql() != null) {
      return text.value(column.generatedSql(), owner.columns(), column.type());
    }
    return column.defaultSql() == null
        ? null
        : text.value(column.defaultSql(), List.of(), column.type());
  }
}
