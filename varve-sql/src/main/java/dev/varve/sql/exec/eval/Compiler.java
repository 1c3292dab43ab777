package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Compiles expressions for batches with given columns.
public final class Compiler {

  private final Environment environment;
  private final Calls calls;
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

  /// Whether each run evaluates one row, so that remembering a part's value gains nothing.
  private boolean oneRow;

  /// Counts the volatile calls and the subqueries compiled so far.
  private int impureParts;

  /// The column that was read last, and how many of the last varying parts read it.
  private int lastColumn;

  private int lastColumnParts;

  /// The evaluators that remember results, and have no enclosing one that does.
  private final List<PerValue> memos = new ArrayList<>();

  /// The computed parts that are the same for all rows.
  private @Nullable IdentityHashMap<Scalar, Evaluator> fixed;

  /// For copies, the compiler of the statement's own thread.
  private @Nullable Compiler original;

  public Compiler(
      Environment environment, List<Var> layout, Function<Subquery, Evaluator> subqueries) {
    this.environment = environment;
    calls = new Calls(environment);
    this.layout = layout;
    this.subqueries = subqueries;
  }

  /// Evaluates expressions that read no columns, and keeps nothing.
  public @Nullable Object[] evaluate(List<Scalar> scalars) {
    disposable = true;
    return Evaluator.values(compileAll(scalars));
  }

  /// Compiles an expression that each run evaluates once. It keeps no value between runs.
  public Evaluator compileForOneRow(Scalar scalar) {
    oneRow = true;
    return compile(scalar);
  }

  public Evaluator[] compileAll(List<? extends Scalar> scalars) {
    Evaluator[] all = new Evaluator[scalars.size()];
    for (int i = 0; i < all.length; i++) {
      all[i] = compile(scalars.get(i));
    }
    return all;
  }

  Var input(int position) {
    return layout.get(position);
  }

  boolean reads(Scalar scalar, int position) {
    return Scalars.reads(scalar, List.of(layout.get(position)));
  }

  boolean isPortable(Scalar scalar) {
    return Portability.holds(scalar, part -> fixed != null && fixed.containsKey(part));
  }

  Compiler copyFor(Environment fork) {
    Compiler copy =
        new Compiler(
            fork,
            layout,
            _ -> {
              throw new IllegalStateException("a subquery is not portable");
            });
    copy.original = this;
    return copy;
  }

  /// Takes the value of a fixed part. Its failure is raised only if a row needs the value.
  private static Evaluator frozen(Evaluator part) {
    try {
      return new Once(part.type, part.value());
    } catch (SqlException e) {
      return Evaluator.of(
          part.type,
          (_, _) -> {
            throw e;
          });
    }
  }

  public Evaluator compile(Scalar scalar) {
    int varyingBefore = varyingParts;
    int outerBefore = outerParts;
    int impureBefore = impureParts;
    int memosBefore = memos.size();
    Evaluator known =
        original == null || original.fixed == null ? null : original.fixed.get(scalar);
    if (known != null) {
      return describe(frozen(known), scalar, true);
    }
    Evaluator evaluator =
        switch (scalar) {
          case Var s -> column(s, s.type());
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
          case Scalar.Apply s when s.op() == Op.CASE -> choice(s);
          case Scalar.Apply s when keepsText(s) -> column((Var) s.arg(0), s.type());
          case Scalar.Apply s ->
              s.op() == Op.IN && !disposable
                  ? in(s)
                  : apply(s.op(), s.type(), compileAll(s.args()));
          case Scalar.Call s -> call(s);
          case Subquery s -> {
            outerParts++;
            impureParts++;
            varyingParts += Scalars.reads(s, layout) || Scalars.isVolatile(s) ? 1 : 0;
            yield subqueries.apply(s);
          }
        };
    int varying = varyingParts - varyingBefore;
    describe(evaluator, scalar, varying == 0).pure = impureParts == impureBefore;
    if (disposable || scalar instanceof Scalar.Constant || scalar instanceof Scalar.Parameter) {
      return evaluator;
    }
    boolean computed =
        outerParts == outerBefore && !scalar.args().isEmpty() && evaluator.column() < 0;
    if (varying == 0) {
      evaluator = computed && !oneRow ? describe(once(evaluator), scalar, true) : evaluator;
      fixed = fixed != null ? fixed : new IdentityHashMap<>(4);
      fixed.put(scalar, evaluator);
    } else if (computed
        && varying <= lastColumnParts
        && impureParts == impureBefore
        && repeats(layout.get(lastColumn).type(), scalar, memos.size() > memosBefore)) {
      return describe(remembering(evaluator, memosBefore), scalar, false);
    }
    return evaluator;
  }

  private Evaluator describe(Evaluator evaluator, Scalar scalar, boolean invariant) {
    environment.adopt(evaluator);
    evaluator.invariant = invariant;
    evaluator.source = scalar;
    evaluator.compiler = this;
    return evaluator;
  }

  /// Returns whether a function of one column of this type is worth remembering for each value.
  private static boolean repeats(SqlType column, Scalar function, boolean hasSuchPart) {
    return column.kind() == SqlType.Kind.DATE
        ? hasSuchPart || function instanceof Scalar.Call
        : column.layout() == SqlType.Layout.OBJECT
            && !column.isNumeric()
            && (hasSuchPart || !(function.is(Op.IS_NULL) || function.is(Op.NOT)));
  }

  private Evaluator remembering(Evaluator function, int firstPart) {
    while (memos.size() > firstPart) {
      memos.removeLast().enabled = false;
    }
    PerValue memo = new PerValue(function, lastColumn);
    environment.onFinish(memo::reset);
    memos.add(memo);
    return memo;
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
    int columnBefore = lastColumn;
    int columnPartsBefore = lastColumnParts;
    placeholders = new Object[2];
    Evaluator test = compile(any.arg(2));
    varyingParts = varyingBefore;
    lastColumn = columnBefore;
    lastColumnParts = columnPartsBefore;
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
    lastColumnParts = 0;
    @Nullable Object[] values = placeholders;
    int index = placeholder.arg(0).equals(Scalars.ZERO) ? 0 : 1;
    return Evaluator.of(placeholder.type(), (_, _) -> values[index]);
  }

  private Evaluator column(Var column, SqlType type) {
    int index = layout.indexOf(column);
    if (index < 0) {
      outerParts++;
      Environment.Slot slot = environment.slot(column);
      return Evaluator.of(column.type(), (_, _) -> slot.value);
    }
    varyingParts++;
    lastColumnParts = index == lastColumn ? lastColumnParts + 1 : 1;
    lastColumn = index;
    return new Evaluator(type) {
      @Override
      public int column() {
        return index;
      }

      @Override
      int select(boolean wanted, Batch batch, int[] rows, int count, int[] selected) {
        return batch.columns[index].layout == SqlType.Layout.LONG
            ? Selections.byTruth(batch.columns[index], wanted, rows, count, selected)
            : super.select(wanted, batch, rows, count, selected);
      }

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

  private Evaluator call(Scalar.Call call) {
    Evaluator[] args = compileAll(call.args());
    BoundFunction function = call.function();
    boolean varies = !function.stable() || environment.orders(Effect.of(function));
    impureParts += varies || function.routine() != 0 ? 1 : 0;
    varyingParts += varies ? 1 : 0;
    return calls.function(call, args);
  }

  private Evaluator cast(SqlType type, Evaluator operand) {
    impureParts += type.domain() == null ? 0 : 1;
    return calls.cast(type, operand);
  }

  /// Returns whether this casts a column of text to text of any length, which changes no value.
  private boolean keepsText(Scalar scalar) {
    SqlType type = scalar.type();
    return scalar.is(Op.CAST)
        && (type.equals(SqlType.TEXT) || type.equals(SqlType.VARCHAR))
        && scalar.arg(0).type().isSame(type)
        && layout.contains(scalar.arg(0));
  }

  /// A `CASE` that compares a column with literals becomes one with conditions.
  private Evaluator choice(Scalar choice) {
    List<Scalar> parts = new ArrayList<>(choice.args());
    boolean literals = layout.contains(choice.arg(0));
    for (int i = 1; literals && i < parts.size() - 1; i += 2) {
      literals = parts.get(i) instanceof Scalar.Constant;
    }
    for (int i = 1; literals && i < parts.size() - 1; i += 2) {
      parts.set(0, Scalars.TRUE);
      parts.set(i, Scalars.test(Op.EQ, choice.arg(0), parts.get(i)));
    }
    int impureBefore = impureParts;
    Evaluator[] args = compileAll(parts);
    return parts.getFirst().equals(Scalars.TRUE) && impureParts == impureBefore
        ? new Choice(choice.type(), args)
        : apply(Op.CASE, choice.type(), args);
  }

  private Evaluator apply(Op op, SqlType type, Evaluator[] args) {
    Evaluator first = args[0];
    return switch (op) {
      case AND, OR -> new Junction(op, args);
      case EQ, NE, LT, LE, GT, GE -> new Comparison(op, first, args[1]);
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER -> calls.arithmetic(op, type, args);
      case NOT -> new Conditions.Not(first);
      case NEGATE -> calls.negation(type, args);
      case CAST -> cast(type, first);
      case ELEMENTS -> Evaluator.of(type, first::value);
      case ANY, PLACEHOLDER -> throw new IllegalArgumentException(op.name());
      case IS_NULL -> new Conditions.IsNull(first);
      case SAME ->
          Evaluator.of(
              type, (batch, row) -> same(first.value(batch, row), args[1].value(batch, row)));
      case CASE -> Evaluator.of(type, (batch, row) -> choose(args, batch, row).value(batch, row));
      case COALESCE -> new Coalesce(type, args);
      case IN -> Evaluator.of(type, (batch, row) -> contains(args, batch, row));
      case PREFIX ->
          args.length == 1
              ? Evaluator.of(
                  type,
                  (_, _) -> first.value() instanceof String text ? LikePattern.prefix(text) : null)
              : Evaluator.of(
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
      case LIKE, ILIKE -> new Like(op == Op.ILIKE, args);
    };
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
            .allMatch(v ->
                (v.type().isSame(type) || (v.type().isInteger() && type.isInteger()))
                    && Scalars.columns(List.of(v)).isEmpty()
                    && !Scalars.isVolatile(v)
                    && !environment.orders(Effect.of(v)));
    if (!hashable) {
      return apply(Op.IN, SqlType.BOOLEAN, args);
    }
    Conditions.InSet set = new Conditions.InSet(args);
    environment.onFinish(set::reset);
    return set;
  }
}
