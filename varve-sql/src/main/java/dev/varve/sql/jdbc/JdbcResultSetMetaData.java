package dev.varve.sql.jdbc;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.geometry.GeometryType;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.List;

/// Describes the columns of a result.
final class JdbcResultSetMetaData extends Unwrappable implements ResultSetMetaData {
  private final List<ResultColumn> columns;
  private final Session session;

  JdbcResultSetMetaData(List<ResultColumn> columns, JdbcConnection connection) {
    this.columns = columns;
    session = connection.session;
  }

  private ResultColumn column(int index) throws SQLException {
    return columns.get(Errors.index("column", index, columns.size()));
  }

  @Override
  public int getColumnCount() {
    return columns.size();
  }

  @Override
  public String getColumnLabel(int index) throws SQLException {
    return column(index).name();
  }

  @Override
  public String getColumnName(int index) throws SQLException {
    return column(index).name();
  }

  @Override
  public String getTableName(int index) throws SQLException {
    return column(index).table();
  }

  @Override
  public String getSchemaName(int index) throws SQLException {
    Schema schema = Errors.call(session::schema);
    Table table = schema.findTable(column(index).tableId());
    return table == null ? "" : schema.schemaName(table);
  }

  @Override
  public String getCatalogName(int index) throws SQLException {
    return getTableName(index).isEmpty() ? "" : Parser.DATABASE;
  }

  @Override
  public int getColumnType(int index) throws SQLException {
    return JdbcTypes.code(column(index).type());
  }

  @Override
  public String getColumnTypeName(int index) throws SQLException {
    return column(index).type().name();
  }

  @Override
  public String getColumnClassName(int index) throws SQLException {
    SqlType type = column(index).type();
    Class<?> found = JdbcTypes.javaClass(type);
    // A `geometry` without modifiers returns a point as a `Point`, and other shapes as text.
    return (found == String.class && type.equals(GeometryType.GEOMETRY) ? Object.class : found)
        .getName();
  }

  @Override
  public int getPrecision(int index) throws SQLException {
    return JdbcTypes.precision(column(index).type());
  }

  @Override
  public int getScale(int index) throws SQLException {
    return JdbcTypes.scale(column(index).type());
  }

  @Override
  public int getColumnDisplaySize(int index) throws SQLException {
    SqlType type = column(index).type();
    int signAndPoint = type.isInteger() ? 1 : type.isNumeric() ? 2 : 0;
    return Math.max(5, getPrecision(index) + signAndPoint);
  }

  @Override
  public int isNullable(int index) throws SQLException {
    return column(index).nullable() ? columnNullable : columnNoNulls;
  }

  @Override
  public boolean isAutoIncrement(int index) throws SQLException {
    String name =
        column(index).baseName().isEmpty() ? getColumnName(index) : column(index).baseName();
    Table table = Errors.call(session::schema).findTable(column(index).tableId());
    return table != null
        && table.columns().stream()
            .anyMatch(c -> JdbcTypes.isAutoIncrement(c) && c.name().equals(name));
  }

  @Override
  public boolean isSigned(int index) throws SQLException {
    return column(index).type().isNumeric();
  }

  @Override
  public boolean isCaseSensitive(int index) throws SQLException {
    return column(index).type().isString();
  }

  @Override
  public boolean isSearchable(int index) throws SQLException {
    column(index);
    return true;
  }

  @Override
  public boolean isReadOnly(int index) throws SQLException {
    column(index);
    return true;
  }

  @Override
  public boolean isCurrency(int index) throws SQLException {
    column(index);
    return false;
  }

  @Override
  public boolean isWritable(int index) throws SQLException {
    column(index);
    return false;
  }

  @Override
  public boolean isDefinitelyWritable(int index) throws SQLException {
    column(index);
    return false;
  }
}
