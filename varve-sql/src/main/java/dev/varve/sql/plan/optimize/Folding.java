package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes the branches of a condition that do not depend on the row, so that indexes and joins can
/// use the rest. Only tests are folded: parameters and other values stay in the plan.
final class Folding {

  private final RunValues tests;

  Folding(RunValues tests) {
    this.tests = tests;
  }

  /// Returns conditions that are true for the same rows. A condition that reads no row stays as it
  /// is, because its filter tests it before reading any.
  List<Scalar> apply(List<Scalar> conditions) {
    List<Scalar> result = new ArrayList<>();
    for (Scalar condition : conditions) {
      Scalar folded = isFixed(condition) ? condition : condition(condition);
      if (folded == condition) {
        result.add(condition);
      } else if (folded != Scalars.TRUE) {
        result.addAll(Scalars.split(Op.AND, folded));
      }
    }
    return result;
  }

  /// Returns whether an expression has one value for a run, and can be evaluated without effects. A
  /// routine or a domain's constraint may have some, whatever it declares.
  static boolean isFixed(Scalar scalar) {
    return !Scalars.any(
        scalar,
        part ->
            switch (part) {
              case Var _, Subquery _ -> true;
              case Scalar.Call call ->
                  call.function().routine() != 0 || Effect.of(call.function()) != Effect.NONE;
              default ->
                  part.is(Op.CAST) && UserTypes.anyPart(part.type(), t -> t.domain() != null);
            });
  }

  /// Returns whether a condition has no subquery and no effect, and fails for no row.
  boolean isHarmless(Scalar scalar) {
    if (scalar.args().isEmpty() && !(scalar instanceof Scalar.Call)) {
      return !(scalar instanceof Subquery);
    }
    if (scalar instanceof Scalar.Apply apply && apply.op().compareTo(Op.IN) <= 0) {
      return scalar.args().stream().allMatch(this::isHarmless);
    }
    return !Scalars.any(scalar, Scalar.Parameter.class::isInstance)
        && decide(Scalars.test(Op.IS_NULL, scalar)) != null;
  }

  @Nullable Boolean decide(Scalar test) {
    return isFixed(test) ? tests.holds(test) : null;
  }

  /// Folds an expression for which null and false mean the same.
  private Scalar condition(Scalar condition) {
    if (isFixed(condition)) {
      Boolean holds = tests.holds(condition);
      return holds == null ? condition : holds ? Scalars.TRUE : Scalars.FALSE;
    }
    if (condition.is(Op.AND) || condition.is(Op.OR)) {
      return junction((Scalar.Apply) condition);
    }
    if (condition.is(Op.SAME)) {
      return notDistinct(condition);
    }
    Scalar folded = value(condition);
    if (folded == condition) {
      return condition;
    }
    if (folded.is(Op.NOT)) {
      return condition(Scalars.not(folded.arg(0)));
    }
    return isReflexive(folded)
        ? Scalars.not(Scalars.test(Op.IS_NULL, uncast(folded.arg(0))))
        : condition(folded);
  }

  private Scalar junction(Scalar.Apply junction) {
    Scalar decisive = junction.is(Op.OR) ? Scalars.TRUE : Scalars.FALSE;
    Scalar neutral = junction.is(Op.OR) ? Scalars.FALSE : Scalars.TRUE;
    List<Scalar> kept = new ArrayList<>();
    for (Scalar operand : junction.args()) {
      Scalar folded = condition(operand);
      if (folded == decisive) {
        return decisive;
      }
      if (folded != neutral) {
        kept.add(folded);
      }
    }
    return isSame(kept, junction.args()) ? junction : Scalars.join(junction.op(), kept);
  }

  /// `IS NOT DISTINCT FROM` a fixed value is either an equality or a test for null.
  private Scalar notDistinct(Scalar same) {
    int column = same.arg(0) instanceof Var ? 0 : 1;
    Scalar other = same.arg(1 - column);
    Boolean isNull =
        (same.arg(column) instanceof Var && other.type().kind() != SqlType.Kind.BOOLEAN)
            ? decide(Scalars.test(Op.IS_NULL, other))
            : null;
    if (isNull == null) {
      return same;
    }
    return isNull
        ? Scalars.test(Op.IS_NULL, same.arg(column))
        : Scalars.test(Op.EQ, same.arg(column), other);
  }

  /// Returns whether this compares a column with itself, and so holds unless that is null.
  private static boolean isReflexive(Scalar test) {
    return (test.is(Op.EQ) || test.is(Op.LE) || test.is(Op.GE))
        && uncast(test.arg(0)) instanceof Var column
        && column == uncast(test.arg(1));
  }

  /// Removes a cast that cannot change a value.
  private static Scalar uncast(Scalar value) {
    if (!value.is(Op.CAST)) {
      return value;
    }
    SqlType from = value.arg(0).type();
    SqlType to = value.type();
    return to.equals(from.unconstrained()) || (from.isInteger() && to.equals(SqlType.BIGINT))
        ? value.arg(0)
        : value;
  }

  /// Folds the choices within an expression, and keeps its value and type.
  private Scalar value(Scalar value) {
    if (value.args().isEmpty() || value instanceof Subquery || isFixed(value)) {
      return value;
    }
    Scalar chosen =
        value.is(Op.CASE) ? choice(value) : value.is(Op.COALESCE) ? first(value) : value;
    if (chosen != value && chosen.type().equals(value.type())) {
      return value(chosen);
    }
    List<Scalar> args = new ArrayList<>(value.args());
    // The last operand of ANY is a test of placeholders, which looks fixed and is not.
    args.subList(0, value.is(Op.ANY) ? 2 : args.size()).replaceAll(this::value);
    if (isSame(args, value.args())) {
      return value;
    }
    return value instanceof Scalar.Call call
        ? new Scalar.Call(call.name(), call.function(), args)
        : new Scalar.Apply(((Scalar.Apply) value).op(), args, value.type());
  }

  /// Returns the result that a `CASE` takes, if all tests up to it are decided.
  private Scalar choice(Scalar choice) {
    Scalar operand = choice.arg(0);
    boolean open = false;
    for (int i = 1; i < choice.args().size() - 1; i += 2) {
      List<Scalar> test = List.of(operand, choice.arg(i), Scalars.TRUE, Scalars.FALSE);
      Boolean holds = decide(new Scalar.Apply(Op.CASE, test, SqlType.BOOLEAN));
      // The later tests are still asked, so that a plan for given values knows their results.
      open |= holds == null;
      if (holds != null && holds) {
        return open ? choice : choice.arg(i + 1);
      }
    }
    return open ? choice : choice.args().getLast();
  }

  /// Returns the operand that a `COALESCE` takes, if all before it are known to be null.
  private Scalar first(Scalar coalesce) {
    boolean open = false;
    for (Scalar operand : coalesce.args().subList(0, coalesce.args().size() - 1)) {
      if (!isFixed(operand)) {
        return coalesce;
      }
      Boolean isNull = tests.holds(Scalars.test(Op.IS_NULL, operand));
      open |= isNull == null;
      if (isNull != null && !isNull) {
        return open ? coalesce : operand;
      }
    }
    return open ? coalesce : coalesce.args().getLast();
  }

  private static boolean isSame(List<Scalar> a, List<Scalar> b) {
    boolean same = a.size() == b.size();
    for (int i = 0; same && i < a.size(); i++) {
      same = a.get(i) == b.get(i);
    }
    return same;
  }
}
