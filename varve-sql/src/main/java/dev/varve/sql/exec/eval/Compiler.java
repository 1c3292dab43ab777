package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Compiles expressions for batches with given columns.
public final class Compiler {
  private final Environment environment;
  private final List<Var> layout;
  private final Function<Subquery, Evaluator> subqueries;

  /// Counts the parts compiled so far that can differ between rows.
  private int varyingParts;

  /// Counts the parts compiled so far that read an enclosing query.
  private int outerParts;

  /// The values of the placeholders in the test that is being compiled.
  private @Nullable Object[] placeholders = {};

  /// Whether the evaluators are used once, so that the environment must not keep them.
  private boolean disposable;

  public Compiler(
      Environment environment, List<Var> layout, Function<Subquery, Evaluator> subqueries) {
    this.environment = environment;
    this.layout = layout;
    this.subqueries = subqueries;
  }

  /// Evaluates expressions that read no columns, and keeps nothing.
  public @Nullable Object[] evaluate(List<Scalar> scalars) {
    disposable = true;
    return Evaluator.values(compileAll(scalars));
  }

  public Evaluator[] compileAll(List<? extends Scalar> scalars) {
    Evaluator[] all = new Evaluator[scalars.size()];
    for (int i = 0; i < all.length; i++) {
      all[i] = compile(scalars.get(i));
    }
    return all;
  }

  public Evaluator compile(Scalar scalar) {
    int varyingBefore = varyingParts;
    int outerBefore = outerParts;
    Evaluator evaluator =
        switch (scalar) {
          case Var s -> column(s);
          case Scalar.Constant s -> new Once(s.type(), s.value());
          case Scalar.Parameter s ->
              new Evaluator(s.type()) {
                @Override
                public @Nullable Object value(Batch batch, int row) {
                  return environment.parameters[s.index()];
                }
              };
          case Scalar.Apply s when s.op() == Op.ANY -> quantifier(s);
          case Scalar.Apply s when s.op() == Op.PLACEHOLDER -> placeholder(s);
          case Scalar.Apply s when isAlwaysNull(s) -> new Once(s.type(), null);
          case Scalar.Apply s ->
              s.op() == Op.IN && !disposable
                  ? in(s)
                  : apply(s.op(), s.type(), compileAll(s.args()));
          case Scalar.Call s
              when s.name().equals("time_bucket")
                  && s.args().size() == 2
                  && s.type().isDateTime() -> {
            Evaluator[] args = compileAll(s.args());
            yield new TimeBucket(call(s.function(), args), args[0], args[1]);
          }
          case Scalar.Call s -> call(s.function(), compileAll(s.args()));
          case Subquery s -> {
            outerParts++;
            varyingParts += Scalars.reads(s, layout) || Scalars.isVolatile(s) ? 1 : 0;
            yield subqueries.apply(s);
          }
        };
    evaluator.owner = environment;
    if (varyingParts == varyingBefore
        && outerParts == outerBefore
        && !scalar.args().isEmpty()
        && !disposable) {
      evaluator = once(evaluator);
    }
    evaluator.invariant = varyingParts == varyingBefore;
    return evaluator;
  }

  /// As in PostgreSQL, an operator with a constant null operand does not evaluate its other
  /// operand.
  private static boolean isAlwaysNull(Scalar scalar) {
    if (!(scalar instanceof Scalar.Apply apply)) {
      return scalar instanceof Scalar.Constant constant && constant.value() == null;
    }
    return apply.op().isStrict()
        && apply.type().domain() == null
        && (isAlwaysNull(apply.arg(0)) || (apply.args().size() > 1 && isAlwaysNull(apply.arg(1))));
  }

  /// Evaluates on first use in each run, so that a branch that is not taken raises no error.
  private Evaluator once(Evaluator source) {
    Once once = new Once(source.type, null);
    Runnable reset =
        () -> {
          once.pending = source;
          once.value = null;
        };
    reset.run();
    environment.onFinish(reset);
    return once;
  }

  private static final class Once extends Evaluator {
    @Nullable Evaluator pending;
    @Nullable Object value;

    Once(SqlType type, @Nullable Object value) {
      super(type);
      this.value = value;
    }

    @Override
    public @Nullable Object value(Batch batch, int row) {
      if (pending != null) {
        value = pending.value();
        pending = null;
      }
      return value;
    }
  }

  private Evaluator quantifier(Scalar any) {
    Evaluator operand = compile(any.arg(0));
    Evaluator array = compile(any.arg(1));
    int varyingBefore = varyingParts;
    placeholders = new Object[2];
    Evaluator test = compile(any.arg(2));
    varyingParts = varyingBefore;
    SqlType element = array.type.element();
    boolean hashable =
        Scalars.isMembership(any)
            && (operand.type.isSame(element) || (operand.type.isInteger() && element.isInteger()));
    ArrayQuantifier quantifier = new ArrayQuantifier(operand, array, test, placeholders, hashable);
    if (!disposable) {
      environment.onFinish(quantifier::reset);
    }
    return quantifier;
  }

  private Evaluator placeholder(Scalar placeholder) {
    varyingParts++;
    @Nullable Object[] values = placeholders;
    int index = placeholder.arg(0).equals(Scalars.ZERO) ? 0 : 1;
    return Evaluator.of(placeholder.type(), (_, _) -> values[index]);
  }

  private Evaluator column(Var column) {
    int index = layout.indexOf(column);
    if (index < 0) {
      outerParts++;
      Environment.Slot slot = environment.slot(column);
      return Evaluator.of(column.type(), (_, _) -> slot.value);
    }
    varyingParts++;
    return new Evaluator(column.type()) {
      @Override
      public @Nullable Object value(Batch batch, int row) {
        return batch.columns[index].get(row);
      }

      @Override
      public ColumnVector vector(Batch batch, int[] rows, int count) {
        return batch.columns[index];
      }
    };
  }

  private Evaluator call(BoundFunction function, Evaluator[] args) {
    varyingParts += function.stable() ? 0 : 1;
    boolean builds = ValueBuilder.applies(function.type(), args);
    Evaluator.Body body =
        (batch, row) -> {
          @Nullable Object[] values = new Object[args.length];
          for (int i = 0; i < values.length; i++) {
            values[i] = args[i].value(batch, row);
          }
          if (builds) {
            ValueBuilder.prepare(environment, values);
          }
          return function.call(environment.functions(), values);
        };
    return builds ? new ValueBuilder(function.type(), body) : Evaluator.of(function.type(), body);
  }

  private Evaluator cast(SqlType type, Evaluator operand) {
    boolean builds = ValueBuilder.applies(type, operand);
    Evaluator.Body body =
        (batch, row) -> {
          Object value = operand.value(batch, row);
          if (value == null) {
            return Casts.assign(null, type, environment.functions());
          }
          if (builds) {
            ValueBuilder.prepare(environment, new Object[] {value});
          }
          return Casts.convert(value, operand.type, type, true, environment.functions());
        };
    return builds ? new ValueBuilder(type, body) : Evaluator.of(type, body);
  }

  private Evaluator apply(Op op, SqlType type, Evaluator[] args) {
    Evaluator first = args[0];
    return switch (op) {
      case AND, OR -> new Junction(op, args);
      case EQ, NE, LT, LE, GT, GE -> new Comparison(op, first, args[1]);
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER ->
          DecimalCalculation.orGeneral(op, type, first, args[1]);
      case NOT -> strict(type, first, value -> !(Boolean) value);
      case NEGATE -> strict(type, first, value -> Arithmetic.negate(value, type));
      case CAST -> cast(type, first);
      case ELEMENTS -> Evaluator.of(type, first::value);
      case ANY, PLACEHOLDER -> throw new IllegalArgumentException(op.name());
      case IS_NULL -> Evaluator.of(type, (batch, row) -> first.value(batch, row) == null);
      case SAME ->
          Evaluator.of(
              type, (batch, row) -> same(first.value(batch, row), args[1].value(batch, row)));
      case CASE -> Evaluator.of(type, (batch, row) -> choose(args, batch, row).value(batch, row));
      case COALESCE -> Evaluator.of(type, (batch, row) -> coalesce(args, batch, row));
      case IN -> Evaluator.of(type, (batch, row) -> contains(args, batch, row));
      case PREFIX ->
          Evaluator.of(
              type,
              (_, _) ->
                  first.value() instanceof String pattern
                          && args[1].value() instanceof String escape
                      ? LikePattern.prefix(pattern, escape)
                      : null);
      case PREFIX_END ->
          Evaluator.of(
              type,
              (_, _) ->
                  first.value() instanceof String prefix ? LikePattern.prefixEnd(prefix) : null);
      case LIKE, ILIKE -> like(new LikePattern(op == Op.ILIKE), args);
    };
  }

  private static Evaluator strict(SqlType type, Evaluator operand, UnaryOperator<Object> function) {
    return Evaluator.of(
        type,
        (batch, row) -> {
          Object value = operand.value(batch, row);
          return value == null ? null : function.apply(value);
        });
  }

  private static boolean same(@Nullable Object a, @Nullable Object b) {
    return a == b
        || (a != null
            && b != null
            && (a instanceof Boolean ? a.equals(b) : Values.compare(a, b) == 0));
  }

  private static Evaluator choose(Evaluator[] args, Batch batch, int row) {
    Object operand = args[0].value(batch, row);
    for (int i = 1; operand != null && i < args.length - 1; i += 2) {
      if (same(operand, args[i].value(batch, row))) {
        return args[i + 1];
      }
    }
    return args[args.length - 1];
  }

  private static @Nullable Object coalesce(Evaluator[] args, Batch batch, int row) {
    Object value = null;
    for (int i = 0; value == null && i < args.length; i++) {
      value = args[i].value(batch, row);
    }
    return value;
  }

  private Evaluator like(LikePattern compiled, Evaluator[] args) {
    return Evaluator.of(
        SqlType.BOOLEAN,
        (batch, row) ->
            args[0].value(batch, row) instanceof String text
                    && args[1].value(batch, row) instanceof String pattern
                    && args[2].value(batch, row) instanceof String escape
                ? compiled.use(pattern, escape).matches(text, environment.functions())
                : null);
  }

  private static @Nullable Object contains(Evaluator[] args, Batch batch, int row) {
    Object wanted = args[0].value(batch, row);
    boolean unknown = wanted == null;
    for (int i = 1; wanted != null && i < args.length; i++) {
      Object value = args[i].value(batch, row);
      if (same(wanted, value)) {
        return true;
      }
      unknown |= value == null;
    }
    return unknown ? null : false;
  }

  /// A list of fixed values of the operand's own kind becomes a hash set.
  private Evaluator in(Scalar in) {
    Evaluator[] args = compileAll(in.args());
    SqlType type = args[0].type;
    boolean hashable =
        in.args().stream()
            .skip(1)
            .allMatch(
                v ->
                    (v.type().isSame(type) || (v.type().isInteger() && type.isInteger()))
                        && Scalars.columns(List.of(v)).isEmpty()
                        && !Scalars.isVolatile(v));
    if (!hashable) {
      return apply(Op.IN, SqlType.BOOLEAN, args);
    }
    Set<@Nullable Object> set = new HashSet<>();
    environment.onFinish(set::clear);
    return Evaluator.of(
        SqlType.BOOLEAN,
        (batch, row) -> {
          if (set.isEmpty()) {
            for (int i = 1; i < args.length; i++) {
              set.add(hashKey(args[i].value()));
            }
          }
          Object wanted = hashKey(args[0].value(batch, row));
          boolean found = set.contains(wanted);
          return (wanted == null || (!found && set.contains(null))) ? null : found;
        });
  }

  private static @Nullable Object hashKey(@Nullable Object value) {
    return value == null || value instanceof String ? value : Values.hashKey(value);
  }
}
