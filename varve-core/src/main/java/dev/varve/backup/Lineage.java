package dev.varve.backup;

import dev.varve.format.HistoryFile;
import dev.varve.format.StoreId;
import dev.varve.kv.History;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;

/// The place of a backup or an archive among the histories of its directory.
///
/// @param number that of the history; see [dev.varve.kv.BackupHistory]
/// @param began the time since which the history differs from the others
/// @param source the history of the store when it wrote the manifest
record Lineage(long number, long parent, long forkedAfter, Instant began, History source) {
  /// Returns the lineage that a manifest of version 1 implies.
  static Lineage first(StoreId store) {
    return new Lineage(1, 0, 0, Instant.EPOCH, HistoryFile.first(store));
  }

  Lineage withSource(History value) {
    return new Lineage(number, parent, forkedAfter, began, value);
  }

  byte[] encode() {
    byte[] history = HistoryFile.encode(source);
    return ByteBuffer.allocate(4 * Long.BYTES + history.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(number)
        .putLong(parent)
        .putLong(forkedAfter)
        .putLong(began.toEpochMilli())
        .put(history)
        .array();
  }

  /// Reads the rest of a buffer.
  static Lineage read(ByteBuffer in) {
    return new Lineage(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        Instant.ofEpochMilli(in.getLong()),
        readSource(in));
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
