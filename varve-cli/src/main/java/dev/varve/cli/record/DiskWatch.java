package dev.varve.cli.record;

import dev.varve.kv.DiskSpace;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Notices that a recording is filling the disk, while there is still time to act.
///
/// @threads one at a time
final class DiskWatch {
  /// The first warning comes with this much time or this share of the capacity left.
  private static final Duration NOTICE = Duration.ofHours(1);

  private static final int SHARE = 4;

  /// The rate is measured over one to two such periods, which evens out flushes.
  private static final long PERIOD_NANOS = Duration.ofSeconds(30).toNanos();

  private record Sample(long nanos, long available) {}

  private final boolean capped;
  private @Nullable Sample earlier;
  private @Nullable Sample recent;

  /// The available bytes at the last warning.
  private long warnedAt = Long.MAX_VALUE;

  /// @param capped whether the recording stops growing by itself, so that its rate predicts nothing
  DiskWatch(boolean capped) {
    this.capped = capped;
  }

  /// Returns a warning or null. After a warning, the next comes when half of the rest is gone.
  @Nullable String check(DiskSpace disk, long nanos) {
    long available = disk.availableBytes();
    if (recent == null || nanos - recent.nanos >= PERIOD_NANOS) {
      earlier = recent;
      recent = new Sample(nanos, available);
    }
    Duration left = null;
    if (!capped && earlier != null && earlier.available > available) {
      double periods = (double) available / (earlier.available - available);
      left = Duration.ofNanos((long) (periods * (nanos - earlier.nanos)));
    }
    if (available / 2 > warnedAt) {
      warnedAt = Long.MAX_VALUE;
    }
    boolean low =
        available < disk.capacityBytes() / SHARE || (left != null && left.compareTo(NOTICE) < 0);
    if (!low || available >= warnedAt / 2) {
      return null;
    }
    warnedAt = available;
    return "the disk is filling up: %d MiB are left%s. Free some space, or limit the recording with --max-total-size"
        .formatted(
            available >> 20,
            left == null ? "" : ", for about " + (left.toMinutes() + 1) + " min at this rate");
  }
}
