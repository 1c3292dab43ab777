package dev.varve.sql.storage.row;

import dev.varve.kv.EngineKind;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.StreamedBytes;
import java.nio.ByteBuffer;

/// What a stored row has in place of a value that is stored in pieces.
///
/// @param id unique among the values of its table's space
public record PieceReference(long id, int length) {
  /// The size of the stored form.
  static final int BYTES = Long.BYTES + Integer.BYTES;

  /// The ids of the spaces with pieces are those of their tables' spaces plus this.
  private static final int FIRST_SPACE = 1 << 30;

  /// Higher ids belong to the outboxes of sync.
  private static final int SPACES = 1 << 28;

  static PieceReference read(byte[] bytes, int at) {
    ByteBuffer in = ByteBuffer.wrap(bytes, at, BYTES);
    return new PieceReference(in.getLong(), in.getInt());
  }

  /// Returns the stored form.
  public byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(id).putInt(length).array();
  }

  /// Returns whether a space of rows can have one for pieces.
  public static boolean isPossibleIn(Space rows) {
    return rows.id() < SPACES && !rows.engine().isResident();
  }

  /// Returns the space of a table's pieces. A B+Tree never copies them once they are written.
  public static Space spaceOf(Space rows) {
    return new Space(FIRST_SPACE + rows.id(), EngineKind.BTREE);
  }

  /// Returns whether a space holds pieces.
  public static boolean isSpace(Space space) {
    return space.id() >= FIRST_SPACE && space.id() < FIRST_SPACE + SPACES;
  }

  /// Returns whether any of these positions is that of a `bytea` column.
  public static boolean mayBeAmong(Table table, int[] columns) {
    for (int column : columns) {
      if (column >= 0 && table.columns().get(column).type().kind() == SqlType.Kind.BYTES) {
        return true;
      }
    }
    return false;
  }

  /// Returns the number of pieces.
  public int pieces() {
    return Math.ceilDiv(length, StreamedBytes.PIECE_BYTES);
  }

  /// Returns the length of a piece.
  public int length(int piece) {
    return Math.min(StreamedBytes.PIECE_BYTES, length - piece * StreamedBytes.PIECE_BYTES);
  }

  /// Returns the key of a piece.
  public byte[] key(Space pieces, int piece) {
    return Keys.start(pieces).writeLong(id).writeInt(piece).toByteArray();
  }
}
