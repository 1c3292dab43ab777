package dev.varve.store.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keyspaces of a store, by name and by number.
///
/// @threads safe. Changes: one thread at a time.
public final class KeyspaceTable {
  /**
   * Replaced as a whole by each change.
   *
   * @param byId at least half of it empty; a keyspace stands where its number's low bits say, or in
   *     the next place that was free. So numbers may be large, as they are after many keyspaces
   */
  private record State(
      Map<String, KeyspaceState> byName, @Nullable KeyspaceState[] byId, boolean prepares) {
    static State of(Map<String, KeyspaceState> byName) {
      Collection<KeyspaceState> all = byName.values();
      @Nullable KeyspaceState[] byId =
          new KeyspaceState[2 * Integer.highestOneBit(Math.max(1, all.size() * 2 - 1))];
      for (KeyspaceState keyspace : all) {
        int at = keyspace.id() & (byId.length - 1);
        while (byId[at] != null) {
          at = (at + 1) & (byId.length - 1);
        }
        byId[at] = keyspace;
      }
      return new State(byName, byId, all.stream().anyMatch(KeyspaceState::prepares));
    }
  }

  private volatile State state = State.of(Map.of());

  /** Those that are gone, as long as the log may speak of them, by number. */
  private final NavigableMap<Integer, Dropped> dropped = new TreeMap<>();

  /** The number that the next keyspace gets. */
  private volatile int nextId = 1;

  public @Nullable KeyspaceState find(String name) {
    return state.byName.get(name);
  }

  /// The keyspace of this number, or null when there is none or it was dropped.
  public @Nullable KeyspaceState find(int id) {
    @Nullable KeyspaceState[] byId = state.byId;
    int at = id & (byId.length - 1);
    KeyspaceState found = byId[at];
    while (found != null && found.id() != id) {
      at = (at + 1) & (byId.length - 1);
      found = byId[at];
    }
    return found;
  }

  /// All keyspaces, by number.
  public List<KeyspaceState> all() {
    List<KeyspaceState> all = new ArrayList<>(state.byName.values());
    all.sort(Comparator.comparingInt(KeyspaceState::id));
    return all;
  }

  /// All keyspaces but the store's own, by name.
  public Collection<KeyspaceState> allByName() {
    NavigableMap<String, KeyspaceState> sorted = new TreeMap<>(state.byName);
    sorted.keySet().removeIf(OwnKeyspaces::isOwn);
    return sorted.values();
  }

  /// Whether an engine [dev.varve.engine.Engine#prepares].
  public boolean prepares() {
    return state.prepares;
  }

  public int nextId() {
    return nextId;
  }

  /// Sees to it that numbers below this one are not given again.
  public void reserveIdsBelow(int id) {
    nextId = Math.max(nextId, id);
  }

  /// Adds a keyspace, or puts it in the place of the one that has its name and number. What each
  /// [KeyspaceState#prepares] is asked anew.
  public void add(KeyspaceState keyspace) {
    Map<String, KeyspaceState> byName = new HashMap<>(state.byName);
    byName.put(keyspace.name(), keyspace);
    state = State.of(byName);
    reserveIdsBelow(keyspace.id() + 1);
  }

  /// A keyspace that was ended.
  ///
  /// @param id its number
  /// @param name its name
  /// @param at the commit that ended it
  public record Dropped(int id, String name, long at) {}

  /// The keyspaces that were ended after this commit, by number.
  public synchronized List<Dropped> droppedAfter(long sequence) {
    return dropped.values().stream().filter(each -> each.at > sequence).toList();
  }

  /// Forgets those that were ended by this commit or an earlier one: nobody will hear of them.
  public synchronized void forgetDropped(long through) {
    dropped.values().removeIf(each -> each.at <= through);
  }

  /// Notes a keyspace that an earlier process ended.
  public synchronized void addDropped(Dropped keyspace) {
    dropped.put(keyspace.id, keyspace);
  }

  public void remove(KeyspaceState keyspace, long sequence) {
    addDropped(new Dropped(keyspace.id(), keyspace.name(), sequence));
    Map<String, KeyspaceState> byName = new HashMap<>(state.byName);
    byName.remove(keyspace.name());
    state = State.of(byName);
  }
}
