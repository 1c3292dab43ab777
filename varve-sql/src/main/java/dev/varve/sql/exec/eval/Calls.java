package dev.varve.sql.exec.eval;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Creates the evaluators of functions, casts and arithmetic, with a loop over a batch where one
/// exists.
record Calls(Environment environment) {
  Evaluator function(Scalar.Call call, Evaluator[] args) {
    BoundFunction function = call.function();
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
    Evaluator rowWise =
        owned(builds ? new ValueBuilder(call.type(), body) : Evaluator.of(call.type(), body));
    if (function.routine() != 0 || areInvariant(args)) {
      return rowWise;
    }
    BatchCall.General general = values -> function.call(environment.functions(), values);
    BatchCall.Loop loop = NumberLoops.ofCall(call.name(), call.type(), args);
    loop = loop != null ? loop : TimeParts.ofCall(environment, call.name(), args, general);
    boolean strict = !function.overload().traits().contains(ScalarFunction.Trait.ACCEPTS_NULL);
    Evaluator looping =
        owned(
            BatchCall.of(
                TextCall.orGeneral(
                    call.name(), JsonField.orGeneral(call.name(), rowWise, args), args),
                args,
                general,
                loop,
                strict));
    Evaluator fastest = TimeBucket.orGeneral(environment, call, looping, args);
    return fastest != rowWise && function.isBuiltIn(call.name()) ? fastest : rowWise;
  }

  Evaluator cast(SqlType type, Evaluator operand) {
    boolean builds = ValueBuilder.applies(type, operand);
    Evaluator.Body body =
        (batch, row) -> {
          Object value = operand.value(batch, row);
          if (builds && value != null) {
            ValueBuilder.prepare(environment, new Object[] {value});
          }
          return convert(value, operand.type, type);
        };
    Evaluator rowWise = owned(builds ? new ValueBuilder(type, body) : Evaluator.of(type, body));
    if (operand.invariant) {
      return rowWise;
    }
    Evaluator[] args = {operand};
    BatchCall.General general = values -> convert(values[0], operand.type, type);
    BatchCall.Loop loop =
        type.isDateTime()
            ? TimeParts.ofCast(environment, operand.type, type, general)
            : NumberLoops.ofCast(operand.type, type);
    return BatchCall.of(
        TextCall.orGeneral(TextCall.CAST, rowWise, args), args, general, loop, true);
  }

  private @Nullable Object convert(@Nullable Object value, SqlType from, SqlType to) {
    return value == null
        ? Casts.assign(null, to, environment.functions())
        : Casts.convert(value, from, to, true, environment.functions());
  }

  Evaluator arithmetic(Op op, SqlType type, Evaluator[] args) {
    Calculation rowWise = owned(DecimalCalculation.orGeneral(op, type, args[0], args[1]));
    BatchCall.Loop loop =
        areInvariant(args) ? null : TimeLoops.of(environment, op, type, args[0], args[1]);
    return loop == null
        ? rowWise
        : BatchCall.of(rowWise, args, values -> rowWise.apply(values[0], values[1]), loop, true);
  }

  Evaluator negation(SqlType type, Evaluator[] args) {
    Evaluator rowWise = Evaluator.of(type, (batch, row) -> negate(args[0].value(batch, row), type));
    return args[0].invariant
        ? rowWise
        : BatchCall.of(
            rowWise, args, values -> negate(values[0], type), NumberLoops.ofNegation(type), true);
  }

  private static @Nullable Object negate(@Nullable Object value, SqlType type) {
    return value == null ? null : Arithmetic.negate(value, type);
  }

  private <E extends Evaluator> E owned(E evaluator) {
    environment.adopt(evaluator);
    return evaluator;
  }

  private static boolean areInvariant(Evaluator[] args) {
    for (Evaluator arg : args) {
      if (!arg.invariant) {
        return false;
      }
    }
    return true;
  }
}
