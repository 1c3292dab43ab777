package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.SortKey;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.IndexExpressions;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds each partial or expression index once for each scan, however often the scan is planned.
final class ComputedIndexes {
  private record Use(Var rowKey, int indexId) {}

  private final StatementContext context;
  private final FunctionRegistry functions;
  private final Map<Use, IndexExpressions> bound = new HashMap<>();
  private final Map<Var, Scalar> definitions = new HashMap<>();

  ComputedIndexes(StatementContext context, FunctionRegistry functions) {
    this.context = context;
    this.functions = functions;
  }

  /// Returns null if the index needs a function that is not installed.
  @Nullable IndexExpressions of(Rel.Scan scan, Index index) {
    try {
      return bound.computeIfAbsent(
          new Use(scan.columns().getLast(), index.id()),
          _ -> IndexExpressions.of(index, scan, context.schema(), functions));
    } catch (SqlException e) {
      if (e.state() != SqlState.UNDEFINED_FUNCTION) {
        throw e;
      }
      return null;
    }
  }

  /// Returns whether an index of the input may be in the order of computed columns. If so, notes
  /// their expressions for [#column].
  boolean mayOrder(Rel.Compute compute) {
    if (Scalars.columns(compute.values()).stream().noneMatch(ComputedIndexes::hasComputedIndex)
        && !SearchPlanner.mayRank(compute)) {
      return false;
    }
    IdentityHashMap<Scalar, Scalar> fixed = new IdentityHashMap<>();
    if (SearchPlanner.mayRank(compute)) {
      collectFixed(compute.input(), fixed);
    }
    for (int i = 0; i < compute.columns().size(); i++) {
      definitions.put(compute.columns().get(i), Scalars.replace(compute.values().get(i), fixed));
    }
    return true;
  }

  /// Finds the columns with one value for all rows, such as a query's vector in a `WITH` clause.
  private static void collectFixed(Rel rel, Map<Scalar, Scalar> fixed) {
    if (rel instanceof Rel.CommonScan scan && scan.table().canInline()) {
      collectFixed(scan.table().query().logical(), fixed);
    }
    Rels.inputs(rel).forEach(input -> collectFixed(input, fixed));
    if (rel instanceof Rel.Compute compute) {
      for (int i = 0; i < compute.columns().size(); i++) {
        Scalar value = compute.values().get(i);
        if (!compute.columns().get(i).isPadded()
            && Scalars.columns(List.of(value)).isEmpty()
            && !Scalars.isVolatile(value)) {
          fixed.put(compute.columns().get(i), value);
        }
      }
    }
  }

  private static boolean hasComputedIndex(Var column) {
    Table table = column.table();
    return table != null && table.indexes().stream().anyMatch(Index::isComputed);
  }

  /// Returns whether [#mayOrder] has noted a column's expression.
  boolean defines(Var column) {
    return definitions.containsKey(column);
  }

  /// Returns a column's expression with those of its own columns filled in, as far as they are
  /// noted and as a [RankOrder] needs them.
  Scalar definition(Var column) {
    Scalar value = definitions.getOrDefault(column, column);
    Set<Var> read = Scalars.columns(List.of(value));
    read.removeIf(each -> !each.type().isFloat() || !definitions.containsKey(each));
    // Filling in several columns could double the expression at each level of nested views.
    return read.size() == 1
            && value.args().stream().filter(arg -> Scalars.reads(arg, read)).count() <= 1
        ? Scalars.replace(value, Map.of(read.iterator().next(), definition(read.iterator().next())))
        : value;
  }

  /// Returns the columns from which a goal's sort columns are computed.
  Set<Var> sources(Goal goal) {
    return Scalars.columns(SortKey.columns(goal.order()).stream().map(this::definition).toList());
  }

  /// Returns a column that stands for an expression: the one that a goal sorts by, or a new one.
  Var column(Scalar expression, Goal goal) {
    return SortKey.columns(goal.order()).stream()
        .filter(column -> expression.equals(definitions.get(column)))
        .findFirst()
        .orElseGet(() -> new Var("expression", expression.type()));
  }

  /// Binds stored text over the columns of a scan.
  Scalar bind(String sql, Rel.Scan scan) {
    return IndexExpressions.bind(sql, scan, context.schema(), functions);
  }
}
