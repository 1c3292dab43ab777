package dev.varve.sql.plan.typing;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;

/// Binds what depends on the session's zone, date style or clock. A plan is cached and shared, so
/// these are read when it runs.
public final class SessionTime {
  private SessionTime() {}

  /// Returns whether a name reads the clock, unless a column has it: these words are not reserved.
  public static boolean isClock(Expr.ColumnName name) {
    return name.table() == null
        && (name.name().equals("current_time") || name.name().equals("localtime"));
  }

  /// Rewrites `column::timestamptz op instant` as a comparison of the column with a local time, so
  /// that indexes and the bounds of segments apply. Other conditions are returned as they are.
  public static Scalar onColumn(FunctionRegistry functions, Scalar condition) {
    if (!(condition instanceof Scalar.Apply test)
        || !(test.op().isComparison() || test.op() == Op.IN)) {
      return condition;
    }
    boolean mirrored = test.op() != Op.IN && isConvertedColumn(test.arg(1));
    Scalar converted = test.arg(mirrored ? 1 : 0);
    List<Scalar> instants =
        mirrored ? test.args().subList(0, 1) : test.args().subList(1, test.args().size());
    Op op = mirrored ? test.op().mirrored() : test.op();
    if (op == Op.NE
        || !isConvertedColumn(converted)
        || !Scalars.columns(instants).isEmpty()
        // An equality repeats its operands.
        || ((op == Op.EQ || op == Op.IN) && !Scalars.subqueries(instants).isEmpty())
        || instants.stream().anyMatch(Scalars::isVolatile)) {
      return condition;
    }
    String name = op == Op.GT || op == Op.LE ? "last_local_time" : "first_local_time";
    BoundFunction bound = functions.resolve(name, List.of(SqlType.TIMESTAMPTZ));
    List<Scalar> operands = new ArrayList<>(converted.args());
    instants.forEach(instant -> operands.add(new Scalar.Call(name, bound, List.of(instant))));
    Scalar direct = new Scalar.Apply(op, operands, SqlType.BOOLEAN);
    // In an hour that occurs twice, no local time equals an instant of the first.
    return op == Op.EQ || op == Op.IN ? Scalars.join(Op.AND, List.of(direct, condition)) : direct;
  }

  private static boolean isConvertedColumn(Scalar value) {
    return value instanceof Scalar.Apply cast
        && cast.op() == Op.CAST
        && cast.type().equals(SqlType.TIMESTAMPTZ)
        && (cast.arg(0).type().kind() == Kind.TIMESTAMP || cast.arg(0).type().kind() == Kind.DATE)
        && !Scalars.columns(cast.args()).isEmpty();
  }
}
