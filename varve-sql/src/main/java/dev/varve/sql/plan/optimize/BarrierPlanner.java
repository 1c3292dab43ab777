package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.json.JsonbType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Plans a view that hides rows. Only leakproof conditions enter it: those that cannot fail or have
/// an effect, whichever rows they meet.
///
/// An operand such as `10 / ?` reads no row, but it is evaluated on first use, so its error would
/// show that some hidden row passed the conditions before it. The barrier therefore evaluates such
/// operands before it reads anything. Having succeeded once, they cannot fail inside.
final class BarrierPlanner {
  private static final Scalar EMPTY_TEXT = new Scalar.Constant("", SqlType.TEXT);

  private final Optimizer optimizer;
  private final Estimates estimates;
  private final Rel.Barrier barrier;
  private final Set<Var> columns;

  BarrierPlanner(Optimizer optimizer, Estimates estimates, Rel.Barrier barrier) {
    this.optimizer = optimizer;
    this.estimates = estimates;
    this.barrier = barrier;
    columns = Rels.columns(barrier);
    if (barrier.opaque()) {
      estimates.hide(columns);
    }
  }

  Candidate plan(List<Scalar> filters, Goal goal) {
    List<Scalar> outside = new ArrayList<>();
    List<Scalar> inside = new ArrayList<>();
    List<Scalar> operands = new ArrayList<>();
    for (Scalar filter : filters) {
      List<Scalar> own = new ArrayList<>();
      if (Scalars.reads(filter, columns) && isLeakproof(filter, true, own)) {
        inside.add(filter);
        operands.addAll(own);
      } else {
        outside.add(filter);
      }
    }
    // Conditions that read no row come first, since one of them may guard an operand.
    List<Scalar> gate =
        Conditions.take(outside, f -> !operands.isEmpty() && !Scalars.reads(f, columns));
    operands.forEach(operand -> gate.add(evaluate(operand)));
    Candidate input = optimizer.plan(barrier.input(), inside, goal);
    Rel plan = new Rel.Barrier(input.plan(), barrier.view(), barrier.opaque(), gate);
    return estimates.filter(
        estimates.candidate(plan, input.rows(), input.cost(), input.ordered()), outside);
  }

  /// Returns a condition that evaluates a value and is always true.
  private static Scalar evaluate(Scalar value) {
    return Scalars.not(Scalars.test(Op.IS_NULL, Scalars.test(Op.IS_NULL, value)));
  }

  /// Tests a condition, and adds the operands that must be evaluated first.
  ///
  /// @param required false within `AND`, `OR` or `NOT`, where another term may guard an operand
  private boolean isLeakproof(Scalar condition, boolean required, List<Scalar> operands) {
    if (required && (isPlainMatch(condition, operands) || isThreshold(condition, operands))) {
      return true;
    }
    if (!(condition instanceof Scalar.Apply apply)) {
      return isPlain(condition);
    }
    List<Scalar> args = apply.args();
    return switch (apply.op()) {
      case AND, OR, NOT -> args.stream().allMatch(arg -> isLeakproof(arg, false, operands));
      case EQ, NE, LT, LE, GT, GE, SAME, IN, IS_NULL ->
          needsNoCast(args) && args.stream().allMatch(arg -> isOperand(arg, required, operands));
      case ANY ->
          Scalars.isMembership(condition)
              && !Scalars.reads(args.get(1), columns)
              && args.subList(0, 2).stream().allMatch(arg -> isOperand(arg, required, operands));
      case LIKE, ILIKE -> {
        // A malformed pattern fails on any text.
        List<Scalar> pattern = args.subList(1, args.size());
        operands.add(Scalars.test(apply.op(), EMPTY_TEXT, pattern.get(0), pattern.get(1)));
        yield Scalars.columns(pattern).isEmpty()
            && args.stream().allMatch(arg -> isOperand(arg, required, operands));
      }
      default -> false;
    };
  }

  /// A built-in analyzer fails on no text, and a bad query fails on any.
  private boolean isPlainMatch(Scalar condition, List<Scalar> operands) {
    TextOptions options = TextOptions.of(condition);
    if (options == null
        || options.usesPlugin()
        || !TextOptions.searched(condition).stream().allMatch(BarrierPlanner::isPlainText)) {
      return false;
    }
    int texts = TextOptions.texts(condition);
    List<Scalar> args = new ArrayList<>(condition.args());
    Scalar.Call call = (Scalar.Call) condition;
    Collections.fill(args.subList(0, texts), EMPTY_TEXT);
    operands.add(new Scalar.Call(call.name(), call.function(), args));
    return !Scalars.reads(args.get(texts), columns) && isRepeatable(args.get(texts));
  }

  /// Returns whether a value is a column, or a field of a `jsonb` column.
  private static boolean isPlainText(Scalar value) {
    return value instanceof Var
        || (value instanceof Scalar.Call call
            && List.of("->", "->>").contains(call.name())
            && call.function().routine() == 0
            && call.arg(0).type().isSame(JsonbType.JSONB)
            && isPlainText(call.arg(0))
            && call.arg(1) instanceof Scalar.Constant);
  }

  /// A distance from an indexed vector fails only if the other has the wrong dimensions.
  /// Subtracting it from a constant cannot overflow.
  private boolean isThreshold(Scalar condition, List<Scalar> operands) {
    RankOrder order = RankOrder.bounded(condition, List.copyOf(columns));
    int side = order == null ? -1 : order.indexedSide();
    if (order == null || side < 0 || !order.call().name().matches("<.>|[a-z0-9]+_distance")) {
      return false;
    }
    int measured = Scalars.reads(condition.arg(0), columns) ? 0 : 1;
    Scalar value = condition.arg(measured);
    Scalar query = order.call().arg(1 - side);
    if (!(value.is(Op.SUBTRACT) ? value.arg(1) : value).equals(order.call())
        || !query.type().isSame(order.call().arg(side).type())
        || !isOperand(query, true, operands)
        || Scalars.reads(query, columns)) {
      return false;
    }
    operands.add(new Scalar.Apply(Op.CAST, List.of(query), order.call().arg(side).type()));
    return isOperand(condition.arg(1 - measured), true, operands);
  }

  /// An equality of columns may become a hash key, and converting one to a common type can
  /// overflow.
  private static boolean needsNoCast(List<Scalar> args) {
    List<Scalar> varying =
        args.stream().filter(arg -> !Scalars.columns(List.of(arg)).isEmpty()).toList();
    return varying.stream()
        .allMatch(arg -> isAlike(arg, varying.getFirst()) && isAlike(varying.getFirst(), arg));
  }

  private static boolean isAlike(Scalar value, Scalar other) {
    return Scalars.hashable(value, other.type()) == value;
  }

  private boolean isOperand(Scalar value, boolean required, List<Scalar> operands) {
    if (isPlain(value)) {
      return true;
    }
    operands.add(value);
    return required
        ? !Scalars.reads(value, columns) && isRepeatable(value)
        : value.is(Op.CAST)
            && !mayRunCode(value)
            && isPlain(value.arg(0))
            && !(value.arg(0) instanceof Var);
  }

  private static boolean isPlain(Scalar value) {
    return value instanceof Var
        || value instanceof Scalar.Constant
        || value instanceof Scalar.Parameter;
  }

  /// Returns whether a second evaluation has the outcome of the first. A setting can change while a
  /// result is open.
  private static boolean isRepeatable(Scalar value) {
    return !Scalars.any(
        value,
        part ->
            part instanceof Scalar.Call call
                ? !call.function().stable()
                    || call.function().routine() != 0
                    || call.name().endsWith("current_setting")
                : mayRunCode(part)
                    || (part instanceof Subquery subquery && !isRepeatable(subquery.logical())));
  }

  /// The check of a domain can call a routine, which notices each evaluation.
  private static boolean mayRunCode(Scalar value) {
    return value.is(Op.CAST) && UserTypes.anyPart(value.type(), part -> part.domain() != null);
  }

  private static boolean isRepeatable(Rel rel) {
    return !(rel instanceof Rel.Scan scan && scan.table().isVirtual())
        && Rels.expressions(rel).stream().allMatch(BarrierPlanner::isRepeatable)
        && Rels.inputs(rel).stream().allMatch(BarrierPlanner::isRepeatable);
  }
}
