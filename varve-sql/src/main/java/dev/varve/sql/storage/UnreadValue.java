package dev.varve.sql.storage;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.PieceReference;
import org.jspecify.annotations.Nullable;

/// Stands for a long value in a row that a writer has locked, so that only the rules which use the
/// value read it. If the new row still has it, that row takes over the stored pieces.
///
/// @threads the statement's
/// @lifetime that of the row's lock, even if the transaction deletes the pieces
public final class UnreadValue {
  final PieceReference reference;
  private final PieceReader reader;
  private final Table table;
  private final int column;
  private @Nullable Object value;

  UnreadValue(PieceReader reader, Table table, int column, PieceReference reference) {
    this.reader = reader;
    this.table = table;
    this.column = column;
    this.reference = reference;
  }

  /// Returns a field's value, which it reads if necessary.
  public static @Nullable Object read(@Nullable Object field) {
    return field instanceof UnreadValue unread ? unread.read() : field;
  }

  private Object read() {
    if (value == null) {
      value = reader.value(table, column, reference, false);
    }
    return value;
  }

  /// Replaces the unread values of a row.
  public static void readAll(@Nullable Object[] row) {
    for (int i = 0; i < row.length; i++) {
      row[i] = read(row[i]);
    }
  }

  /// Returns the stored size in bytes.
  public int length() {
    return reference.length();
  }
}
