package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Plans scans that use derived indexes, or several indexes at once.
final class SearchPlanner {
  private final StatementContext context;
  private final Estimates estimates;

  SearchPlanner(StatementContext context, Estimates estimates) {
    this.context = context;
    this.estimates = estimates;
  }

  /// Returns the arguments between the index's columns and its name, if the call has that form and
  /// they do not depend on the row.
  static @Nullable List<Scalar> operands(Scalar.Call call, Rel.Scan scan, Index index) {
    List<Scalar> args = call.args();
    int width = index.columns().size();
    if (args.size() < width + 2
        || !(args.getLast() instanceof Scalar.Constant(String name, SqlType _))
        || !(name.equals(index.name()) || name.endsWith("." + Parser.quote(index.name())))
        || !index.columns().stream()
            .allMatch(i -> args.subList(0, width).contains(scan.columns().get(i)))) {
      return null;
    }
    List<Scalar> operands =
        IntStream.range(width, args.size() - 1).mapToObj(i -> argument(call, i)).toList();
    return operands.stream().allMatch(operand -> Restriction.isKnown(operand, scan.columns()))
        ? operands
        : null;
  }

  private static Scalar argument(Scalar.Call call, int position) {
    return Scalars.cast(call.arg(position), call.function().parameterTypes().get(position));
  }

  /// Returns the scan of a plan that is only a scan and a filter.
  static Rel.@Nullable Scan scanOf(Rel plan) {
    return (plan instanceof Rel.Filter filter ? filter.input() : plan) instanceof Rel.Scan scan
        ? scan
        : null;
  }

  /// Returns an input for a limit over a sort, if an index can find the first rows of that sort.
  /// The sort stays in the plan and orders those candidates exactly.
  @Nullable Candidate ranked(Rel.Limit limit, double rows) {
    if (limit.count() == Scalars.NULL || !(limit.input() instanceof Rel.Sort sort)) {
      return null;
    }
    List<Rel.Compute> computes = new ArrayList<>();
    Scalar order = sort.keys().getFirst().column();
    Rel source = sort.input();
    while (source instanceof Rel.Compute compute) {
      int position = compute.columns().indexOf(order);
      order = position < 0 ? order : compute.values().get(position);
      computes.addFirst(compute);
      source = compute.input();
    }
    Rel.Scan scan = scanOf(source);
    if (scan == null
        || !(order instanceof Scalar.Call call)
        || Rels.expressions(limit).stream().anyMatch(Scalars::isVolatile)
        || Rels.isVolatile(source)) {
      return null;
    }
    List<Scalar> conditions =
        source instanceof Rel.Filter filter ? Conditions.simplify(filter.conditions()) : List.of();
    for (Index index : scan.table().readableIndexes()) {
      Scalar query = query(scan, index, call, sort.keys().getFirst());
      if (query != null) {
        Access.Ranking ranking =
            new Access.Ranking(
                index,
                query,
                limit.count(),
                limit.offset(),
                sort.keys().size() > 1,
                Scalars.join(Op.AND, Estimates.cheapFirst(conditions)));
        Candidate found =
            new ScanPlanner(context, estimates, scan, conditions, Goal.NONE).ranked(ranking, rows);
        return found == null ? null : sorted(found, computes, sort);
      }
    }
    return null;
  }

  private Candidate sorted(Candidate found, List<Rel.Compute> computes, Rel.Sort sort) {
    Rel plan = found.plan();
    for (Rel.Compute compute : computes) {
      plan =
          estimates
              .candidate(
                  new Rel.Compute(plan, compute.columns(), compute.values()),
                  found.rows(),
                  found.cost(),
                  false)
              .plan();
    }
    return estimates.candidate(new Rel.Sort(plan, sort.keys()), found.rows(), found.cost(), false);
  }

  /// Returns the value by whose score or distance the index would rank the rows.
  private @Nullable Scalar query(Rel.Scan scan, Index index, Scalar.Call call, SortKey key) {
    DerivedKind kind = context.derivedKind(index.kind());
    if (kind == null || !kind.ranks(index, call.name(), key.descending())) {
      return null;
    }
    if (call.args().size() != 2) {
      List<Scalar> operands = operands(call, scan, index);
      return operands == null ? null : operands.getFirst();
    }
    // A distance is symmetric, and is null for a null column.
    Var column = scan.columns().get(index.columns().getFirst());
    int side = call.args().indexOf(column);
    return side < 0
            || (key.nullsFirst() && column.nullable())
            || !Restriction.isKnown(call.arg(1 - side), scan.columns())
        ? null
        : argument(call, 1 - side);
  }
}
