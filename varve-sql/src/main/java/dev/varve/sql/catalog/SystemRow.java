package dev.varve.sql.catalog;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of a system table, whose values are set and read by the names of their columns.
public final class SystemRow {
  private final Table table;
  private final @Nullable Object[] values;

  /// Creates a row that has each column's default.
  public SystemRow(SystemTable table) {
    this.table = table.table();
    values = table.newRow();
  }

  /// Returns the values in the order of the columns, without copying them.
  public @Nullable Object[] values() {
    return values;
  }

  /// Returns the value of a column.
  public @Nullable Object get(String column) {
    return values[position(column)];
  }

  /// Sets a column. Any Java number fits a numeric or `reg*` column, a `char` a `"char"` column,
  /// and a list an array.
  public SystemRow set(String column, @Nullable Object value) {
    set(position(column), value);
    return this;
  }

  /// Sets the column at a position.
  public void set(int position, @Nullable Object value) {
    values[position] = convert(value, table.columns().get(position).type());
  }

  private int position(String column) {
    int position = table.columnIndex(column);
    if (position < 0) {
      throw new IllegalArgumentException(table.name() + " has no column " + column);
    }
    return position;
  }

  private static @Nullable Object convert(@Nullable Object value, SqlType type) {
    if (value instanceof Number number && type.definition() instanceof ObjectIdType kind) {
      return new ObjectId(kind, number.longValue(), null);
    }
    if (value instanceof Number number && type.isFloat()) {
      return type.kind() == SqlType.Kind.REAL ? number.floatValue() : number.doubleValue();
    }
    if (value instanceof String text && type.equals(Lsn.TYPE)) {
      return Casts.convert(text, type);
    }
    if (value instanceof List<?> list) {
      Object[] elements = list.stream().map(each -> convert(each, type.element())).toArray();
      return type.definition() instanceof NumberListType numbers
          ? numbers.of(elements)
          : ArrayValue.of(type.element(), elements);
    }
    return Values.of(value);
  }
}
