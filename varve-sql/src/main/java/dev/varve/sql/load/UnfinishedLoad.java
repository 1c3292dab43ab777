package dev.varve.sql.load;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored record of a load that stopped or rejected rows. It identifies the rows that were
/// added, so that a retry can skip them.
///
/// @param tableRows the size of the table after the load's last commit
/// @param added the number of rows that the load added
/// @param firstPosition the position in the input of the first of them
/// @param createdColumns a hash of the columns if the load created the table, or else 0
/// @param runs those rows in input order; the last runs may also include rejected rows
record UnfinishedLoad(
    long tableRows, long added, long firstPosition, long createdColumns, List<Run> runs) {
  /// The base of the polynomial hash of a run.
  static final long BASE = 0x9E3779B97F4A7C15L;

  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + 4 * Long.BYTES;
  private static final int RUN_BYTES = 3 * Long.BYTES;

  /// Consecutive rows of an input.
  ///
  /// @param first the fingerprint of the first row
  /// @param hash the polynomial hash of all fingerprints
  record Run(long first, long length, long hash) {
    Run plus(long fingerprint) {
      return new Run(first, length + 1, hash * BASE + fingerprint);
    }
  }

  /// Returns the number of rejected rows that the runs include.
  long rejectedInRuns() {
    return runs.stream().mapToLong(Run::length).sum() - added;
  }

  byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + runs.size() * RUN_BYTES);
    out.put(VERSION)
        .putLong(tableRows)
        .putLong(added)
        .putLong(firstPosition)
        .putLong(createdColumns);
    runs.forEach(run -> out.putLong(run.first()).putLong(run.length()).putLong(run.hash()));
    return out.array();
  }

  /// Returns null if the bytes are not a record of this version.
  static @Nullable UnfinishedLoad parse(byte[] bytes) {
    if (bytes.length <= HEADER_BYTES
        || bytes[0] != VERSION
        || (bytes.length - HEADER_BYTES) % RUN_BYTES != 0) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes).position(1);
    long tableRows = in.getLong();
    long added = in.getLong();
    long firstPosition = in.getLong();
    long createdColumns = in.getLong();
    List<Run> runs = new ArrayList<>();
    while (in.hasRemaining()) {
      runs.add(new Run(in.getLong(), in.getLong(), in.getLong()));
    }
    return new UnfinishedLoad(tableRows, added, firstPosition, createdColumns, runs);
  }
}
