package dev.varve.sql.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All entries at one point in time, indexed by id, name and dependency. A change returns a new
/// catalog that shares everything it does not touch.
///
/// A changed catalog remembers the committed one from which it started. Its changes can therefore
/// be listed, and [moved][#onto] to a catalog that another transaction has committed since.
public final class Catalog {
  private static final Grants PUBLIC_USAGE =
      Grants.NONE.grant(Securable.SCHEMA, Grants.PUBLIC, Set.of(Privilege.USAGE));

  /// A name within a schema. Types have names of their own.
  public record Key(int namespace, boolean type, String name) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = Integer.compare(namespace, other.namespace);
      order = order != 0 ? order : Boolean.compare(type, other.type);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

  /// An entry's state before and after; null if it did not or does not exist.
  public record Change(int id, @Nullable Entry before, @Nullable Entry after) {}

  /// The ids of the changed entries, newest first.
  private static final class Touched {
    final int id;
    final @Nullable Touched earlier;

    Touched(int id, @Nullable Touched earlier) {
      this.id = id;
      this.earlier = earlier;
    }
  }

  // Only a copy that has not been returned yet is modified.
  private PersistentMap<Integer, Entry> entries = new PersistentMap<>();
  private PersistentMap<Key, Integer> names = new PersistentMap<>();
  private PersistentMap<Integer, PersistentMap<Integer, List<Dependency>>> dependents =
      new PersistentMap<>();
  private PersistentMap<Integer, List<Schema.Reference>> references = new PersistentMap<>();
  private PersistentMap<Integer, Table> series = new PersistentMap<>();
  private PersistentMap<Integer, Integer> tableOfIndex = new PersistentMap<>();
  private PersistentMap<Integer, Namespace> namespaces = new PersistentMap<>();
  private int size;
  private PersistentMap<String, List<Routine>> routines = new PersistentMap<>();
  private PersistentMap<Integer, List<Trigger>> triggers = new PersistentMap<>();
  private PersistentMap<Integer, List<Policy>> policies = new PersistentMap<>();
  private PersistentMap<Integer, Table> distributed = new PersistentMap<>();
  private PersistentMap<String, List<UserOperator>> operators = new PersistentMap<>();
  private List<UserCast> casts = List.of();
  private Partitions partitions = Partitions.NONE;
  private PersistentMap<Integer, Map.Entry<Entry, RequiredVersion>> versions =
      new PersistentMap<>();
  private @Nullable Catalog base;
  private @Nullable Touched touched;

  private Catalog() {}

  /// Returns a committed catalog of these entries.
  public static Catalog of(Collection<Entry> all) {
    Catalog catalog = new Catalog();
    all.forEach(entry -> catalog.replace(entry.id(), entry));
    return catalog;
  }

  /// Returns the catalog of a new database: the schema `public`, which everyone may use.
  public static Catalog initial() {

    return of(List.of(new Entry(Namespace.PUBLIC, Namespace.ROOT).with(PUBLIC_USAGE)));
  }

  /// Returns the entry with this id, or null.
  public @Nullable Entry find(int id) {
    return entries.get(id);
  }

  /// Returns the entry that occupies a name, or null. An index's name yields its table.
  public @Nullable Entry find(Key name) {
    Integer id = names.get(name);
    return id == null ? null : entries.get(id);
  }

  /// Returns all entries in order of creation, including every session's temporary ones.
  public List<Entry> entries() {
    return entries.values();
  }

  /// Returns the entry with this id, or the table that has an index with it, or null.
  @Nullable Entry findOwner(int id) {
    Entry entry = entries.get(id);
    Integer table = entry == null ? tableOfIndex.get(id) : null;
    return table == null ? entry : entries.get(table);
  }

  /// Returns the schemas that are entries, including every session's temporary one.
  public List<Namespace> namespaces() {
    return namespaces.values();
  }

  /// Returns the entries that may need more than the lowest version.
  List<Map.Entry<Entry, RequiredVersion>> requiredVersions() {
    return versions.values();
  }

  /// Returns the number of entries.
  public int size() {
    return size;
  }

  /// Returns the tables that are time series.
  public List<Table> timeSeries() {
    return series.values();
  }

  /// Returns the distributed tables and the reference tables.
  public List<Table> distributed() {
    return distributed.values();
  }

  /// Returns the partitioned tables and their partitions.
  public Partitions partitions() {
    return partitions;
  }

  /// Returns the users' operators of all schemas that have a symbol.
  public List<UserOperator> operators(String symbol) {
    return Objects.requireNonNullElse(operators.get(symbol), List.of());
  }

  /// Returns the users' casts of all databases.
  public List<UserCast> casts() {
    return casts;
  }

  /// Returns the routines of all schemas that have a name.
  public List<Routine> routines(String name) {
    return Objects.requireNonNullElse(routines.get(name), List.of());
  }

  /// Returns the triggers of a table or view in order of name, which is the order of firing.
  public List<Trigger> triggers(int relation) {
    return triggers.isEmpty()
        ? List.of()
        : Objects.requireNonNullElse(triggers.get(relation), List.of());
  }

  /// Returns the policies of a table in order of name.
  public List<Policy> policies(int table) {
    return Objects.requireNonNullElse(policies.get(table), List.of());
  }

  /// Returns the trigger of a partition's parent of which one of its own is a copy, or null.
  public @Nullable Trigger origin(Trigger trigger) {
    Entry entry = find(trigger.relation());
    return entry != null && entry.definition() instanceof Table table && table.bound() != null
        ? triggers(table.bound().parent()).stream()
            .filter(each -> each.forEachRow() && each.name().equals(trigger.name()))
            .findAny()
            .orElse(null)
        : null;
  }

  /// Returns the ids of the entries that depend on one, each with its dependencies on it. The
  /// dependents of a schema are its members.
  public Map<Integer, List<Dependency>> dependents(int id) {
    Map<Integer, List<Dependency>> result = new TreeMap<>();
    PersistentMap<Integer, List<Dependency>> found = dependents.get(id);
    if (found != null) {
      found.forEach(result::put);
    }
    return result;
  }

  /// Returns true only if no dependency on an entry differs in another catalog. A table can gain a
  /// foreign key to an entry, or inherit from it, when it already depends on it.
  public boolean hasSameDependents(Catalog other, int id) {
    return this == other
        || (dependents.get(id) == other.dependents.get(id)
            && dependents(id).keySet().stream()
                .allMatch(each -> links(each, id).equals(other.links(each, id))));
  }

  private List<?> links(int from, int to) {
    Entry entry = find(from);
    return entry != null && entry.definition() instanceof Table table
        ? List.of(
            table.ancestry().parents().contains(to),
            table.foreignKeys().stream().filter(key -> key.parentId() == to).toList())
        : List.of();
  }

  /// Returns whether a table, its triggers and the foreign keys to it are the same in another
  /// catalog.
  public boolean hasSameTable(Catalog other, int id) {
    Entry own = find(id);
    Entry theirs = other.find(id);
    if (own == null || theirs == null) {
      return own == null && theirs == null;
    }
    return own.definition() == theirs.definition()
        && referencesTo(id).equals(other.referencesTo(id))
        && triggers(id).equals(other.triggers(id));
  }

  List<Schema.Reference> referencesTo(int id) {
    return Objects.requireNonNullElse(references.get(id), List.of());
  }

  /// Adds an entry, replaces the one with this id, or removes it if `entry` is null.
  public Catalog with(int id, @Nullable Entry entry) {
    Catalog next = copy();
    next.replace(id, entry);
    next.base = base();
    next.touched = new Touched(id, touched);
    return next;
  }

  /// Returns the committed catalog from which this one started, or itself if it is committed.
  public Catalog base() {
    return base == null ? this : base;
  }

  /// Returns the differences from this catalog's base or from a step between the two.
  @SuppressWarnings("ReferenceEquality") // An unchanged entry keeps its instance.
  public List<Change> changesSince(Catalog older) {
    Set<Integer> ids = new TreeSet<>();
    for (Touched each = touched; each != null && each != older.touched; each = each.earlier) {
      ids.add(each.id);
    }
    return ids.stream()
        .map(id -> new Change(id, older.find(id), find(id)))
        .filter(change -> change.before != change.after)
        .toList();
  }

  /// Returns a committed catalog plus this one's changes. The caller's locks must have kept others
  /// from changing the same entries.
  public Catalog onto(Catalog committed) {
    if (base() == committed) {
      return this;
    }
    Catalog result = committed;
    for (Change change : changesSince(base())) {
      result = result.with(change.id, change.after);
    }
    return result;
  }

  /// Returns the same entries as a committed catalog.
  public Catalog committed() {
    return copy();
  }

  private Catalog copy() {
    Catalog copy = new Catalog();
    copy.entries = entries;
    copy.names = names;
    copy.dependents = dependents;
    copy.references = references;
    copy.series = series;
    copy.partitions = partitions;
    copy.distributed = distributed;
    copy.tableOfIndex = tableOfIndex;
    copy.namespaces = namespaces;
    copy.size = size;
    copy.versions = versions;
    copy.routines = routines;
    copy.operators = operators;
    copy.casts = casts;
    copy.triggers = triggers;
    copy.policies = policies;
    return copy;
  }

  private void replace(int id, @Nullable Entry entry) {
    Entry old = entries.get(id);
    entries = entries.with(id, entry);
    size += (entry == null ? 0 : 1) - (old == null ? 0 : 1);
    namespaces =
        namespaces.with(
            id, entry != null && entry.definition() instanceof Namespace schema ? schema : null);
    indexNames(
        id, old == null ? List.of() : old.names(), entry == null ? List.of() : entry.names());
    indexDependencies(id, byTarget(old), byTarget(entry));
    RequiredVersion version = entry == null ? null : RequiredVersion.of(entry);
    versions =
        versions.with(id, entry == null || version == null ? null : Map.entry(entry, version));
    indexCode(old, false);
    indexCode(entry, true);
    if (old != null && old.definition() instanceof Table table) {
      table.foreignKeys().forEach(key -> indexReferences(key.parentId(), id, null));
      series = series.with(id, null);
      partitions = partitions.with(table, false);
      distributed = distributed.with(id, null);
      table.indexes().forEach(index -> tableOfIndex = tableOfIndex.with(index.id(), null));
    }
    if (entry != null && entry.definition() instanceof Table table) {
      table.foreignKeys().forEach(key -> indexReferences(key.parentId(), id, table));
      series = table.series() == null ? series : series.with(id, table);
      partitions = partitions.with(table, true);
      distributed = table.distribution() == null ? distributed : distributed.with(id, table);
      table.indexes().forEach(index -> tableOfIndex = tableOfIndex.with(index.id(), id));
    }
  }

  private void indexCode(@Nullable Entry entry, boolean present) {
    if (entry != null && entry.definition() instanceof Routine routine) {
      routines = routines.with(routine.name(), changed(routines(routine.name()), routine, present));
    } else if (entry != null && entry.definition() instanceof UserOperator operator) {
      operators =
          operators.with(operator.name(), changed(operators(operator.name()), operator, present));
    } else if (entry != null && entry.definition() instanceof UserCast cast) {
      casts = Objects.requireNonNullElse(changed(casts, cast, present), List.of());
    } else if (entry != null && entry.definition() instanceof Trigger trigger) {
      triggers =
          triggers.with(
              trigger.relation(), changed(triggers(trigger.relation()), trigger, present));
    } else if (entry != null && entry.definition() instanceof Policy policy) {
      policies = policies.with(policy.table(), changed(policies(policy.table()), policy, present));
    }
  }

  private static <T extends Definition> @Nullable List<T> changed(
      List<T> list, T element, boolean present) {
    List<T> all = new ArrayList<>(list);
    all.removeIf(each -> each.id() == element.id());
    if (present) {
      all.add(element);
      all.sort(Comparator.comparing(Definition::name).thenComparingInt(Definition::id));
    }
    return all.isEmpty() ? null : List.copyOf(all);
  }

  private void indexNames(int id, List<Key> before, List<Key> after) {
    for (Key name : before) {
      // When changes are replayed, another entry may have taken the name already.
      if (!after.contains(name) && Objects.equals(names.get(name), id)) {
        names = names.with(name, null);
      }
    }
    for (Key name : after) {
      if (!before.contains(name)) {
        names = names.with(name, id);
      }
    }
  }

  private static Map<Integer, List<Dependency>> byTarget(@Nullable Entry entry) {
    Map<Integer, List<Dependency>> grouped = new HashMap<>();
    for (Dependency each : entry == null ? List.<Dependency>of() : entry.dependencies()) {
      grouped.computeIfAbsent(each.on(), _ -> new ArrayList<>()).add(each);
    }
    return grouped;
  }

  private void indexDependencies(
      int id, Map<Integer, List<Dependency>> before, Map<Integer, List<Dependency>> after) {
    Set<Integer> targets = new TreeSet<>(before.keySet());
    targets.addAll(after.keySet());
    for (int target : targets) {
      if (!Objects.equals(before.get(target), after.get(target))) {
        PersistentMap<Integer, List<Dependency>> known = dependents.get(target);
        known = known == null ? new PersistentMap<>() : known;
        known = known.with(id, after.get(target));
        dependents = dependents.with(target, known.isEmpty() ? null : known);
      }
    }
  }

  private void indexReferences(int parentId, int childId, @Nullable Table child) {
    List<Schema.Reference> all = new ArrayList<>(referencesTo(parentId));
    all.removeIf(reference -> reference.child().id() == childId);
    if (child != null) {
      child.foreignKeys().stream()
          .filter(key -> key.parentId() == parentId)
          .forEach(key -> all.add(new Schema.Reference(child, key)));
    }
    all.sort((a, b) -> Integer.compare(a.child().id(), b.child().id()));
    references = references.with(parentId, all.isEmpty() ? null : List.copyOf(all));
  }
}
