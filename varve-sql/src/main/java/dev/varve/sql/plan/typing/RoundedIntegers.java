package dev.varve.sql.plan.typing;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Accepts a rounded integer where only an integer fits, as in `substr(s, floor(n / 2))`.
///
/// As in PostgreSQL, such a result is a float or a `numeric`. The call is one of the spellings that
/// only Varve accepts, so strict mode rejects it.
public final class RoundedIntegers {
  private static final Set<String> FUNCTIONS =
      Set.of("ceil", "ceiling", "floor", "round", "sign", "trunc");
  private static final Set<Op> OPERATORS = Set.of(Op.ADD, Op.SUBTRACT, Op.MULTIPLY, Op.REMAINDER);

  private RoundedIntegers() {}

  /// Applies a function or operator, to integers if it does not exist for the operands as they are.
  public static Scalar apply(List<Scalar> operands, Function<List<Scalar>, Scalar> operation) {
    try {
      return operation.apply(operands);
    } catch (SqlException e) {
      List<Scalar> integers = operands.stream().map(RoundedIntegers::restore).toList();
      if (e.state() != SqlState.UNDEFINED_FUNCTION || integers.equals(operands)) {
        throw e;
      }
      return operation.apply(new ArrayList<>(integers));
    }
  }

  private static Scalar restore(Scalar value) {
    if (value.type().isInteger()) {
      return value;
    }
    if (value instanceof Scalar.Call call
        && FUNCTIONS.contains(call.name())
        && !call.args().isEmpty()) {
      Scalar argument = restore(call.args().getFirst());
      return argument.type().isInteger() ? Scalars.cast(call, argument.type()) : value;
    }
    if (value instanceof Scalar.Apply apply && OPERATORS.contains(apply.op())) {
      Scalar a = restore(apply.args().getFirst());
      Scalar b = restore(apply.args().getLast());
      if (a.type().isInteger() && b.type().isInteger()) {
        char symbol = apply.op().symbol().charAt(0);
        return new Scalar.Apply(
            apply.op(), List.of(a, b), Arithmetic.resultType(symbol, a.type(), b.type()));
      }
    }
    return value;
  }
}
