package dev.varve.server.redis.data;

import dev.varve.server.datatype.StringValue;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Remembers the results of `PFCOUNT` with the bytes that they were computed from. Redis stores the
/// result in the counter, which here would make a read wait for a commit.
///
/// @threads safe
final class RecentEstimates {
  private record Estimate(byte[] encoded, long count) {}

  private final AtomicReferenceArray<@Nullable Estimate> byKey = new AtomicReferenceArray<>(32);

  long count(Tuning tuning, byte[] key, StringValue string) {
    int slot = Math.floorMod(Arrays.hashCode(key), byKey.length());
    Estimate known = byKey.get(slot);
    if (known == null
        || !string.matches(known.encoded)
        || !tuning.allows(Shortcut.RECENT_ESTIMATE)) {
      HyperLogLog counter = HyperLogLog.load(string);
      known = new Estimate(counter.encoded(), counter.count());
      byKey.set(slot, known);
    }
    return known.count;
  }
}
