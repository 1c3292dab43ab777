package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.FigureOperands;
import dev.varve.sql.plan.typing.SessionTime;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Binds comparisons of values and of row constructors, `IN`, and `ANY` with a subquery.
///
/// @param written the operator, if the text has it as a symbol
record Comparisons(Binder binder, Scope scope, @Nullable Name written) {
  private ExprBinder exprs() {
    return new ExprBinder(binder, scope);
  }

  /// Row constructors are compared field by field, so that a null makes the result unknown. Other
  /// rows are compared as values.
  Scalar compare(Op op, Expr left, Expr right) {
    boolean leftRow = Composites.is(left, "row");
    if (!leftRow || !(Composites.is(right, "row") || right instanceof Expr.Subquery)) {
      Collating collating = new Collating(binder, scope);
      return test(op, collating.operand(left, right), collating.operand(right, left));
    }
    List<Scalar> a = elements(left);
    List<Scalar> b =
        right instanceof Expr.Subquery query ? columns(query.query(), a.size()) : elements(right);
    if (a.size() != b.size()) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "the compared rows have different lengths");
    }
    return compare(op, a, b);
  }

  private Scalar test(Op op, Scalar left, Scalar right) {
    Function<List<Scalar>, Scalar> builtIn =
        pair -> {
          check(op, pair.getFirst(), pair.getLast());
          return SessionTime.onColumn(
              binder.schema(),
              binder.functions,
              binder.types.compare(op, pair.getFirst(), pair.getLast()));
        };
    Name symbol =
        written != null && written.text().equals(op.symbol()) ? written : new Name(op.symbol(), -1);
    return new UserOperations(binder, scope).operator(symbol, List.of(left, right), builtIn);
  }

  private void check(Op op, Scalar left, Scalar right) {
    if (op != Op.SAME
        || (left.type().kind() != SqlType.Kind.NULL && right.type().kind() != SqlType.Kind.NULL)) {
      binder.strict.operator(op == Op.SAME ? "=" : op.symbol(), List.of(left, right));
    }
  }

  private List<Scalar> elements(Expr expr) {
    return Composites.is(expr, "row")
        ? new Composites(binder, scope).values(((Expr.Operation) expr).operands())
        : new ArrayList<>(List.of(exprs().bind(expr)));
  }

  /// Returns the columns of a subquery's only row.
  private List<Scalar> columns(Query query, int width) {
    Relation rows = exprs().subquery(query, width);
    Projection projection = new Projection(rows.plan());
    Var row = projection.add(Composites.row(rows.names(), List.copyOf(rows.columns())));
    return Composites.fields(
        new Subquery(
            Subquery.Kind.VALUE, projection.over(rows.plan()), List.of(row), Op.EQ, List.of()));
  }

  private Scalar compare(Op op, List<Scalar> a, List<Scalar> b) {
    if (a.isEmpty()) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "cannot compare rows of zero length");
    }
    if (a.size() > Parser.MAX_NESTING) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "a compared row may have at most " + Parser.MAX_NESTING + " elements");
    }
    Scalar rest = test(op, a.getLast(), b.getLast());
    for (int i = a.size() - 2; i >= 0; i--) {
      if (op == Op.EQ || op == Op.SAME || op == Op.NE) {
        rest =
            Scalars.join(op == Op.NE ? Op.OR : Op.AND, List.of(test(op, a.get(i), b.get(i)), rest));
      } else {
        // The first part of `a <= b AND (a <> b OR rest)` is an index range.
        Scalar later = Scalars.join(Op.OR, List.of(test(Op.NE, a.get(i), b.get(i)), rest));
        rest =
            Scalars.join(
                Op.AND, List.of(test(op.holds(-1) ? Op.LE : Op.GE, a.get(i), b.get(i)), later));
      }
    }
    return rest;
  }

  Scalar in(List<Expr> operands) {
    if (Composites.is(operands.getFirst(), "row")) {
      return Scalars.join(
          Op.OR,
          operands.stream().skip(1).map(row -> compare(Op.EQ, operands.getFirst(), row)).toList());
    }
    Scalar lazy =
        operands instanceof Reparsed && binder.allowsQueries() ? inLongList(operands) : null;
    if (lazy != null) {
      return lazy;
    }
    List<Scalar> given = exprs().bindAll(operands);
    if (given.size() > 1
        && (given.stream().anyMatch(FigureOperands::isFigure)
            || new UserOperations(binder, scope).concern(new Name("=", -1), given.subList(0, 2)))) {
      return Scalars.join(
          Op.OR, given.stream().skip(1).map(each -> test(Op.EQ, given.getFirst(), each)).toList());
    }
    given.stream().skip(1).forEach(each -> check(Op.EQ, given.getFirst(), each));
    List<Scalar> values = binder.types.comparable(given, "IN");
    if (values.size() > 2 && values.getFirst().type().kind() == SqlType.Kind.REAL) {
      // As in PostgreSQL, a list takes the type of the operand, although `=` would widen both.
      values = binder.types.unify(values, "IN");
    }
    return values.size() == 1
        ? Scalars.FALSE
        : SessionTime.onColumn(
            binder.schema(),
            binder.functions,
            new Scalar.Apply(values.size() == 2 ? Op.EQ : Op.IN, values, SqlType.BOOLEAN));
  }

  /// Binds a long list as `IN (VALUES ...)`, which can spill. Returns null if that could compare
  /// differently.
  private @Nullable Scalar inLongList(List<Expr> operands) {
    LongList list =
        new LongList(
            binder, operands.size() - 1, index -> List.of(exprs().bind(operands.get(index + 1))));
    List<Scalar> typed =
        binder.types.comparable(
            Rels.concat(List.of(exprs().bind(operands.getFirst())), list.examples(0)), "IN");
    SqlType type = Coercion.common(typed.subList(1, typed.size()), "IN").unconstrained();
    if (type.kind() == SqlType.Kind.NULL
        || FigureOperands.isFigure(typed.getFirst())
        || typed.stream().anyMatch(value -> value.type().kind() == SqlType.Kind.REAL)) {
      return null;
    }
    List<Var> column = List.of(new Var("column1", type));
    return any(
        Op.EQ,
        new ArrayList<>(typed.subList(0, 1)),
        new Relation(new Rel.Rows(column, list.rows(List.of(type))), column, List.of("column1")));
  }

  Scalar any(Expr.Any expr) {
    List<Scalar> operands = elements(expr.operand());
    Op op = Op.of(expr.operator());
    Relation rows = exprs().subquery(expr.query(), operands.size());
    Name symbol = new Name(expr.operator(), -1);
    List<Scalar> first = List.of(operands.getFirst(), rows.columns().getFirst());
    boolean own = operands.size() == 1 && new UserOperations(binder, scope).concern(symbol, first);
    if (!own
        && (operands.size() == 1 || op == Op.EQ)
        && Rels.concat(operands, rows.columns()).stream().noneMatch(FigureOperands::isFigure)) {
      return any(op, operands, rows);
    }
    // Other comparisons of rows are true for any row, or else unknown if they are for any.
    Projection projection = new Projection(rows.plan());
    Var holds =
        projection.add(
            own
                ? exprs().written(symbol, first)
                : compare(op, operands, List.copyOf(rows.columns())));
    return new Subquery(
        Subquery.Kind.ANY,
        projection.over(rows.plan()),
        List.of(holds),
        Op.EQ,
        List.of(Scalars.TRUE));
  }

  private Scalar any(Op op, List<Scalar> operands, Relation rows) {
    List<SqlType> keyTypes = new ArrayList<>();
    for (int i = 0; i < operands.size(); i++) {
      check(op, operands.get(i), rows.columns().get(i));
      Scalar pair = binder.types.compare(op, operands.get(i), rows.columns().get(i));
      operands.set(i, Scalars.hashable(pair.arg(0), pair.arg(1).type()));
      keyTypes.add(Scalars.hashable(pair.arg(1), pair.arg(0).type()).type());
    }
    Relation keys = rows.cast(keyTypes);
    return new Subquery(Subquery.Kind.ANY, keys.plan(), keys.columns(), op, operands);
  }
}
