package dev.varve.backup;

import dev.varve.format.HistoryFile;
import dev.varve.format.StoreId;
import dev.varve.kv.DirectoryPlace;
import dev.varve.kv.History;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The place of a backup or an archive among the histories of its directory.
///
/// @param number that of the history; see [dev.varve.kv.BackupHistory]
/// @param began the time since which the history differs from the others
/// @param source the history of the store when it wrote the manifest
/// @param place where the store was then, or null if that is unknown
record Lineage(
    long number,
    long parent,
    long forkedAfter,
    Instant began,
    History source,
    @Nullable DirectoryPlace place) {
  private static final DirectoryPlace UNKNOWN = new DirectoryPlace(0, 0, 0, 0);

  Lineage(long number, long parent, long forkedAfter, Instant began, History source) {
    this(number, parent, forkedAfter, began, source, null);
  }

  /// Returns the lineage of the first backup of a store that was never restored.
  static Lineage first(StoreId store) {
    return new Lineage(1, 0, 0, Instant.EPOCH, HistoryFile.first(store));
  }

  Lineage withSource(BackupSource store) {
    return new Lineage(number, parent, forkedAfter, began, store.history(), store.place());
  }

  byte[] encode() {
    byte[] history = HistoryFile.encode(source);
    DirectoryPlace stored = place == null ? UNKNOWN : place;
    return ByteBuffer.allocate(8 * Long.BYTES + history.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(number)
        .putLong(parent)
        .putLong(forkedAfter)
        .putLong(began.toEpochMilli())
        .putLong(stored.host())
        .putLong(stored.path())
        .putLong(stored.device())
        .putLong(stored.inode())
        .put(history)
        .array();
  }

  /// Reads the rest of a buffer.
  static Lineage read(ByteBuffer in) {
    long number = in.getLong();
    long parent = in.getLong();
    long forkedAfter = in.getLong();
    Instant began = Instant.ofEpochMilli(in.getLong());
    DirectoryPlace place =
        new DirectoryPlace(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    return new Lineage(
        number, parent, forkedAfter, began, readSource(in), place.equals(UNKNOWN) ? null : place);
  }

  private static History readSource(ByteBuffer in) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    History history = HistoryFile.decode(bytes);
    if (history == null) {
      throw new IllegalArgumentException("an invalid history");
    }
    return history;
  }
}
