package dev.varve.cli.record;

import dev.varve.sql.ingest.Reading;
import java.util.List;

/// A message and its rows. One of them can give the message back, and any others have its samples
/// of other times.
record Decoded(Message message, List<Reading> rows) {
  private static final int FIELD_BYTES = 100;

  /// Estimates the size of the rows in the heap, which a compressed payload does not tell.
  long bytes() {
    long bytes = 0;
    for (Reading row : rows) {
      for (Object value : row.fields().values()) {
        bytes +=
            FIELD_BYTES + (value instanceof byte[] held ? held.length : Readings.heldBytes(value));
      }
    }
    return bytes;
  }
}
