package dev.varve.sql.plan.bind;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds expressions.
final class ExprBinder {
  private static final Scalar BACKSLASH = new Scalar.Constant("\\", SqlType.TEXT);
  private static final Set<String> CAST_FUNCTIONS = Set.of("date", "timestamp", "text");

  private final Binder binder;
  private final Coercion types;
  private final Scope scope;

  ExprBinder(Binder binder, Scope scope) {
    this.binder = binder;
    this.scope = scope;
    types = binder.types;
  }

  /// Binds an optional condition and splits it at `AND`.
  List<Scalar> conditions(@Nullable Expr expr) {
    return expr == null ? List.of() : Scalars.split(Op.AND, condition(expr));
  }

  Scalar condition(Expr expr) {
    return typed(expr, SqlType.BOOLEAN, "a condition");
  }

  Scalar typed(Expr expr, SqlType type, String what) {
    try {
      Scalar value = bind(expr);
      return types.require(
          type.equals(SqlType.BOOLEAN) ? SearchCalls.asCondition(binder.functions, value) : value,
          type,
          what);
    } catch (SqlException e) {
      throw e.at(expr.position());
    }
  }

  List<Scalar> bindAll(List<Expr> exprs) {
    List<Scalar> bound = new ArrayList<>(exprs.size());
    for (Expr expr : exprs) {
      bound.add(bind(expr));
    }
    return bound;
  }

  Scalar bind(Expr expr) {
    try {
      binder.countExpression();
      return switch (expr) {
        case Expr.Literal e ->
            new Scalar.Constant(
                e.value(),
                e.value() instanceof Long n && n == n.intValue()
                    ? SqlType.INTEGER
                    : Values.typeOf(e.value()));
        case Expr.ColumnName e -> scope.resolve(e);
        case Expr.Operation e -> operation(e.operator(), e.operands());
        case Expr.Parameter e -> binder.parameter(e.index());
        case Expr.Call e -> call(e);
        case Expr.Cast e -> cast(bind(e.operand()), e.type());
        case Expr.Case e -> choice(e);
        case Expr.Exists e -> Subquery.exists(binder.queries().bind(e.query(), scope).plan());
        case Expr.Subquery e -> {
          Relation rows = subquery(e.query(), 1);
          yield new Subquery(Subquery.Kind.VALUE, rows.plan(), rows.columns(), Op.EQ, List.of());
        }
        case Expr.Any e -> any(e);
        case Expr.Star _ -> throw new SqlException(SqlState.SYNTAX_ERROR, "* is not allowed here");
        case Expr.CurrentOf _ -> throw new IllegalArgumentException("not an expression");
        case Expr.Default _ ->
            throw new SqlException(SqlState.SYNTAX_ERROR, "DEFAULT is not allowed here");
      };
    } catch (SqlException e) {
      throw e.at(expr.position());
    }
  }

  private Scalar operation(String operator, List<Expr> operands) {
    Expr first = operands.getFirst();
    return switch (operator) {
      case "and", "or" -> {
        List<Scalar> conditions = new ArrayList<>();
        for (Expr operand : operands) {
          conditions.add(condition(operand));
        }
        yield Scalars.join(Op.of(operator), conditions);
      }
      case "not" -> Scalars.not(condition(first));
      case "=", "<>", "<", "<=", ">", ">=" -> compare(Op.of(operator), first, operands.get(1));
      case "is" -> compare(Op.SAME, first, operands.get(1));
      case "is null" -> Scalars.test(Op.IS_NULL, bind(first));
      case "between" ->
          Scalars.join(
              Op.AND,
              List.of(
                  compare(Op.GE, first, operands.get(1)), compare(Op.LE, first, operands.get(2))));
      case "in" -> in(operands);
      case "like", "ilike" ->
          Scalars.test(
              Op.of(operator),
              text(first),
              text(operands.get(1)),
              operands.size() > 2 ? text(operands.get(2)) : BACKSLASH);
      case "+", "-", "*", "/", "%" ->
          operands.size() == 1
              ? signed(operator, bind(first))
              : arithmetic(operator, bindAll(operands));
      case "||" -> {
        List<Scalar> parts = bindAll(operands);
        yield function(JsonCalls.merges(parts) ? "jsonb_concat" : operator, parts);
      }
      case "!~", "!~*" -> Scalars.not(function(operator.substring(1), bindAll(operands)));
      case "row" ->
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "a row value is allowed only in a comparison or with IN");
      default -> function(operator, bindAll(operands));
    };
  }

  private Scalar arithmetic(String operator, List<Scalar> operands) {
    if (operands.stream().anyMatch(operand -> operand.type().kind() == SqlType.Kind.OTHER)) {
      return function(operator, operands);
    }
    return operator.equals("-") && JsonCalls.isJson(operands.getFirst())
        ? function("jsonb_delete", operands)
        : types.arithmetic(Op.of(operator), operands.getFirst(), operands.get(1));
  }

  private Scalar text(Expr expr) {
    return typed(expr, SqlType.TEXT, "an operand of LIKE");
  }

  private Scalar signed(String sign, Scalar operand) {
    if (sign.equals("+")) {
      return operand;
    }
    Scalar value =
        types.adopt(
            operand,
            operand.type().kind() == SqlType.Kind.NULL ? SqlType.INTEGER : SqlType.DECIMAL);
    if (!value.type().isNumeric() && value.type().kind() != SqlType.Kind.INTERVAL) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION, "operator does not exist: - " + value.type());
    }
    return new Scalar.Apply(Op.NEGATE, List.of(value), value.type());
  }

  private static List<Expr> elements(Expr expr) {
    return expr instanceof Expr.Operation row && row.operator().equals("row")
        ? row.operands()
        : List.of(expr);
  }

  private Scalar compare(Op op, Expr left, Expr right) {
    List<Expr> a = elements(left);
    List<Expr> b = elements(right);
    if (a.size() != b.size()) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "the compared rows have different lengths");
    }
    if (a.size() > Parser.MAX_NESTING) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "a row value may have at most " + Parser.MAX_NESTING + " elements");
    }
    Scalar rest = types.compare(op, bind(a.getLast()), bind(b.getLast()));
    for (int i = a.size() - 2; i >= 0; i--) {
      if (op == Op.EQ || op == Op.SAME || op == Op.NE) {
        rest =
            Scalars.join(
                op == Op.NE ? Op.OR : Op.AND, List.of(compare(op, a.get(i), b.get(i)), rest));
      } else {
        rest = lexicographic(op.holds(-1), a.get(i), b.get(i), rest);
      }
    }
    return rest;
  }

  /// Returns `a <= b AND (a <> b OR rest)`, whose first part is an index range.
  private Scalar lexicographic(boolean less, Expr a, Expr b, Scalar rest) {
    return Scalars.join(
        Op.AND,
        List.of(
            compare(less ? Op.LE : Op.GE, a, b),
            Scalars.join(Op.OR, List.of(compare(Op.NE, a, b), rest))));
  }

  private Scalar in(List<Expr> operands) {
    if (elements(operands.getFirst()).size() > 1) {
      return Scalars.join(
          Op.OR,
          operands.stream().skip(1).map(row -> compare(Op.EQ, operands.getFirst(), row)).toList());
    }
    Scalar lazy =
        operands instanceof Reparsed && binder.allowsQueries() ? inLongList(operands) : null;
    if (lazy != null) {
      return lazy;
    }
    List<Scalar> values = types.comparable(bindAll(operands), "IN");
    return values.size() == 1
        ? Scalars.FALSE
        : new Scalar.Apply(values.size() == 2 ? Op.EQ : Op.IN, values, SqlType.BOOLEAN);
  }

  /// Binds a long list as `IN (VALUES ...)`, which can spill. Returns null if that could compare
  /// differently.
  private @Nullable Scalar inLongList(List<Expr> operands) {
    LongList list =
        new LongList(binder, operands.size() - 1, index -> List.of(bind(operands.get(index + 1))));
    List<Scalar> typed =
        types.comparable(Rels.concat(List.of(bind(operands.getFirst())), list.examples(0)), "IN");
    SqlType type = Coercion.common(typed.subList(1, typed.size()), "IN").unconstrained();
    if (type.kind() == SqlType.Kind.NULL
        || typed.stream().anyMatch(value -> value.type().kind() == SqlType.Kind.REAL)) {
      return null;
    }
    List<Var> column = List.of(new Var("column1", type));
    return any(
        Op.EQ,
        new ArrayList<>(typed.subList(0, 1)),
        new Relation(new Rel.Rows(column, list.rows(List.of(type))), column, List.of("column1")));
  }

  private Scalar cast(Scalar value, TypeName name) {
    return types.castExplicitly(value, name.builtIn());
  }

  private Scalar choice(Expr.Case expr) {
    List<Scalar> tests =
        new ArrayList<>(List.of(expr.operand() == null ? Scalars.TRUE : bind(expr.operand())));
    for (Expr test : expr.conditions()) {
      tests.add(expr.operand() == null ? condition(test) : bind(test));
    }
    tests = types.comparable(tests, "CASE");
    List<Scalar> results =
        types.unify(bindAll(Rels.concat(expr.results(), List.of(expr.otherwise()))), "CASE");
    List<Scalar> args = new ArrayList<>(List.of(tests.getFirst()));
    for (int i = 1; i < tests.size(); i++) {
      args.add(tests.get(i));
      args.add(results.get(i - 1));
    }
    args.add(results.getLast());
    return new Scalar.Apply(Op.CASE, args, results.getLast().type());
  }

  private Relation subquery(Query query, int width) {
    Relation rows = binder.queries().bind(query, scope);
    if (rows.columns().size() != width) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "the subquery returns " + rows.columns().size() + " columns instead of " + width);
    }
    return rows;
  }

  private Scalar any(Expr.Any expr) {
    List<Scalar> operands = bindAll(elements(expr.operand()));
    Op op = Op.of(expr.operator());
    if (operands.size() > 1 && op != Op.EQ) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a row value and a subquery can be compared only with IN");
    }
    return any(op, operands, subquery(expr.query(), operands.size()));
  }

  private Scalar any(Op op, List<Scalar> operands, Relation rows) {
    List<SqlType> keyTypes = new ArrayList<>();
    for (int i = 0; i < operands.size(); i++) {
      Scalar pair = types.compare(op, operands.get(i), rows.columns().get(i));
      operands.set(i, Scalars.hashable(pair.arg(0), pair.arg(1).type()));
      keyTypes.add(Scalars.hashable(pair.arg(1), pair.arg(0).type()).type());
    }
    Relation keys = rows.cast(keyTypes);
    return new Subquery(Subquery.Kind.ANY, keys.plan(), keys.columns(), op, operands);
  }

  private Scalar call(Expr.Call call) {
    String name = call.name();
    List<Expr> arguments = call.arguments();
    if (name.equals("merge_action") && arguments.isEmpty()) {
      return scope.mergeAction();
    }
    if (name.equals("grouping") && !arguments.isEmpty()) {
      return SetCallBinder.grouping(scope, bindAll(arguments));
    }
    if (binder.functions.isAggregate(name)) {
      return new SetCallBinder(binder, scope, call).bind();
    }
    if (JsonCalls.isAggregate(name)) {
      return bind(JsonCalls.aggregate(call));
    }
    boolean star = arguments.size() == 1 && arguments.getFirst() instanceof Expr.Star;
    if (star
        || call.over() != null
        || call.distinct()
        || call.filter() != null
        || !call.order().isEmpty()) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          Names.quote(name)
              + " is not an aggregate or window function"
              + Names.suggest(
                  name,
                  binder.functions.names().stream()
                      .filter(binder.functions::isAggregate)
                      .toList()));
    }
    if (name.equals("if") && arguments.size() == 3) {
      return choice(
          new Expr.Case(
              null,
              arguments.subList(0, 1),
              arguments.subList(1, 2),
              arguments.get(2),
              call.position()));
    }
    List<Scalar> args = bindAll(arguments);
    if (NearestCalls.handles(name)) {
      return new NearestCalls(binder).bind(name, args);
    }
    if (SearchCalls.handles(name)) {
      if (name.equals("knn_search") && !args.isEmpty()) {
        binder.readsTableOf(args.getFirst());
      }
      return function(SearchCalls.rewrite(binder.functions, name, args), args);
    }
    if (!args.isEmpty()
        && (name.equals("coalesce") || name.equals("ifnull") || name.equals("nvl"))) {
      args = types.unify(args, name);
      return new Scalar.Apply(Op.COALESCE, args, args.getFirst().type());
    }
    if (args.size() == 1 && CAST_FUNCTIONS.contains(name)) {
      return cast(args.getFirst(), new TypeName(name, List.of(), call.position()));
    }
    boolean compares = name.equals("nullif") || name.equals("greatest") || name.equals("least");
    return function(name, compares ? types.comparable(args, name) : args);
  }

  private Scalar function(String name, List<Scalar> args) {
    if (!binder.functions.contains(name)) {
      List<String> known = Rels.concat(List.of("coalesce", "ifnull"), binder.functions.names());
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          "function " + Names.quote(name) + " does not exist" + Names.suggest(name, known));
    }
    BoundFunction function = binder.functions.resolve(name, types.argumentTypes(args));
    for (int i = 0; i < args.size(); i++) {
      args.set(i, types.adopt(args.get(i), function.parameterTypes().get(i)));
    }
    return SetReturning.lift(new Scalar.Call(name, function, args), scope);
  }
}
