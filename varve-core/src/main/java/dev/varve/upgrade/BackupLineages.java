package dev.varve.upgrade;

import dev.varve.format.Envelope;
import dev.varve.format.HistoryFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Converts the lineage that ends a backup's manifest. Backups never change, and may be on storage
/// that cannot be written, so this happens in memory at each read.
public final class BackupLineages {
  /// The size of the four numbers that describe the history, and of the four for the place.
  private static final int GROUP_BYTES = 4 * Long.BYTES;

  private BackupLineages() {}

  /// Returns the lineage in today's format. Releases did not store a place, so it is unknown.
  ///
  /// @param rest the manifest's bytes between its files and its checksum
  /// @throws java.nio.BufferUnderflowException if the lineage is incomplete
  public static ByteBuffer of(Envelope manifest, ByteBuffer rest) {
    return switch (manifest.version()) {
      case 1 -> firstHistory(manifest);
      case 2 -> withoutPlace(rest);
      default -> rest;
    };
  }

  /// Releases up to 0.3.0 had no histories.
  private static ByteBuffer firstHistory(Envelope manifest) {
    byte[] history = HistoryFile.encode(HistoryFile.first(manifest.store()));
    return allocate(history.length).putLong(0, 1).put(2 * GROUP_BYTES, history);
  }

  private static ByteBuffer withoutPlace(ByteBuffer rest) {
    byte[] numbers = new byte[GROUP_BYTES];
    rest.get(numbers);
    return allocate(rest.remaining()).put(numbers).position(2 * GROUP_BYTES).put(rest).flip();
  }

  private static ByteBuffer allocate(int historyBytes) {
    return ByteBuffer.allocate(2 * GROUP_BYTES + historyBytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
