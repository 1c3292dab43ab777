package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.ScanOrigin;
import dev.varve.sql.plan.Use;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.NanosecondTimes;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Binds one `WITH` clause. With `RECURSIVE`, an entry may read later ones, which are bound first.
final class WithBinder {
  /// Each level of `NOT MATERIALIZED` can double a statement. Further readers share one result.
  private static final int REPEATS_MAX = 32;

  private final Binder binder;
  private final QueryBinder queries;
  private final Scope scope;
  private final Map<String, Supplier<Relation>> readers = new HashMap<>();

  /// The entries that are being bound, innermost last.
  private final List<String> open = new ArrayList<>();

  /// The entry that was read where it is not defined yet.
  private @Nullable Name premature;

  WithBinder(Binder binder, Scope scope) {
    this.binder = binder;
    this.scope = scope;
    queries = binder.queries();
  }

  Scope bind(List<Query.CommonTable> tables) {
    Set<String> names = new HashSet<>();
    for (Query.CommonTable table : tables) {
      if (!names.add(table.name().text())) {
        throw new SqlException(
                SqlState.DUPLICATE_ALIAS,
                "WITH defines " + Names.quote(table.name().text()) + " twice")
            .at(table.name().position());
      }
      if (table.recursive()) {
        scope.commonTables.put(table.name().text(), () -> read(table));
      }
    }
    for (Query.CommonTable table : tables) {
      Supplier<Relation> reader = reader(table);
      scope.commonTables.put(table.name().text(), () -> reader.get());
    }
    return scope;
  }

  /// An entry that is not defined yet leaves its name to a table, if there is one.
  private @Nullable Relation read(Query.CommonTable table) {
    if (open.contains(table.name().text())) {
      premature = table.name();
      return null;
    }
    return reader(table).get();
  }

  private Supplier<Relation> reader(Query.CommonTable table) {
    String name = table.name().text();
    Supplier<Relation> reader = readers.get(name);
    if (reader == null) {
      open.add(name);
      try {
        reader =
            table.statement() instanceof Statement.Dml dml
                ? change(table, dml)
                : query(table, (Query) table.statement());
      } catch (SqlException e) {
        throw e.state() == SqlState.UNDEFINED_TABLE && premature != null ? misplaced(premature) : e;
      }
      open.removeLast();
      readers.put(name, reader);
    }
    return reader;
  }

  private SqlException misplaced(Name name) {
    return (open.getLast().equals(name.text())
            ? new SqlException(
                SqlState.INVALID_RECURSION,
                "recursive query "
                    + Names.quote(name.text())
                    + " may refer to itself only after the last UNION [ALL]")
            : new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "mutual recursion between WITH queries is not supported"))
        .at(name.position());
  }

  private Supplier<Relation> change(Query.CommonTable table, Statement.Dml dml) {
    if (table.search() != null || table.cycle() != null) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "SEARCH and CYCLE need a recursive query")
          .at(table.name().position());
    }
    Command command = binder.bindChange(dml, scope);
    Var rows = new Var(table.name().text(), SqlType.NULL);
    binder.nested.add(new Command.Nested(command, rows));
    List<String> names = command.columns().stream().map(ResultColumn::name).toList();
    return () -> {
      if (names.isEmpty()) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "WITH query "
                    + Names.quote(table.name().text())
                    + " has no RETURNING clause, so it cannot be read")
            .at(table.name().position());
      }
      rows.markUsed();
      List<Var> columns =
          QueryBinder.fresh(names, command.outputs().stream().map(Scalar::type).toList());
      return new Relation(new Rel.Returned(rows, columns), columns, names).renamed(table.columns());
    };
  }

  private Supplier<Relation> query(Query.CommonTable table, Query query) {
    int earlier = binder.uses.size();
    Relation rows = table.recursive() ? recursive(table, query, scope) : null;
    if (rows == null && (table.search() != null || table.cycle() != null)) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "SEARCH and CYCLE need a recursive query")
          .at(table.name().position());
    }
    Relation named = rows != null ? rows : queries.bind(query, scope).renamed(table.columns());
    // The query needs privileges only if something reads it.
    List<Use> own = binder.uses.subList(earlier, binder.uses.size());
    List<Use> uses = own.stream().distinct().toList();
    own.clear();
    // A recursion is not stored for one reader, whose limit may be what ends it.
    CommonTable definition =
        new CommonTable(
            table.name().text(),
            named.plan(),
            named.columns(),
            (table.materialized() && rows == null) || !query.locking().isEmpty());
    Map<String, Supplier<@Nullable Relation>> visible =
        table.repeated() ? new HashMap<>(scope.commonTables) : Map.of();
    return () -> {
      if (table.repeated()
          && !table.recursive()
          && definition.canInline()
          && binder.meanings == null
          && binder.repeatedQueries++ < REPEATS_MAX) {
        return again(query, visible).renamed(table.columns());
      }
      binder.uses.addAll(uses);
      Rel.CommonScan scan = definition.reference();
      NanosecondTimes.inherit(scan.columns(), definition.query().columns());
      Var.takeFrom(scan.columns(), definition.query().columns());
      ScanOrigin.keepOnly(scan.columns());
      return new Relation(scan, scan.columns(), named.names());
    };
  }

  /// Binds a query for one more reader, among the entries that preceded it.
  private Relation again(Query query, Map<String, Supplier<@Nullable Relation>> visible) {
    Map<String, Supplier<@Nullable Relation>> all = new HashMap<>(scope.commonTables);
    scope.commonTables.clear();
    scope.commonTables.putAll(visible);
    try {
      return queries.bind(query, scope);
    } finally {
      scope.commonTables.putAll(all);
    }
  }

  /// Returns null if the query is not a union whose last part reads the query itself.
  private @Nullable Relation recursive(Query.CommonTable table, Query query, Scope outer) {
    if (query.body() instanceof Query.Nested nested && query.equals(new Query(nested))) {
      return recursive(table, nested.query(), outer);
    }
    if (!(query.body() instanceof Query.SetOperation union)
        || union.kind() != Query.SetKind.UNION) {
      return null;
    }
    Scope inner = queries.with(query.with(), outer);
    Relation seed = queries.body(union.left(), List.of(), inner).renamed(table.columns());
    Var iteration = new Var(table.name().text(), SqlType.NULL);
    List<SqlType> types = seed.columns().stream().map(Var::type).toList();
    // The step is bound again until its column types stop widening.
    while (true) {
      Traversal traversal = new Traversal(binder, table, seed.names(), types);
      Relation step =
          queries.body(
              union.right(),
              List.of(),
              workScope(inner, iteration, traversal, seed.names(), types, union.position()));
      if (!Rels.correlation(step.plan()).contains(iteration)) {
        return null;
      }
      check(query, union, step.plan(), iteration);
      List<SqlType> wider = binder.queries().commonTypes(seed.cast(types), step, union);
      if (binder.strict.isOn()) {
        checkStrictly(step.plan(), iteration);
        checkTypes(table, types, wider);
      }
      if (wider.equals(types)) {
        if (binder.meanings != null) {
          binder.meanings.note(union, seed.cast(types));
        }
        Relation first = traversal.extend(queries.converted(seed, types), false);
        Relation next = traversal.extend(queries.converted(step, types), true);
        List<Var> columns =
            QueryBinder.fresh(first.names(), first.columns().stream().map(Var::type).toList());
        Var.takeFrom(columns, first.columns());
        Var.takeFrom(columns, next.columns());
        return new Relation(
            new Rel.Recursive(first.branch(), next.branch(), iteration, !union.all(), columns),
            columns,
            first.names());
      }
      types = wider;
    }
  }

  private static void check(Query query, Query.SetOperation union, Rel step, Var iteration) {
    if (!query.order().isEmpty()
        || query.limit() != null
        || query.offset() != null
        || !query.locking().isEmpty()) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "a recursive query cannot have ORDER BY, LIMIT or FOR UPDATE; put them on the query"
                  + " that reads it")
          .at(union.position());
    }
    if (union.all() && !canRunDry(step, iteration)) {
      throw new SqlException(
              SqlState.INVALID_RECURSION,
              "the recursion cannot end: an aggregate, outer join or subquery returns rows whatever"
                  + " the previous step returned")
          .at(union.position());
    }
  }

  /// PostgreSQL reads the previous iteration only where each of its rows counts by itself.
  private void checkStrictly(Rel rel, Var iteration) {
    Predicate<Rel> reads = part -> Rels.correlation(part).contains(iteration);
    String place =
        rel instanceof Rel.Join join
                && ((join.type() == JoinType.LEFT && reads.test(join.right()))
                    || (join.type() == JoinType.FULL && reads.test(join)))
            ? "an outer join"
            : rel instanceof Rel.Aggregate grouping
                    && !grouping.calls().isEmpty()
                    && !(grouping.input() instanceof Rel.Union)
                    && reads.test(rel)
                ? "a query with aggregates"
                : !(rel instanceof Rel.CommonScan)
                        && Scalars.subqueries(Rels.expressions(rel)).stream()
                            .anyMatch(query -> query.correlation().contains(iteration))
                    ? "a subquery"
                    : null;
    if (place != null) {
      binder.strict.reject(
          SqlState.INVALID_RECURSION,
          "recursive reference to query "
              + Names.quote(iteration.toString())
              + " must not appear within "
              + place);
    }
    Rels.inputs(rel).forEach(input -> checkStrictly(input, iteration));
  }

  private void checkTypes(Query.CommonTable table, List<SqlType> types, List<SqlType> overall) {
    for (int i = 0; i < types.size(); i++) {
      SqlType first = types.get(i);
      SqlType wider = overall.get(i);
      if (first.kind() != SqlType.Kind.NULL
          && (binder.strict.declaredParameters || binder.parameterTypes().isEmpty())
          && (first.kind() != wider.kind()
              || (first.precision() > 0 && first.precision() != wider.precision()))) {
        binder.strict.reject(
            SqlState.DATATYPE_MISMATCH,
            "recursive query %s column %d has type %s in non-recursive term but type %s overall"
                .formatted(Names.quote(table.name().text()), i + 1, first, wider));
      }
    }
  }

  /// Returns whether the previous iteration has a say in whether there are rows.
  private static boolean canRunDry(Rel rel, Var iteration) {
    return switch (rel) {
      case Rel.Aggregate r -> !r.keys().isEmpty() && Rels.correlation(r).contains(iteration);
      case Rel.Compute r -> canRunDry(r.input(), iteration);
      case Rel.Sort r -> canRunDry(r.input(), iteration);
      case Rel.Window r -> canRunDry(r.input(), iteration);
      case Rel.Join r when r.type() == JoinType.LEFT -> canRunDry(r.left(), iteration);
      case Rel.Join r when r.type() == JoinType.FULL -> false;
      default -> Rels.correlation(rel).contains(iteration);
    };
  }

  private static Scope workScope(
      Scope outer,
      Var iteration,
      Traversal traversal,
      List<String> names,
      List<SqlType> types,
      int position) {
    Scope scope = new Scope(outer, List.of());
    List<Var> columns = new ArrayList<>();
    scope.commonTables.put(
        iteration.toString(),
        () -> {
          if (!columns.isEmpty()) {
            throw new SqlException(
                    SqlState.INVALID_RECURSION, "a recursive query may refer to itself only once")
                .at(position);
          }
          columns.addAll(QueryBinder.fresh(names, types));
          return traversal.workTable(iteration, columns);
        });
    return scope;
  }
}
