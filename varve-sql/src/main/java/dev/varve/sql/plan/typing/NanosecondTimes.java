package dev.varve.sql.plan.typing;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// Lets the `bigint` time of a series meet timestamps and intervals. [IntegerOperands] would read
/// it as microseconds.
public record NanosecondTimes(FunctionRegistry functions) {
  public static final String BUCKET = "time_bucket_nanos";

  /// The functions that return a value of their first argument.
  private static final Set<String> PICKING =
      Set.of(
          "min",
          "max",
          "first",
          "last",
          "any_value",
          "lag",
          "lead",
          "first_value",
          "last_value",
          "nth_value",
          "least",
          "greatest");

  /// Returns whether a value is such a time, or is derived from one without a change of unit.
  public static boolean isTime(Scalar value) {
    return value.type().kind() == SqlType.Kind.BIGINT
        && switch (value) {
          case Var column -> column.isNanoseconds();
          case Subquery query -> query.columns().size() == 1 && isTime(query.columns().getFirst());
          case Scalar.Call call ->
              call.function().routine() == 0 && returnsTime(call.name(), call.args());
          default ->
              (value.is(Op.ADD) || value.is(Op.SUBTRACT) || value.is(Op.COALESCE))
                  && isTime(value.arg(0));
        };
  }

  public static boolean returnsTime(String function, List<Scalar> args) {
    return function.equals(BUCKET)
        || (function.startsWith("time_bucket") && args.size() > 1 && isTime(args.get(1)))
        || (PICKING.contains(function) && !args.isEmpty() && isTime(args.getFirst()));
  }

  /// Marks the columns that take their values from such times.
  public static void inherit(List<Var> columns, List<Var> sources) {
    for (int i = 0; i < columns.size(); i++) {
      columns.get(i).markNanoseconds(isTime(columns.get(i)) || isTime(sources.get(i)));
    }
  }

  /// Returns the name of the function that a call means.
  public static String function(String name, List<Scalar> args) {
    return name.equals("time_bucket")
            && returnsTime(name, args)
            && !args.getFirst().type().isNumeric()
        ? BUCKET
        : name;
  }

  /// Converts such a time to a `timestamptz`, and returns any other value as it is.
  Scalar asInstant(Scalar value) {
    return isTime(value) ? call("timestamp_nanos", value) : value;
  }

  /// Converts a date or timestamp to nanoseconds, and returns any other value as it is.
  public Scalar asNanoseconds(Scalar value) {
    return value.type().isDateTime()
        ? call("to_nanos", Scalars.cast(value, SqlType.TIMESTAMPTZ))
        : value;
  }

  private Scalar call(String name, Scalar argument) {
    return new Scalar.Call(
        name, functions.resolve(name, List.of(argument.type())), List.of(argument));
  }
}
