package dev.varve.sql.exec.step;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A plan as steps, which run it to its end at once.
///
/// No estimate decides whether a plan is short. A run that exceeds its [Allowance] gives up before
/// anything has seen its rows, and the caller runs the operators instead. So does a run that meets
/// an error in the data, because the operators decide which rows a client receives before it.
///
/// @threads that of the environment
public final class ShortPlan {

  /// The most runs that go straight to the operators after some have exceeded their allowance.
  private static final int PAUSE_MAX = 256;

  private final Environment environment;
  private final boolean oneRow;
  private final Allowance allowance;
  private final Step first;
  private final ScanStep[] scans;

  /// The slots that [#forEach] must fill again from the rows that it has collected.
  private final Environment.Slot[] published;

  private List<@Nullable Object[]> rows = List.of();
  private Runnable action = () -> {};
  private int pause;
  private int pausedRuns;

  /// @param selects whether the caller wants the values, and not just their columns in the slots
  private ShortPlan(
      Environment environment,
      OperatorBuilder expressions,
      Rel plan,
      List<? extends Scalar> values,
      boolean oneRow,
      boolean selects) {
    this.environment = environment;
    this.oneRow = oneRow;
    allowance = new Allowance(environment.tuning, !oneRow);
    published =
        environment.slots(selects ? List.of() : values.stream().map(Var.class::cast).toList());
    StepBuilder builder = new StepBuilder(environment, expressions, allowance);
    Step last = selects || !oneRow ? collecting(values, expressions) : this::act;
    first = builder.build(plan, StepBuilder.plus(Set.of(), values), last);
    scans = builder.scans.toArray(ScanStep[]::new);
  }

  /// Returns steps for [#select], or null if the plan needs operators.
  public static @Nullable ShortPlan selecting(
      Environment environment, OperatorBuilder expressions, Rel plan, List<Scalar> values) {
    return of(environment, expressions, plan, values, true);
  }

  /// Returns steps for [#forEach], or null if the plan needs operators.
  public static @Nullable ShortPlan publishing(
      Environment environment, OperatorBuilder expressions, Rel plan, Set<Var> needed) {
    return of(environment, expressions, plan, StepBuilder.among(plan, needed), false);
  }

  private static @Nullable ShortPlan of(
      Environment environment,
      OperatorBuilder expressions,
      Rel plan,
      List<? extends Scalar> values,
      boolean selects) {
    Shape shape = Shape.of(plan, values, environment);
    return shape != Shape.OTHER && environment.tuning.allows(Shortcut.STEPS)
        ? new ShortPlan(environment, expressions, plan, values, shape == Shape.ONE_ROW, selects)
        : null;
  }

  private Step collecting(List<? extends Scalar> values, OperatorBuilder expressions) {
    if (values.stream().allMatch(Var.class::isInstance)) {
      Environment.Slot[] slots = environment.slots(values.stream().map(Var.class::cast).toList());
      return () -> rows.add(Environment.read(slots));
    }
    Evaluator[] evaluators = expressions.constants(values);
    return () -> {
      @Nullable Object[] row = Evaluator.values(evaluators);
      allowance.computed(Values.sizeOfAll(row));
      return rows.add(row);
    };
  }

  private boolean act() {
    action.run();
    return true;
  }

  /// Returns the values of all rows, or null if the operators must run.
  public @Nullable List<@Nullable Object[]> select() {
    if (pausedRuns > 0) {
      pausedRuns--;
      return null;
    }
    List<@Nullable Object[]> collected = new ArrayList<>(oneRow ? 1 : 16);
    rows = collected;
    return run() ? collected : null;
  }

  /// Publishes each row in the slots and runs an action. Returns false, before any action, if the
  /// operators must run.
  public boolean forEach(Runnable each) {
    if (oneRow) {
      action = each;
      return run();
    }
    List<@Nullable Object[]> collected = select();
    for (int i = 0; collected != null && i < collected.size(); i++) {
      Environment.publish(collected.get(i), published);
      each.run();
    }
    return collected != null;
  }

  private boolean run() {
    boolean repeats = false;
    allowance.reset();
    try {
      var _ = first.run();
      pause = 0;
    } catch (Allowance.Exceeded _) {
      repeats = true;
      pausedRuns = pause;
      pause = Math.min(PAUSE_MAX, 2 * pause + 1);
    } catch (SqlException e) {
      repeats = !oneRow && Evaluator.isDataError(e);
      if (!repeats) {
        throw e;
      }
    } finally {
      rows = List.of();
      environment.keep(allowance.keptBytes());
      for (ScanStep scan : scans) {
        scan.finish(!repeats);
      }
    }
    return !repeats;
  }
}
