package dev.varve.sql.storage.row;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Casts;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Stands for the values of a stored row that an update neither assigns nor reads. They are not
/// decoded, and [RowCodec] copies their fields into the new row.
@NullMarked
public final class KeptFields {

  final byte[] stored;

  private KeptFields(byte[] stored) {
    this.stored = stored;
  }

  /// Decodes the needed columns of a row without references. The others get a `KeptFields`, unless
  /// they are null or newer than the row.
  public static @Nullable Object[] decode(Table table, byte[] stored, boolean[] needed) {
    KeptFields kept = new KeptFields(stored);
    @Nullable Object[] row = new Object[needed.length];
    int at = RowCodec.firstField(stored, 0);
    int slot = 0;
    for (int i = 0; i < row.length; i++) {
      Column column = table.columns().get(i);
      for (; slot < column.slot() && at < stored.length; slot++) {
        at = RowCodec.skip(stored, at);
      }
      if (at == stored.length) {
        row[i] = Casts.assign(column.missing(), column.type());
      } else {
        row[i] = needed[i] || stored[at] == 0 ? RowCodec.field(column.type(), stored, at) : kept;
      }
    }
    return row;
  }

  /// Returns a copy of a row with all its values.
  public static @Nullable Object[] decodeAll(Table table, @Nullable Object[] row) {
    @Nullable Object[] whole = row.clone();
    Object[] old = null;
    for (int i = 0; i < row.length; i++) {
      if (row[i] instanceof KeptFields kept) {
        old = old != null ? old : RowCodec.decode(table, kept.stored);
        whole[i] = old[i];
      }
    }
    return whole;
  }
}
