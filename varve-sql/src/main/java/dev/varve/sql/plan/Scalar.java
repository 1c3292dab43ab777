package dev.varve.sql.plan;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A typed expression.
public sealed interface Scalar
    permits Var, Subquery, Scalar.Constant, Scalar.Parameter, Scalar.Apply, Scalar.Call {
  /// Returns the type of the result.
  SqlType type();

  /// Returns the operands.
  default List<Scalar> args() {
    return List.of();
  }

  /// Returns one operand.
  default Scalar arg(int index) {
    return args().get(index);
  }

  /// Returns whether this applies the given operator.
  default boolean is(Op op) {
    return this instanceof Apply apply && apply.op() == op;
  }

  /// A fixed value.
  record Constant(@Nullable Object value, SqlType type) implements Scalar {
    /// A query often repeats a vector, and the planner must see that its distances are the same.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Constant constant
          && type.equals(constant.type)
          && ((value instanceof float[] vector && constant.value instanceof float[] second)
              ? Arrays.equals(vector, second)
              : Objects.equals(value, constant.value));
    }

    @Override
    public int hashCode() {
      return 31
              * (value instanceof float[] vector
                  ? Arrays.hashCode(vector)
                  : Objects.hashCode(value))
          + type.hashCode();
    }
  }

  /// A parameter of the statement.
  record Parameter(int index, SqlType type) implements Scalar {}

  /// An operator.
  record Apply(Op op, List<Scalar> args, SqlType type) implements Scalar {}

  /// A registered function. Calls with equal names and arguments are equal.
  record Call(String name, BoundFunction function, List<Scalar> args) implements Scalar {
    /// The function to which `MATCH` is bound where a condition is expected.
    public static final String MATCHES = "<match>";

    /// The function to which `MATCH` is bound elsewhere.
    public static final String SCORE = "match";

    /// The function to which `HIGHLIGHT` is bound.
    public static final String HIGHLIGHT = "<highlight>";

    /// The function that gives `MATCH` the strings in a JSON value.
    public static final String JSON_STRINGS = "<strings>";

    @Override
    public SqlType type() {
      return function.type();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Call call
          && name.equals(call.name)
          && args.equals(call.args)
          && type().equals(call.type())
          && function.routine() == call.function.routine();
    }

    @Override
    public int hashCode() {
      return Objects.hash(name, args);
    }
  }
}
