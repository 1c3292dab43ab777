package dev.varve.sql.exec.step;

import dev.varve.sql.exec.batch.RowOrder;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.exec.operator.RowLimit;
import dev.varve.sql.exec.operator.RowRecheck;
import dev.varve.sql.exec.operator.TargetLocks;
import dev.varve.sql.exec.operator.UnreadJoins;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Turns a plan of a suitable [Shape] into steps. As with operators, the needed columns travel
/// down, so that no other column is decoded or computed.
final class StepBuilder {

  /// The scans built so far.
  final List<ScanStep> scans = new ArrayList<>();

  private final Environment environment;
  private final OperatorBuilder expressions;
  private final Allowance allowance;

  StepBuilder(Environment environment, OperatorBuilder expressions, Allowance allowance) {
    this.environment = environment;
    this.expressions = expressions;
    this.allowance = allowance;
  }

  /// Returns a step that publishes the needed columns of each of a plan's rows, and runs `next`.
  Step build(Rel rel, Set<Var> needed, Step next) {
    Rel kept = UnreadJoins.replacement(rel, needed);
    if (kept != null && environment.tuning.allows(Shortcut.UNREAD_JOINS)) {
      return build(kept, needed, next);
    }
    return switch (rel) {
      case Rel.Scan scan -> scan(scan, needed, next);
      case Rel.Rows rows -> assign(rows.columns(), rows.rows().getFirst(), next);
      case Rel.Filter filter -> filter(filter, needed, next);
      case Rel.Barrier barrier -> when(barrier.gate(), build(barrier.input(), needed, next));
      case Rel.Compute compute -> compute(compute, needed, next);
      case Rel.LoopJoin join -> join(join, needed, next);
      case Rel.Sort sort -> sort(sort, needed, next);
      case Rel.Lock lock -> lock(lock, needed, next);
      case Rel.Limit limit ->
          new LimitStep(
              RowLimit.of(limit, expressions), take -> build(limit.input(), needed, take), next);
      default -> throw new IllegalArgumentException("no step for " + rel.getClass());
    };
  }

  private Step scan(Rel.Scan scan, Set<Var> needed, Step next) {
    List<Var> wanted = scan.columns().stream().filter(needed::contains).toList();
    scans.add(
        new ScanStep(
            environment, allowance, scan, wanted, expressions.operands(scan.access()), next));
    return scans.getLast();
  }

  /// A condition that reads nothing of the input comes first, since it may guard an index key.
  private Step filter(Rel.Filter filter, Set<Var> needed, Step next) {
    Set<Var> input = Rels.columns(filter.input());
    List<Scalar> before = new ArrayList<>();
    List<Scalar> after = new ArrayList<>();
    for (Scalar condition : filter.conditions()) {
      boolean fixed =
          !Scalars.reads(condition, input)
              && !Scalars.isVolatile(condition)
              && !Scalars.any(condition, Subquery.class::isInstance);
      (fixed ? before : after).add(condition);
    }
    return when(before, build(filter.input(), plus(needed, after), when(after, next)));
  }

  private Step when(List<Scalar> conditions, Step next) {
    if (conditions.isEmpty()) {
      return next;
    }
    Evaluator[] tests = expressions.constants(conditions);
    return () -> {
      for (Evaluator test : tests) {
        if (!(test.value() instanceof Boolean holds && holds)) {
          return true;
        }
      }
      return next.run();
    };
  }

  /// A volatile function runs even if nothing reads its result.
  private Step compute(Rel.Compute compute, Set<Var> needed, Step next) {
    List<Var> columns = new ArrayList<>();
    List<Scalar> values = new ArrayList<>();
    for (int i = 0; i < compute.columns().size(); i++) {
      Scalar value = compute.values().get(i);
      if (needed.contains(compute.columns().get(i)) || Scalars.isVolatile(value)) {
        columns.add(compute.columns().get(i));
        values.add(value);
      }
    }
    return build(compute.input(), plus(needed, values), assign(columns, values, next));
  }

  private Step assign(List<Var> columns, List<Scalar> values, Step next) {
    if (columns.isEmpty()) {
      return next;
    }
    Environment.Slot[] slots = environment.slots(columns);
    Evaluator[] evaluators = expressions.constants(values);
    return () -> {
      long bytes = 0;
      for (int i = 0; i < slots.length; i++) {
        Object value = evaluators[i].value();
        slots[i].value = value;
        bytes += Values.size(value);
      }
      allowance.computed(bytes);
      return next.run();
    };
  }

  private Step join(Rel.LoopJoin join, Set<Var> needed, Step next) {
    Step probe =
        new JoinStep(
            join.type(),
            environment.slots(among(join.right(), needed)),
            match -> build(join.right(), needed, match),
            next);
    return build(join.left(), plus(needed, List.copyOf(Rels.correlation(join.right()))), probe);
  }

  private Step sort(Rel.Sort sort, Set<Var> needed, Step next) {
    Set<Var> read = plus(needed, SortKey.columns(sort.keys()));
    List<Var> columns = among(sort.input(), read);
    return new SortStep(
        environment.slots(columns),
        RowOrder.of(sort.keys(), columns),
        keep -> build(sort.input(), read, keep),
        next);
  }

  private Step lock(Rel.Lock lock, Set<Var> needed, Step next) {
    Set<Var> read = plus(needed, lock.keys());
    RowRecheck recheck =
        lock.recheck() == null
            ? null
            : new RowRecheck(environment, expressions, lock.recheck(), read);
    Set<Var> columns = recheck == null ? read : recheck.columns();
    TargetLocks locks = new TargetLocks(environment, lock, recheck, among(lock.input(), columns));
    Step input = build(lock.input(), columns, () -> !locks.lockPublished() || next.run());
    return () -> {
      locks.open();
      try {
        return input.run();
      } finally {
        locks.close();
      }
    };
  }

  /// Returns those of some columns that a plan produces.
  static List<Var> among(Rel plan, Set<Var> columns) {
    return columns.stream().filter(Rels.columns(plan)::contains).toList();
  }

  static Set<Var> plus(Set<Var> needed, List<? extends Scalar> read) {
    Set<Var> all = Scalars.columns(List.copyOf(read));
    all.addAll(needed);
    return all;
  }
}
