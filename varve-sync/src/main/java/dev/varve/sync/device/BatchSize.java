package dev.varve.sync.device;

import dev.varve.sync.protocol.Messages;

/// Sizes a table's batches for the link.

public final class BatchSize {
  private static final long MIN = 1 << 10;
  private static final long START = 64 << 10;

  /// A batch should take less than this, so that a pinned or urgent row never waits for long.
  private static final long NANOS = 2_000_000_000L;

  private long bytes;
  private long limit = Messages.BATCH_BYTES_MAX;

  /// @param bytesPerSecond 0 for no limit
  public BatchSize(long bytesPerSecond) {
    bytes = bytesPerSecond == 0 ? START : Math.clamp(bytesPerSecond, MIN, START);
  }

  public long bytes() {
    assert bytes >= MIN && bytes <= limit && limit <= Messages.BATCH_BYTES_MAX
        : "a batch could exceed a message";
    return bytes;
  }

  void halve() {
    bytes = Math.max(MIN, bytes / 2);
  }

  /// Adapts to the time that a batch took.
  public void took(long nanos, boolean full) {
    if (nanos > 2 * NANOS) {
      halve();
    } else if (full && nanos < NANOS) {
      bytes = Math.min(limit, 2 * bytes);
    }
  }

  /// See [Flow#shrink].
  public boolean shrink() {
    boolean possible = limit > MIN;
    limit = Math.max(MIN, Math.min(bytes, limit / 2));
    bytes = Math.min(bytes, limit);
    return possible;
  }
}
