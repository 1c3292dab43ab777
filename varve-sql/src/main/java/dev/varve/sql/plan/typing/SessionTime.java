package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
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
  public static Scalar onColumn(Schema schema, FunctionRegistry functions, Scalar condition) {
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
        // In a zone with several offsets, the operands are repeated.
        || (!schema.path().fixedZone() && !Scalars.subqueries(instants).isEmpty())
        || instants.stream().anyMatch(Scalars::isVolatile)) {
      return condition;
    }
    Scalar column = converted.arg(0);
    List<Scalar> least = localTimes(functions, "first_local_time", instants);
    if (schema.path().fixedZone()) {
      return test(op, column, least);
    }
    // Around a change of offset, local times are skipped or repeated, and only the cast is exact.
    List<Scalar> greatest = localTimes(functions, "last_local_time", instants);
    if (op == Op.EQ || op == Op.IN) {
      return Scalars.join(
          Op.AND, List.of(test(Op.IN, column, Rels.concat(least, greatest)), condition));
    }
    boolean upward = op == Op.GT || op == Op.GE;
    Scalar possible = test(op, column, upward ? least : greatest);
    Scalar certain = test(op, column, upward ? greatest : least);
    return Scalars.join(
        Op.AND, List.of(possible, Scalars.join(Op.OR, List.of(certain, condition))));
  }

  private static List<Scalar> localTimes(
      FunctionRegistry functions, String name, List<Scalar> instants) {
    BoundFunction bound = functions.resolve(name, List.of(SqlType.TIMESTAMPTZ));
    return instants.stream()
        .<Scalar>map(each -> new Scalar.Call(name, bound, List.of(each)))
        .toList();
  }

  private static Scalar test(Op op, Scalar column, List<Scalar> times) {
    return new Scalar.Apply(op, Rels.concat(List.of(column), times), SqlType.BOOLEAN);
  }

  private static boolean isConvertedColumn(Scalar value) {
    return value instanceof Scalar.Apply cast
        && cast.op() == Op.CAST
        && cast.type().equals(SqlType.TIMESTAMPTZ)
        && (cast.arg(0).type().kind() == Kind.TIMESTAMP || cast.arg(0).type().kind() == Kind.DATE)
        && !Scalars.columns(cast.args()).isEmpty();
  }
}
