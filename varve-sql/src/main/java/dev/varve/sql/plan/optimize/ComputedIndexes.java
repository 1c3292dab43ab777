package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.IndexExpressions;
import dev.varve.sql.storage.StatementContext;
import java.util.HashMap;
import java.util.Map;

/// Binds each partial or expression index once for each scan, however often the scan is planned.
final class ComputedIndexes {
  private record Use(Var rowKey, int indexId) {}

  private final StatementContext context;
  private final FunctionRegistry functions;
  private final Map<Use, IndexExpressions> bound = new HashMap<>();

  ComputedIndexes(StatementContext context, FunctionRegistry functions) {
    this.context = context;
    this.functions = functions;
  }

  IndexExpressions of(Rel.Scan scan, Index index) {
    return bound.computeIfAbsent(
        new Use(scan.columns().getLast(), index.id()),
        _ -> IndexExpressions.of(index, scan, context.schema(), functions));
  }
}
