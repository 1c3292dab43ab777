package dev.varve.sql.exec.step;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Effect;
import dev.varve.sql.plan.LazyRows;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.table.IndexRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Why steps can run a plan, or that they cannot.
enum Shape {
  /// It reads or computes at most one row.
  ONE_ROW,
  /// Nobody can tell if it stops halfway and runs again, so steps may try it.
  REPEATABLE,
  /// It needs operators.
  OTHER;

  /// @param values the expressions that the steps evaluate for each resulting row
  static Shape of(Rel plan, List<? extends Scalar> values, Environment environment) {
    if (hasOneRow(plan)) {
      return ONE_ROW;
    }
    List<Rel> parts = new ArrayList<>();
    Rels.visit(plan, parts::add);
    if (!parts.stream().allMatch(Shape::isRepeatable)) {
      return OTHER;
    }
    List<Scalar> expressions = new ArrayList<>(values);
    List<Var> columns = new ArrayList<>();
    for (Rel part : parts) {
      expressions.addAll(Rels.expressions(part));
      columns.addAll(Rels.introduced(part));
    }
    Effect effect = Effect.of(expressions);
    // A column has one slot, so two steps must not both produce it.
    return !effect.isVolatile()
            && !environment.orders(effect)
            && expressions.stream().noneMatch(each -> Scalars.any(each, Shape::runsStatements))
            && Set.copyOf(columns).size() == columns.size()
        ? REPEATABLE
        : OTHER;
  }

  private static boolean hasOneRow(Rel rel) {
    return switch (rel) {
      case Rel.Scan scan -> scan.access() instanceof Access.Lookup;
      case Rel.Rows rows -> isOneRow(rows);
      case Rel.Filter _, Rel.Compute _, Rel.Barrier _, Rel.Limit _, Rel.Sort _, Rel.Lock _ ->
          hasOneRow(((Rel.Unary) rel).input());
      default -> false;
    };
  }

  private static boolean isOneRow(Rel.Rows rows) {
    return rows.rows().size() == 1 && !(rows.rows() instanceof LazyRows);
  }

  private static boolean isRepeatable(Rel rel) {
    return switch (rel) {
      case Rel.Scan scan -> readsRows(scan.table(), scan.access());
      case Rel.Rows rows -> isOneRow(rows);
      case Rel.Filter _, Rel.Compute _, Rel.Barrier _, Rel.Limit _, Rel.Sort _, Rel.LoopJoin _ ->
          true;
      default -> false;
    };
  }

  /// The other scans do work that their rows do not show, which the [Allowance] would not count.
  private static boolean readsRows(Table table, Access access) {
    return !table.isVirtual()
        && !table.space().columnar()
        && switch (access) {
          case Access.Lookup _, Access.Full _ -> true;
          case Access.Range range ->
              range.tests().isEmpty() && range.skip().equals(IndexRanges.Skip.NONE);
          default -> false;
        };
  }

  private static boolean runsStatements(Scalar part) {
    return part instanceof Subquery
        || (part instanceof Scalar.Call call && call.function().routine() != 0);
  }
}
