package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.JoinType;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/// One table of a plan that can be cut down to its best rows before the rest of the plan runs. If
/// each kept row yields a result row, the plan's best `n` rows come from the table's best `n`.
///
/// @param path the operators from the plan's root down to the scan, which is not included
record RankedInput(List<Rel> path, Rel.Scan scan) {
  private static final Rel ONE_ROW = new Rel.Rows(List.of(), List.of(List.of()));

  /// Returns the tables whose rows are never replaced by nulls, and notes the computed columns.
  static List<RankedInput> all(Rel plan, IdentityHashMap<Scalar, Scalar> definitions) {
    List<RankedInput> found = new ArrayList<>();
    collect(plan, List.of(), definitions, found);
    return found;
  }

  private static void collect(
      Rel rel,
      List<Rel> above,
      IdentityHashMap<Scalar, Scalar> definitions,
      List<RankedInput> found) {
    if (rel instanceof Rel.Scan scan && !scan.table().spansTables()) {
      found.add(new RankedInput(above, scan));
    }
    List<Rel> inputs =
        switch (rel) {
          case Rel.Filter _, Rel.Compute _ -> Rels.inputs(rel);
          case Rel.Barrier _ when above.stream().allMatch(RankedInput::mayMeetHiddenRows) ->
              Rels.inputs(rel);
          case Rel.CommonScan r when r.table().canInline() -> List.of(r.table().query().logical());
          case Rel.Join r when r.type() == JoinType.INNER -> Rels.inputs(rel);
          case Rel.Join r when r.type() != JoinType.FULL -> List.of(r.left());
          case Rel.LoopJoin r -> List.of(r.left());
          default -> List.of();
        };
    for (Rel input : inputs) {
      collect(input, Rels.concat(above, List.of(rel)), definitions, found);
    }
    if (rel instanceof Rel.Compute compute) {
      for (int i = 0; i < compute.columns().size(); i++) {
        Scalar value = Scalars.replace(compute.values().get(i), definitions);
        if (isSmall(value)) {
          definitions.put(compute.columns().get(i), value);
        }
      }
    }
  }

  /// The index tests the conditions above a barrier together with those below it. Columns are still
  /// computed afterwards.
  private static boolean mayMeetHiddenRows(Rel rel) {
    return rel instanceof Rel.Compute
        || rel instanceof Rel.Barrier
        || (rel instanceof Rel.Filter filter
            && filter.conditions().stream().allMatch(RankedInput::onlyCompares));
  }

  private static boolean onlyCompares(Scalar condition) {
    return Scalars.cannotFail(condition) && Scalars.subqueries(List.of(condition)).isEmpty();
  }

  /// Returns whether the table is below a barrier.
  boolean hidesRows() {
    return path.stream().anyMatch(Rel.Barrier.class::isInstance);
  }

  /// Nested views could otherwise double a definition at each level.
  private static boolean isSmall(Scalar value) {
    int[] parts = {0};
    return !Scalars.any(value, part -> (parts[0] += part.args().isEmpty() ? 0 : 1) > 1000);
  }

  /// Returns whether the table is joined to anything.
  boolean isJoined() {
    return path.stream().anyMatch(Rel.Binary.class::isInstance);
  }

  /// Returns the conditions that every result row satisfies.
  List<Scalar> conditions() {
    List<Scalar> all = new ArrayList<>();
    for (Rel rel : path) {
      if (rel instanceof Rel.Filter filter) {
        all.addAll(Conditions.simplify(filter.conditions()));
      } else if (rel instanceof Rel.Join join && join.type() == JoinType.INNER) {
        all.addAll(Conditions.simplify(join.conditions()));
      }
    }
    return all;
  }

  /// Returns the columns that the plan adds to the table's.
  Set<Var> otherColumns() {
    Set<Var> others = new HashSet<>();
    path.forEach(rel -> others.addAll(Rels.columns(rel)));
    scan.columns().forEach(others::remove);
    return others;
  }

  /// Returns whether a join can drop a row of the table without any of [#conditions].
  boolean hasNarrowingJoin() {
    return path.stream()
        .anyMatch(
            rel ->
                (rel instanceof Rel.Join join && join.type() != JoinType.LEFT)
                    || (rel instanceof Rel.LoopJoin loop && loop.type() != JoinType.LEFT));
  }

  /// Returns the condition that a row of the table which has passed some tests yields a result row.
  Scalar yieldsRow(List<Scalar> passed) {
    return Subquery.exists(with(ONE_ROW, passed));
  }

  /// Returns the plan with another input in place of the scan, and without the conditions that the
  /// input has applied.
  Rel with(Rel input, List<Scalar> applied) {
    Rel old = scan;
    Rel plan = input;
    for (Rel parent : path.reversed()) {
      plan =
          switch (parent) {
            case Rel.Filter r -> Rels.filter(plan, without(r.conditions(), applied));
            case Rel.Compute r -> new Rel.Compute(plan, r.columns(), r.values());
            case Rel.Barrier r -> new Rel.Barrier(plan, r.view(), r.opaque(), r.gate());
            case Rel.LoopJoin r -> new Rel.LoopJoin(r.type(), plan, r.right());
            case Rel.Join r -> join(r, plan, r.left() == old ? r.right() : r.left(), applied);
            default -> plan;
          };
      old = parent;
    }
    return plan;
  }

  private static Rel join(Rel.Join join, Rel changed, Rel other, List<Scalar> applied) {
    if (join.type() != JoinType.INNER) {
      return new Rel.Join(join.type(), changed, other, join.conditions());
    }
    List<Scalar> rest = without(join.conditions(), applied);
    return changed == ONE_ROW
        ? Rels.filter(other, rest)
        : new Rel.Join(JoinType.INNER, changed, other, rest);
  }

  private static List<Scalar> without(List<Scalar> conditions, List<Scalar> applied) {
    return Conditions.simplify(conditions).stream()
        .filter(each -> !applied.contains(each))
        .toList();
  }
}
