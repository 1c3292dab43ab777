package dev.varve.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Proves that the rows which satisfy some conditions are all in a partial index. It may miss an
/// implication, but never claims a false one.
public final class Implication {
  /// A comparison of an expression with constants; `EQ` means any of them.
  private record Test(Scalar subject, Op op, List<Scalar.Constant> values) {}

  private Implication() {}

  /// Returns whether `predicate` is true wherever all `conditions` are.
  public static boolean holds(List<Scalar> conditions, Scalar predicate) {
    return implies(Scalars.join(Op.AND, conditions), predicate);
  }

  private static boolean implies(Scalar condition, Scalar predicate) {
    if (condition.equals(predicate) || predicate.equals(Scalars.TRUE)) {
      return true;
    }
    if (predicate.is(Op.AND)) {
      return predicate.args().stream().allMatch(part -> implies(condition, part));
    }
    if (condition.is(Op.OR)) {
      return condition.args().stream().allMatch(branch -> implies(branch, predicate));
    }
    if (condition.is(Op.AND)) {
      return condition.args().stream().anyMatch(part -> implies(part, predicate));
    }
    if (predicate.is(Op.OR)) {
      return predicate.args().stream().anyMatch(branch -> implies(condition, branch));
    }
    if (predicate.is(Op.NOT) && predicate.arg(0).is(Op.IS_NULL)) {
      return rejectsNull(condition, predicate.arg(0).arg(0));
    }
    Test known = test(condition);
    Test wanted = test(predicate);
    return known != null
        && wanted != null
        && known.subject.equals(wanted.subject)
        && implies(known, wanted);
  }

  private static boolean rejectsNull(Scalar condition, Scalar subject) {
    if (condition.equals(subject)) {
      return true;
    }
    if (condition.is(Op.IN) || condition.is(Op.LIKE) || condition.is(Op.ILIKE)) {
      return condition.arg(0).equals(subject);
    }
    return condition instanceof Scalar.Apply apply
        && (apply.op().isStrict() || apply.is(Op.NOT))
        && apply.args().stream().anyMatch(subject::equals);
  }

  private static @Nullable Test test(Scalar condition) {
    if (condition instanceof Var || (condition.is(Op.NOT) && condition.arg(0) instanceof Var)) {
      boolean plain = condition instanceof Var;
      return new Test(
          plain ? condition : condition.arg(0),
          Op.EQ,
          List.of(new Scalar.Constant(plain, SqlType.BOOLEAN)));
    }
    if (!(condition instanceof Scalar.Apply apply)
        || !(apply.op().isComparison() || apply.is(Op.IN))) {
      return null;
    }
    boolean swap = apply.op().isComparison() && apply.arg(0) instanceof Scalar.Constant;
    List<Scalar> args = swap ? apply.args().reversed() : apply.args();
    List<Scalar.Constant> values = new ArrayList<>();
    for (Scalar value : args.subList(1, args.size())) {
      if (!(unwidened(value) instanceof Scalar.Constant constant)
          || constant.value() == null
          || !isExact(constant.type(), args.getFirst().type())) {
        return null;
      }
      values.add(constant);
    }
    return new Test(
        args.getFirst(),
        apply.is(Op.IN) ? Op.EQ : swap ? apply.op().mirrored() : apply.op(),
        values);
  }

  /// A dump writes the integers that it compares with wider columns as `(0)::numeric`.
  private static Scalar unwidened(Scalar value) {
    boolean widens = value.type().equals(SqlType.DECIMAL) || value.type().equals(SqlType.BIGINT);
    return widens && value.is(Op.CAST) && value.arg(0).type().isInteger() ? value.arg(0) : value;
  }

  /// Returns whether the two compare without rounding or another conversion.
  private static boolean isExact(SqlType a, SqlType b) {
    return a.isSame(b) || (a.isNumeric() && b.isNumeric() && !a.isFloat() && !b.isFloat());
  }

  private static boolean implies(Test known, Test wanted) {
    if (known.op == Op.EQ) {
      return known.values.stream()
          .allMatch(
              value ->
                  wanted.values.stream().anyMatch(other -> wanted.op.holds(compare(value, other))));
    }
    int order = compare(known.values.getFirst(), wanted.values.getFirst());
    if (known.op == Op.NE || wanted.op == Op.EQ) {
      return known.op == wanted.op && order == 0;
    }
    // The known values lie on one side of a bound, which they may include.
    int side = known.op == Op.LT || known.op == Op.LE ? -1 : 1;
    return wanted.op.holds(side)
        && (Integer.signum(order) == side
            || (order == 0 && (!known.op.holds(0) || wanted.op.holds(0))));
  }

  private static int compare(Scalar.Constant a, Scalar.Constant b) {
    return Values.compare(requireNonNull(a.value()), requireNonNull(b.value()));
  }
}
