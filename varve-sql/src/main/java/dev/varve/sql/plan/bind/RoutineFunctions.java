package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.typing.Polymorphism;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns a user's routine into the kind of function that the executor calls.
public final class RoutineFunctions {
  /// The built-in functions that a user's function of the same name hides.
  static final Set<String> NOT_IN_POSTGRESQL =
      Set.of(
          """
          approx_percentile approx_percentile_error approx_percentile_rank percentile_agg rollup
          time_bucket_nanos timestamp_nanos to_nanos
          cosine_distance date_diff dateadd datediff day day_of_month day_of_week digest dow
          gen_random_bytes group_concat hamming_distance hmac hour inner_product instr
          jaccard_distance l1_distance l2_distance last_insert_id lcase leftstr len median
          minute month rand rightstr second similarity st_distance st_x st_y str_left
          str_right time_bucket timestamp_micros timestamp_millis timestamp_secs to_micros
          ucase uuid_generate_v1 uuid_generate_v1mc uuid_generate_v4 uuid_generate_v5 uuid_nil
          within_radius year\
          """
              .split("\\s+", -1));

  private RoutineFunctions() {}

  /// Returns the type of a routine's result, if its signature has no placeholders.
  public static SqlType resultType(Routine routine) {
    return resultType(routine, new Polymorphism());
  }

  private static SqlType resultType(Routine routine, Polymorphism placeholders) {
    List<Routine.Parameter> outputs = routine.outputs();
    if (outputs.isEmpty() || !routine.result().equals(RowType.RECORD)) {
      return placeholders.resolve(routine.result());
    }
    return RowType.anonymous(
            IntStream.range(0, outputs.size())
                .mapToObj(i -> outputName(outputs.get(i), i))
                .toList(),
            outputs.stream().map(each -> placeholders.resolve(each.type())).toList())
        .type();
  }

  static String outputName(Routine.Parameter output, int position) {
    return output.name().isEmpty() ? "column" + (position + 1) : output.name();
  }

  static BoundFunction plain(Routine routine, List<SqlType> types, Polymorphism placeholders) {
    if (PseudoType.isTrigger(routine.result())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "trigger functions can only be called as triggers");
    }
    int id = routine.id();
    double rows = routine.options().rows();
    ScalarFunction.Body body =
        routine.returnsSet()
            ? TableFunction.values(a -> (Iterator<?>) requireNonNull(invoke(id, a)))
                .estimating(_ -> rows)
            : a -> invoke(id, a);
    Set<Trait> traits =
        routine.options().strict() ? new HashSet<>() : new HashSet<>(Set.of(Trait.ACCEPTS_NULL));
    if (routine.options().volatility() != Routine.Volatility.IMMUTABLE) {
      traits.add(Trait.valueOf(routine.options().volatility().name()));
    }
    return BoundFunction.ofRoutine(
        id,
        new ScalarFunction(resultType(routine, placeholders), types, types.size(), traits, body));
  }

  private static @Nullable Object invoke(int id, Arguments arguments) {
    if (arguments.context() instanceof StatementContext statement) {
      return statement.routines().call(statement, id, arguments);
    }
    throw new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED, "a user's function cannot be called here");
  }

  /// Gives the call of a function that returns `record` the columns that its caller defines.
  static Scalar withColumns(Scalar.Call call, List<TableFunction.Field> columns) {
    ScalarFunction f = call.function().overload();
    SqlType type =
        RowType.anonymous(
                columns.stream().map(TableFunction.Field::name).toList(),
                columns.stream().map(TableFunction.Field::type).toList())
            .type();
    return new Scalar.Call(
        call.name(),
        BoundFunction.ofRoutine(
            call.function().routine(),
            new ScalarFunction(type, f.parameters(), f.required(), f.traits(), f.body())),
        call.args());
  }

  /// Returns the name of a function's only column in `FROM`.
  static String columnName(Schema schema, Scalar value, String otherwise) {
    List<Routine.Parameter> outputs =
        value instanceof Scalar.Call call && call.function().routine() != 0
            ? ((Routine) schema.entry(call.function().routine()).definition()).outputs()
            : List.of();
    return outputs.size() == 1 && !outputs.getFirst().name().isEmpty()
        ? outputs.getFirst().name()
        : otherwise;
  }

  static BoundFunction aggregate(
      Binder binder, Routine routine, List<SqlType> types, Polymorphism placeholders) {
    Routine.Fold fold = (Routine.Fold) routine.body();
    SqlType state = placeholders.resolve(fold.state());
    List<SqlType> all = Rels.concat(List.of(state), types);
    BoundFunction finish =
        fold.finish() == null
            ? null
            : callee(binder, fold.finish(), fold.extra() ? all : List.of(state));
    Folding body = new Folding(routine.id(), fold, state, callee(binder, fold.step(), all), finish);
    return BoundFunction.ofRoutine(
        routine.id(),
        new ScalarFunction(
            finish == null ? state : finish.type(),
            types,
            types.size(),
            Set.of(Trait.ACCEPTS_NULL),
            AggregateFunction.of(body)));
  }

  private static BoundFunction callee(Binder binder, Routine.Callee callee, List<SqlType> types) {
    if (callee.id() == 0) {
      return binder.functions.resolve(callee.builtIn(), types);
    }
    Routine routine = (Routine) binder.schema().entry(callee.id()).definition();
    Polymorphism placeholders = new Polymorphism();
    placeholders.collate(routine, types);
    for (int i = 0; i < types.size(); i++) {
      SqlType declared = routine.inputs().get(i).type();
      if (Polymorphism.isPlaceholder(declared) && !placeholders.add(declared, types.get(i))) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            routine.signature(binder.schema()) + " cannot take " + types);
      }
    }
    return plain(routine, types, placeholders);
  }

  /// A strict step skips rows with a null, and takes the first value as the state if there is none.
  private record Folding(
      int routine,
      Routine.Fold fold,
      SqlType stateType,
      BoundFunction step,
      @Nullable BoundFunction finish)
      implements AggregateFunction.Reduction {
    @Override
    public boolean takesEmptyGroup() {
      return true;
    }

    @Override
    public @Nullable Object apply(AggregateFunction.Group group) {
      FunctionContext context = group.context();
      if (context instanceof StatementContext statement) {
        statement.routines().authorize(statement, routine);
      }
      boolean strict = !step.overload().traits().contains(Trait.ACCEPTS_NULL);
      Object state = Casts.assign(fold.initial(), stateType, context);
      boolean started = state != null || !strict;
      for (Object[] row : group) {
        if (strict && Arrays.asList(row).contains(null)) {
          continue;
        }
        @Nullable Object[] arguments = new Object[row.length + 1];
        arguments[0] = state;
        System.arraycopy(row, 0, arguments, 1, row.length);
        state =
            Casts.assign(
                started || row.length == 0 ? step.call(context, arguments) : row[0],
                stateType,
                context);
        started = true;
      }
      return finish == null
          ? state
          : finish.call(
              context, Arrays.copyOf(new Object[] {state}, finish.parameterTypes().size()));
    }
  }
}
