package dev.varve.sql.storage.row;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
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
  public static final int FIRST_SPACE = 1 << 30;

  /// Higher ids belong to the outboxes of sync.
  private static final int SPACES = 1 << 28;

  /// The id after those of the spaces with pieces.
  public static final int END_OF_SPACES = FIRST_SPACE + SPACES;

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

  /// Returns the space of a table's pieces.
  public static Space spaceOf(Space rows) {
    return new Space(FIRST_SPACE + rows.id(), TableEngine.DEFAULT);
  }

  /// Returns whether a space holds pieces.
  public static boolean isSpace(Space space) {
    return space.id() >= FIRST_SPACE && space.id() < END_OF_SPACES;
  }

  /// Returns the id of the rows' space for that of their pieces, and any other id unchanged.
  public static int ownerOf(int id) {
    return id >= FIRST_SPACE && id < END_OF_SPACES ? id - FIRST_SPACE : id;
  }

  /// Returns whether a column may have references. Its type can have changed since they were
  /// written.
  public static boolean mayBeIn(Table table, int column) {
    SqlType type = column < 0 ? null : table.columns().get(column).type();
    return type != null
        && (table.space().columnar()
            ? type.kind() == SqlType.Kind.BYTES
            : type.layout() == SqlType.Layout.OBJECT);
  }

  /// Likewise for any of some columns.
  public static boolean mayBeAmong(Table table, int[] columns) {
    for (int column : columns) {
      if (mayBeIn(table, column)) {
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
