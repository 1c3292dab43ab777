package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Composite;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.View;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parts of a table, composite type or domain that depend on entries which are being dropped.
///
/// @param doomed the ids of those entries
record DependentParts(DdlContext ddl, int id, Set<Integer> doomed) {
  /// Returns whether an entry loses only some of its parts with another.
  static boolean canOutlive(Entry dependent, Entry target) {
    if (dependent.definition() instanceof Table table
        && table.ancestry().parents().contains(target.id())) {
      return false;
    }
    if (dependent.definition() instanceof View view) {
      // Only a default may need the target.
      return !dependent.references().isEmpty()
          && target.kind() != EntryKind.EXTENSION
          && new Entry(view, dependent.namespace())
              .dependencies().stream().noneMatch(each -> each.on() == target.id());
    }
    return dependent.definition() instanceof Domain domain
        ? UserTypes.dependencies(domain.base()).stream().noneMatch(each -> each.on() == target.id())
            && target.kind() != EntryKind.EXTENSION
        : dependent.kind() == EntryKind.TABLE || dependent.kind() == EntryKind.COMPOSITE;
  }

  private Entry entry() {
    return ddl.schema().entry(id);
  }

  private boolean names(@Nullable String sql) {
    return StoredExpressions.names(entry(), sql, doomed);
  }

  private boolean goes(Column column) {
    return UserTypes.dependencies(column.type()).stream()
            .anyMatch(each -> doomed.contains(each.on()))
        || doomed.contains(Extensions.providing(ddl.schema(), column.type()))
        || names(column.generatedSql());
  }

  private boolean losesDefault(Column column) {
    return doomed.contains(column.sequenceId()) || names(column.defaultSql());
  }

  private boolean goes(Index index) {
    return index.shape().texts().stream().anyMatch(this::names);
  }

  List<String> describe() {
    Entry entry = entry();
    List<String> parts = new ArrayList<>();
    for (Column column : entry.definition().columns()) {
      String name = "column " + Names.quote(column.name());
      if (goes(column)) {
        parts.add(name);
      } else if (losesDefault(column) && column.isIdentity()) {
        throw new SqlException(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot drop the sequence of "
                + name
                + " of "
                + ddl.describe(entry)
                + "; use DROP IDENTITY");
      } else if (losesDefault(column)) {
        parts.add("the default of " + name);
      }
    }
    List<Check> checks = List.of();
    if (entry.definition() instanceof Domain domain) {
      checks = domain.checks();
      if (names(domain.defaultSql())) {
        parts.add("the default");
      }
    } else if (entry.definition() instanceof Table table) {
      if (table.partitionKey() != null
          && (table.partitionKey().expressions().stream().anyMatch(this::names)
              || table.partitionKey().parts().stream()
                  .anyMatch(
                      part ->
                          part.sql() == null && goes(table.columns().get(part.position(table)))))) {
        throw new SqlException(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "the partition key of "
                + ddl.describe(entry)
                + " depends on this; drop that table first");
      }
      checks = table.checks();
      table.indexes().stream()
          .filter(this::goes)
          .forEach(i -> parts.add("index " + Names.quote(i.name())));
      for (ForeignKey key : table.foreignKeys()) {
        if (doomed.contains(key.parentId())) {
          parts.add("foreign key " + Names.quote(key.name()));
        }
      }
    }
    checks.stream()
        .filter(c -> names(c.sql()))
        .forEach(c -> parts.add("constraint " + Names.quote(c.name())));
    return parts.stream().map(part -> part + " of " + ddl.describe(entry)).toList();
  }

  void drop() {
    switch (entry().definition()) {
      case Table table -> drop(ddl.editor().lock(table));
      case View view ->
          ddl.put(
              entry()
                  .with(
                      view.withColumns(
                          view.columns().stream()
                              .map(c -> losesDefault(c) ? c.withDefault(null) : c)
                              .toList())));
      case Composite type ->
          ddl.put(
              entry()
                  .with(
                      new Composite(
                          id,
                          type.name(),
                          type.columns().stream().filter(c -> !goes(c)).toList(),
                          type.slots())));
      case Domain type ->
          ddl.put(
              entry()
                  .with(
                      type.withDefault(names(type.defaultSql()) ? null : type.defaultSql())
                          .withConstraints(
                              type.notNull(),
                              type.checks().stream().filter(c -> !names(c.sql())).toList())));
      default -> throw new IllegalStateException(entry().kind() + " has no parts");
    }
  }

  private void drop(Table table) {
    TableDraft draft = new TableDraft(ddl, table);
    draft.foreignKeys.removeIf(key -> doomed.contains(key.parentId()));
    draft.checks.removeIf(check -> names(check.sql()));
    draft.indexes.removeIf(this::goes);
    draft.columns.replaceAll(c -> losesDefault(c) ? c.withDefault(null).withSequence(0, false) : c);
    List<Ddl.Change> columns =
        table.columns().stream()
            .filter(this::goes)
            .<Ddl.Change>map(column -> new Ddl.DropColumn(new Name(column.name(), -1), true, true))
            .toList();
    draft.save();
    new AlterTable(ddl, id).apply(columns);
  }
}
