package dev.varve.sql.plan;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.type.SqlType;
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
  record Constant(@Nullable Object value, SqlType type) implements Scalar {}

  /// A parameter of the statement.
  record Parameter(int index, SqlType type) implements Scalar {}

  /// An operator.
  record Apply(Op op, List<Scalar> args, SqlType type) implements Scalar {}

  /// A registered function. Calls with equal names and arguments are equal.
  record Call(String name, BoundFunction function, List<Scalar> args) implements Scalar {
    /// The function to which `MATCH` is bound where a condition is expected.
    public static final String MATCHES = "<match>";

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
