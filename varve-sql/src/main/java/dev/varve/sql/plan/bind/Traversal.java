package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns that `SEARCH` and `CYCLE` add to a recursive query.
final class Traversal {
  /// Computes an added column from the query's own columns and, in a step, from the previous row.
  private interface Formula {
    Scalar apply(List<Var> own, boolean step);
  }

  private final Name query;
  private final List<String> names;
  private final List<SqlType> types;
  private final List<Formula> formulas = new ArrayList<>();

  /// The added columns of the previous iteration.
  private final List<Var> previous = new ArrayList<>();

  private final List<Scalar> continues = new ArrayList<>();

  Traversal(Binder binder, Query.CommonTable table, List<String> names, List<SqlType> types) {
    query = table.name();
    this.names = names;
    this.types = types;
    if (table.search() != null) {
      search(table.search());
    }
    if (table.cycle() != null) {
      cycle(binder, table.cycle());
    }
  }

  private void search(Query.Search search) {
    List<Integer> by = positions(search.by());
    if (search.depthFirst()) {
      addPath(search.sequence(), by);
      return;
    }
    RowType type = rowType(List.of("*DEPTH*"), List.of(SqlType.BIGINT), by);
    Var last = declare(search.sequence(), type.type());
    Scalar deeper =
        call(
            "next_depth",
            SqlType.BIGINT,
            List.of(last),
            a -> (Long) requireNonNull(((RowValue) a.get(0)).fields()[0]) + 1);
    formulas.add(
        (own, step) ->
            row(type, Rels.concat(List.of(step ? deeper : Scalars.ZERO), pick(own, by))));
  }

  private void cycle(Binder binder, Query.Cycle cycle) {
    List<Integer> by = positions(cycle.by());
    List<Scalar> marks =
        binder.types.unify(
            new ExprBinder(binder, Scope.empty())
                .bindAll(List.of(cycle.found(), cycle.otherwise())),
            "CYCLE");
    continues.add(
        Scalars.test(Op.NE, declare(cycle.mark(), marks.getFirst().type()), marks.getFirst()));
    RowType type = rowType(List.of(), List.of(), by);
    formulas.add(
        (own, step) ->
            step
                ? Scalars.when(
                    call(
                        "is_on_path",
                        SqlType.BOOLEAN,
                        List.of(previous.getLast(), row(type, pick(own, by))),
                        Traversal::isOnPath),
                    marks.getFirst(),
                    marks.getLast())
                : marks.getLast());
    addPath(cycle.path(), by);
  }

  private void addPath(Name name, List<Integer> by) {
    RowType type = rowType(List.of(), List.of(), by);
    Var path = declare(name, type.type().array());
    formulas.add(
        (own, step) ->
            call(
                "extend_path",
                path.type(),
                List.of(step ? path : Scalars.NULL, row(type, pick(own, by))),
                Traversal::extend));
  }

  private static boolean isOnPath(Arguments a) {
    return ((ArrayValue) a.get(0))
        .elements().stream().anyMatch(row -> Values.compare(requireNonNull(row), a.get(1)) == 0);
  }

  private static ArrayValue extend(Arguments a) {
    List<@Nullable Object> rows =
        new ArrayList<>(a.values()[0] instanceof ArrayValue path ? path.elements() : List.of());
    rows.add(a.get(1));
    return ArrayValue.of(a.resultType().element(), rows.toArray());
  }

  private Var declare(Name name, SqlType type) {
    if (names.contains(name.text())
        || previous.stream().anyMatch(c -> c.toString().equals(name.text()))) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR, "the query already has a column " + Names.quote(name.text()))
          .at(name.position());
    }
    previous.add(new Var(name.text(), type));
    previous.getLast().markImplicit();
    return previous.getLast();
  }

  private List<Integer> positions(List<Name> columns) {
    List<Integer> positions = new ArrayList<>();
    for (Name column : columns) {
      int position = names.indexOf(column.text());
      if (position < 0 || positions.contains(position)) {
        throw new SqlException(
                position < 0 ? SqlState.SYNTAX_ERROR : SqlState.DUPLICATE_COLUMN,
                "column "
                    + Names.quote(column.text())
                    + (position < 0 ? " is not a column of the query" : " is listed twice"))
            .at(column.position());
      }
      positions.add(position);
    }
    return positions;
  }

  private RowType rowType(List<String> firstNames, List<SqlType> firstTypes, List<Integer> by) {
    return RowType.anonymous(
        Rels.concat(firstNames, pick(names, by)), Rels.concat(firstTypes, pick(types, by)));
  }

  private static <T> List<T> pick(List<T> all, List<Integer> positions) {
    return positions.stream().map(all::get).toList();
  }

  private static Scalar row(RowType type, List<? extends Scalar> fields) {
    return call("row", type.type(), List.copyOf(fields), a -> new RowValue(type, a.values()));
  }

  private static Scalar call(
      String name, SqlType result, List<Scalar> args, ScalarFunction.Body body) {
    return new Scalar.Call(
        name,
        BoundFunction.of(
            result,
            args.stream().map(Scalar::type).toList(),
            body,
            ScalarFunction.Trait.ACCEPTS_NULL),
        args);
  }

  /// Reads the rows of the previous iteration that have not closed a cycle.
  Relation workTable(Var iteration, List<Var> own) {
    List<Var> columns = Rels.concat(own, previous);
    return new Relation(
        Rels.filter(new Rel.WorkScan(iteration, columns), continues),
        columns,
        columns.stream().map(Var::toString).toList());
  }

  /// Appends the added columns to the seed or the step.
  Relation extend(Relation rows, boolean step) {
    if (formulas.isEmpty()) {
      return rows;
    }
    if (step && !passesOn(rows.plan())) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "with SEARCH or CYCLE, the recursive reference must be in the FROM clause of a SELECT"
                  + " without grouping")
          .at(query.position());
    }
    List<String> added = previous.stream().map(Var::toString).toList();
    List<Var> columns = QueryBinder.fresh(added, previous.stream().map(Var::type).toList());
    List<Scalar> values =
        formulas.stream().map(formula -> formula.apply(rows.columns(), step)).toList();
    return new Relation(
        new Rel.Compute(rows.plan(), columns, values),
        Rels.concat(rows.columns(), columns),
        Rels.concat(rows.names(), added));
  }

  private boolean passesOn(Rel rel) {
    return rel instanceof Rel.WorkScan scan
        ? scan.columns().containsAll(previous)
        : (rel instanceof Rel.Binary
                || (rel instanceof Rel.Unary && !(rel instanceof Rel.Aggregate)))
            && Rels.inputs(rel).stream().anyMatch(this::passesOn);
  }
}
