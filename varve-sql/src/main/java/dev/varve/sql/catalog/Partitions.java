package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The partitions and inheriting tables in one version of the catalog. A *leaf* is a table that is
/// not partitioned, and so holds rows.
///
/// @threads safe
public final class Partitions {
  /// The most tables from the top of a tree to a leaf.
  public static final int LEVELS_MAX = 32;

  static final Partitions NONE = new Partitions(new PersistentMap<>(), new PersistentMap<>());

  /// A partitioned table and its direct partitions. The table is missing if the members inherit
  /// from it, and may be while a catalog loads.
  private static final class Family {
    final @Nullable Table table;
    final PersistentMap<Integer, Table> members;
    volatile @Nullable PartitionMap map;

    Family(@Nullable Table table, PersistentMap<Integer, Table> members) {
      this.table = table;
      this.members = members;
    }
  }

  private final PersistentMap<Integer, Family> families;
  private final PersistentMap<Integer, Table> bySpace;

  private Partitions(
      PersistentMap<Integer, Family> families, PersistentMap<Integer, Table> bySpace) {
    this.families = families;
    this.bySpace = bySpace;
  }

  /// Adds a table or removes it.
  Partitions with(Table table, boolean present) {
    Table value = present ? table : null;
    Partitions next = this;
    if (table.isPartitioned()) {
      next = new Partitions(with(table.id(), value, family(table.id()).members), bySpace);
    }
    for (int parent : parents(table)) {
      Family family = family(parent);
      next =
          new Partitions(
              next.with(parent, family.table, family.members.with(table.id(), value)),
              bySpace.with(table.space().id(), value));
    }
    return next;
  }

  private PersistentMap<Integer, Family> with(
      int id, @Nullable Table table, PersistentMap<Integer, Table> members) {
    return families.with(
        id, table == null && members.isEmpty() ? null : new Family(table, members));
  }

  private Family family(int id) {
    Family family = families.get(id);
    return family != null ? family : new Family(null, new PersistentMap<>());
  }

  /// Returns whether no table is partitioned or inherits.
  public boolean isEmpty() {
    return families.isEmpty();
  }

  /// Returns the bounds of a partitioned table's partitions.
  public PartitionMap map(Table table) {
    Family family = family(table.id());
    PartitionMap map = family.map;
    if (map == null) {
      map = new PartitionMap(requireNonNull(family.table), family.members.values());
      family.map = map;
    }
    return map;
  }

  /// Returns a table's direct partitions in order of creation.
  public List<Table> of(Table table) {
    return table.isPartitioned() ? family(table.id()).members.values() : List.of();
  }

  /// Returns a table and all partitions below it, level by level.
  public List<Table> tree(Table table) {
    List<Table> all = new ArrayList<>(List.of(table));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(of(all.get(i)));
    }
    return all;
  }

  /// Returns whether any table inherits from this one.
  public boolean hasChildren(Table table) {
    return !table.isPartitioned() && families.get(table.id()) != null;
  }

  /// Returns the tables that inherit from one, directly or not, level by level.
  public List<Table> descendants(Table table) {
    if (!hasChildren(table)) {
      return List.of();
    }
    List<Table> all = new ArrayList<>(List.of(table));
    Set<Integer> seen = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      for (Table child : family(all.get(i).id()).members.values()) {
        if (seen.add(child.id())) {
          all.add(child);
        }
      }
    }
    return all.subList(1, all.size());
  }

  /// Returns the tables that hold a table's rows.
  public List<Table> leaves(Table table) {
    return tree(table).stream().filter(each -> !each.isPartitioned()).toList();
  }

  /// Returns the table of which another is a partition, or null.
  public @Nullable Table parent(Table table) {
    return table.bound() == null ? null : family(table.bound().parent()).table;
  }

  /// Returns the ids of the tables of which an entry is a partition or a child.
  public static List<Integer> parents(@Nullable Entry entry) {
    return entry != null && entry.definition() instanceof Table table ? parents(table) : List.of();
  }

  private static List<Integer> parents(Table table) {
    return table.bound() != null ? List.of(table.bound().parent()) : table.ancestry().parents();
  }

  /// Returns a table and those above it, nearest first.
  public List<Table> lineage(Table table) {
    List<Table> all = new ArrayList<>();
    for (Table each = table; each != null; each = parent(each)) {
      all.add(each);
    }
    return all;
  }

  /// Returns the partition or inheriting table whose rows are in a space.
  public Table inSpace(int space) {
    Table partition = bySpace.get(space);
    if (partition == null) {
      throw new SqlException(
          SqlState.OBJECT_IN_USE,
          "a routine dropped or rewrote a partition that its statement uses");
    }
    return partition;
  }

  /// Returns the index of a table that is, or belongs to, an index of it or of a table above it; or
  /// null.
  public @Nullable Index member(Table table, int indexId) {
    Table parent = parent(table);
    Index above = parent == null ? null : member(parent, indexId);
    for (Index index : table.indexes()) {
      if (index.id() == indexId
          || (above != null
              && Objects.equals(
                  requireNonNull(table.bound()).indexes().get(index.id()), above.id()))) {
        return index;
      }
    }
    return null;
  }

  /// Returns whether every partition has an index that belongs to one of a table's.
  public boolean isComplete(Table table, Index index) {
    return tree(table).stream().allMatch(each -> member(each, index.id()) != null);
  }

  /// Returns the foreign key of a partition's parent from which one of its own comes, or null.
  public @Nullable ForeignKey origin(Table table, ForeignKey key) {
    Table parent = parent(table);
    return parent == null
        ? null
        : parent.foreignKeys().stream()
            .filter(own -> key.equals(member(table, parent, own)))
            .findFirst()
            .orElse(null);
  }

  /// Returns the topmost table that has a foreign key or its origin.
  public Table declaring(Table table, ForeignKey key) {
    ForeignKey origin = origin(table, key);
    return origin == null ? table : declaring(requireNonNull(parent(table)), origin);
  }

  /// Returns the foreign key of a partition that does the work of its parent's, or null.
  public static @Nullable ForeignKey member(Table partition, Table parent, ForeignKey key) {
    ForeignKey wanted = key.withPositions(partition.positionsOf(parent));
    return partition.foreignKeys().stream()
        .filter(
            own ->
                own.validity().enforced() == key.validity().enforced()
                    && own.withName(key.name())
                        .withChecking(own.deferral(), key.validity())
                        .equals(wanted))
        .min(Comparator.comparing(own -> !own.name().equals(key.name())))
        .orElse(null);
  }
}
