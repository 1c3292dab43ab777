package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.InlineBody;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Replaces the calls of SQL functions that are one expression by that expression.
final class ScalarInlining {
  /// The most operators and operands of an argument that is evaluated more than once.
  private static final int MAX_REPEATED = 16;

  /// The most operators and operands that inlining adds to a statement.
  private static final int MAX_SIZE = 10_000;

  /// The ids of the functions that were inlined.
  final Set<Integer> inlined = new TreeSet<>();

  private final StatementContext context;
  private final FunctionRegistry functions;

  /// An operator is planned many times, and must get the same expressions each time.
  private final IdentityHashMap<Scalar, Scalar> known = new IdentityHashMap<>(2);

  /// The ids of the functions whose bodies are being inlined.
  private final List<Integer> open = new ArrayList<>(0);

  /// The columns that the whole expression reads.
  private Set<Var> columns = Set.of();

  private int size;

  ScalarInlining(StatementContext context, FunctionRegistry functions) {
    this.context = context;
    this.functions = functions;
  }

  /// Returns an expression with the same value and type.
  Scalar apply(Scalar scalar) {
    if (!Scalars.any(scalar, ScalarInlining::isRoutine)) {
      return scalar;
    }
    Scalar result = known.get(scalar);
    if (result == null) {
      columns = Scalars.columns(List.of(scalar));
      result = Conditions.withoutWidening(rewrite(scalar));
      known.put(scalar, result);
    }
    return result;
  }

  private Scalar rewrite(Scalar scalar) {
    if (scalar instanceof Subquery || !Scalars.any(scalar, ScalarInlining::isRoutine)) {
      return scalar;
    }
    List<Scalar> args = scalar.args().stream().map(this::rewrite).toList();
    if (!(scalar instanceof Scalar.Call written)) {
      return new Scalar.Apply(((Scalar.Apply) scalar).op(), args, scalar.type());
    }
    Scalar.Call call = new Scalar.Call(written.name(), written.function(), args);
    Scalar body = isRoutine(call) ? inline(call) : null;
    return body == null ? call : body;
  }

  private @Nullable Scalar inline(Scalar.Call call) {
    int id = call.function().routine();
    if (open.contains(id)
        || open.size() >= InlineBody.MAX_DEPTH
        || size > MAX_SIZE
        || isIndexed(call)) {
      return null;
    }
    InlineBody body = InlineBody.of(call, context);
    Scalar value =
        body == null || body.routine().returnsSet()
            ? null
            : body.expression(call.type(), context, functions);
    if (body == null || value == null) {
      return null;
    }
    open.add(id);
    value = rewrite(value);
    open.removeLast();
    Routine.Options options = body.routine().options();
    if (Scalars.any(value, part -> exceeds(part, options.volatility()))) {
      return null;
    }
    Map<Scalar, Scalar> arguments = new HashMap<>();
    for (int i = 0; i < call.args().size(); i++) {
      Scalar parameter = new Scalar.Parameter(i, body.parameters().types().get(i));
      Scalar argument = Scalars.cast(call.arg(i), parameter.type());
      if ((options.strict() && !propagatesNull(value, parameter))
          || (count(value, parameter) > 1 && !isCheap(argument))) {
        return null;
      }
      arguments.put(parameter, argument);
      arguments.put(new Scalar.Apply(Op.CAST, List.of(parameter), parameter.type()), argument);
    }
    if (!context.tuning().allows(Shortcut.INLINED_FUNCTIONS)) {
      return null;
    }
    Scalar result = Scalars.replace(value, arguments);
    size += count(result, null);
    inlined.add(id);
    return result;
  }

  private static boolean isRoutine(Scalar part) {
    return part instanceof Scalar.Call call && call.function().routine() != 0;
  }

  /// Returns whether an index on one of the tables may have a call of the function as an
  /// expression.
  private boolean isIndexed(Scalar.Call call) {
    for (Var column : columns) {
      Entry table =
          column.table() == null || column.table().indexes().stream().noneMatch(Index::isComputed)
              ? null
              : context.schema().catalog().find(column.table().id());
      if (table != null
          && table.references().stream()
              .flatMap(text -> text.bindings().stream())
              .anyMatch(name -> name.isRoutine() && name.id() == call.function().routine())) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a part of a body has effects, or is less stable than its function declares. In
  /// a volatile function, other routines and domain checks read a newer snapshot than its caller.
  private static boolean exceeds(Scalar part, Routine.Volatility declared) {
    if (!(part instanceof Scalar.Call call)) {
      return declared == Routine.Volatility.VOLATILE
          && part.is(Op.CAST)
          && UserTypes.anyPart(part.type(), type -> type.domain() != null);
    }
    return !call.function().stable()
        || (!call.function().deterministic()
            && (declared == Routine.Volatility.IMMUTABLE
                || (declared == Routine.Volatility.VOLATILE && isRoutine(call))));
  }

  /// Returns whether an expression is null whenever a parameter is.
  private static boolean propagatesNull(Scalar value, Scalar parameter) {
    boolean strict =
        switch (value) {
          case Scalar.Call call ->
              !call.function().overload().traits().contains(Trait.ACCEPTS_NULL);
          case Scalar.Apply apply -> apply.op().isStrict() || apply.is(Op.NOT);
          default -> false;
        };
    return value.equals(parameter)
        || (strict && value.args().stream().anyMatch(arg -> propagatesNull(arg, parameter)));
  }

  private static boolean isCheap(Scalar argument) {
    return count(argument, null) <= MAX_REPEATED
        && !Scalars.any(argument, part -> part instanceof Subquery || isRoutine(part));
  }

  /// Counts the parts that equal `wanted`, or with null all parts.
  private static int count(Scalar value, @Nullable Scalar wanted) {
    int count = wanted == null || wanted.equals(value) ? 1 : 0;
    for (Scalar arg : value.args()) {
      count += count(arg, wanted);
    }
    return count;
  }
}
