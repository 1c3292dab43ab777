package dev.varve.sql.plan;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction.Trait;
import java.util.List;
import java.util.Set;

/// How much the order and the number of an expression's evaluations matter, from least to most. An
/// expression has the greatest effect of its parts, including its subqueries.
public enum Effect {
  /// The value depends on the operands and the statement alone.
  NONE,
  /// The value is stable unless the statement has [#CHANGES], as that of `current_setting`.
  OBSERVES,
  /// Each call has another value. The order of calls shows only after `setseed`.
  RANDOM,
  /// A call may change what other calls return, as `nextval` does.
  CHANGES;

  /// Returns the effect of calling a function.
  public static Effect of(BoundFunction function) {
    if (function.deterministic()) {
      return NONE;
    }
    Set<Trait> traits = function.overload().traits();
    if (!function.stable()) {
      return traits.contains(Trait.INDEPENDENT) ? RANDOM : CHANGES;
    }
    return function.routine() != 0 || traits.contains(Trait.SESSION) ? OBSERVES : NONE;
  }

  /// Returns the effect of an expression.
  public static Effect of(Scalar scalar) {
    Effect own =
        switch (scalar) {
          case Scalar.Call call -> of(call.function());
          case Subquery subquery -> subquery.effect();
          default -> NONE;
        };
    return own.and(of(scalar.args()));
  }

  /// Returns the effect of several expressions.
  public static Effect of(List<? extends Scalar> scalars) {
    Effect all = NONE;
    for (Scalar scalar : scalars) {
      all = all.and(of(scalar));
    }
    return all;
  }

  /// Returns the effect of an operator and those below it.
  public static Effect of(Rel plan) {
    Effect all = of(Rels.expressions(plan));
    for (Rel input : Rels.inputs(plan)) {
      all = all.and(of(input));
    }
    return all;
  }

  /// Returns the greater of two effects.
  public Effect and(Effect other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /// Returns whether some part is a volatile call.
  public boolean isVolatile() {
    return compareTo(RANDOM) >= 0;
  }
}
