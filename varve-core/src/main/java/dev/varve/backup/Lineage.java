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
  Lineage(long number, long parent, long forkedAfter, Instant began, History source) {
    this(number, parent, forkedAfter, began, source, null);
  }

  /// Returns the lineage that a manifest of version 1 implies.
  static Lineage first(StoreId store) {
    return new Lineage(1, 0, 0, Instant.EPOCH, HistoryFile.first(store));
  }

  Lineage withSource(BackupSource store) {
    return new Lineage(number, parent, forkedAfter, began, store.history(), store.place());
  }

  /// Returns the lowest version of a manifest that can hold this.
  int version(StoreId store) {
    if (place != null) {
      return 3;
    }
    return equals(first(store)) ? 1 : 2;
  }

  byte[] encode() {
    byte[] history = HistoryFile.encode(source);
    ByteBuffer out =
        ByteBuffer.allocate((place == null ? 4 : 8) * Long.BYTES + history.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(number)
            .putLong(parent)
            .putLong(forkedAfter)
            .putLong(began.toEpochMilli());
    if (place != null) {
      out.putLong(place.host())
          .putLong(place.path())
          .putLong(place.device())
          .putLong(place.inode());
    }
    return out.put(history).array();
  }

  /// Reads the rest of a buffer.
  static Lineage read(ByteBuffer in, int version) {
    long number = in.getLong();
    long parent = in.getLong();
    long forkedAfter = in.getLong();
    Instant began = Instant.ofEpochMilli(in.getLong());
    DirectoryPlace place =
        version < 3
            ? null
            : new DirectoryPlace(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    return new Lineage(number, parent, forkedAfter, began, readSource(in), place);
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
