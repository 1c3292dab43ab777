package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Rewrites conditions into forms that indexes and joins can use.
final class Conditions {
  /// Equalities whose sides come from two inputs, and the remaining conditions.
  record Keys(List<Scalar> left, List<Scalar> right, List<Scalar> rest) {}

  private Conditions() {}

  /// Removes and returns the conditions that pass a test.
  static List<Scalar> take(List<Scalar> conditions, Predicate<Scalar> test) {
    List<Scalar> taken = new ArrayList<>();
    conditions.removeIf(condition -> test.test(condition) && taken.add(condition));
    return taken;
  }

  /// Factors common terms out of each `OR`, and turns `a = 1 OR a = 2` into `a IN (1, 2)`.
  static List<Scalar> simplify(List<Scalar> conditions) {
    List<Scalar> result = new ArrayList<>();
    for (Scalar condition : conditions) {
      if (condition.is(Op.OR) && !Effect.of(condition).isVolatile()) {
        Set<Scalar> common = new LinkedHashSet<>(Scalars.split(Op.AND, condition.arg(0)));
        condition.args().forEach(branch -> common.retainAll(Scalars.split(Op.AND, branch)));
        result.addAll(common);
        result.add(
            asList(
                common.isEmpty()
                    ? condition
                    : keepTerms(condition, term -> !common.contains(term))));
      } else {
        result.add(condition);
      }
    }
    result.removeIf(Scalars.TRUE::equals);
    return result;
  }

  /// Returns the weaker condition that keeps only some terms of each branch of an `OR`.
  static Scalar keepTerms(Scalar or, Predicate<Scalar> keep) {
    List<Scalar> branches =
        or.args().stream()
            .map(
                branch ->
                    Scalars.join(
                        Op.AND, Scalars.split(Op.AND, branch).stream().filter(keep).toList()))
            .toList();
    return branches.contains(Scalars.TRUE) ? Scalars.TRUE : Scalars.join(Op.OR, branches);
  }

  private static Scalar asList(Scalar or) {
    List<Scalar> args = new ArrayList<>();
    for (Scalar branch : Scalars.split(Op.OR, or)) {
      if (!(branch.is(Op.EQ) || branch.is(Op.IN))
          || !(branch.arg(0) instanceof Var)
          || (!args.isEmpty() && branch.arg(0) != args.getFirst())) {
        return or;
      }
      args.addAll(branch.args().subList(args.isEmpty() ? 0 : 1, branch.args().size()));
    }
    return new Scalar.Apply(Op.IN, args, SqlType.BOOLEAN);
  }

  /// Returns `b = 1` for the equality `a = b` and the known condition `a = 1`, where `b` is one of
  /// the columns. Inequalities, `IN` lists and parameters carry over too.
  static List<Scalar> carriedOver(Scalar equality, List<Scalar> known, Set<Var> columns) {
    if (!equality.is(Op.EQ)
        || !(equality.arg(0) instanceof Var a && equality.arg(1) instanceof Var b)
        || !a.type().isSame(b.type())) {
      return List.of();
    }
    Var to = columns.contains(a) ? a : b;
    Var from = to == a ? b : a;
    return known.stream()
        .filter(
            c ->
                columns.contains(to)
                    && c instanceof Scalar.Apply test
                    && (test.op().isComparison() || test.is(Op.IN))
                    && c.args().contains(from)
                    && Scalars.columns(List.of(c)).size() == 1
                    && c.args().stream().allMatch(arg -> arg == from || isFixed(arg)))
        .map(c -> Scalars.replace(c, Map.of(from, to)))
        .toList();
  }

  /// Removes the casts to a wider integer or to `text` from the operands of comparisons.
  static Scalar withoutWidening(Scalar condition) {
    if (!(condition instanceof Scalar.Apply apply) || apply.op().compareTo(Op.IN) > 0) {
      return condition;
    }
    boolean compares = apply.op().compareTo(Op.EQ) >= 0;
    List<Scalar> args =
        apply.args().stream()
            .map(arg -> compares && isWidened(arg) ? arg.arg(0) : withoutWidening(arg))
            .toList();
    return args.equals(apply.args()) ? apply : new Scalar.Apply(apply.op(), args, apply.type());
  }

  /// Returns whether this is a column under a cast that changes neither its values nor their order.
  static boolean isWidened(Scalar value) {
    if (!value.is(Op.CAST) || !(value.arg(0) instanceof Var column)) {
      return false;
    }
    SqlType from = column.type();
    SqlType to = value.type();
    return (to.equals(SqlType.TEXT) && to.equals(from.unconstrained()))
        || (from.isInteger()
            && (to.equals(SqlType.BIGINT)
                || (to.equals(SqlType.INTEGER) && from.equals(SqlType.SMALLINT))));
  }

  /// Adds `1 = 2` for `a = 1` and `a = 2`, and false for opposite null tests. A filter tests that
  /// before it reads any row.
  static List<Scalar> withAgreement(List<Scalar> conditions, List<Var> own) {
    List<Scalar> all = new ArrayList<>(conditions);
    Map<Var, Scalar> values = new HashMap<>();
    for (Scalar c : conditions) {
      if (c.is(Op.NOT) && c.arg(0).is(Op.IS_NULL) && conditions.contains(c.arg(0))) {
        all.add(Scalars.FALSE);
      }
      if (c.is(Op.EQ)
          && c.arg(0) instanceof Var column
          && (Folding.isFixed(c.arg(1))
              || (own.contains(column) && c.arg(1) instanceof Var outer && !own.contains(outer)))
          && Scalars.cannotFail(c)
          && Scalars.hashable(column, c.arg(1).type()) == column) {
        Scalar earlier = values.putIfAbsent(column, c.arg(1));
        if (earlier != null && !earlier.equals(c.arg(1))) {
          all.add(Scalars.test(Op.EQ, earlier, c.arg(1)));
        }
      }
    }
    return all;
  }

  /// Returns whether a condition allows only values of a column that equal each other.
  static boolean fix(List<Scalar> conditions, Var column, Set<Var> own) {
    for (Scalar condition : conditions) {
      int side = condition.is(Op.EQ) ? condition.args().indexOf(column) : -1;
      if (side >= 0
          && !Scalars.reads(condition.arg(1 - side), own)
          && Scalars.hashable(column, condition.arg(1 - side).type()) == column) {
        return true;
      }
    }
    return false;
  }

  static boolean isFixed(Scalar value) {
    return !Scalars.isVolatile(value)
        && !Scalars.any(value, part -> part instanceof Var || part instanceof Subquery);
  }

  static Keys keys(List<Scalar> conditions, Set<Var> left, Set<Var> right) {
    Keys keys = new Keys(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Scalar condition : conditions) {
      List<Scalar> sides =
          condition.is(Op.EQ) && Scalars.reads(condition.arg(0), right)
              ? condition.args().reversed()
              : condition.args();
      if (condition.is(Op.EQ)
          && !Scalars.isVolatile(condition)
          && readsOnly(sides.get(0), left, right)
          && readsOnly(sides.get(1), right, left)) {
        keys.left.add(Scalars.hashable(sides.get(0), sides.get(1).type()));
        keys.right.add(Scalars.hashable(sides.get(1), sides.get(0).type()));
      } else {
        keys.rest.add(condition);
      }
    }
    return keys;
  }

  static boolean readsOnly(Scalar value, Set<Var> own, Set<Var> other) {
    return Scalars.reads(value, own) && !Scalars.reads(value, other);
  }
}
