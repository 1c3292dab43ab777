package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The keys and aggregates of one `SELECT`.
final class Grouping {
  private final Rel from;
  private final Scope scope;
  private final Set<Var> ungrouped;
  private final Projection inputs;
  private final Map<Scalar, Var> keys = new LinkedHashMap<>();
  private final Map<List<Object>, SetCall> calls = new LinkedHashMap<>();
  private final List<Scalar> perGroup = new ArrayList<>();

  Grouping(Rel from, Scope scope) {
    this.from = from;
    this.scope = scope;
    ungrouped = Rels.columns(from);
    inputs = new Projection(from);
  }

  boolean isEmpty() {
    return keys.isEmpty() && calls.isEmpty();
  }

  Var input(Scalar value) {
    return inputs.add(value);
  }

  void addKey(Scalar key) {
    keys.computeIfAbsent(key, inputs::add);
  }

  List<Scalar> keys() {
    return List.copyOf(keys.keySet());
  }

  Var add(SetCall call) {
    return calls
        .computeIfAbsent(
            List.of(call.function(), call.args(), call.distinct(), call.order()), _ -> call)
        .result();
  }

  /// Demands that a value is the same for all rows of a group.
  void requireGrouped(Scalar value) {
    perGroup.add(value);
  }

  boolean containsAggregate(List<Scalar> values) {
    Set<Var> read = Scalars.columns(values);
    return calls.values().stream().anyMatch(call -> read.contains(call.result()));
  }

  /// Rewrites an expression over rows into one over groups.
  Scalar grouped(Scalar value) {
    Scalar result = Scalars.replace(value, keys);
    for (Var column : Scalars.columns(List.of(result))) {
      if (ungrouped.contains(column) && !keys.containsKey(column)) {
        if (!dependsOnKeys(from, column)) {
          throw new SqlException(
                  SqlState.GROUPING_ERROR,
                  "column "
                      + Names.quote(column.toString())
                      + " must appear in GROUP BY or in an aggregate function")
              .at(scope.mentions.getOrDefault(column, -1));
        }
        addKey(column);
      }
    }
    return result;
  }

  /// Returns whether the primary key of the column's table is among the keys.
  private boolean dependsOnKeys(Rel rel, Var column) {
    if (rel instanceof Rel.Scan scan && scan.columns().contains(column)) {
      Index key = scan.table().primaryKey();
      return key != null
          && key.columns().stream().allMatch(i -> keys.containsKey(scan.columns().get(i)));
    }
    return Rels.inputs(rel).stream().anyMatch(input -> dependsOnKeys(input, column));
  }

  /// Plans the grouping of an input that extends the rows of `FROM`.
  Rel plan(Rel input) {
    perGroup.replaceAll(this::grouped);
    return new Rel.Aggregate(
        inputs.over(input), List.copyOf(keys.values()), List.copyOf(calls.values()));
  }
}
