package dev.varve.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A query used as an expression. The optimizer replaces its plan in place.
public final class Subquery implements Scalar {
  /// How the rows become a value.
  public enum Kind {
    VALUE,
    /// The only row as an array, or null.
    ROW,
    /// An array of the values of all rows.
    ARRAY,
    EXISTS,
    /// Whether the operands compare as the operator demands with the columns of any row.
    ANY
  }

  private final Kind kind;
  private final List<Var> columns;
  private final Op op;
  private final List<Scalar> args;
  private final Set<Var> correlation;
  private final boolean isVolatile;
  private final Effect effect;
  private final Rel logical;
  private @Nullable Rel optimized;

  /// Creates a subquery. Only [Kind#ANY] uses the operator and its operands.
  public Subquery(Kind kind, Rel plan, List<Var> columns, Op op, List<Scalar> args) {
    this.kind = kind;
    this.columns = columns;
    this.op = op;
    this.args = args;
    logical = plan;
    correlation = Rels.correlation(plan);
    isVolatile = Rels.isVolatile(plan);
    effect = Effect.of(plan);
  }

  /// Returns `EXISTS (plan)`.
  public static Subquery exists(Rel plan) {
    return new Subquery(Kind.EXISTS, plan, List.of(), Op.EQ, List.of());
  }

  public Kind kind() {
    return kind;
  }

  public List<Var> columns() {
    return columns;
  }

  public Op op() {
    return op;
  }

  @Override
  public List<Scalar> args() {
    return args;
  }

  @Override
  public SqlType type() {
    if (kind == Kind.ARRAY) {
      return columns.getFirst().type().unconstrained().array();
    }
    return kind == Kind.VALUE
        ? columns.getFirst().type()
        : kind == Kind.ROW ? SqlType.NULL : SqlType.BOOLEAN;
  }

  /// Returns the columns of enclosing queries that the plan reads.
  public Set<Var> correlation() {
    return correlation;
  }

  /// Returns whether the plan calls a function such as `random()`.
  public boolean isVolatile() {
    return isVolatile;
  }

  /// Returns the effect of running the plan.
  public Effect effect() {
    return effect;
  }

  /// Returns the plan as bound.
  public Rel logical() {
    return logical;
  }

  /// Returns the optimized plan.
  public Rel plan() {
    return requireNonNull(optimized);
  }

  /// Replaces the optimized plan.
  public void replan(Rel plan) {
    optimized = plan;
  }

  /// Optimizes the plan unless that has been done.
  public void optimize(UnaryOperator<Rel> optimizer) {
    if (optimized == null) {
      optimized = optimizer.apply(logical);
    }
  }
}
