package dev.varve.server.datatype;

import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Decides which values are hot, keeps each one's [LiveValue] between commands, and limits their
/// memory.
///
/// Everything here can be derived from the tables, and is checked against the key's record before
/// use. A rollback, a failed commit or a new leader therefore has nothing to invalidate.
final class LiveValues {
  private static final int VALUES_MAX = 8192;
  private static final int STATE_OVERHEAD = 192;

  /// Includes the tail of the value's log.
  private static final int VALUE_OVERHEAD = 2048;

  // One step of maintenance writes back this many pages of each of this many values.
  private static final int STEP_PAGES = 32;
  private static final int STEP_VALUES = 4;

  /// A value whose pages were changed lately.
  private static final class State {
    final long id;
    DatabaseKey key;
    @Nullable LiveValue value;
    long heapBytes;
    long rewrites;
    long changedAt;

    State(long id, Entry entry) {
      this.id = id;
      key = entry.databaseKey();
      changedAt = entry.now();
    }
  }

  final View view;
  final ResidentPages pages;

  /// Receives the heap that replayed logs take, as it grows. It may refuse by throwing.
  LongConsumer replayMemory = _ -> {};

  /// By value id, least recently used first.
  private final SequencedMap<Long, State> states = new LinkedHashMap<>(16, 0.75f, true);

  private long logBytesMax = 4 << 20;
  private long heapBytesMax = 64 << 20;
  private long heapBytes;

  LiveValues(View view) {
    this.view = view;
    pages = new ResidentPages(view.tuning());
    limit(logBytesMax, Runtime.getRuntime().maxMemory() / 16);
  }

  /// Lowers the limits on the stored bytes of one log, and on the heap of all live values.
  void limit(long logBytes, long totalBytes) {
    logBytesMax = Math.min(logBytesMax, logBytes);
    heapBytesMax = Math.min(heapBytesMax, totalBytes / 3);
    pages.lowerLimit(totalBytes / 3 * 2);
  }

  long heapBytesMax() {
    return heapBytesMax;
  }

  long heapBytes() {
    return heapBytes + pages.bytes();
  }

  /// Returns the live form of a value whose record has a log.
  LiveValue open(Entry entry, long id, ChangeLog.Position stored) {
    State state = state(entry, id);
    LiveValue value = state.value;
    if (value != null && (value.isAt(stored) || value.undo(stored))) {
      return value;
    }
    if (value == null || !value.precedes(stored)) {
      Storage storage = entry.storage();
      value = new LiveValue(storage, id, new ChangeLog(storage.parts, id, stored.first()));
      update(state, null);
    }
    long others = heapBytes - state.heapBytes;
    value.follow(stored, bytes -> replayMemory.accept(others + bytes));
    update(state, value);
    return value;
  }

  /// Counts a page that a cold value is about to rewrite, and gives the value a log once it is hot.
  void countRewrite(Entry entry, long id, LiveValue value) {
    State state = state(entry, id);
    state.changedAt = entry.now();
    state.rewrites++;
    if (heapBytes < heapBytesMax / 2
        && view.tuning().exceeds(Threshold.COLD_REWRITES, state.rewrites)
        && view.tuning().allows(Shortcut.CHANGE_LOG)) {
      view.proceed();
      value.startLog();
    }
    update(state, value.hasLog() ? value : null);
  }

  /// Stores a command's changes of a value.
  void save(Entry entry, long id, LiveValue value) {
    value.save(heapBytes > heapBytesMax ? 0 : logBytesMax);
    if (value.hasLog()) {
      State state = state(entry, id);
      state.changedAt = entry.now();
      update(state, value);
    }
  }

  /// Follows a value with a log to its new key, so that [#maintain] finds it.
  void moved(Entry entry, long id) {
    State state = state(entry, id);
    state.key = entry.databaseKey();
    update(state, state.value);
  }

  private State state(Entry entry, long id) {
    State state = states.get(id);
    if (state == null) {
      while (states.size() >= VALUES_MAX || heapBytes > 2 * heapBytesMax) {
        drop(states.firstEntry().getKey());
      }
      state = new State(id, entry);
      states.put(id, state);
    }
    return state;
  }

  private void update(State state, @Nullable LiveValue value) {
    if (state.value != null && state.value != value) {
      state.value.release();
    }
    state.value = value;
    heapBytes -= state.heapBytes;
    state.heapBytes =
        (value == null ? 0 : VALUE_OVERHEAD + value.heapBytes())
            + STATE_OVERHEAD
            + state.key.key().length;
    heapBytes += state.heapBytes;
  }

  /// Frees a value's memory. Its log stays, and is replayed if the value is used again.
  void drop(long id) {
    State state = states.remove(id);
    if (state != null) {
      update(state, null);
      heapBytes -= state.heapBytes;
    }
  }

  /// Writes back some pages of idle values. Returns whether more may remain.
  boolean maintain(Databases databases) {
    List<State> due = new ArrayList<>();
    for (State state : states.values()) {
      long idle = Math.abs(databases.now() - state.changedAt);
      if (idle >= view.tuning().get(Threshold.IDLE_VALUE_MILLIS)
          && !databases.reserved.test(state.key.key())) {
        due.add(state);
      }
    }
    int written = 0;
    for (State state : due) {
      if (state.rewrites > 0 && state.value == null) {
        drop(state.id);
      } else if (written++ < STEP_VALUES) {
        databases.begin(databases.now());
        writeBack(state, databases.entry(state.key));
      }
    }
    return written > 0;
  }

  private void writeBack(State state, Entry entry) {
    if (entry.parts().id() != state.id) {
      drop(state.id);
    } else if (entry.checkpoint(STEP_PAGES)) {
      update(state, state.value);
    } else {
      assert view.tuning().marks.hit(Threshold.IDLE_VALUE_MILLIS);
      drop(state.id);
    }
  }
}
