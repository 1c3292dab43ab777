package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Partitions;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// `REINDEX`. Each index is built in a new space, so readers keep the old one until the commit. An
/// index that holds the rows is rebuilt only if it is outdated, by rewriting the table.
record Reindexing(DdlContext ddl) {
  void execute(CatalogCommand.Reindex command) {
    select(command, this::rebuild);
  }

  void execute(CatalogCommand.ReindexAll command) {
    select(command, this::rebuild);
  }

  /// Passes each table with a test for the indexes that the command names.
  void select(CatalogCommand.Reindex command, BiConsumer<Table, Predicate<Index>> action) {
    Name name = command.name();
    Targets targets = new Targets(ddl, Privileges::requireMaintain);
    Entry entry = command.wholeTable() ? targets.relation(name) : targets.tableOfIndex(name);
    if (!(entry.definition() instanceof Table table)) {
      throw DdlContext.error(SqlState.WRONG_OBJECT_TYPE, "relation", name, "is not a table");
    }

    Partitions partitions = ddl.schema().catalog().partitions();
    for (Table each : partitions.tree(table)) {
      action.accept(
          each,
          index ->
              index.ready()
                  && (!index.holdsRows() || index.isOutdated())
                  && (command.wholeTable()
                      || table.indexes().stream()
                          .filter(named -> named.name().equals(name.text()))
                          .flatMap(named -> Stream.ofNullable(partitions.member(each, named.id())))
                          .anyMatch(own -> own.id() == index.id())));
    }
  }

  /// Needs the right to maintain each table.
  void select(CatalogCommand.ReindexAll command, BiConsumer<Table, Predicate<Index>> action) {
    Name name = command.name();
    Namespace only =
        command.ofSchema() ? ddl.schema().namespace(name.text(), name.position()) : null;
    for (Entry entry : List.copyOf(ddl.schema().entries())) {
      Predicate<Index> rebuilt =
          index -> index.ready() && (!index.holdsRows() || index.isOutdated());
      if (entry.definition() instanceof Table table
          && (only == null || entry.namespace() == only.id())
          && table.indexes().stream().anyMatch(rebuilt)) {
        Privileges.requireMaintain(ddl.statement(), entry);
        action.accept(table, rebuilt);
      }
    }
  }

  void rebuild(Table table, Predicate<Index> rebuilt) {
    Entry entry = ddl.schema().entry(table.id());
    TableDraft draft = new TableDraft(ddl, ddl.editor().lock(table));
    draft.indexes.replaceAll(index -> index.isOutdated() ? retyped(draft, index) : index);
    Index primary = table.primaryKey();
    if (primary != null && rebuilt.test(primary)) {
      Privileges.maintain(ddl, entry, () -> draft.rewrite(table.space().engine()));
      return;
    }
    draft.indexes.replaceAll(
        index -> rebuilt.test(index) ? index.withSpace(draft.indexSpace(index.kind())) : index);
    Table saved = draft.save();
    Privileges.maintain(
        ddl,
        entry,
        () ->
            saved.indexes().stream()
                .filter(rebuilt)
                .forEach(index -> ddl.editor().fill(saved, index)));
  }

  /// A correction may also have changed the type or the collation of an expression.
  private static Index retyped(TableDraft draft, Index index) {
    return index.withShape(
        index
            .shape()
            .map(
                old -> {
                  SqlType type = draft.compile(old.sql()).type();
                  return type.equals(SqlType.NULL)
                      ? old
                      : new IndexShape.Expression(old.sql(), type);
                }));
  }

  /// Names the indexes that hold results of a routine whose body has changed, also through other
  /// routines that are known to call it.
  void warnAboutUsersOf(int routine) {
    Set<Integer> callers = new HashSet<>(Set.of(routine));
    Set<Integer> tables = new TreeSet<>();
    for (Deque<Integer> pending = new ArrayDeque<>(callers); !pending.isEmpty(); ) {
      for (int id : ddl.schema().catalog().dependents(pending.remove()).keySet()) {
        Definition user = ddl.schema().entry(id).definition();
        if (user instanceof Table) {
          tables.add(id);
        } else if (user instanceof Routine && callers.add(id)) {
          pending.add(id);
        }
      }
    }
    for (int id : tables) {
      Entry entry = ddl.schema().entry(id);
      for (Index index : ((Table) entry.definition()).indexes()) {
        if (index.shape().texts().stream()
            .anyMatch(sql -> StoredExpressions.names(entry, sql, callers))) {
          ddl.statement()
              .notice(
                  Notice.warning(
                      SqlState.WARNING,
                      "index "
                          + Names.quote(index.name())
                          + " uses this function; run REINDEX if its results have changed"));
        }
      }
    }
  }
}
