package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.PlanText;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.GroupingSets;
import dev.varve.sql.plan.compose.Projection;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The keys and aggregates of one `SELECT`.
final class Grouping {
  private final Binder binder;
  private final Rel from;
  private final Scope scope;
  private final Set<Var> ungrouped;
  private final Projection inputs;
  private final Map<Scalar, Var> keys = new LinkedHashMap<>();
  private final Map<List<Object>, SetCall> calls = new LinkedHashMap<>();
  private final Map<Var, List<Scalar>> directArguments = new LinkedHashMap<>();
  private final List<Scalar> perGroup = new ArrayList<>();

  /// The calls of `GROUPING`, by their arguments.
  private final Map<List<Scalar>, Var> masks = new LinkedHashMap<>();

  /// The grouping sets; empty without `GROUP BY`.
  private List<Set<Scalar>> sets = List.of();

  /// The ids of the tables whose primary key stands for their other columns.
  final List<Integer> keyedTables = new ArrayList<>(0);

  Grouping(Binder binder, Rel from, Scope scope) {
    this.binder = binder;
    this.from = from;
    this.scope = scope;
    ungrouped = Rels.columns(from);
    inputs = new Projection(from);
  }

  boolean isEmpty() {
    return sets.isEmpty() && calls.isEmpty() && masks.isEmpty();
  }

  boolean hasSeveralSets() {
    return sets.size() > 1;
  }

  Var input(Scalar value) {
    return inputs.add(value);
  }

  void groupBy(List<Set<Scalar>> groupingSets) {
    sets = groupingSets;
    sets.forEach(set -> set.forEach(key -> keys.computeIfAbsent(key, inputs::add)));
  }

  /// Returns the column that has a bit for each of these keys, set where the key is not grouped.
  Var mask(List<Scalar> of) {
    if (of.size() >= Integer.SIZE) {
      throw new SqlException(SqlState.TOO_MANY_ARGUMENTS, "GROUPING takes at most 31 arguments");
    }
    return masks.computeIfAbsent(
        of, _ -> new Var("grouping(" + PlanText.list(of, ", ") + ")", SqlType.INTEGER));
  }

  List<Scalar> keys() {
    return List.copyOf(keys.keySet());
  }

  /// Adds a call. `direct` are the arguments before `WITHIN GROUP`, which must be grouped.
  Var add(SetCall call, List<Scalar> direct) {
    Var result =
        calls
            .computeIfAbsent(
                List.of(call.function(), call.args(), call.distinct(), call.order()), _ -> call)
            .result();
    directArguments.put(result, direct);
    return result;
  }

  /// Demands that a value is the same for all rows of a group.
  void requireGrouped(Scalar value) {
    perGroup.add(value);
  }

  boolean containsAggregate(List<Scalar> values) {
    Set<Var> read = Scalars.columns(values);
    return calls.values().stream().anyMatch(call -> read.contains(call.result()))
        || !Collections.disjoint(read, masks.values());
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
                      + " must appear in the GROUP BY clause or be used in an aggregate function")
              .at(scope.mentions.getOrDefault(column, -1));
        }
        keys.put(column, column);
        sets.forEach(set -> set.add(column));
      }
    }
    return result;
  }

  /// Returns whether the primary key of the column's table is in every grouping set.
  private boolean dependsOnKeys(Rel rel, Var column) {
    if (rel instanceof Rel.Scan scan && scan.columns().contains(column)) {
      Index key = scan.table().alone().immediatePrimaryKey();
      boolean depends =
          key != null
              && key.columns().stream()
                  .allMatch(
                      i ->
                          !sets.isEmpty()
                              && sets.stream()
                                  .allMatch(set -> set.contains(scan.columns().get(i))));
      if (depends) {
        keyedTables.add(scan.table().id());
      }
      return depends;
    }
    return Rels.inputs(rel).stream().anyMatch(input -> dependsOnKeys(input, column));
  }

  /// Plans the grouping of an input that extends the rows of `FROM`.
  Rel plan(Rel input) {
    perGroup.replaceAll(this::grouped);
    directArguments.replaceAll((_, values) -> values.stream().map(this::grouped).toList());
    if (!masks.keySet().stream().allMatch(keys.keySet()::containsAll)) {
      throw new SqlException(
          SqlState.GROUPING_ERROR,
          "the arguments of GROUPING must be keys of its query's GROUP BY");
    }
    if (keys.isEmpty() && calls.isEmpty()) {
      return new Rel.Rows(List.of(), Collections.nCopies(Math.max(1, sets.size()), List.of()));
    }
    if (sets.size() > 1) {
      return new GroupingSets(sets, keys, masks)
          .plan(
              binder.types,
              binder.statement == null ? null : binder.statement.tuning(),
              inputs.over(input),
              List.copyOf(calls.values()),
              directArguments);
    }
    Rel plan =
        new Rel.Aggregate(
            inputs.over(input), List.copyOf(keys.values()), List.copyOf(calls.values()));
    return masks.isEmpty()
        ? plan
        : new Rel.Compute(
            plan,
            List.copyOf(masks.values()),
            Collections.nCopies(masks.size(), new Scalar.Constant(0L, SqlType.INTEGER)));
  }
}
