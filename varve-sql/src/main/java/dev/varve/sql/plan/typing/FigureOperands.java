package dev.varve.sql.plan.typing;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.plane.Figure;
import dev.varve.sql.type.plane.FigureType;
import java.util.List;

/// Comparisons of geometric values. They have a tolerance, so neither hashing nor an index applies.
public final class FigureOperands {
  private FigureOperands() {}

  /// Returns whether a value is a box, circle, line, segment, path or polygon.
  public static boolean isFigure(Scalar value) {
    return value.type().definition() instanceof FigureType;
  }

  static Scalar compare(Op op, List<Scalar> pair) {
    Scalar test =
        Scalars.call(
            "compare " + op.symbol(),
            SqlType.BOOLEAN,
            pair,
            a -> holds(op, (Figure) a.get(0), (Figure) a.get(1)));
    return op == Op.SAME
        ? Scalars.test(Op.COALESCE, test, new Scalar.Apply(Op.SAME, pair, SqlType.BOOLEAN))
        : test;
  }

  private static boolean holds(Op op, Figure left, Figure right) {
    return switch (op) {
      case EQ, SAME -> left.isAlike(right);
      case NE -> !left.isAlike(right);
      default -> op.holds(left.compareSize(right));
    };
  }
}
