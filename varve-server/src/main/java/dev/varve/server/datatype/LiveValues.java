package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Keeps the [LiveValue] of each value whose pages were changed lately, and limits their memory.
///
/// Everything here can be derived from the tables, and is checked against the key's record before
/// use. A rollback, a failed commit or a new leader therefore has nothing to invalidate.
final class LiveValues {
  private static final int VALUES_MAX = 8192;

  // One step of maintenance writes back this many pages of each of this many values.
  private static final int STEP_PAGES = 32;
  private static final int STEP_VALUES = 4;

  /// Receives the heap that replayed logs take, as it grows. It may refuse by throwing.
  LongConsumer replayMemory = _ -> {};

  private final Tuning tuning;

  /// By value id, least recently used first.
  private final SequencedMap<Long, LiveValue> values = new LinkedHashMap<>(16, 0.75f, true);

  long logBytesMax = 4 << 20;
  long heapBytesMax = Math.min(192 << 20, Runtime.getRuntime().maxMemory() / 16);
  private long heapBytes;

  LiveValues(Tuning tuning) {
    this.tuning = tuning;
  }

  /// Lowers the limits on the stored bytes of one log, and on the heap of all live values.
  void limit(long logBytes, long totalBytes) {
    logBytesMax = Math.min(logBytesMax, logBytes);
    heapBytesMax = Math.min(heapBytesMax, totalBytes);
  }

  long heapBytes() {
    return heapBytes;
  }

  /// Returns [#heapBytes] with the current size of a value that is in use.
  long heapBytesWith(LiveValue value) {
    return heapBytes - value.countedBytes + value.heapBytes();
  }

  /// Returns whether another dirty page may keep its content. The last third of the memory is for
  /// edits.
  boolean keepsPages(LiveValue inUse) {
    long bytes = heapBytesWith(inUse);
    return bytes < heapBytesMax / 3 * 2 && !tuning.exceeds(Threshold.RESIDENT_PAGE_BYTES, bytes);
  }

  /// Returns whether commands must write dirty pages back.
  boolean isFull(LiveValue inUse) {
    return heapBytesWith(inUse) > heapBytesMax;
  }

  /// Returns the live form of a value whose record has this log, or none.
  LiveValue open(Entry entry, long id, ChangeLog.@Nullable Position stored) {
    LiveValue value = values.get(id);
    if (value == null || !value.moveTo(stored)) {
      drop(id);
      value = new LiveValue(entry, id, stored, value);
      if (stored != null) {
        value.follow(stored);
      }
      keep(value);
    }
    count(value);
    return value;
  }

  /// Stores a command's changes of a value.
  void save(LiveValue value, long now) {
    value.save();
    value.changedAt = now;
    if (value.countedBytes == 0) {
      keep(value);
    }
    count(value);
  }

  /// Follows a value with a log to its new key, so that [#maintain] finds it.
  void moved(Entry entry, long id, ChangeLog.Position stored) {
    LiveValue value = values.get(id);
    if (value == null) {
      keep(new LiveValue(entry, id, stored, null));
    } else {
      value.key = entry.databaseKey();
    }
  }

  /// Adds a value. A quarter of the memory may go to values that have no dirty pages.
  private void keep(LiveValue value) {
    drop(value.id);
    long countMax = Math.clamp(heapBytesMax / 4 / LiveValue.OVERHEAD, 1, VALUES_MAX);
    while (values.size() >= countMax || heapBytes > 2 * heapBytesMax) {
      drop(values.firstEntry().getKey());
    }
    values.put(value.id, value);
    value.countedBytes = value.heapBytes();
    heapBytes += value.countedBytes;
  }

  /// Updates [#heapBytes], unless the value was dropped while in use.
  void count(LiveValue value) {
    if (value.countedBytes > 0) {
      heapBytes = heapBytesWith(value);
      value.countedBytes = value.heapBytes();
    }
  }

  /// Frees a value's memory. Its log stays, and is replayed if the value is used again.
  void drop(long id) {
    LiveValue value = values.remove(id);
    if (value != null) {
      heapBytes -= value.countedBytes;
      value.countedBytes = 0;
    }
  }

  /// Writes back some pages of idle values. Returns whether more may remain.
  boolean maintain(Databases databases) {
    long idleMillis = tuning.get(Threshold.IDLE_VALUE_MILLIS);
    List<LiveValue> due =
        values.values().stream()
            .filter(value -> Math.abs(databases.now() - value.changedAt) >= idleMillis)
            .filter(value -> !databases.reserved.test(value.key.key()))
            .toList();
    int written = 0;
    for (LiveValue value : due) {
      if (value.position() == null) {
        drop(value.id);
      } else if (written++ < STEP_VALUES) {
        databases.begin(databases.now());
        Entry entry = databases.entry(value.key);
        if (entry.parts().id() != value.id || !entry.checkpoint(STEP_PAGES)) {
          assert tuning.marks.hit(Threshold.IDLE_VALUE_MILLIS);
          drop(value.id);
        }
      }
    }
    return written > 0;
  }
}
