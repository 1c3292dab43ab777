package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The columns that a statement reads. The executor finds them again for the plan that it runs.
@NullMarked
final class ReadColumns {
  private final Set<Var> read = new HashSet<>();
  private final Set<Subquery> visited = new HashSet<>();

  boolean has(Var column) {
    return read.contains(column);
  }

  void add(List<? extends Scalar> expressions) {
    for (Scalar expression : expressions) {
      Scalars.visit(
          expression,
          part -> {
            if (part instanceof Var column) {
              read.add(column);
            } else if (part instanceof Subquery subquery && visited.add(subquery)) {
              read.addAll(subquery.columns());
              add(subquery.logical());
            }
          });
    }
  }

  /// Adds what a logical plan reads for the columns so far.
  void add(Rel rel) {
    switch (rel) {
      case Rel.Compute r -> addSources(r.columns(), r.values());
      case Rel.Union r -> r.branches().forEach(branch -> addSources(r.columns(), branch.columns()));
      case Rel.CommonScan r when r.table().canInline() -> add(r.table().query().logical());
      case Rel.Recursive r -> add(Rels.concat(r.seed().columns(), r.step().columns()));
      case Rel.GapFill r ->
          add(Rels.concat(r.expressions(), r.fills().stream().map(Rel.Fill::value).toList()));
      case Rel.Sort r -> add(SortKey.columns(r.keys()));
      case Rel.Aggregate r -> {
        add(r.keys());
        r.calls().forEach(call -> add(call.inputs()));
      }
      case Rel.Window r -> r.calls().forEach(call -> add(call.inputs()));
      default -> add(Rels.expressions(rel));
    }
    Rels.inputs(rel).reversed().forEach(this::add);
  }

  /// Adds the source of each column that is read.
  void addSources(List<Var> columns, List<? extends Scalar> sources) {
    for (int i = 0; i < columns.size(); i++) {
      if (has(columns.get(i))) {
        add(List.of(sources.get(i)));
      }
    }
  }
}
