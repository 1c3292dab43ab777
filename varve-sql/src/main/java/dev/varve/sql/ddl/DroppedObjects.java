package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Policy;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.Trigger;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.TextCase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Describes the entries, indexes and columns that one statement drops, for event triggers.
final class DroppedObjects {
  private static final ScopedValue<DroppedObjects> WATCHING = ScopedValue.newInstance();

  /// Why an object is dropped.
  enum Cause {
    NAMED,
    CASCADE
  }

  private final Schema before;
  private final Map<Integer, Cause> causes = new HashMap<>();
  private final List<@Nullable Object[]> rows = new ArrayList<>();

  DroppedObjects(Schema before) {
    this.before = before;
  }

  /// Notes the cause for the entry or index with an id, if a trigger will ask.
  static void note(int id, Cause cause) {
    if (WATCHING.isBound()) {
      WATCHING.get().causes.putIfAbsent(id, cause);
    }
  }

  long watch(LongSupplier statement) {
    return ScopedValue.where(WATCHING, this).call(statement::getAsLong);
  }

  /// Returns the rows of `pg_event_trigger_dropped_objects`.
  List<@Nullable Object[]> list(Catalog after) {
    for (Catalog.Change change : after.changesSince(before.catalog())) {
      Entry old = change.before();
      if (old != null && before.isVisible(old) && old.kind() != EntryKind.EVENT_TRIGGER) {
        if (change.after() == null) {
          entry(old);
        }
        if (old.definition() instanceof Table table) {
          parts(old, table, change.after() == null ? null : (Table) change.after().definition());
        }
      }
    }
    return rows;
  }

  private void entry(Entry old) {
    String catalog =
        old.kind() == EntryKind.EXTENSION ? "pg_extension" : Oids.catalogOf(old.kind());
    if (catalog == null) {
      return;
    }
    String type = old.kind().isDeclaredType() ? "type" : old.kind().noun();
    String name = Spelling.name(old.name());
    Label label =
        switch (old.definition()) {
          case Routine routine ->
              new Label(
                  TextCase.lower(routine.routineKind().name()),
                  null,
                  routine.signature(
                      new Schema(
                          before.catalog(), SearchPath.SYSTEM.in(before.path().database()))));
          case Trigger trigger ->
              new Label(
                  type,
                  null,
                  name + " on " + before.qualifiedName(before.entry(trigger.relation())));
          case Policy policy ->
              new Label(
                  type, null, name + " on " + before.qualifiedName(before.entry(policy.table())));
          default -> new Label(type, old.name(), qualified(old, old.name()));
        };
    add(old, catalog, Oids.of(old), 0, causes.get(old.id()), label);
  }

  private void parts(Entry old, Table table, @Nullable Table rest) {
    for (Index index : table.indexes()) {
      if (rest == null || rest.indexes().stream().noneMatch(each -> each.id() == index.id())) {
        add(
            old,
            "pg_class",
            Oids.of(index),
            0,
            index.id() == table.id() ? null : causes.get(index.id()),
            new Label("index", index.name(), qualified(old, index.name())));
      }
    }
    for (Column column : table.columns()) {
      if (rest != null && rest.columns().stream().noneMatch(each -> each.slot() == column.slot())) {
        Label label =
            new Label(
                "table column",
                null,
                qualified(old, old.name()) + "." + Spelling.name(column.name()));
        add(
            old,
            "pg_class",
            Oids.of(old),
            column.slot() + 1L,
            causes.containsValue(Cause.NAMED) ? Cause.CASCADE : Cause.NAMED,
            label);
      }
    }
  }

  private record Label(String type, @Nullable String name, String identity) {}

  private @Nullable String schema(Entry entry) {
    if (entry.kind() == EntryKind.SCHEMA
        || entry.kind() == EntryKind.EXTENSION
        || entry.definition() instanceof DatabaseObject) {
      return null;
    }
    return before.isTemporary(entry) ? Namespace.TEMPORARY : before.namespace(entry).name();
  }

  private String qualified(Entry entry, String name) {
    String schema = schema(entry);
    return (schema == null ? "" : Spelling.name(schema) + ".") + Spelling.name(name);
  }

  /// @param cause null if the object goes with its owner
  private void add(
      Entry entry, String catalog, long oid, long column, @Nullable Cause cause, Label label) {
    rows.add(
        new @Nullable Object[] {
          SystemTable.named(catalog).oid(),
          oid,
          column,
          cause == Cause.NAMED,
          cause == Cause.CASCADE,
          before.isTemporary(entry),
          label.type,
          schema(entry),
          label.name,
          label.identity
        });
  }
}
