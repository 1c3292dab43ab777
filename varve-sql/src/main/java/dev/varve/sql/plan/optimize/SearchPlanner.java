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
import dev.varve.sql.plan.bind.IndexExpressions;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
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
  @Nullable Candidate ranked(Rel.Limit limit, double rows, Optimizer optimizer) {
    if (limit.count() == Scalars.NULL
        || !(limit.input() instanceof Rel.Sort sort)
        || sort.keys().getFirst().column().table() != null) {
      return null;
    }
    SortKey key = sort.keys().getFirst();
    IdentityHashMap<Scalar, Scalar> definitions = new IdentityHashMap<>();
    List<RankedInput> inputs = RankedInput.all(sort.input(), definitions);
    if (!(definitions.get(key.column()) instanceof Scalar.Call call)
        || Rels.expressions(limit).stream().anyMatch(Scalars::isVolatile)) {
      return null;
    }
    for (RankedInput input : inputs) {
      Rel plan = narrowed(limit, rows, input, call, optimizer);
      if (plan != null) {
        return optimizer.plan(
            new Rel.Sort(plan, sort.keys()), List.of(), new Goal(List.of(), Math.max(1, rows)));
      }
    }
    return null;
  }

  /// Returns the sort's input with a ranked scan of one table, or null.
  private @Nullable Rel narrowed(
      Rel.Limit limit, double rows, RankedInput input, Scalar.Call order, Optimizer optimizer) {
    Rel.Scan scan = input.scan();
    if (scan.table().indexes().stream().allMatch(Index::isOrdered)) {
      return null;
    }
    Rel.Sort sort = (Rel.Sort) limit.input();
    Set<Var> others = input.otherColumns();
    List<Scalar> own = new ArrayList<>(input.conditions());
    boolean narrows =
        !Conditions.take(own, each -> Scalars.reads(each, others)).isEmpty()
            || input.hasNarrowingJoin();
    if (narrows ? Rels.isVolatile(sort) : own.stream().anyMatch(Scalars::isVolatile)) {
      return null;
    }
    if (input.hidesRows()) {
      // A test of the whole plan would compute the reader's columns for hidden rows.
      if (narrows || input.isJoined() || order.args().size() != 2) {
        return null;
      }
      estimates.hide(Set.copyOf(scan.columns()));
    }
    for (Index index : scan.table().indexes()) {
      Scalar query =
          index.isReadable() ? query(scan, index, own, order, sort.keys().getFirst()) : null;
      if (query == null
          || Scalars.reads(query, others)
          || (input.isJoined() && keepsFew(input, sort, rows, optimizer))) {
        continue;
      }
      List<Scalar> tests =
          Rels.concat(
              Estimates.cheapFirst(own), narrows ? List.of(input.yieldsRow(own)) : List.of());
      Access.Ranking ranking =
          new Access.Ranking(
              index,
              query,
              limit.count(),
              limit.offset(),
              sort.keys().size() > 1,
              Scalars.join(Op.AND, tests));
      Candidate found =
          new ScanPlanner(context, estimates, scan, own, Goal.NONE).ranked(ranking, rows);
      return found == null ? null : input.with(optimizer.pin(found), own);
    }
    return null;
  }

  /// Returns whether a join reaches so few of a table's rows by index that sorting them is cheaper
  /// than testing hits, of which only that share passes.
  private boolean keepsFew(RankedInput input, Rel.Sort sort, double wanted, Optimizer optimizer) {
    Candidate plain = optimizer.plan(sort.input(), List.of(), Goal.NONE);
    boolean[] scanned = {false};
    Rels.visit(
        plain.plan(),
        rel ->
            scanned[0] |=
                rel instanceof Rel.Scan scan
                    && scan.columns().equals(input.scan().columns())
                    && scan.access() instanceof Access.Full);
    return !scanned[0]
        && plain.rows() < wanted * estimates.rows(input.scan().table()) / plain.rows();
  }

  /// Returns the value by whose score or distance the index would rank the rows.
  private @Nullable Scalar query(
      Rel.Scan scan, Index index, List<Scalar> conditions, Scalar.Call call, SortKey key) {
    DerivedKind kind = context.derivedKind(index.kind());
    if (kind == null || !kind.ranks(index, call.name(), key.descending())) {
      return null;
    }
    if (call.args().size() != 2) {
      List<Scalar> operands = index.isComputed() ? null : operands(call, scan, index);
      return operands == null ? null : operands.getFirst();
    }
    Scalar value = indexed(scan, index, conditions);
    // A distance is symmetric, and is null for a null value.
    int side = value == null ? -1 : call.args().indexOf(value);
    return side < 0
            || !call.function().parameterTypes().get(side).isSame(call.arg(side).type())
            || (key.nullsFirst() && !(value instanceof Var column && !column.nullable()))
            || !Restriction.isKnown(call.arg(1 - side), scan.columns())
        ? null
        : argument(call, 1 - side);
  }

  /// Returns an index's column or expression, if it has all rows that the conditions allow.
  private @Nullable Scalar indexed(Rel.Scan scan, Index index, List<Scalar> conditions) {
    if (!index.isComputed()) {
      return scan.columns().get(index.columns().getFirst());
    }
    IndexExpressions bound = estimates.computed.of(scan, index);
    return bound != null && estimates.implies(conditions, bound.predicate())
        ? bound.key().getFirst()
        : null;
  }
}
