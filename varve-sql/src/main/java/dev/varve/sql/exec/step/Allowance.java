package dev.varve.sql.exec.step;

import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;

/// The rows and the memory that one run of a short plan may use.
final class Allowance {

  /// The values that a run may read and compute. They are not charged to the memory budget.
  private static final long BYTES_MAX = 64 << 10;

  /// Ends a run that has used its allowance.
  @SuppressWarnings("serial")
  static final class Exceeded extends RuntimeException {
    Exceeded() {
      super(null, null, false, false);
    }
  }

  private final Tuning tuning;
  private final boolean enforced;
  private long rows;
  private long bytes;
  private long largest;

  /// @param enforced false for a plan of one row, which only needs its size counted
  Allowance(Tuning tuning, boolean enforced) {
    this.tuning = tuning;
    this.enforced = enforced;
  }

  void reset() {
    rows = 0;
    bytes = 0;
    largest = 0;
  }

  /// Counts a row that a scan has read.
  void read(long rowBytes) {
    requireRows(++rows);
    computed(rowBytes);
  }

  /// Throws unless a run may read this many rows.
  void requireRows(long count) {
    if (enforced && tuning.reaches(Threshold.VECTORIZED_ROWS, count)) {
      throw new Exceeded();
    }
  }

  /// Counts values that have been put in slots or in a buffer.
  void computed(long valueBytes) {
    bytes += valueBytes;
    largest = Math.max(largest, valueBytes);
    if (enforced && bytes > BYTES_MAX) {
      throw new Exceeded();
    }
  }

  /// Returns about the most memory that the slots may still hold.
  long keptBytes() {
    return largest;
  }
}
