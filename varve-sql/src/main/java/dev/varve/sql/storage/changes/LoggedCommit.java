package dev.varve.sql.storage.changes;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A transaction in the change log. Its records are the full chunks of its stream and then `tail`.
///
/// @param end the position after it
/// @param micros its time since 1970
/// @param replicated whether a subscription has applied it
/// @param length the size of all records
record LoggedCommit(
    long end,
    int database,
    int xid,
    long micros,
    boolean replicated,
    long length,
    long stream,
    byte[] tail) {
  static final int CHUNK_BYTES = 128 << 10;

  /// The unused positions before the first record. Some clients confirm a little more than they
  /// have received.
  static final int GAP = 56;

  /// The distance from the commit's own position to its end.
  static final int COMMIT_BYTES = 8;

  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 34;

  long position() {
    return end - COMMIT_BYTES;
  }

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + tail.length)
        .put((byte) FORMAT)
        .putInt(database)
        .putInt(xid)
        .putLong(micros)
        .put((byte) (replicated ? 1 : 0))
        .putLong(length)
        .putLong(stream)
        .put(tail)
        .array();
  }

  static LoggedCommit decode(byte[] key, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    if (in.get() != FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the change log has format " + value[0] + "; upgrade Varve");
    }
    return new LoggedCommit(
        LogKey.number(key, 0),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.get() != 0,
        in.getLong(),
        in.getLong(),
        Arrays.copyOfRange(value, HEADER_BYTES, value.length));
  }
}
