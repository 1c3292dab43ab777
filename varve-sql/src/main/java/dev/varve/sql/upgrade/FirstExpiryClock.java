package dev.varve.sql.upgrade;

import dev.varve.kv.ExpiryClock;
import java.nio.ByteBuffer;

/// The expiry clock of releases 0.2.0 to 0.4.0: the version 1, the last trusted time, and the time
/// of a jump. A table stores the converted clock with its next change.
final class FirstExpiryClock {
  private FirstExpiryClock() {}

  /// Keeps the trusted time, from which the first reading finds the jump again.
  static byte[] convert(byte[] record) {
    return record[0] == 1 && record.length == 1 + 2 * Long.BYTES
        ? ByteBuffer.allocate(1 + Long.BYTES)
            .put(ExpiryClock.VERSION)
            .put(record, 1, Long.BYTES)
            .array()
        : record;
  }
}
