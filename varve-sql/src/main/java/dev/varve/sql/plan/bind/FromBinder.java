package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.Scope.Field;
import dev.varve.sql.plan.compose.AsofJoin;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Query.JoinKind;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Binds one `FROM` clause.
final class FromBinder {
  /// A plan and the names that it makes visible.
  record Source(Rel plan, List<Field> fields) {}

  private final Binder binder;

  /// Each alias, with the schemas of the tables that have it as their own name.
  private final Map<String, Set<String>> aliases = new HashMap<>();

  FromBinder(Binder binder) {
    this.binder = binder;
  }

  /// Binds an entry; `preceding` holds the columns that a lateral entry may read.
  Source bind(Query.From from, Scope outer, List<Field> preceding) {
    Source source = entry(from, outer, preceding);
    if (from instanceof Query.Functions
        || (from instanceof Query.Named && source.plan instanceof Rel.CommonScan)) {
      binder.locking.unnameable.add(source.plan);
    } else {
      // A subquery may have the same plan as its only entry.
      binder.locking.unnameable.remove(source.plan);
    }
    if (binder.meanings != null) {
      binder.meanings.note(from, source.fields);
    }
    return source;
  }

  private Source entry(Query.From from, Scope outer, List<Field> preceding) {
    return switch (from) {
      case Query.Named f -> named(f, outer);
      case Query.Derived f -> derived(f, f.lateral() ? new Scope(outer, preceding) : outer);
      case Query.Functions f ->
          new FunctionsBinder(binder, new Scope(outer, preceding)).bind(f, this);
      case Query.Aliased f -> aliased(f, outer, preceding);
      case Query.Sampled f -> sampled(f, outer);
      case Query.Join f -> join(f, outer, preceding);
    };
  }

  private Source derived(Query.Derived subquery, Scope outer) {
    Source source =
        source(
            subquery.alias(),
            binder.queries().bind(subquery.query(), outer).renamed(subquery.columns()));
    if (binder.view != 0) {
      binder.viewSubqueries.add(source.plan);
    }
    return source;
  }

  Source source(Name alias, Relation relation) {
    return source(alias, null, relation);
  }

  private Source source(Query.Named table, Relation relation) {
    boolean aliased = table.alias().position() != table.name().position();
    Source source =
        source(
            table.alias(),
            aliased ? null : binder.resolver.qualifier(table.name()),
            relation.renamed(table.columns()));
    Rel.Scan scan = binder.policies.scanOf(source.plan);
    return scan != null
            && binder.expanded.stream().noneMatch(view -> view.getValue() == source.plan)
        ? new Source(
            table.only() && scan.table().isPartitioned()
                ? new Rel.Filter(source.plan, List.of(Scalars.FALSE))
                : source.plan,
            source.fields.stream().map(field -> field.of(scan)).toList())
        : source;
  }

  /// Tables of different schemas may share a name.
  private Source source(Name alias, @Nullable String schema, Relation relation) {
    binder.countTable(alias.position());
    binder.charge((long) Binder.COLUMN_BYTES * relation.columns().size());
    Set<String> others =
        aliases.putIfAbsent(
            alias.text(), schema == null ? Set.of() : new HashSet<>(Set.of(schema)));
    if (!alias.text().isEmpty()
        && others != null
        && (schema == null || others.isEmpty() || !others.add(schema))) {
      throw new SqlException(
              SqlState.DUPLICATE_ALIAS,
              "table name " + Names.quote(alias.text()) + " is used twice; give one use an alias")
          .at(alias.position());
    }
    binder.locking.entry(alias.text(), relation.plan());
    if (!relation.columns().isEmpty()) {
      return new Source(relation.plan(), Scope.fields(schema, alias.text(), relation));
    }
    // An entry without columns still has its alias, which stands for an empty row.
    Projection whole = new Projection(relation.plan());
    Field field = Field.whole(alias.text(), whole.add(Composites.row(List.of(), List.of())));
    return new Source(whole.over(relation.plan()), List.of(field));
  }

  private Source named(Query.Named from, Scope outer) {
    String name = from.name().text();
    for (Scope scope : outer.chain()) {
      Supplier<@Nullable Relation> commonTable = scope.commonTables.get(name);
      Relation rows =
          commonTable == null || from.name().schema() != null ? null : commonTable.get();
      if (rows != null) {
        return source(from.alias(), rows.renamed(from.columns()));
      }
    }
    Relation transition = new VariableBinder(binder).table(from.name());
    if (transition != null) {
      return source(from.alias(), transition.renamed(from.columns()));
    }
    return source(from, new RelationBinder(binder).read(from));
  }

  /// Binds the table that a statement changes.
  Source target(Query.Named from) {
    return source(from, new RelationBinder(binder).target(from));
  }

  private Source aliased(Query.Aliased from, Scope outer, List<Field> preceding) {
    Source join =
        (from.onlyUsing() ? this : new FromBinder(binder)).bind(from.from(), outer, preceding);
    List<Field> named =
        from.onlyUsing()
            ? join.fields.subList(0, ((Query.Join) from.from()).using().size())
            : join.fields.stream().filter(field -> !field.hidden()).toList();
    Relation rows =
        new Relation(
            join.plan,
            named.stream().map(Field::column).toList(),
            named.stream().map(Field::name).toList());
    Source source = source(from.alias(), rows.renamed(from.columns()));
    binder.locking.joins.add(from.alias().text());
    return from.onlyUsing()
        ? new Source(
            join.plan, Rels.concat(join.fields, source.fields.stream().map(Field::hide).toList()))
        : source;
  }

  /// Keeps the rows whose key has a small enough hash. Without a seed, each run draws one.
  private Source sampled(Query.Sampled from, Scope outer) {
    Source table = bind(from.table(), outer, List.of());
    Rel.Scan scan = binder.policies.scanOf(table.plan);
    if (scan == null
        || scan.table().isVirtual()
        || binder.expanded.stream().anyMatch(view -> view.getValue() == table.plan)) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "TABLESAMPLE applies only to tables")
          .at(from.table().name().position());
    }
    ExprBinder exprs = new ExprBinder(binder, new Scope(outer, List.of()));
    List<Var> drawn = List.of(new Var("seed", SqlType.DOUBLE));
    Scalar seed =
        from.seed() != null
            ? exprs.typed(from.seed(), SqlType.DOUBLE, "the seed")
            : new Subquery(
                Subquery.Kind.VALUE,
                new Rel.Rows(drawn, List.of(List.of(binder.call("random", List.of())))),
                drawn,
                Op.EQ,
                List.of());
    Scalar percent = exprs.typed(from.percent(), SqlType.DOUBLE, "the percentage");
    return new Source(
        Rels.filter(
            table.plan,
            List.of(binder.call("is_in_sample", List.of(scan.columns().getLast(), percent, seed)))),
        table.fields);
  }

  private Source join(Query.Join join, Scope outer, List<Field> preceding) {
    boolean keepsRight = join.kind() == JoinKind.RIGHT || join.kind() == JoinKind.FULL;
    Source left = bind(join.left(), outer, preceding);
    Source right =
        bind(join.right(), outer, keepsRight ? preceding : Rels.concat(preceding, left.fields));
    if (keepsRight) {
      left = NullableSide.of(left, join.wholeRows());
    }
    if (join.kind() == JoinKind.LEFT
        || join.kind() == JoinKind.ASOF_LEFT
        || join.kind() == JoinKind.FULL) {
      right = NullableSide.of(right, join.wholeRows());
    }
    if (join.natural() || !join.using().isEmpty()) {
      return using(join, left, right);
    }
    List<Field> fields = Rels.concat(left.fields, right.fields);
    List<Scalar> on = new ExprBinder(binder, new Scope(outer, fields)).conditions(join.on());
    boolean asof = join.kind() == JoinKind.ASOF || join.kind() == JoinKind.ASOF_LEFT;
    return new Source(
        asof
            ? AsofJoin.plan(join, left.plan, right.plan, on)
            : plan(join.kind(), left.plan, right.plan, on),
        fields);
  }

  private static Rel plan(JoinKind kind, Rel left, Rel right, List<Scalar> conditions) {
    if (kind == JoinKind.RIGHT) {
      return new Rel.Join(JoinType.LEFT, /* left= */ right, /* right= */ left, conditions);
    }
    JoinType type = JoinType.valueOf(kind.name());
    boolean lateral =
        !(right instanceof Rel.Scan)
            && !Collections.disjoint(Rels.correlation(right), Rels.columns(left));
    return lateral
        ? new Rel.LoopJoin(type, left, Rels.filter(right, conditions))
        : new Rel.Join(type, left, right, conditions);
  }

  private Source using(Query.Join join, Source left, Source right) {
    List<Name> names = join.natural() ? commonNames(left, right, join.position()) : join.using();
    List<Scalar> conditions = new ArrayList<>();
    for (Name name : names) {
      Expr.ColumnName column = new Expr.ColumnName(null, name.text(), name.position());
      conditions.add(
          binder.types.compare(
              Op.EQ,
              new Scope(null, left.fields).resolve(column),
              new Scope(null, right.fields).resolve(column)));
    }
    Rel plan = plan(join.kind(), left.plan, right.plan, conditions);
    Projection merged = new Projection(plan);
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      List<Scalar> sides = binder.types.unify(conditions.get(i).args(), "USING");
      Scalar value =
          join.kind() == JoinKind.FULL
              ? new Scalar.Apply(Op.COALESCE, sides, sides.getFirst().type())
              : conditions.get(i).arg(join.kind() == JoinKind.RIGHT ? 1 : 0);
      fields.add(new Field("", names.get(i).text(), merged.add(value), false));
    }
    for (Field field : Rels.concat(left.fields, right.fields)) {
      fields.add(
          names.stream().anyMatch(name -> name.text().equals(field.name())) ? field.hide() : field);
    }
    return new Source(merged.over(plan), fields);
  }

  private static List<Name> commonNames(Source left, Source right, int position) {
    Set<String> other = right.fields.stream().map(Field::name).collect(Collectors.toSet());
    return left.fields.stream()
        .filter(f -> !f.hidden() && other.contains(f.name()))
        .map(f -> new Name(f.name(), position))
        .toList();
  }
}
