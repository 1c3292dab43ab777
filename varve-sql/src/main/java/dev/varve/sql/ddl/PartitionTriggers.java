package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Copies the row triggers of a partitioned table to its partitions. A copy has its origin's name.
record PartitionTriggers(DdlContext ddl) {
  private Catalog catalog() {
    return ddl.schema().catalog();
  }

  private List<Trigger> rowTriggers(int table) {
    return catalog().triggers(table).stream().filter(Trigger::forEachRow).toList();
  }

  private List<Table> partitions(int id) {
    Table table = ddl.schema().findTable(id);
    return table == null ? List.of() : catalog().partitions().of(table);
  }

  private @Nullable Trigger find(int table, String name) {
    return catalog().triggers(table).stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElse(null);
  }

  private static @Nullable Trigger trigger(@Nullable Entry entry) {
    return entry != null && entry.definition() instanceof Trigger trigger ? trigger : null;
  }

  /// Passes on the changes of one statement, and rejects those that it made to copies alone.
  void settle(List<Catalog.Change> changes, boolean only) {
    for (Catalog.Change change : changes) {
      Trigger old = trigger(change.before());
      Trigger now = trigger(change.after());
      Trigger origin = old == null ? null : catalog().origin(old);
      if (old != null
          && origin != null
          && changes.stream().noneMatch(other -> other.id() == origin.id())
          && (now == null || !now.with(now.name(), now.when(), old.firing()).equals(old))) {
        throw new SqlException(
                now == null
                    ? SqlState.DEPENDENT_OBJECTS_STILL_EXIST
                    : SqlState.FEATURE_NOT_SUPPORTED,
                "cannot drop or change trigger " + Names.quote(old.name()) + " of a partition")
            .withHint("Do that on the partitioned table.");
      }
      if (now != null && now.forEachRow()) {
        requireNoTransition(now);
        if (!only) {
          partitions(now.relation())
              .forEach(each -> copy(old != null && old.forEachRow() ? old : null, now, each.id()));
        }
      } else if (old != null && old.forEachRow()) {
        partitions(old.relation()).forEach(each -> remove(each.id(), old.name()));
      }
    }
  }

  private void requireNoTransition(Trigger trigger) {
    Table table = ddl.schema().findTable(trigger.relation());
    if ((trigger.oldTable() != null || trigger.newTable() != null)
        && table != null
        && (table.isPartitioned() || table.bound() != null)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "ROW triggers with transition tables are not supported on partitioned tables or"
              + " partitions");
    }
  }

  void addAll(int parent, int partition) {
    rowTriggers(partition).forEach(this::requireNoTransition);
    rowTriggers(parent).forEach(trigger -> copy(null, trigger, partition));
  }

  void removeAll(int parent, int partition) {
    rowTriggers(parent).forEach(trigger -> remove(partition, trigger.name()));
  }

  /// @param old the origin before its change, unless it is new
  private void copy(@Nullable Trigger old, Trigger origin, int partition) {
    Table parent = ddl.schema().table(origin.relation());
    Table table = ddl.editor().lock(ddl.schema().table(partition));
    Trigger own = old == null ? null : find(partition, old.name());
    UnaryOperator<List<Integer>> slots =
        given ->
            table
                .positionsOf(parent)
                .apply(given.stream().map(slot -> Oids.position(parent, slot + 1L)).toList())
                .stream()
                .map(i -> table.columns().get(i).slot())
                .toList();
    Trigger.Condition when = origin.when();
    Trigger taken = find(partition, origin.name());
    Trigger copy =
        new Trigger(
            own != null ? own.id() : taken != null ? taken.id() : ddl.editor().newId(),
            origin.name(),
            partition,
            origin.timing(),
            origin.events(),
            slots.apply(origin.slots()),
            true,
            when == null ? null : new Trigger.Condition(when.query(), slots.apply(when.columns())),
            origin.function(),
            origin.arguments(),
            null,
            null,
            origin.constraint(),
            origin.referenced(),
            own != null && old != null && old.firing() == origin.firing()
                ? own.firing()
                : origin.firing());
    if (taken != null && (own == null ? !taken.equals(copy) : taken.id() != own.id())) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT,
          "trigger "
              + Names.quote(origin.name())
              + " for relation "
              + Names.quote(table.name())
              + " already exists");
    }
    Entry relation = ddl.schema().entry(partition);
    Entry known = catalog().find(copy.id());
    ddl.put(
        known != null
            ? known.with(copy)
            : new Entry(copy, relation.namespace())
                .with(Grants.NONE.withOwner(relation.grants().owner())));
    partitions(partition).forEach(each -> copy(own, copy, each.id()));
  }

  private void remove(int partition, String name) {
    Trigger own = find(partition, name);
    if (own != null) {
      new Drops(ddl, false).drop(List.of(ddl.schema().entry(own.id())));
    }
    partitions(partition).forEach(each -> remove(each.id(), name));
  }
}
