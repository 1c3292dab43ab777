package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Workers;
import dev.varve.sql.exec.eval.Portability;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.statistics.KeyPieces;
import java.util.Collection;
import java.util.List;

/// Predicts for `EXPLAIN` how many threads a scan may use. The operators decide when they run.
public final class ExpectedThreads {
  private ExpectedThreads() {}

  /// Returns the most threads for an operator, which is 1 unless it is a scan that can be divided.
  ///
  /// @param rows the estimate for the operator
  /// @param above the operators that consume its rows, nearest first
  public static int of(StatementContext statement, Rel rel, long rows, List<Rel> above) {
    boolean divisible =
        switch (rel) {
          case Rel.FileScan _ -> KeyPieces.isLarge(statement, rows, 1);
          case Rel.Scan scan ->
              (scan.access() instanceof Access.Full
                      || (scan.access() instanceof Access.Range range && range.index().holdsRows()))
                  && !scan.table().isVirtual()
                  && KeyPieces.isLarge(statement, scan.table(), rows)
                  && !statement.hasOwnWrites(scan.table());
          default -> false;
        };
    return divisible && divides(rel, above) ? Workers.limit(statement) : 1;
  }

  private static boolean divides(Rel input, List<Rel> above) {
    if (above.isEmpty()) {
      return false;
    }
    List<Rel> rest = above.subList(1, above.size());
    boolean limited =
        rest.stream().filter(rel -> !(rel instanceof Rel.Compute)).findFirst().orElse(null)
            instanceof Rel.Limit;
    return switch (above.getFirst()) {
      case Rel.Filter filter -> !limited && arePortable(filter.conditions(), input);
      case Rel.Compute compute -> arePortable(compute.values(), input) && divides(compute, rest);
      case Rel.Barrier barrier -> divides(barrier, rest);
      case Rel.Aggregate aggregate ->
          aggregate.presorted().isEmpty()
              && aggregate.calls().stream().allMatch(HashAggregate::isOrderFree);
      case Rel.Sort sort -> limited && sort.presorted() == 0;
      case Rel.HashJoin _, Rel.TopOfGroups _ -> true;
      default -> false;
    };
  }

  private static boolean arePortable(List<Scalar> values, Rel input) {
    Collection<Var> columns = Rels.columns(input);
    return values.stream()
        .allMatch(value ->
            Portability.holds(
                value, part -> !Scalars.reads(part, columns) && !Scalars.isVolatile(part)));
  }
}
