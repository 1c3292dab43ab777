package dev.varve.cluster.group;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Remembers roughly when a leader has applied its latest entries, which it does before it replies.
///
/// @threads one calls [#note]; the rest is safe
final class CommitTimes {
  private static final long STEP_MILLIS = 10;
  private static final int SAMPLES_MAX = 512;

  private final NavigableMap<Long, Long> millisByIndex = new ConcurrentSkipListMap<>();
  private long lastMillis;

  void note(long index, long millis) {
    if (Math.abs(millis - lastMillis) >= STEP_MILLIS) {
      lastMillis = millis;
      millisByIndex.put(index, millis);
      if (millisByIndex.size() > SAMPLES_MAX) {
        millisByIndex.pollFirstEntry();
      }
    }
  }

  /// Returns a time before which an entry was not acknowledged, or 0 if none is known.
  long notBefore(long index) {
    Map.Entry<Long, Long> sample = millisByIndex.floorEntry(index);
    return sample == null ? 0 : sample.getValue();
  }
}
