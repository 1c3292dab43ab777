package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The key ranges that a serializable transaction has read.
///
/// At commit they are compared between its snapshot and the latest state. If they are equal, the
/// transaction could have run entirely at its commit. No history of other commits is needed.
final class ReadSet {
  /// Beyond this many ranges, the whole space counts as read.
  private static final int RANGES_MAX = 4096;

  private final Map<Space, Set<KeyRange>> ranges = new HashMap<>();
  private final Set<Space> whole = new HashSet<>();

  void add(Space space, KeyRange range) {
    Set<KeyRange> known = ranges.computeIfAbsent(space, _ -> new HashSet<>());
    if (!whole.contains(space)
        && known.add(range)
        && (known.size() > RANGES_MAX || range.equals(Keys.all(space)))) {
      known.clear();
      whole.add(space);
    }
  }

  boolean isUnchanged(SqlStore store, ReadView view) {
    for (Map.Entry<Space, Set<KeyRange>> entry : ranges.entrySet()) {
      SpaceState state = store.find(entry.getKey());
      if (state == null) {
        return false;
      }
      if (state.lastCommit > store.commits()
          && (whole.contains(state.space) || store.pipeline.mayWrite(entry.getValue()))) {
        store.pipeline.drain();
      }
      if (state.lastCommit > view.commit
          && (whole.contains(state.space)
              || !entry.getValue().stream().allMatch(range -> same(view, state, range)))) {
        return false;
      }
    }
    return true;
  }

  private static boolean same(ReadView view, SpaceState state, KeyRange range) {
    try (Entries then = view.entries(state.space, range, false);
        Entries now = state.committed(range)) {
      while (then.next()) {
        if (!now.next()
            || then.borrowKey().compareTo(now.key()) != 0
            || then.value().compareTo(now.value().toArray()) != 0) {
          return false;
        }
      }
      return !now.next();
    }
  }
}
