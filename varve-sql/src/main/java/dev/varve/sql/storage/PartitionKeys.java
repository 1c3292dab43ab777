package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PartitionKey;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Casts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes partition keys from the rows of one table: its own key, and those of the tables above.
///
/// @threads safe
public final class PartitionKeys {
  private final Table table;

  /// By the id of the table that has the key.
  private final Map<Integer, List<RowRules.Expression>> keys = new HashMap<>();

  PartitionKeys(Table table, Partitions partitions, RowRules.Compiler compiler) {
    this.table = table;
    for (Table owner : partitions.lineage(table)) {
      if (owner.partitionKey() != null) {
        keys.put(
            owner.id(),
            owner.partitionKey().parts().stream()
                .map(part -> compile(owner, part, compiler))
                .toList());
      }
    }
  }

  private RowRules.Expression compile(
      Table owner, PartitionKey.Part part, RowRules.Compiler compiler) {
    if (part.sql() == null) {
      int position = table.columnIndex(owner.columns().get(part.position(owner)).name());
      return (_, row) -> UnreadValue.read(row[position]);
    }
    RowRules.Expression value = compiler.compile(part.sql(), table.columns());
    return (context, row) -> Casts.assign(value.evaluate(context, row), part.type());
  }

  /// Returns a row's values for the key of the table, or of one above it.
  public @Nullable Object[] of(StatementContext context, Table owner, @Nullable Object[] row) {
    List<RowRules.Expression> parts = requireNonNull(keys.get(owner.id()));
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = parts.get(i).evaluate(context, row);
    }
    return values;
  }

  /// Returns whether a row lies within the bounds of the table and of all above it.
  public boolean contains(StatementContext context, @Nullable Object[] row) {
    Partitions partitions = context.schema().catalog().partitions();
    Table child = table;
    for (Table parent; (parent = partitions.parent(child)) != null; child = parent) {
      Table found = partitions.map(parent).find(of(context, parent, row));
      if (found == null || found.id() != child.id()) {
        return false;
      }
    }
    return true;
  }

  /// Throws unless the table [#contains] a new row.
  public void require(StatementContext context, @Nullable Object[] row) {
    if (!contains(context, row)) {
      throw new Violations(context, table).outsideBound(row);
    }
  }
}
