package dev.varve.sql.table;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.storage.statistics.KeyPieces;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All rows of a table, whether it stores rows or columns. The operands are the zone bounds, by
/// which the column store may leave rows out.
public record WholeTable(Table table, List<IndexRanges.Zone> zones) implements StoredSource {
  /// Creates a source without bounds.
  public WholeTable(Table table) {
    this(table, List.of());
  }

  @Override
  public StoredRows open(Request request) {
    RowCursor cursor = request.statement().reads().scan(table, request.columns());
    if (!zones.isEmpty()) {
      cursor.narrow(bounds(request));
    }
    return new CursorRows(cursor);
  }

  @Override
  public @Nullable Pieces split(Request request) {
    return RowPieces.of(
        KeyPieces.of(request.statement(), table, request.columns()), false, bounds(request));
  }

  private List<ZoneBound> bounds(Request request) {
    return IndexRanges.Zone.bounds(zones, request.operands(), 0);
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, null);
  }
}
