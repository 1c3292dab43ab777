package dev.varve.server.redis.session;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/// Sessions by the key or channel that they are interested in, in order of arrival.
final class SessionIndex<K> {
  private final Map<K, Set<ClientSession>> sessions = new HashMap<>();
  private final Map<ClientSession, Set<K>> keys = new HashMap<>();
  private final ToLongFunction<K> heapBytes;

  /// @param heapBytes what an entry adds to its session's buffer account
  SessionIndex(ToLongFunction<K> heapBytes) {
    this.heapBytes = heapBytes;
  }

  /// Returns whether the entry was added. An evicted session gets no more entries.
  boolean add(K key, ClientSession session) {
    if (!session.isOpen() || !keys.computeIfAbsent(session, _ -> new LinkedHashSet<>()).add(key)) {
      return false;
    }
    sessions.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(session);
    session.account.add(heapBytes.applyAsLong(key));
    return true;
  }

  boolean remove(K key, ClientSession session) {
    if (!keysOf(session).contains(key)) {
      return false;
    }
    keys.computeIfPresent(session, (_, set) -> set.remove(key) && set.isEmpty() ? null : set);
    sessions.computeIfPresent(key, (_, set) -> set.remove(session) && set.isEmpty() ? null : set);
    session.account.add(-heapBytes.applyAsLong(key));
    return true;
  }

  void removeAll(ClientSession session) {
    List.copyOf(keysOf(session)).forEach(key -> remove(key, session));
  }

  Set<ClientSession> sessionsOf(K key) {
    return sessions.getOrDefault(key, Set.of());
  }

  Set<K> keysOf(ClientSession session) {
    return keys.getOrDefault(session, Set.of());
  }

  Set<K> keys() {
    return sessions.keySet();
  }
}
