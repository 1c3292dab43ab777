package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.catalog.UserRange;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Drops entries of any kind with what they own. Anything else that depends on them is an error, or
/// with `CASCADE` is dropped too. A table or type that depends on a dropped entry loses only the
/// parts that do.
final class Drops {
  private static final int LISTED_MAX = 100;

  private final DdlContext ddl;
  private final boolean cascade;
  private final List<Entry> doomed = new ArrayList<>();
  private final Set<Integer> ids = new HashSet<>();

  /// Describes what goes only because of `CASCADE`.
  private final List<String> cascaded = new ArrayList<>();

  private boolean silent;

  Drops(DdlContext ddl, boolean cascade) {
    this.ddl = ddl;
    this.cascade = cascade;
  }

  /// Turns the notices off.
  Drops silently() {
    silent = true;
    return this;
  }

  void drop(List<Entry> targets) {
    for (Entry target : targets) {
      DroppedObjects.note(target.id(), DroppedObjects.Cause.NAMED);
      Entry extension = InstalledExtension.owning(ddl.schema(), target.id());
      if (extension != null && targets.stream().noneMatch(other -> other.id() == extension.id())) {
        throw new SqlException(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot drop %s, because %s requires it"
                .formatted(ddl.describe(target), ddl.describe(extension)));
      }
      if (target.definition() instanceof UserRange range
          && range.multi()
          && targets.stream().noneMatch(other -> other.id() == range.partnerId())) {
        throw new SqlException(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot drop " + ddl.describe(target) + " without its range type");
      }
    }
    if (!targets.isEmpty()) {
      dependentsOf(
          targets.size() == 1 ? ddl.describe(targets.getFirst()) : "these objects",
          targets,
          List.of());
    }
  }

  /// Drops the entries that go with a subject, and those that go only with `CASCADE`.
  void dependentsOf(String subject, List<Entry> owned, List<Entry> others) {
    owned.forEach(this::doom);
    for (Entry entry : others) {
      doomByCascade(entry);
    }
    Set<Integer> survivors = new TreeSet<>();
    for (int i = 0; i < doomed.size(); i++) {
      Entry target = doomed.get(i);
      for (int id :
          target.kind() == EntryKind.EXTENSION
              ? Extensions.users(ddl.schema(), target)
              : dependents(target).keySet()) {
        Entry dependent = ddl.schema().entry(id);
        if (target.kind() != EntryKind.SCHEMA && DependentParts.canOutlive(dependent, target)) {
          survivors.add(id);
        } else {
          doomByCascade(dependent);
        }
      }
    }
    survivors.removeAll(ids);
    List<DependentParts> parts =
        survivors.stream().map(id -> new DependentParts(ddl, id, ids)).toList();
    parts.forEach(each -> cascaded.addAll(each.describe()));
    if (!cascade && !cascaded.isEmpty()) {
      throw new SqlException(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop "
                  + subject.replaceAll("\"([a-z_][a-z0-9_]*)\"", "$1")
                  + " because other objects depend on it")
          .withHint("Use DROP ... CASCADE to drop the dependent objects too.")
          .withDetail(lines("", " depends on it"));
    }
    if (!silent && !cascaded.isEmpty()) {
      boolean one = cascaded.size() == 1;
      ddl.statement()
          .notice(
              new Notice(
                  Notice.Level.NOTICE,
                  SqlState.SUCCESSFUL_COMPLETION,
                  "drop cascades to "
                      + (one ? cascaded.getFirst() : cascaded.size() + " other objects"),
                  one ? null : lines("drop cascades to ", "")));
    }
    parts.forEach(DependentParts::drop);
    remove();
  }

  private String lines(String before, String after) {
    return cascaded.stream()
            .limit(LISTED_MAX)
            .map(each -> before + each + after)
            .collect(Collectors.joining("\n"))
        + (cascaded.size() > LISTED_MAX ? "\nand " + (cascaded.size() - LISTED_MAX) + " more" : "");
  }

  private void remove() {
    for (Entry entry : doomed) {
      if (entry.kind() == EntryKind.SUBSCRIPTION) {
        throw new SqlException(
            SqlState.OBJECT_IN_USE,
            "drop " + ddl.describe(entry) + " first, which also frees its slot on the publisher");
      }
      if (entry.definition() instanceof Table table
          && table.bound() != null
          && !ids.contains(table.bound().parent())) {
        new Attachments(ddl).beforeDrop(table, ids, cascade);
      }
      if (entry.definition() instanceof Table table) {
        RollUp mark = RollUp.of(table);
        if (mark != null && !ids.contains(mark.view())) {
          RollUp.requireOrdinary(table);
        }
      }
      if (entry.definition() instanceof Trigger trigger
          && ddl.schema().entry(trigger.relation()).definition() instanceof Table table) {
        ddl.editor().lock(table);
      }
      if (ddl.schema().catalog().find(entry.id()) != null
          && entry.definition() instanceof Table table) {
        ddl.editor().lockDefinition(table);
      }
    }
    for (Entry entry : doomed.reversed()) {
      ddl.editor().set(ddl.schema().without(entry.id()));
    }
  }

  private Map<Integer, List<Dependency>> dependents(Entry entry) {
    return ddl.schema().catalog().dependents(entry.id());
  }

  private void doomByCascade(Entry entry) {
    if (!ids.contains(entry.id()) || ids.contains(entry.namespace())) {
      DroppedObjects.note(entry.id(), DroppedObjects.Cause.CASCADE);
    }
    if (!ids.contains(entry.id())) {
      cascaded.add(ddl.describe(entry));
      doom(entry);
    }
  }

  private void doom(Entry entry) {
    if (ids.add(entry.id())) {
      doomed.add(entry);
      InstalledExtension.membersOf(ddl.schema(), entry).forEach(this::doom);
      if (entry.definition() instanceof Table table) {
        ddl.schema()
            .catalog()
            .partitions()
            .of(table)
            .forEach(each -> doom(ddl.schema().entry(each.id())));
      }
      dependents(entry)
          .forEach(
              (id, dependencies) -> {
                if (dependencies.stream().anyMatch(Dependency::owned)) {
                  doom(ddl.schema().entry(id));
                }
              });
    }
  }
}
