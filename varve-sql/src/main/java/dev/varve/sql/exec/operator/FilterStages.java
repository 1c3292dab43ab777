package dev.varve.sql.exec.operator;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Divides the conditions on a column table among several filters. Each then decodes its columns
/// only for the rows that passed the earlier ones.
final class FilterStages {
  private FilterStages() {}

  /// Returns the conditions of each filter, from the first to run.
  static List<List<Scalar>> of(Rel.Filter filter) {
    if (filter.conditions().size() < 2
        || !(filter.input() instanceof Rel.Scan scan)
        || !scan.table().space().columnar()
        || filter.conditions().stream().anyMatch(Scalars::isVolatile)) {
      return List.of(filter.conditions());
    }
    List<List<Scalar>> stages = new ArrayList<>();
    Set<Var> decoded = new HashSet<>();
    for (Scalar condition :
        filter.conditions().stream().sorted(Comparator.comparingInt(FilterStages::rank)).toList()) {
      if (decoded.addAll(Scalars.columns(List.of(condition))) || stages.isEmpty()) {
        stages.add(new ArrayList<>());
      }
      stages.getLast().add(condition);
    }
    return stages;
  }

  /// Only conditions that cannot fail move ahead, and of those the equalities come first.
  private static int rank(Scalar condition) {
    if (!Scalars.cannotFail(condition) || !Scalars.subqueries(List.of(condition)).isEmpty()) {
      return 2;
    }
    return condition.is(Op.EQ) || condition.is(Op.IN) ? 0 : 1;
  }
}
