package dev.varve.sql.table;

import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.pgcatalog.Rows;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.ArrayValue;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The rows of a system table.
///
/// @param column the position of a key that must equal an operand or one of its elements, or -1.
///   Other rows can be returned too.
public record SystemScan(SystemTable table, int column) implements RowSource {
  @Override
  public Rows open(Request request) {
    Set<Object> keys = new LinkedHashSet<>();
    for (Object operand : request.operands()) {
      if (operand instanceof ArrayValue array) {
        array.elements().stream().filter(Objects::nonNull).forEach(keys::add);
      } else if (operand != null) {
        keys.add(operand);
      }
    }
    StatementContext context = request.statement();
    int[] wanted = request.columns();
    Iterator<SystemRow> rows = context.systemRows().rows(context, table, column, keys, wanted);
    return (into, max) -> {
      int count = 0;
      for (; count < max && rows.hasNext(); count++) {
        @Nullable Object[] row = rows.next().values();
        for (int i = 0; i < wanted.length; i++) {
          into[i].set(count, wanted[i] == Table.ROW_KEY ? null : row[wanted[i]]);
        }
      }
      return count;
    };
  }
}
