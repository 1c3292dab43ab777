package dev.varve.sql.plan;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Proves that the rows which satisfy some conditions are all in a partial index. It may miss an
/// implication, but never claims a false one.
public final class Implication {
  /// A comparison of an expression with values; `EQ` means any of them.
  private record Test(Scalar subject, Op op, List<Scalar> values) {}

  private final Predicate<Scalar> facts;

  /// @param facts tests whether a comparison of two values that are not both constants is known to
  ///   hold
  public Implication(Predicate<Scalar> facts) {
    this.facts = facts;
  }

  /// Returns whether `predicate` is true wherever all `conditions` are.
  public static boolean holds(List<Scalar> conditions, Scalar predicate) {
    return new Implication(_ -> false).proves(conditions, predicate);
  }

  /// Like [#holds], with the facts.
  public boolean proves(List<Scalar> conditions, Scalar predicate) {
    return implies(Scalars.join(Op.AND, conditions), predicate);
  }

  private boolean implies(Scalar condition, Scalar predicate) {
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
    if (wanted != null
        && Scalars.isMembership(condition)
        && condition.arg(0).equals(wanted.subject)) {
      return holdsForElements(condition, wanted);
    }
    return known != null
        && wanted != null
        && known.subject.equals(wanted.subject)
        && implies(known, wanted);
  }

  private static boolean rejectsNull(Scalar condition, Scalar subject) {
    if (condition.equals(subject)) {
      return true;
    }
    if (Scalars.isMembership(condition)
        || condition.is(Op.IN)
        || condition.is(Op.LIKE)
        || condition.is(Op.ILIKE)) {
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
    boolean swap = apply.op().isComparison() && Scalars.columns(List.of(apply.arg(0))).isEmpty();
    List<Scalar> args = swap ? apply.args().reversed() : apply.args();
    List<Scalar> values = new ArrayList<>();
    for (Scalar value : args.subList(1, args.size())) {
      Scalar constant = unwidened(value);
      if (!Scalars.columns(List.of(constant)).isEmpty()
          || !isExact(constant.type(), args.getFirst().type())) {
        return null;
      }
      values.add(constant);
    }
    return new Test(
        unwidened(args.getFirst()),
        apply.is(Op.IN) ? Op.EQ : swap ? apply.op().mirrored() : apply.op(),
        values);
  }

  /// A dump writes the integers that it compares with wider columns as `(0)::numeric`, and a
  /// `varchar` as `(state)::text`.
  private static Scalar unwidened(Scalar value) {
    boolean widens = value.type().equals(SqlType.DECIMAL) || value.type().equals(SqlType.BIGINT);
    return value.is(Op.CAST)
            && (widens
                ? value.arg(0).type().isInteger()
                : value.type().equals(SqlType.TEXT)
                    && value.arg(0).type().unconstrained().equals(SqlType.TEXT))
        ? value.arg(0)
        : value;
  }

  /// Returns whether the two compare without rounding or another conversion.
  private static boolean isExact(SqlType a, SqlType b) {
    return a.isSame(b) || (a.isNumeric() && b.isNumeric() && !a.isFloat() && !b.isFloat());
  }

  private boolean implies(Test known, Test wanted) {
    if (known.op == Op.EQ) {
      return known.values.stream()
          .allMatch(
              value -> wanted.values.stream().anyMatch(other -> compares(value, wanted.op, other)));
    }
    Scalar bound = known.values.getFirst();
    Scalar other = wanted.values.getFirst();
    if (known.op == Op.NE || wanted.op == Op.EQ) {
      return known.op == wanted.op && compares(bound, Op.EQ, other);
    }
    // The known values lie on one side of a bound, which they may include.
    int side = known.op == Op.LT || known.op == Op.LE ? -1 : 1;
    boolean mayTouch = !known.op.holds(0) || wanted.op.holds(0);
    Op beyond = mayTouch ? Op.GE : Op.GT;
    return wanted.op.holds(side) && compares(bound, side > 0 ? beyond : beyond.mirrored(), other);
  }

  private boolean holdsForElements(Scalar membership, Test wanted) {
    Scalar element = membership.arg(2).arg(1);
    Scalar passes =
        Scalars.join(
            Op.OR,
            wanted.values.stream().map(value -> Scalars.test(wanted.op, element, value)).toList());
    return isExact(element.type(), wanted.subject.type())
        && facts.test(
            Scalars.not(
                Scalars.test(Op.ANY, Scalars.TRUE, membership.arg(1), Scalars.not(passes))));
  }

  private boolean compares(Scalar a, Op op, Scalar b) {
    if (a instanceof Scalar.Constant left && b instanceof Scalar.Constant right) {
      return left.value() != null
          && right.value() != null
          && op.holds(Values.compare(left.value(), right.value()));
    }
    return facts.test(Scalars.test(op, a, b));
  }
}
