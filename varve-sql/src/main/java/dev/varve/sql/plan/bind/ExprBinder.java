package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.IntegerOperands;
import dev.varve.sql.plan.typing.NanosecondTimes;
import dev.varve.sql.plan.typing.OpenLiterals;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.plan.typing.RoundedIntegers;
import dev.varve.sql.plan.typing.SearchOperators;
import dev.varve.sql.plan.typing.SessionLiterals;
import dev.varve.sql.plan.typing.SessionTime;
import dev.varve.sql.plan.typing.Strictness;
import dev.varve.sql.plan.typing.TextOperands;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.FullXid;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.TimeArithmetic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds expressions.
final class ExprBinder {
  private static final Scalar BACKSLASH = new Scalar.Constant("\\", SqlType.TEXT);
  private static final Set<String> CAST_FUNCTIONS =
      Set.of(
          "date",
          "time",
          "timetz",
          "timestamp",
          "timestamptz",
          "interval",
          "text",
          "bool",
          "int2",
          "int4",
          "int8",
          "float4",
          "float8",
          "tsquery",
          "tsvector",
          "numeric");

  private static final Set<String> SEQUENCE_FUNCTIONS = Set.of("nextval", "currval", "setval");

  final Binder binder;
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
      Scalar value = users().cast(bind(expr), type, CastContext.ASSIGNMENT);
      return types.require(
          type.equals(SqlType.BOOLEAN) ? SearchCalls.asCondition(binder, value) : value,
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
    Scalar value = valueOf(expr);
    if (binder.meanings != null) {
      binder.meanings.note(expr, scope, value);
    }
    if (binder.observer != null && binder.view == 0) {
      binder.observer.accept(expr, value);
    }
    return value;
  }

  private Scalar valueOf(Expr expr) {
    try {
      binder.countExpression();
      return switch (expr) {
        case Expr.Literal e -> literal(e);
        case Expr.ColumnName e ->
            SessionTime.isClock(e) && !scope.has(e)
                ? function(e.name(), new ArrayList<>())
                : column(e);
        case Expr.Operation e when e.operator().equals("collate") ->
            new Collating(binder, scope).bind(e);
        case Expr.Operation e -> operation(e);
        case Expr.Parameter e -> binder.parameter(e.index());
        case Expr.Call e -> routineOrBuiltIn(e);
        case Expr.Cast e -> cast(e);
        case Expr.Case e -> choice(e);
        case Expr.Exists e -> Subquery.exists(binder.queries().bind(e.query(), scope).plan());
        case Expr.Subquery e -> {
          Relation rows = subquery(e.query(), 1);
          yield new Subquery(Subquery.Kind.VALUE, rows.plan(), rows.columns(), Op.EQ, List.of());
        }
        case Expr.CurrentOf _ -> throw new IllegalArgumentException("not an expression");
        case Expr.Any e -> comparisons().any(e);
        case Expr.Star e -> {
          if (e.table() == null) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "* is not allowed here");
          }
          Scalar variable = new VariableBinder(binder).row(e, scope);
          yield variable != null
              ? variable
              : new Composites(binder, scope).wholeRow(scope.expand(e), e.position());
        }
        case Expr.Default _ ->
            throw new SqlException(SqlState.SYNTAX_ERROR, "DEFAULT is not allowed here");
      };
    } catch (SqlException e) {
      throw e.at(expr.position());
    }
  }

  /// A name that no column has can stand for a table's whole row.
  private Scalar column(Expr.ColumnName name) {
    try {
      Scalar variable = new VariableBinder(binder).column(name, scope);
      return variable != null ? variable : scope.resolve(name);
    } catch (SqlException e) {
      Scalar system =
          e.state() == SqlState.UNDEFINED_COLUMN ? SystemColumns.bind(scope, name) : null;
      if (system != null) {
        return system;
      }
      boolean isTable =
          name.table() == null
              && e.state() == SqlState.UNDEFINED_COLUMN
              && scope.chain().stream()
                  .flatMap(each -> each.fields.stream())
                  .anyMatch(field -> field.table().equals(name.name()));
      // These words can also name a column or a table, which comes first.
      if (!isTable
          && name.table() == null
          && e.state() == SqlState.UNDEFINED_COLUMN
          && name.name().matches("user|current_role")) {
        return function("current_user", new ArrayList<>());
      }
      if (!isTable) {
        throw e;
      }
      return bind(new Expr.Star(name.name(), name.position()));
    }
  }

  private Comparisons comparisons() {
    return new Comparisons(binder, scope, null);
  }

  private Scalar compare(Op op, Expr left, Expr right) {
    return comparisons().compare(op, left, right);
  }

  private Scalar literal(Expr.Literal e) {
    if (e.value() instanceof byte[] bytes && bytes.length <= BitType.LENGTH_MAX / Byte.SIZE) {
      return new Scalar.Constant(Casts.convert(bytes, BitType.BIT), BitType.BIT);
    }
    Scalar value =
        new Scalar.Constant(
            e.value(),
            e.value() instanceof Long n && n == n.intValue()
                ? SqlType.INTEGER
                : Values.typeOf(e.value()));
    return types.literals.at(
        binder.view == 0 ? e.position() : SessionLiterals.STORED,
        binder.resolver.literal(e.position(), value));
  }

  private Scalar operation(Expr.Operation operation) {
    String operator = operation.operator();
    List<Expr> operands = operation.operands();
    Name symbol = new Name(operation.schema(), operator, operation.position());
    Scalar composite = new Composites(binder, scope).bind(operation);
    if (composite != null) {
      return composite;
    }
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
      case "=", "<>", "<", "<=", ">", ">=" ->
          new Comparisons(binder, scope, symbol).compare(Op.of(operator), first, operands.get(1));
      case "is" -> compare(Op.SAME, first, operands.get(1));
      case "is null", "is not null" -> {
        Scalar value = bind(first);
        binder.strict.typed(value);
        yield Composites.nullTest(value, operator.contains("not"));
      }
      case "between" ->
          Scalars.join(
              Op.AND,
              List.of(
                  compare(Op.GE, first, operands.get(1)), compare(Op.LE, first, operands.get(2))));
      case "in" -> comparisons().in(operands);
      case "like", "ilike" ->
          written(new Name(operator.equals("like") ? "~~" : "~~*", -1), bindAll(operands));
      case "fields" -> bind(first);
      case "=>", "variadic" ->
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "this function takes only positional arguments");
      default -> written(symbol, bindAll(operands));
    };
  }

  /// Applies an operator of the statement's text. A third operand is the `ESCAPE` of `LIKE`.
  Scalar written(Name symbol, List<Scalar> operands) {
    return users().operator(symbol, operands, each -> builtIn(symbol.text(), each));
  }

  private UserOperations users() {
    return new UserOperations(binder, scope);
  }

  private Scalar builtIn(String symbol, List<Scalar> operands) {
    binder.strict.operator(symbol, operands.subList(0, Math.min(2, operands.size())));
    if (operands.size() == 2) {
      return symbol.equals("||") && TextOperands.merges(operands)
          ? function("jsonb_concat", operands)
          : operator(symbol, operands.getFirst(), operands.getLast());
    }
    return switch (symbol) {
      case "+", "-" -> signed(symbol, operands.getFirst());
      case "~~", "~~*" -> like(symbol.endsWith("*") ? Op.ILIKE : Op.LIKE, operands);
      default -> function(symbol, operands);
    };
  }

  /// Applies a binary operator that is written as a symbol.
  Scalar operator(String symbol, Scalar left, Scalar right) {
    return switch (symbol) {
      case "=", "<>", "<", "<=", ">", ">=" -> types.compare(Op.of(symbol), left, right);
      case "+", "-", "*", "/", "%" -> arithmetic(symbol, new ArrayList<>(List.of(left, right)));
      case "~<~", "~<=~", "~>~", "~>=~" -> operator(symbol.replace("~", ""), left, right);
      case "!~", "!~*", "!~~", "!~~*" -> Scalars.not(operator(symbol.substring(1), left, right));
      case "~~", "~~*" -> like(symbol.endsWith("*") ? Op.ILIKE : Op.LIKE, List.of(left, right));
      default ->
          function(
              SearchOperators.function(binder.schema(), symbol, List.of(left, right)),
              new ArrayList<>(List.of(left, right)));
    };
  }

  private Scalar arithmetic(String operator, List<Scalar> operands) {
    if (operator.matches("[-+]")
        && operands.getFirst().type().isSame(SqlType.INTEGER.array())
        && ExtensionKind.INTARRAY.find(binder.schema()) != null) {
      return function(operator, operands);
    }
    operands.replaceAll(
        each -> each.type().isSame(FullXid.TYPE) ? types.cast(each, SqlType.BIGINT) : each);
    if (operands.stream().allMatch(each -> each.type().isArray())
        && !operands.stream().allMatch(Composites::isConstructor)) {
      throw new SqlException(
              SqlState.UNDEFINED_FUNCTION,
              FunctionRegistry.describeMissing(operator, types.argumentTypes(operands)))
          .withHint("Cast an operand to vector, whose elements are 32-bit floats.");
    }
    // Arithmetic reads an array of numbers as a vector.
    operands.replaceAll(each ->
        each.type().isArray() && each.type().element().isNumeric()
            ? types.cast(each, SqlType.VECTOR)
            : each);
    if ((operator.equals("%") && SearchOperators.areTexts(operands))
        || operands.stream()
            .anyMatch(operand ->
                operand.type().kind() == SqlType.Kind.OTHER
                    && !TimeArithmetic.isTime(operand.type()))) {
      return function(operator, operands);
    }
    return operator.equals("-") && TextOperands.isJson(operands.getFirst())
        ? function("jsonb_delete", operands)
        : RoundedIntegers.apply(
            operands, o -> types.arithmetic(Op.of(operator), o.getFirst(), o.get(1)));
  }

  private Scalar like(Op op, List<Scalar> operands) {
    if (operands.getFirst().type().name().equals("query_int")) {
      return function("@@", new ArrayList<>(operands.reversed()));
    }
    boolean bytes = operands.getFirst().type().kind() == SqlType.Kind.BYTES;
    Scalar[] texts = {BACKSLASH, BACKSLASH, BACKSLASH};
    for (int i = 0; i < operands.size(); i++) {
      Scalar operand =
          bytes
              ? types.adopt(OpenLiterals.toward(operands.get(i), SqlType.BYTES), SqlType.BYTES)
              : TextOperands.unlabelled(operands.get(i));
      texts[i] =
          types.require(
              bytes || i == 0 ? TextOperands.forLike(operand) : operand,
              SqlType.TEXT,
              "an operand of LIKE");
    }
    for (Scalar operand : operands) {
      if (operand.type().definition() instanceof CollatedType type && type.ignoresMoreThanCase()) {
        return TextOperands.like(type, texts);
      }
    }
    return Scalars.test(
        TextOperands.likeIgnoresCase(operands.getFirst())
                || TextOperands.likeIgnoresCase(operands.get(1))
            ? Op.ILIKE
            : op,
        texts);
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

  private Scalar cast(Expr.Cast cast) {
    if (cast.operand() instanceof Expr.Operation array
        && array.operator().equals("array")
        && cast.type().array()) {
      SqlType type = cast(Scalars.NULL, cast.type()).type();
      return types.cast(new Composites(binder, scope).array(array.operands(), type), type);
    }
    Scalar named =
        cast.operand() instanceof Expr.Literal(String text, int at)
                && cast.type().name().startsWith("reg")
            ? binder.resolver.objectId(text, at, binder.resolver.type(cast.type()))
            : null;
    return named != null ? named : cast(bind(cast.operand()), cast.type());
  }

  private Scalar cast(Scalar value, TypeName name) {
    SqlType pseudo =
        name.schema() == null && !name.array() ? PseudoType.ofSignature(name.name()) : null;
    if (pseudo != null
        && Polymorphism.isPlaceholder(pseudo)
        && new Polymorphism().add(pseudo, value.type())) {
      return value;
    }
    SqlType type = binder.resolver.type(name);
    return types.castExplicitly(
        Composites.asAncestor(
            binder.schema(), users().cast(value, type, CastContext.EXPLICIT), type),
        type);
  }

  private Scalar choice(Expr.Case expr) {
    List<Scalar> tests =
        new ArrayList<>(List.of(expr.operand() == null ? Scalars.TRUE : bind(expr.operand())));
    for (Expr test : expr.conditions()) {
      tests.add(expr.operand() == null ? condition(test) : bind(test));
    }
    for (Scalar test : tests.subList(1, tests.size())) {
      binder.strict.operator("=", List.of(tests.getFirst(), test));
    }
    tests = types.comparable(tests, "CASE");
    List<Scalar> results =
        new ArrayList<>(bindAll(Rels.concat(expr.results(), List.of(expr.otherwise()))));
    // The type of ELSE counts first.
    Collections.rotate(results, 1);
    results = types.unify(results, "CASE");
    List<Scalar> args = new ArrayList<>(List.of(tests.getFirst()));
    for (int i = 1; i < tests.size(); i++) {
      args.add(tests.get(i));
      args.add(results.get(i));
    }
    args.add(results.getFirst());
    return new Scalar.Apply(Op.CASE, args, results.getLast().type());
  }

  Relation subquery(Query query, int width) {
    Relation rows = binder.queries().bind(query, scope);
    if (rows.columns().size() != width) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR,
          "the subquery returns " + rows.columns().size() + " columns instead of " + width);
    }
    return rows;
  }

  private Scalar routineOrBuiltIn(Expr.Call call) {
    Scalar routine = new RoutineBinder(binder, scope).call(call);
    if (routine != null) {
      return routine;
    }
    boolean bare =
        call.schema() == null
            || call.schema().equals("pg_catalog")
            || call.schema().equals("public")
            || binder.resolver.isHome(call.schema(), ExtensionKind.owning(call.name()))
            || (call.schema().equals("information_schema") && call.name().startsWith("_pg_"));
    if (!bare) {
      var _ = binder.schema().namespace(requireNonNull(call.schema()), call.position());
    }
    return call(
        bare ? call : call.named(new Name(call.qualifiedName().qualified(), call.position())));
  }

  private Scalar call(Expr.Call call) {
    String name = call.name();
    List<Expr> arguments = call.arguments();
    boolean builtIn = !binder.functions.isAdded(name);
    Expr expanded = builtIn ? Parser.expand(call) : null;
    if (expanded != null) {
      return bind(expanded);
    }
    if (builtIn
        && name.equals("vector")
        && !arguments.isEmpty()
        && arguments.stream().anyMatch(ExprBinder::isWord)) {
      return new Composites(binder, scope).array(arguments, null);
    }
    if (builtIn && name.equals("merge_action") && arguments.isEmpty()) {
      return scope.mergeAction();
    }
    if (builtIn && name.equals("grouping") && !arguments.isEmpty()) {
      return SetCallBinder.grouping(scope, bindAll(arguments));
    }
    if (binder.functions.isAggregate(name) && !binder.functions.isScalar(name, arguments.size())) {
      return new SetCallBinder(binder, scope, call).bind();
    }
    boolean star =
        arguments.size() == 1
            && arguments.getFirst() instanceof Expr.Star all
            && all.table() == null;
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
    if (builtIn && GapFilling.handles(name)) {
      return GapFilling.bind(scope, this, name, arguments);
    }
    if (builtIn
        && SEQUENCE_FUNCTIONS.contains(name)
        && !arguments.isEmpty()
        && arguments.getFirst() instanceof Expr.Literal(String _, int at)) {
      arguments = new ArrayList<>(arguments);
      arguments.set(
          0, new Expr.Cast(arguments.getFirst(), new TypeName("regclass", List.of(), at), at));
    }
    if (name.equals("if") && arguments.size() == 3 && !binder.strict.isOn()) {
      return choice(
          new Expr.Case(
              null,
              arguments.subList(0, 1),
              arguments.subList(1, 2),
              arguments.get(2),
              call.position()));
    }
    if (!arguments.isEmpty() && Composites.is(arguments.getLast(), "variadic")) {
      return SetReturning.lift(new CallNotations(binder, scope).variadic(name, arguments), scope);
    }
    return users()
        .withImplicitCasts(
            bindAll(CallNotations.positional(name, arguments)), args -> call(call, builtIn, args));
  }

  /// Returns whether an element of a list is a string that no vector can hold.
  private static boolean isWord(Expr element) {
    return element instanceof Expr.Literal(String text, int _)
        && !text.strip().matches("[-+]?[\\d.][-+\\d.eE]*|\\[.*");
  }

  private Scalar call(Expr.Call call, boolean builtIn, List<Scalar> given) {
    String name = call.name();
    List<Scalar> args = given;
    if (builtIn) {
      binder.strict.function(name, args);
    }
    if (NearestCalls.handles(name)) {
      return new NearestCalls(binder).bind(name, args);
    }
    if (SearchCalls.handles(name)) {
      return new SearchCalls(binder, this).bind(name, args);
    }
    if (!args.isEmpty()
        && (name.equals("coalesce") || name.equals("ifnull") || name.equals("nvl"))) {
      args = types.unify(args, name);
      return new Scalar.Apply(Op.COALESCE, args, args.getFirst().type());
    }
    if (args.size() == 1 && CAST_FUNCTIONS.contains(name) && (builtIn || name.equals("date"))) {
      return cast(args.getFirst(), new TypeName(name, List.of(), call.position()));
    }
    if (builtIn) {
      TextOperands.addCaseFlag(name, args, (a, b) -> operator("||", a, b));
      if (!NanosecondTimes.function(name, args).equals(name)) {
        return function(NanosecondTimes.BUCKET, args);
      }
      IntegerOperands.asTimestamps(name, args, types.nanoseconds);
    }
    boolean compares = name.equals("nullif") || name.equals("greatest") || name.equals("least");
    if (name.equals("nullif") && args.size() == 2) {
      binder.strict.operator("=", args);
    } else if (compares) {
      binder.strict.common(args, name);
    }
    return function(name, compares ? types.comparable(args, name) : args);
  }

  Scalar function(String name, List<Scalar> args) {
    if (!binder.functions.contains(name)) {
      List<String> known = Rels.concat(List.of("coalesce", "ifnull"), binder.functions.names());
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          FunctionRegistry.describeMissing(name, types.argumentTypes(args))
              + Names.suggest(name, known));
    }
    List<Scalar> given = OpenLiterals.beside(args);
    try {
      return Collating.derived(
          RoundedIntegers.apply(given, operands -> resolved(name, operands)), given);
    } catch (SqlException e) {
      List<Scalar> others = new ArrayList<>(given);
      others.replaceAll(OpenLiterals::otherwise);
      if (e.state() != SqlState.UNDEFINED_FUNCTION || others.equals(given)) {
        throw e;
      }
      return function(name, others);
    }
  }

  private Scalar resolved(String name, List<Scalar> args) {
    BoundFunction function = binder.functions.resolve(name, types.argumentTypes(args));
    binder.needsTransaction |=
        function.overload().traits().contains(ScalarFunction.Trait.TRANSACTIONAL);
    binder.hasSideEffects |=
        function.overload().traits().contains(ScalarFunction.Trait.SIDE_EFFECT)
            || (binder.functions.isAdded(name) && Effect.of(function) == Effect.CHANGES);
    for (int i = 0; i < args.size(); i++) {
      SqlType parameter = function.parameterTypes().get(i);
      boolean text = parameter.equals(SqlType.TEXT);
      args.set(
          i, types.adopt(text ? TextOperands.unlabelled(args.get(i)) : args.get(i), parameter));
    }
    return SetReturning.lift(new Scalar.Call(name, function, args), scope);
  }

  Strictness strict() {
    return binder.strict;
  }
}
