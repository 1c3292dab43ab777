package dev.varve.sql.table;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.search.TermSearch;
import dev.varve.sql.term.TermClasses;
import java.util.List;

/// The rows that an inverted index finds for conditions of the form `part operator operand`.
public record InvertedSearch(Table table, Index index, List<Probe> probes) implements RowSource {
  /// A condition without its operand.
  public record Probe(int part, String operator) {}

  @Override
  public Rows open(Request request) {
    TermSearch search = new TermSearch(request.statement(), table, index);
    for (int i = 0; i < probes.size(); i++) {
      Probe probe = probes.get(i);
      Object operand = request.operands()[i];
      if (operand == null) {
        return new CursorRows(null);
      }
      search.require(
          probe.part(),
          TermClasses.of(table, index, probe.part())
              .query(probe.operator(), operand, request.statement()));
    }
    return new CursorRows(search.open(request.columns()));
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, index);
  }
}
