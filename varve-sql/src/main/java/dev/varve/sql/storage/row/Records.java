package dev.varve.sql.storage.row;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;

/// Opens the records of pins and outboxes, which start with their version.
public final class Records {
  private Records() {}

  /// Returns the bytes after the version, or throws if the record is newer than `version`.
  public static ByteBuffer open(byte[] stored, byte version) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    if (in.get() < 1 || stored[0] > version) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "expected sync format " + version + ", found " + stored[0] + "; upgrade Varve");
    }
    return in;
  }
}
