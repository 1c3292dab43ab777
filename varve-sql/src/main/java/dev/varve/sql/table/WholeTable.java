package dev.varve.sql.table;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.pgcatalog.Rows;
import dev.varve.sql.storage.KeyPieces;
import org.jspecify.annotations.Nullable;

/// All rows of a table, whether it stores rows or columns.
public record WholeTable(Table table) implements RowSource {
  @Override
  public Rows open(Request request) {
    return new CursorRows(request.statement().scan(table, request.columns()));
  }

  @Override
  public @Nullable Pieces split(Request request) {
    return RowPieces.of(KeyPieces.of(request.statement(), table, request.columns()), false);
  }
}
