package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Recheck;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.txn.RowChanged;
import dev.varve.sql.type.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Runs a [Recheck] on the row that is in the environment's slots. It compiles an expression only
/// when a conflict needs it.
@NullMarked
public final class RowRecheck {
  private final Environment environment;
  private final OperatorBuilder builder;
  private final Recheck recheck;
  private final Set<Var> read;
  private final IdentityHashMap<Scalar, Evaluator> evaluators = new IdentityHashMap<>(0);
  private final Set<Var> changed = new HashSet<>(0);

  /// The keys of the scans whose rows were deleted.
  private final Set<Var> deleted = new HashSet<>(0);

  /// Set if a full join's pair has come apart. It publishes the second of the two rows.
  private @Nullable Runnable secondRow;

  /// @param needed the columns that are read afterwards
  public RowRecheck(
      Environment environment, OperatorBuilder builder, Recheck recheck, Set<Var> needed) {
    this.environment = environment;
    this.builder = builder;
    this.recheck = recheck;
    read = new LinkedHashSet<>(needed);
    Rels.visit(
        recheck.plan(),
        rel -> {
          List<Scalar> values = Rels.expressions(rel);
          for (int i = 0; i < values.size(); i++) {
            if (!(rel instanceof Rel.Compute compute) || read.contains(compute.columns().get(i))) {
              read.addAll(Scalars.columns(List.of(values.get(i))));
            }
          }
        });
  }

  /// Returns the columns that must be in the slots.
  public Set<Var> columns() {
    return read;
  }

  /// Returns whether rows of a layout have all that the plan contributes to [#columns].
  public boolean suits(List<Var> layout) {
    return Rels.columns(recheck.plan()).stream().filter(read::contains).allMatch(layout::contains);
  }

  /// Publishes the latest values of a scan's row.
  public void replace(Rel.Scan scan, RowChanged change) {
    @Nullable Object[] row = change.rowOf(scan.table());
    if (row == null) {
      deleted.add(scan.columns().getLast());
      return;
    }
    changed.add(scan.columns().getLast()); // It stands for `xmin`.

    for (int i = 0; i < row.length; i++) {
      Var column = scan.columns().get(i);
      if (read.contains(column)) {
        Object value = environment.statement().pieces().whole(row[i]);
        environment.keep(Values.size(value));
        set(column, value);
      }
    }
  }

  /// Updates the computed columns, and returns whether the row still belongs to the result.
  public boolean holds() {
    secondRow = null;
    environment.statement().writes().rechecking = true;
    try {
      return holds(recheck.plan()) && !environment.statement().isStale();
    } finally {
      environment.statement().writes().rechecking = false;
      changed.clear();
      deleted.clear();
    }
  }

  /// After [#holds], publishes the right row of a pair that a full join no longer matches.
  public boolean nextRow() {
    Runnable next = secondRow;
    secondRow = null;
    if (next != null) {
      next.run();
      changed.clear();
    }
    return next != null;
  }

  private boolean holds(Rel rel) {
    return switch (rel) {
      case Rel.Scan r ->
          !deleted.contains(r.columns().getLast())
              && environment.slot(r.columns().getLast()).value != null;
      case Rel.Filter r -> holds(r.input()) && allHold(r.conditions());
      case Rel.Compute r -> {
        boolean exists = holds(r.input());
        for (int i = 0; exists && i < r.columns().size(); i++) {
          if (read.contains(r.columns().get(i)) && isDue(r.values().get(i))) {
            set(r.columns().get(i), value(r.values().get(i)));
          }
        }
        yield exists;
      }
      case Rel.Join r -> joins(r);
      default -> true;
    };
  }

  private boolean joins(Rel.Join join) {
    boolean left = holds(join.left());
    boolean right = holds(join.right());
    if (left && right && allHold(join.conditions())) {
      return true;
    }
    boolean keepsLeft = left && join.type() != JoinType.INNER;
    boolean keepsRight = right && join.type() == JoinType.FULL;
    if (keepsLeft && keepsRight) {
      Map<Var, @Nullable Object> kept = new HashMap<>();
      Rels.columns(join.right())
          .forEach(column -> kept.put(column, environment.slot(column).value));
      secondRow =
          () -> {
            pad(join.left());
            kept.forEach(this::set);
          };
    }
    if (keepsLeft || keepsRight) {
      pad(keepsLeft ? join.right() : join.left());
    }
    return keepsLeft || keepsRight;
  }

  private void pad(Rel side) {
    Rels.columns(side).forEach(column -> set(column, null));
  }

  private boolean allHold(List<Scalar> conditions) {
    return conditions.stream()
        .allMatch(each -> !isDue(each) || (value(each) instanceof Boolean holds && holds));
  }

  /// A subquery keeps its result while its operands do. The plan may have run it as a join, and a
  /// second run could lock or choose other rows.
  private boolean isDue(Scalar expression) {
    if (Scalars.subqueries(List.of(expression)).isEmpty()) {
      return true;
    }
    boolean due = Scalars.reads(expression, changed);
    environment.statement().noteStale(due && !recheck.runsSubqueries());
    return due && recheck.runsSubqueries();
  }

  private @Nullable Object value(Scalar expression) {
    return evaluators
        .computeIfAbsent(expression, _ -> builder.constants(List.of(expression))[0])
        .value();
  }

  private void set(Var column, @Nullable Object value) {
    Environment.Slot slot = environment.slot(column);
    if (!Objects.deepEquals(slot.value, value)) {
      changed.add(column);
    }
    slot.value = value;
  }
}
