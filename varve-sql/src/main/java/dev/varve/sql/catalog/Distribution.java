package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.HashSlots;
import org.jspecify.annotations.Nullable;

/// How a cluster places the rows of a table on its shards.
///
/// @param column the position of the column whose slot places a row, or -1 for [#REPLICATED]
public record Distribution(int column) {
  /// Every shard has all rows of such a *reference table*.
  public static final Distribution REPLICATED = new Distribution(-1);

  /// The function that returns a value's slot.
  public static final String FUNCTION = "varve_slot";

  /// Returns the distribution of a table whose rows are spread by slot, or null for any other.
  public static @Nullable Distribution of(Table table) {
    return isReference(table) ? null : table.distribution();
  }

  /// Returns whether every shard has all rows of a table.
  public static boolean isReference(Table table) {
    return REPLICATED.equals(table.distribution());
  }

  /// Returns the slot of a complete row.
  public int slotOf(@Nullable Object[] row) {
    return HashSlots.of(requireNonNull(row[column]));
  }
}
