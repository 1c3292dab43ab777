package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Keys;
import org.jspecify.annotations.NullMarked;

/// Estimates the size of the keys and values in a space.
@NullMarked
final class SpaceSizes {
  private static final int SAMPLE = 256;
  private static final long SAMPLE_BYTES = 2 << 20;

  private SpaceSizes() {}

  /// The keyspace's own estimate spreads long values over all its tables, so this takes only the
  /// number of entries from it, and their size from both ends of the space.
  static long bytes(ReadView view, Space space) {
    KeyspaceView stored = view.of(space);
    long bytes = 0;
    long entries = 0;
    try (Cursor cursor = stored.cursor(Keys.all(space))) {
      for (int end = 1; end <= 2; end++) {
        boolean valid = end == 1 ? cursor.seekToFirst() : cursor.seekToLast();
        for (int i = 0; valid && i < SAMPLE && bytes < end * SAMPLE_BYTES; i++) {
          entries++;
          bytes += cursor.borrowKey().length() + cursor.valueSize();
          valid = end == 1 ? cursor.next() : cursor.previous();
        }
        if (!valid && end == 1) {
          return bytes;
        }
      }
    }
    long all = Math.max(entries / 2 + 1, stored.estimate(Keys.all(space)).count());
    return Math.round((double) bytes / (double) entries * (double) all);
  }
}
