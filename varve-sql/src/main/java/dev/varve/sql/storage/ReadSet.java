package dev.varve.sql.storage;

import static dev.varve.sql.catalog.Partitions.parents;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.txn.WriteSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The key ranges that a serializable transaction has read.
///
/// At commit they are compared between its snapshot and the latest state. If they are equal, the
/// transaction could have run entirely at its commit. No history of other commits is needed.
///
/// The comparison runs before the commit lock is taken. From then on the ranges are *watched*: each
/// commit notes those that it may write, and only they are compared again under the lock.
final class ReadSet implements CommitWatcher {
  /// Beyond this many ranges, the whole space counts as read.
  private static final int RANGES_MAX = 4096;

  /// A range that needs a second comparison counts as changed if it has more entries than this.
  private static final int ENTRIES_UNDER_LOCK_MAX = 4096;

  private final Map<Space, Set<KeyRange>> ranges = new HashMap<>();
  private final Set<Space> whole = new HashSet<>();
  private final Set<Space> rollUpSources = new HashSet<>();
  private final Set<Space> rollUpStates = new HashSet<>();

  // Guarded by the commit lock.
  private Map<Space, List<KeyRange>> watched = Map.of();
  private final Map<Space, Set<KeyRange>> written = new HashMap<>();

  /// Notes that a roll-up was read. Its result depends on every row of its source, but not on which
  /// totals its state has stored.
  void addRollUp(Space source, Space state) {
    rollUpSources.add(source);
    rollUpStates.add(state);
  }

  void add(Space space, KeyRange range) {
    Set<KeyRange> known = ranges.computeIfAbsent(space, _ -> new HashSet<>());
    if (!whole.contains(space)
        && known.add(range)
        && (known.size() > RANGES_MAX || range.equals(Keys.all(space)))) {
      known.clear();
      whole.add(space);
    }
  }

  /// Passes each range with its space.
  void forEach(BiConsumer<Space, KeyRange> action) {
    ranges.forEach((space, known) -> known.forEach(range -> action.accept(space, range)));
    whole.forEach(space -> action.accept(space, Keys.all(space)));
    rollUpSources.forEach(space -> action.accept(space, Keys.all(space)));
  }

  /// Returns whether a transaction may have written a key that was read. Writes outside memory
  /// count for their whole space.
  boolean isWrittenBy(SqlTransaction writer) {
    boolean[] found = {false};
    Set<Space> regrouped = regroupedBy(writer);
    forEach((space, range) -> {
      WriteSet set = writer.findWrites(space);
      found[0] = found[0] || regrouped.contains(space) || (set != null && mayWrite(set, range));
    });
    return found[0];
  }

  private static boolean mayWrite(WriteSet set, KeyRange range) {
    WriteSet.Node node = set.atLeast(requireNonNull(range.from()));
    while (node != null && range.contains(node.key) && node.version() == null) {
      node = node.next;
    }
    return (node != null && range.contains(node.key))
        || set.appended != null
        || set.owner.bulkWrites() > 0
        || set.hasStagedWrites()
        || set.space.isExclusive(set.owner);
  }

  private static Set<Space> regroupedBy(SqlTransaction writer) {
    if (writer.changedSchema == null) {
      return Set.of();
    }
    Catalog own = writer.changedSchema.catalog();
    return own.changesSince(own.base()).stream()
        .flatMap(change -> regrouped(writer.store.schema(), change))
        .collect(Collectors.toSet());
  }

  /// Sets [SpaceState#lastRegrouping] for a change of the latest catalog.
  static void noteRegrouping(SqlStore store, Catalog.Change change, long commit) {
    regrouped(store.schema(), change).forEach(space -> store.open(space).lastRegrouping = commit);
  }

  /// Returns the spaces of the tables whose names stand for other rows after a change.
  private static Stream<Space> regrouped(Schema schema, Catalog.Change change) {
    Entry before = change.before();
    Entry after = change.after();
    Set<Integer> tables = new HashSet<>();
    if (!parents(before).equals(parents(after))) {
      tables.addAll(parents(before));
      tables.addAll(parents(after));
    }
    if (before != null
        && after != null
        && (before.namespace() != after.namespace() || !before.name().equals(after.name()))) {
      tables.add(change.id());
    }
    return tables.stream()
        .map(schema::findTable)
        .filter(Objects::nonNull)
        .flatMap(table -> schema.catalog().partitions().lineage(table).stream())
        .flatMap(table -> table.spaces().stream());
  }

  /// Starts to watch the ranges, and returns false if one has already changed.
  boolean watch(SqlStore store, ReadView view) {
    Map<Space, List<KeyRange>> copy = new HashMap<>();
    ranges.forEach((space, known) -> copy.put(space, List.copyOf(known)));
    store.committer.serially(() -> {
      watched = copy;
      written.clear();
      store.watchers.add(this);
      awaitWriters(store);
    });
    return compare(store, view, ranges, Long.MAX_VALUE);
  }

  @Override
  public void noteWrites(SqlTransaction writer) {
    if (writer.reads == this) {
      return;
    }
    watched.forEach((space, known) -> {
      WriteSet set = writer.findWrites(space);
      for (int i = 0; set != null && i < known.size(); i++) {
        if (mayWrite(set, known.get(i))) {
          written.computeIfAbsent(space, _ -> new HashSet<>()).add(known.get(i));
        }
      }
    });
  }

  @Override
  public void noteWrites(Space space) {
    written.put(space, new HashSet<>(watched.getOrDefault(space, List.of())));
  }

  /// Completes [#watch] under the commit lock.
  boolean isUnchanged(SqlStore store, ReadView view) {
    if (!store.watchers.contains(this)) {
      return watch(store, view);
    }
    awaitWriters(store);
    return compare(store, view, written, ENTRIES_UNDER_LOCK_MAX);
  }

  private void awaitWriters(SqlStore store) {
    ranges.forEach((space, known) -> {
      SpaceState state = store.find(space);
      if (state != null
          && state.lastCommit > store.committer.visible()
          && (whole.contains(space) || store.committer.mayWrite(known))) {
        store.committer.awaitStored();
      }
    });
  }

  private boolean compare(
      SqlStore store, ReadView view, Map<Space, Set<KeyRange>> compared, long entriesMax) {
    for (Space source : rollUpSources) {
      SpaceState state = store.find(source);
      if (state == null || state.lastRollUpChange > view.commit) {
        return false;
      }
    }
    for (Space space : ranges.keySet()) {
      SpaceState state = store.find(space);
      if (state == null || state.lastRegrouping > view.commit) {
        return false;
      }

      long lastChange =
          rollUpStates.contains(state.space) ? state.lastRollUpChange : state.lastCommit;
      if (lastChange > view.commit
          && (whole.contains(state.space)
              || !compared.getOrDefault(space, Set.of()).stream()
                  .allMatch(range -> same(view, state, range, entriesMax)))) {
        return false;
      }
    }
    return true;
  }

  private static boolean same(ReadView view, SpaceState state, KeyRange range, long entriesMax) {
    try (Entries then = view.entries(state.space, range, false);
        Entries now = state.committed(range)) {
      for (long seen = 0; then.next(); seen++) {
        if (seen == entriesMax
            || !now.next()
            || then.borrowKey().compareTo(now.key()) != 0
            || !state.isSameValue(view, then.value().toArray(), now.value().toArray())) {
          return false;
        }
      }
      return !now.next();
    }
  }
}
