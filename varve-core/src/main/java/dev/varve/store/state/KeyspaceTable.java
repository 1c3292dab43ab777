package dev.varve.store.state;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The keyspaces of a store, by name and by number.
///
/// @threads safe. Changes: one thread at a time.
public final class KeyspaceTable {
  private final Map<String, KeyspaceState> byName = new ConcurrentHashMap<>();
  private final Map<Integer, KeyspaceState> byId = new ConcurrentHashMap<>();

  /** The numbers of the keyspaces that prepare their commits. Under the monitor. */
  private final Set<Integer> preparing = new HashSet<>();

  private volatile boolean prepares;

  /** All keyspaces by number, or null after a change. */
  private volatile @Nullable List<KeyspaceState> sorted;

  /** Those that are gone, as long as the log may speak of them, by number. */
  private final NavigableMap<Integer, Dropped> dropped = new TreeMap<>();

  /** The number that the next keyspace gets. */
  private volatile int nextId = 1;

  public @Nullable KeyspaceState find(String name) {
    return byName.get(name);
  }

  /// The keyspace of this number, or null when there is none or it was dropped.
  public @Nullable KeyspaceState find(int id) {
    return byId.get(id);
  }

  /// All keyspaces, by number.
  public List<KeyspaceState> all() {
    List<KeyspaceState> all = sorted;
    return all == null ? sort() : all;
  }

  private synchronized List<KeyspaceState> sort() {
    List<KeyspaceState> all =
        byId.values().stream().sorted((a, b) -> Integer.compare(a.id(), b.id())).toList();
    sorted = all;
    return all;
  }

  /// All keyspaces but the store's own, by name.
  public Collection<KeyspaceState> allByName() {
    NavigableMap<String, KeyspaceState> named = new TreeMap<>();
    all().forEach(keyspace -> named.put(keyspace.name(), keyspace));
    named.keySet().removeIf(OwnKeyspaces::isOwn);
    return named.values();
  }

  /// Whether an engine [dev.varve.engine.Engine#prepares].
  public boolean prepares() {
    return prepares;
  }

  public int nextId() {
    return nextId;
  }

  /// Sees to it that numbers below this one are not given again.
  public void reserveIdsBelow(int id) {
    nextId = Math.max(nextId, id);
  }

  /// Adds a keyspace, or puts it in the place of the one that has its name and number. Its
  /// [KeyspaceState#prepares] is read again.
  public synchronized void add(KeyspaceState keyspace) {
    changing(keyspace, keyspace.prepares());
    byId.put(keyspace.id(), keyspace);
    byName.put(keyspace.name(), keyspace);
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

  public synchronized void remove(KeyspaceState keyspace, long sequence) {
    addDropped(new Dropped(keyspace.id(), keyspace.name(), sequence));
    changing(keyspace, false);
    byName.remove(keyspace.name());
    byId.remove(keyspace.id());
  }

  private void changing(KeyspaceState keyspace, boolean itPrepares) {
    sorted = null;
    boolean _ = itPrepares ? preparing.add(keyspace.id()) : preparing.remove(keyspace.id());
    prepares = !preparing.isEmpty();
  }
}
