package dev.varve.sql.plan.bind;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.NanosecondTimes;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds `VALUES`, set operations and row limits.
final class QueryBinder {
  private final Binder binder;
  private int depth;

  QueryBinder(Binder binder) {
    this.binder = binder;
  }

  Relation bind(Query query, Scope outer) {
    return bind(query, outer, true);
  }

  Relation bindOutermost(Query query, Scope outer) {
    return bind(query, outer, false);
  }

  private Relation bind(Query query, Scope outer, boolean nested) {
    if (++depth > Binder.MAX_QUERY_DEPTH) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "subqueries and views are nested more than " + Binder.MAX_QUERY_DEPTH + " levels deep");
    }
    Scope scope = with(query.with(), outer);
    Relation rows = body(query.body(), query.order(), scope);
    Rel unlimited = rows.plan();
    if (query.limit() != null || query.offset() != null) {
      rows = rows.withPlan(limit(rows.plan(), query, scope));
    }
    depth--;
    return binder.locking.apply(query, unlimited, rows, nested);
  }

  private Rel limit(Rel input, Query query, Scope scope) {
    Scalar count = count(query.limit(), scope);
    Scalar offset = count(query.offset(), scope);
    if (!query.withTies()) {
      return new Rel.Limit(input, count, offset);
    }
    if (count instanceof Scalar.Constant constant && constant.value() == null) {
      throw new SqlException(
          SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE,
          "the row count of WITH TIES must not be null");
    }
    Scalar all = new Scalar.Constant(Long.MAX_VALUE, SqlType.BIGINT);
    Scalar skipped = new Scalar.Apply(Op.COALESCE, List.of(offset, Scalars.ZERO), SqlType.BIGINT);
    Scalar last =
        new Scalar.Apply(
            Op.COALESCE,
            List.of(new Scalar.Apply(Op.ADD, List.of(count, skipped), SqlType.BIGINT), all),
            SqlType.BIGINT);
    Rel.Sort sort = (Rel.Sort) (input instanceof Rel.Compute late ? late.input() : input);
    // The limit still rejects a negative count, and returns nothing for 0.
    return new Rel.Limit(
        Rels.replace(input, sort, Windows.upToRank(sort, last)),
        Scalars.when(Scalars.test(Op.LE, count, Scalars.ZERO), count, all),
        offset);
  }

  private Scalar count(@Nullable Expr expr, Scope scope) {
    if (expr instanceof Expr.Literal(Long count, int _)) {
      return new Scalar.Constant(count, SqlType.BIGINT);
    }
    return expr == null
        ? Scalars.NULL
        : new ExprBinder(binder, scope).typed(expr, SqlType.BIGINT, "a row count");
  }

  Scope with(List<Query.CommonTable> tables, Scope outer) {
    Scope scope = new Scope(outer, List.of());
    return tables.isEmpty() ? scope : new WithBinder(binder, scope).bind(tables);
  }

  Relation body(Query.Body body, List<Query.Order> order, Scope scope) {
    Relation rows =
        switch (body) {
          case Query.Select b -> new SelectBinder(binder, b, scope).bind(order);
          case Query.Nested b -> sorted(bind(b.query(), scope), order, scope);
          case Query.ValueRows b -> sorted(values(b, scope), order, scope);
          case Query.SetOperation b -> {
            if (!order.stream()
                .allMatch(key ->
                    key.expr() instanceof Expr.ColumnName || key.expr() instanceof Expr.Literal)) {
              binder.strict.reject(
                  SqlState.FEATURE_NOT_SUPPORTED, "invalid UNION/INTERSECT/EXCEPT ORDER BY clause");
            }
            yield sorted(setOperation(b, scope), order, scope);
          }
        };
    if (binder.meanings != null) {
      binder.meanings.note(body, rows);
    }
    return rows;
  }

  private Relation sorted(Relation rows, List<Query.Order> order, Scope outer) {
    if (order.isEmpty()) {
      return rows;
    }
    SelectList list = new SelectList(List.copyOf(rows.columns()), rows.names());
    ExprBinder exprs = new ExprBinder(binder, new Scope(outer, Scope.fields("", rows)));
    Projection projection = new Projection(rows.plan());
    List<SortKey> keys = new ArrayList<>();
    for (Query.Order key : order) {
      int index = list.indexOf(key.expr());
      keys.add(
          new SortKey(
              index < 0 ? projection.add(exprs.bind(key.expr())) : rows.columns().get(index),
              key.descending(),
              key.nullsFirst()));
    }
    return rows.withPlan(new Rel.Sort(projection.over(rows.plan()), keys));
  }

  private Relation values(Query.ValueRows values, Scope scope) {
    Composites rowBinder = new Composites(binder, scope);
    List<Expr> first = values.rows().getFirst();
    boolean expands =
        first.stream().anyMatch(e -> e instanceof Expr.Star || Composites.is(e, "fields"));
    int width = expands ? binder.uncounted(() -> rowBinder.values(first)).size() : first.size();
    Binder.checkWidth(width, values.position());
    IntFunction<List<Scalar>> bind =
        index -> {
          List<Expr> row = values.rows().get(index);
          List<Scalar> bound = rowBinder.values(row);
          if (bound.size() != width) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "the rows of VALUES have different lengths")
                .at(row.getFirst().position());
          }
          return bound;
        };
    int count = values.rows().size();
    LongList lazy = values.rows() instanceof Reparsed ? new LongList(binder, count, bind) : null;
    List<List<Scalar>> bound =
        lazy == null ? IntStream.range(0, count).mapToObj(bind).toList() : List.of();
    List<Var> columns = new ArrayList<>();
    for (int i = 0; i < width; i++) {
      int column = i;
      List<Scalar> given =
          lazy == null ? bound.stream().map(row -> row.get(column)).toList() : lazy.examples(i);
      binder.strict.common(given, "VALUES");
      SqlType type = Coercion.common(binder.types.keepingText(given), "VALUES");
      bound.forEach(row -> row.set(column, binder.types.cast(row.get(column), type)));
      columns.add(new Var("column" + (i + 1), type));
    }
    List<List<Scalar>> rows =
        lazy == null ? bound : lazy.rows(columns.stream().map(Var::type).toList());
    return new Relation(
        new Rel.Rows(columns, rows), columns, columns.stream().map(Var::toString).toList());
  }

  List<SqlType> commonTypes(Relation left, Relation right, Query.SetOperation operation) {
    try {
      if (left.columns().size() != right.columns().size()) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR,
            "both sides of " + operation.kind() + " must have the same number of columns");
      }
      return IntStream.range(0, left.columns().size())
          .mapToObj(i ->
              Coercion.common(
                  binder.types.keepingText(List.of(left.definition(i), right.definition(i))),
                  operation.kind().name()))
          .toList();
    } catch (SqlException e) {
      throw e.at(operation.position());
    }
  }

  static List<Var> fresh(List<String> names, List<SqlType> types) {
    return IntStream.range(0, names.size())
        .mapToObj(i -> new Var(names.get(i), types.get(i)))
        .toList();
  }

  private Relation setOperation(Query.SetOperation operation, Scope scope) {
    Relation first = body(operation.left(), List.of(), scope);
    Relation second = body(operation.right(), List.of(), scope);
    List<SqlType> types = commonTypes(first, second, operation);
    List<Var> columns = fresh(first.names(), types);
    for (int i = 0; binder.strict.isOn() && i < types.size(); i++) {
      binder.strict.common(
          List.of(first.definition(i), second.definition(i)), operation.kind().name());
      if (!operation.all() || operation.kind() != Query.SetKind.UNION) {
        binder.strict.key(columns.get(i), false);
      }
    }
    NanosecondTimes.inherit(columns, first.columns());
    NanosecondTimes.inherit(columns, second.columns());
    Var.takeFrom(columns, first.columns());
    Var.takeFrom(columns, second.columns());
    Rel.Branch left = converted(first, types).branch();
    Rel.Branch right = converted(second, types).branch();
    if (operation.kind() != Query.SetKind.UNION) {
      return new Relation(countSides(operation, left, right, columns), columns, first.names());
    }
    Rel inner =
        !operation.all()
                && left.plan() instanceof Rel.Aggregate distinct
                && distinct.calls().isEmpty()
            ? distinct.input()
            : left.plan();
    List<Rel.Branch> branches =
        inner instanceof Rel.Union union && union.columns().equals(left.columns())
            ? union.branches()
            : List.of(left);
    Rel plan = new Rel.Union(Rels.concat(branches, List.of(right)), columns);
    return new Relation(
        operation.all()
            ? plan
            : columns.isEmpty()
                ? new Rel.Limit(plan, Scalars.ONE, Scalars.NULL)
                : new Rel.Aggregate(plan, columns, List.of()),
        columns,
        first.names());
  }

  /// Converts a side of a set operation. Its literals are read now, so that a view can pin them.
  Relation converted(Relation side, List<SqlType> types) {
    Projection projection = new Projection(side.plan());
    List<Var> columns = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      SqlType type = types.get(i);
      Scalar value =
          side.definition(i) instanceof Scalar.Constant literal && !type.isString()
              ? binder.types.adopt(literal, type)
              : side.columns().get(i);
      columns.add(projection.add(Scalars.cast(value, type)));
    }
    return new Relation(projection.over(side.plan()), columns, side.names());
  }

  /// Plans `INTERSECT` and `EXCEPT` by counting how often each row occurs on each side.
  private Rel countSides(
      Query.SetOperation operation, Rel.Branch left, Rel.Branch right, List<Var> columns) {
    List<Var> marks = marks();
    List<SetCall> counts =
        marks.stream()
            .map(mark ->
                new SetCall(
                    new Var("count(" + mark + ")", SqlType.BIGINT),
                    AggregateFunction.Form.PLAIN,
                    AggregateFunction.Intrinsic.COUNT,
                    List.of(mark)))
            .toList();
    Rel both =
        new Rel.Union(
            List.of(marked(left, true), marked(right, false)), Rels.concat(columns, marks));
    Rel counted = new Rel.Aggregate(both, columns, counts);
    Var a = counts.get(0).result();
    Var b = counts.get(1).result();
    boolean except = operation.kind() == Query.SetKind.EXCEPT;
    if (!operation.all()) {
      return new Rel.Filter(
          counted,
          List.of(
              Scalars.test(Op.GT, a, Scalars.ZERO),
              Scalars.test(except ? Op.EQ : Op.GT, b, Scalars.ZERO)));
    }
    Scalar copies =
        except
            ? new Scalar.Apply(Op.SUBTRACT, List.of(a, b), SqlType.BIGINT)
            : Scalars.when(Scalars.test(Op.LT, a, b), a, b);
    Scalar series = binder.call("generate_series", List.of(Scalars.ONE, copies));
    return new Rel.LoopJoin(
        JoinType.INNER,
        new Rel.Filter(counted, List.of(Scalars.test(Op.GT, copies, Scalars.ZERO))),
        new Rel.Functions(List.of(TableCall.of(series, new Var("copy", SqlType.BIGINT))), null));
  }

  private static List<Var> marks() {
    return List.of(new Var("left", SqlType.BOOLEAN), new Var("right", SqlType.BOOLEAN));
  }

  private static Rel.Branch marked(Rel.Branch side, boolean left) {
    List<Var> marks = marks();
    List<Scalar> values = List.of(Scalars.SET_MEMBER, new Scalar.Constant(null, SqlType.BOOLEAN));
    return new Rel.Branch(
        new Rel.Compute(side.plan(), marks, left ? values : values.reversed()),
        Rels.concat(side.columns(), marks));
  }
}
