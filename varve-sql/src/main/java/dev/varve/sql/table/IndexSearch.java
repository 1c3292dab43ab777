package dev.varve.sql.table;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.StatementContext;

/// The rows that a spatial, derived or plug-in index finds for `function(column, operands...)`.
public record IndexSearch(Table table, Index index, String function) implements RowSource {
  @Override
  public Rows open(Request request) {
    StatementContext statement = request.statement();
    return new CursorRows(
        statement.derivedKind(index.kind()) == null
            ? statement
                .reads()
                .search(table, index, function, request.operands(), request.columns())
            : statement
                .reads()
                .fetch(
                    table,
                    () -> statement.derived(table, index).matching(request.operands()),
                    request.columns()));
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, index);
  }
}
