package dev.varve.sql.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of a logical plan that is evaluated again when a locked row has changed. All other rows
/// that went into the same result row stay as they were.
///
/// @param plan the targets' scans, with the filters, computations and joins above them. Each other
///   input is a [Rel.Rows] without rows.
/// @param runsSubqueries false if they may need other shards
@NullMarked
public record Recheck(Rel plan, boolean runsSubqueries) {
  /// Returns null if a target is below an operator that combines its rows, or is chosen by its row
  /// key.
  public static @Nullable Recheck of(Rel logical, List<Rel.Scan> targets) {
    List<Var> keys = targets.stream().map(scan -> scan.columns().getLast()).toList();
    Rel plan = prune(logical, keys);
    return plan == null || testsKey(plan, keys) ? null : new Recheck(plan, !gathers(logical));
  }

  private static @Nullable Rel prune(Rel rel, List<Var> keys) {
    Set<Var> columns = Rels.columns(rel);
    if (Collections.disjoint(columns, keys)) {
      return new Rel.Rows(List.copyOf(columns), List.of());
    }
    return switch (rel) {
      case Rel.Scan r -> r;
      case Rel.Filter _, Rel.Compute _ -> {
        Rel whole = ((Rel.Unary) rel).input();
        Rel input = prune(whole, keys);
        yield input == null ? null : Rels.replace(rel, whole, input);
      }
      case Rel.Join r -> join(r.type(), r, r.conditions(), keys);
      case Rel.LoopJoin r ->
          join(r.type(), r, r.right() instanceof Rel.Filter on ? on.conditions() : List.of(), keys);
      case Rel.Gather r when r.change() == null -> prune(r.fragment(), keys);
      case Rel.Barrier _, Rel.Sort _, Rel.Lock _ -> prune(((Rel.Unary) rel).input(), keys);
      default -> null;
    };
  }

  private static @Nullable Rel join(
      JoinType type, Rel.Binary join, List<Scalar> on, List<Var> keys) {
    Rel left = prune(join.left(), keys);
    Rel right = prune(join.right(), keys);
    return left == null || right == null || !type.returnsPairs()
        ? null
        : new Rel.Join(type, left, right, on);
  }

  /// In PostgreSQL an update gives a row another `ctid`, and applications rely on that to detect
  /// it.
  private static boolean testsKey(Rel rel, List<Var> keys) {
    return (!(rel instanceof Rel.Compute)
            && !Collections.disjoint(Scalars.columns(Rels.expressions(rel)), keys))
        || Rels.inputs(rel).stream().anyMatch(input -> testsKey(input, keys));
  }

  private static boolean gathers(Rel rel) {
    return rel instanceof Rel.Gather
        || Rels.inputs(rel).stream().anyMatch(Recheck::gathers)
        || Scalars.subqueries(Rels.expressions(rel)).stream()
            .anyMatch(each -> gathers(each.logical()));
  }

  /// Returns the expressions whose subqueries need plans.
  public List<Scalar> expressions() {
    List<Scalar> all = new ArrayList<>();
    if (runsSubqueries) {
      Rels.visit(plan, rel -> all.addAll(Rels.expressions(rel)));
    }
    return all;
  }
}
