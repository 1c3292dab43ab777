package dev.varve.sql.table;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.pgcatalog.Rows;

/// All rows of a table, whether it stores rows or columns.
public record WholeTable(Table table) implements RowSource {
  @Override
  public Rows open(Request request) {
    return new CursorRows(request.statement().scan(table, request.columns()));
  }
}
