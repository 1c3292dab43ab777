package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.spatial.SpatialKind;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Replaces a sort by distance with a scan of a spatial index, nearest first.
record NearestPlanner(Estimates estimates, Goal goal) {
  /// Returns the cheaper of an unordered plan and, if there is one, its ordered equivalent.
  Candidate improve(Candidate unordered, Rel input, List<Scalar> filters) {
    if (!goal.isLimited() || goal.order().isEmpty()) {
      return unordered;
    }
    SortKey first = goal.order().getFirst();
    return first.descending() || first.nullsFirst()
        ? unordered
        : goal.cheaper(unordered, plan(input, first.column(), filters));
  }

  private @Nullable Candidate plan(Rel rel, Scalar distance, List<Scalar> filters) {
    return switch (rel) {
      case Rel.Compute compute when filters.isEmpty() -> {
        int at = compute.columns().indexOf(distance);
        Candidate input =
            plan(compute.input(), at < 0 ? distance : compute.values().get(at), filters);
        yield input == null
            ? null
            : estimates.candidate(
                new Rel.Compute(input.plan(), compute.columns(), compute.values()),
                input.rows(),
                input.cost(),
                true);
      }
      case Rel.Filter filter ->
          plan(
              filter.input(),
              distance,
              Rels.concat(Conditions.simplify(filter.conditions()), filters));
      case Rel.Scan scan
          when !scan.table().spansTables()
              && distance instanceof Scalar.Call call
              && breaksTiesByKey(scan) ->
          scan(scan, call, filters);
      default -> null;
    };
  }

  private boolean breaksTiesByKey(Rel.Scan scan) {
    Index primary = scan.table().primaryKey();
    List<SortKey> rest = goal.order().subList(1, goal.order().size());
    return rest.isEmpty()
        || (primary != null
            && !primary.space().banded()
            && rest.equals(
                primary.columns().stream()
                    .map(i -> SortKey.ascending(scan.columns().get(i)))
                    .toList()));
  }

  private @Nullable Candidate scan(Rel.Scan scan, Scalar.Call call, List<Scalar> filters) {
    for (Index index : scan.table().readableIndexes()) {
      SpatialKind kind = SpatialKind.named(index.kind());
      Var column = scan.columns().get(index.columns().getFirst());
      int side = call.args().indexOf(column);
      // A region may hold fewer rows than the limit, and only a search of that region ends early.
      if (kind == null
          || !kind.orders(call.name())
          || side < 0
          || !SpatialPlanner.measuresLike(call, column)
          || filters.stream()
              .anyMatch(f -> f instanceof Scalar.Call && f.args().contains(column))) {
        continue;
      }
      List<Scalar> operands =
          IntStream.range(0, call.args().size())
              .filter(i -> i != side)
              .mapToObj(i -> Scalars.cast(call.arg(i), call.function().parameterTypes().get(i)))
              .toList();
      if (operands.stream().allMatch(operand -> Restriction.isKnown(operand, scan.columns()))) {
        double rows = estimates.rows(scan.table());
        Rel nearest =
            new Rel.Scan(
                scan.table(),
                scan.alias(),
                scan.columns(),
                new Access.Search(index, call.name(), operands));
        return estimates.filter(
            estimates.candidate(nearest, rows, rows * ScanPlanner.GET_COST, true), filters);
      }
    }
    return null;
  }
}
