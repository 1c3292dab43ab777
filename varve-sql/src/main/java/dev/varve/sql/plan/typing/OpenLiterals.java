package dev.varve.sql.plan.typing;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// The literals that have a type of their own, and take another where their place needs it.
///
/// A list such as `[1, 2]` is a vector, or else an array. `X'FF'` is a bit string, or else a
/// `bytea`.
public final class OpenLiterals {
  private OpenLiterals() {}

  /// Returns whether a value is a list that is still a vector.
  public static boolean isList(Scalar value) {
    return value instanceof Scalar.Call call
        && call.name().equals("vector")
        && call.function().routine() == 0
        && call.type().kind() == SqlType.Kind.VECTOR;
  }

  private static boolean isBytes(Scalar value) {
    return value instanceof Scalar.Constant(Object bits, SqlType type)
        && type.definition() instanceof BitType
        && bits.toString().length() % Byte.SIZE == 0;
  }

  /// Returns a literal in the form that suits a type, and any other value as it is.
  public static Scalar toward(Scalar value, SqlType target) {
    return (isList(value) && (target.isArray() || target.isJson()))
            || (target.kind() == SqlType.Kind.BYTES && isBytes(value))
        ? otherwise(value)
        : value;
  }

  /// Adapts the literals among some operands to the types of the others.
  public static List<Scalar> beside(List<Scalar> operands) {
    for (Scalar other : operands) {
      if (other.type().isArray() || other.type().kind() == SqlType.Kind.BYTES) {
        List<Scalar> adapted = new ArrayList<>(operands);
        adapted.replaceAll(value -> toward(value, other.type()));
        return adapted;
      }
    }
    return operands;
  }

  /// Returns a literal in its second form, and any other value as it is.
  public static Scalar otherwise(Scalar value) {
    if (isList(value)) {
      SqlType element = Coercion.common(value.args(), "a list").unconstrained();
      return Scalars.array(
          element, value.args().stream().map(each -> Scalars.cast(each, element)).toList());
    }
    return isBytes(value) && value instanceof Scalar.Constant(Object bits, SqlType _)
        ? new Scalar.Constant(Casts.convert(bits, SqlType.BYTES), SqlType.BYTES)
        : value;
  }

  /// Keeps a list that was cast to `vector` from becoming an array.
  static Scalar closed(Scalar value) {
    return isList(value) ? new Scalar.Apply(Op.CAST, List.of(value), value.type()) : value;
  }
}
