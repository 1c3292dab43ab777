package dev.varve.sql.plan.optimize;

import dev.varve.sql.plan.CommonTable;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the rows of a stored `WITH` query that none of its readers wants.
final class SharedFilters {
  private static final int MAX_READERS = 32;

  private final Folding folding;

  /// For each reader, by its first column, the conditions that all its candidate plans apply. They
  /// are in terms of the query's own columns.
  private final Map<CommonTable, Map<Var, List<Scalar>>> readers = new LinkedHashMap<>();

  SharedFilters(Folding folding) {
    this.folding = folding;
  }

  /// Notes the filters of one candidate plan for a reader. The query must have been planned.
  void note(Rel.CommonScan scan, List<Scalar> filters) {
    if (scan.columns().isEmpty() || !scan.table().canFilter()) {
      return;
    }
    IdentityHashMap<Scalar, Var> renamed = new IdentityHashMap<>();
    for (int i = 0; i < scan.columns().size(); i++) {
      renamed.put(scan.columns().get(i), scan.table().query().columns().get(i));
    }
    List<Scalar> usable = new ArrayList<>();
    for (Scalar filter : filters) {
      Set<Var> read = Scalars.columns(List.of(filter));
      if (read.size() == 1 && scan.columns().containsAll(read) && folding.isHarmless(filter)) {
        usable.add(Scalars.replace(filter, renamed));
      }
    }
    readers
        .computeIfAbsent(scan.table(), _ -> new LinkedHashMap<>())
        .computeIfAbsent(scan.columns().getFirst(), _ -> usable)
        .retainAll(List.copyOf(usable));
  }

  /// Returns the queries with readers, each before those that it reads.
  List<CommonTable> tables() {
    return List.copyOf(readers.keySet()).reversed();
  }

  /// Returns a condition for each column that all readers restrict.
  List<Scalar> of(CommonTable table) {
    Collection<List<Scalar>> all = readers.getOrDefault(table, Map.of()).values();
    if (all.size() != table.readers() || all.size() > MAX_READERS) {
      return List.of();
    }
    List<Scalar> conditions = new ArrayList<>();
    for (Var column : table.query().columns()) {
      List<Scalar> alternatives =
          all.stream()
              .map(own -> own.stream().filter(f -> Scalars.reads(f, Set.of(column))).toList())
              .map(own -> Scalars.join(Op.AND, own))
              .distinct()
              .toList();
      if (!alternatives.contains(Scalars.TRUE)) {
        conditions.add(Scalars.join(Op.OR, alternatives));
      }
    }
    return Conditions.simplify(conditions);
  }
}
