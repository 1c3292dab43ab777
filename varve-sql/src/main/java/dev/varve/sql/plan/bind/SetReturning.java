package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The calls of table functions in one select list. Each stands for a column of a join with the
/// rows that the list would otherwise have.
final class SetReturning {
  /// The calls that are not planned yet, each after those in its arguments.
  private final Map<Var, Scalar> pending = new LinkedHashMap<>();

  private final Map<Scalar, Var> known = new HashMap<>();

  /// Returns the column for a call of a table function, and any other value as it is.
  static Scalar lift(Scalar value, Scope scope) {
    TableFunction function = TableCall.functionOf(value);
    if (function == null) {
      return value;
    }
    SetReturning sets = scope.sets;
    if (sets == null) {
      throw misplaced();
    }
    Var column = Scalars.isVolatile(value) ? null : sets.known.get(value);
    if (column == null) {
      column = new Var(PlanText.label(value), typeOf(function, value));
      column.takesFrom(List.of(value));
      sets.known.put(value, column);
      sets.pending.put(column, value);
    }
    return column;
  }

  /// Several columns become one row value.
  private static SqlType typeOf(TableFunction function, Scalar call) {
    List<TableFunction.Field> columns = function.columns(call.type());
    return switch (function.shape()) {
      case VALUES -> columns.isEmpty() ? call.type() : columns.getFirst().type();
      case ROWS ->
          RowType.anonymous(
                  columns.stream().map(TableFunction.Field::name).toList(),
                  columns.stream().map(TableFunction.Field::type).toList())
              .type();
      case RECORDS -> RowType.RECORD;
    };
  }

  private static SqlException misplaced() {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "a set-returning function is not allowed here; move it to a LATERAL entry of FROM");
  }

  /// Returns the expression with its call, if that is its outermost part and its only one.
  Scalar outermost(Scalar value) {
    Scalar call = value instanceof Var column ? pending.remove(column) : null;
    if (!pending.isEmpty()) {
      throw misplaced();
    }
    return call == null ? value : call;
  }

  /// Rejects a call that would be evaluated only under a condition.
  void check(Scalar value) {
    if (!pending.isEmpty()
        && Scalars.any(
            value,
            part ->
                (part.is(Op.CASE) || part.is(Op.COALESCE))
                    && Scalars.reads(part, pending.keySet()))) {
      throw misplaced();
    }
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  void rewrite(UnaryOperator<Scalar> rewriter) {
    pending.replaceAll((_, call) -> rewriter.apply(call));
  }

  /// Joins the input with all remaining calls.
  Rel over(Rel input) {
    return over(input, List.copyOf(pending.keySet()));
  }

  /// Joins the input with the calls that the values read. Calls of one depth run side by side.
  Rel over(Rel input, List<Scalar> values) {
    if (pending.isEmpty()) {
      return input;
    }
    Set<Var> wanted = Scalars.columns(values);
    for (Var column : List.copyOf(pending.keySet()).reversed()) {
      if (wanted.contains(column)) {
        wanted.addAll(Scalars.columns(List.of(requireNonNull(pending.get(column)))));
      }
    }
    Rel plan = input;
    while (!Collections.disjoint(wanted, pending.keySet())) {
      List<TableCall> level = new ArrayList<>();
      pending.forEach((column, call) -> {
        if (wanted.contains(column) && !Scalars.reads(call, pending.keySet())) {
          level.add(asValues(call, column));
        }
      });
      level.forEach(call -> pending.remove(call.columns().getFirst()));
      plan = new Rel.LoopJoin(JoinType.INNER, plan, new Rel.Functions(level, null));
    }
    return plan;
  }

  private static TableCall asValues(Scalar call, Var column) {
    if (requireNonNull(TableCall.functionOf(call)).shape() == TableFunction.Shape.RECORDS) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          PlanText.label(call) + " needs a column definition list; call it in FROM");
    }
    return TableCall.of(call, column);
  }
}
