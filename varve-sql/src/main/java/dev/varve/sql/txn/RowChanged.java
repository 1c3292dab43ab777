package dev.varve.sql.txn;

import dev.varve.sql.catalog.Table;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Signals that a row which a statement has read and now locked is newer than its snapshot. The
/// statement tests its conditions again, on this row alone.
@NullMarked
public final class RowChanged extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Table table;
  private final transient @Nullable Object @Nullable [] row;

  /// @param row the latest values, or null if the row was deleted
  public RowChanged(Table table, @Nullable Object @Nullable [] row) {
    super(null, null, false, false);
    this.table = table;
    this.row = row;
  }

  /// Returns the values in the columns of the table or of one above it, or null.
  public @Nullable Object @Nullable [] rowOf(Table scanned) {
    @Nullable Object[] own = row;
    if (own == null || scanned.id() == table.id()) {
      return own;
    }
    @Nullable Object[] shared = new Object[scanned.columns().size()];
    Arrays.setAll(shared, i -> own[table.columnIndex(scanned.columns().get(i).name())]);
    return shared;
  }
}
