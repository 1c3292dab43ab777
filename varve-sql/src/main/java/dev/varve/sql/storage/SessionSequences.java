package dev.varve.sql.storage;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values that one session last got from each sequence.
final class SessionSequences {
  private final Map<Integer, Long> earlier = new HashMap<>();
  private int lastId;
  private long lastValue;

  /// Notes a new value. The id is 0 for a table's own counter.
  void advanced(int id, long value) {
    if (id != lastId && lastId != 0) {
      earlier.put(lastId, lastValue);
    }
    lastId = id;
    lastValue = value;
  }

  /// Notes a value that `setval` gave.
  void set(int id, long value) {
    if (id == lastId) {
      lastValue = value;
    } else {
      earlier.put(id, value);
    }
  }

  @Nullable Long current(int id) {
    return id == lastId && id != 0 ? Long.valueOf(lastValue) : earlier.get(id);
  }

  int lastId() {
    return lastId;
  }

  void clear() {
    earlier.clear();
    lastId = 0;
  }
}
