package dev.varve.server.datatype;

import dev.varve.server.shard.View;
import dev.varve.server.tuning.Threshold;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Keeps the replayed [Journal] of each busy sorted set in memory, and limits their total.
///
/// Sets write journals only as far as these fit here, and an idle set has its journal applied. A
/// journal is therefore replayed only after a restart, a rollback or a change of leader, and for a
/// snapshot.
final class Journals {
  private static final int SETS_MAX = 4096;

  // The heap that a replayed journal takes.
  private static final int HEAP_PER_BYTE = 3;
  private static final int HEAP_PER_SET = 1024;

  /// The state of one set. [Journal] owns the items and their position.
  final class State {
    @Nullable PendingItems items;
    long stamp;
    long chunk;
    int offset;

    private final DatabaseKey key;
    private long bytes;
    private long changes;
    private long changedAt;
    private boolean listed = true;

    private State(DatabaseKey key, long now) {
      this.key = key;
      this.changedAt = now;
    }

    View view() {
      return view;
    }

    void resize(long newBytes) {
      total += listed ? newBytes - bytes : 0;
      bytes = newBytes;
      assert total >= 0 : "the journals count " + total + " bytes";
    }

    /// Announces the replay of a journal of this size. A snapshot's reader keeps one at a time.
    void beforeReplay(long journalBytes) {
      if (replayMemory != null) {
        if (replayed != null) {
          replayed.items = null;
        }
        replayed = this;
        replayMemory.accept(HEAP_PER_BYTE * journalBytes);
      }
    }

    void noteChange(long now) {
      changes++;
      changedAt = now;
    }

    boolean mayStartJournal() {
      return total < totalMax / 2
          && states.size() < SETS_MAX
          && view.tuning().exceeds(Threshold.UNJOURNALED_CHANGES, changes);
    }

    /// Returns how many bytes this set's journal may have now.
    long bytesMax() {
      return Math.clamp(bytes + totalMax - total, 0, setMax);
    }
  }

  private final View view;

  /// By value id, least recently used first.
  private final Map<Long, State> states = new LinkedHashMap<>(16, 0.75f, true);

  private long totalMax = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 128);
  private long setMax = 4 << 20;
  private long total;
  private @Nullable State replayed;

  /// See [Databases#chargeReplays].
  @Nullable LongConsumer replayMemory;

  Journals(View view) {
    this.view = view;
  }

  /// Lowers the limits on the bytes of one journal and of all.
  void limit(long setBytes, long totalBytes) {
    setMax = Math.min(setMax, setBytes);
    totalMax = Math.min(totalMax, totalBytes);
  }

  long heapBytes() {
    return HEAP_PER_BYTE * total + (long) HEAP_PER_SET * states.size();
  }

  State of(Entry entry) {
    State state = states.get(entry.parts().id());
    if (state == null) {
      while (!states.isEmpty() && (states.size() >= 2 * SETS_MAX || total > 2 * totalMax)) {
        drop(states.keySet().iterator().next());
      }
      state = new State(entry.databaseKey(), entry.now());
      states.put(entry.parts().id(), state);
    }
    return state;
  }

  private void drop(long id) {
    State state = states.remove(id);
    if (state != null) {
      state.resize(0);
      state.listed = false;
    }
  }

  /// Applies part of the journal of a set that has become idle. Returns whether more may remain.
  boolean maintain(Databases databases) {
    for (Iterator<Map.Entry<Long, State>> all = states.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, State> next = all.next();
      State state = next.getValue();
      if (Math.abs(databases.now() - state.changedAt)
              < view.tuning().get(Threshold.JOURNAL_IDLE_MILLIS)
          || databases.reserved.test(state.key.key())) {
        continue;
      }
      if (state.items == null) {
        state.resize(0);
        state.listed = false;
        all.remove();
        continue;
      }
      long id = next.getKey();
      Entry entry = databases.entry(state.key);
      // After a rename the journal stays until the set is used under its new name.
      if (entry.type() != Type.ZSET
          || entry.parts().id() != id
          || !new SortedSetValue(entry).applyJournal()) {
        drop(id);
      }
      return true;
    }
    return false;
  }
}
