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

  private SpaceSizes() {}

  /// The keyspace's own estimate spreads long values over all its tables, so this takes only the
  /// number of entries from it, and their size from both ends of the space.
  static long bytes(ReadView view, Space space) {
    KeyspaceView stored = view.of(space);
    long bytes = 0;
    try (Cursor cursor = stored.cursor(Keys.all(space))) {
      for (int i = 0; i < 2 * SAMPLE; i++) {
        boolean valid =
            i == 0
                ? cursor.seekToFirst()
                : i < SAMPLE
                    ? cursor.next()
                    : i == SAMPLE ? cursor.seekToLast() : cursor.previous();
        if (!valid) {
          return bytes;
        }
        bytes += cursor.borrowKey().length() + cursor.valueSize();
      }
    }
    return Math.round(
        bytes
            / (2.0 * SAMPLE)
            * (double) Math.max(SAMPLE, stored.estimate(Keys.all(space)).count()));
  }
}
