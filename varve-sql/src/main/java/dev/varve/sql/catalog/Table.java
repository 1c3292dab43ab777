package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table. Rows are stored in primary key order, or in insertion order without a primary key.
///
/// @param id stays the same across `ALTER` and `TRUNCATE`; 0 in `information_schema`
/// @param slots the number of fields in a stored row, including those of dropped columns
/// @param indexes the primary key, if any, then the other indexes
public record Table(
    int id,
    String name,
    Space space,
    List<Column> columns,
    int slots,
    List<Index> indexes,
    List<Check> checks,
    List<ForeignKey> foreignKeys) {
  /// The position of the pseudo column that yields a row's key as bytes.
  public static final int ROW_KEY = -1;

  /// The maximum number of columns.
  public static final int COLUMNS_MAX = 1600;

  /// Copies the lists.
  public Table {
    columns = List.copyOf(columns);
    indexes = List.copyOf(indexes);
    checks = List.copyOf(checks);
    foreignKeys = List.copyOf(foreignKeys);
  }

  /// Returns whether the rows are computed from the schema.
  public boolean isVirtual() {
    return id == 0;
  }

  /// Returns a column's position, or -1.
  public int columnIndex(String column) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(column)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns the positions of all columns.
  public int[] allColumns() {
    int[] all = new int[columns.size()];
    Arrays.setAll(all, i -> i);
    return all;
  }

  /// Returns the names of the columns at these positions.
  public List<String> columnNames(List<Integer> positions) {
    return positions.stream().map(i -> columns.get(i).name()).toList();
  }

  /// Returns the primary key, or null.
  public @Nullable Index primaryKey() {
    return !indexes.isEmpty() && indexes.get(0).primary() ? indexes.get(0) : null;
  }

  /// Returns the indexes that queries may use, the primary key first.
  public List<Index> readableIndexes() {
    return indexes.stream().filter(Index::ready).toList();
  }

  /// Returns the index with this id.
  public Index index(int indexId) {
    for (Index index : indexes) {
      if (index.id() == indexId) {
        return index;
      }
    }
    throw new SqlException(
        SqlState.UNDEFINED_OBJECT, "the index on " + Names.quote(name) + " was dropped");
  }

  /// Returns the spaces of the rows and of all indexes.
  public List<Space> spaces() {
    return Stream.concat(Stream.of(space), indexes.stream().map(Index::space)).distinct().toList();
  }
}
