package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Ancestry;
import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs `ALTER TABLE` on a table that takes part in inheritance, and repeats it on the descendants.
/// A statement fails if it leaves any of them without something that a parent has.
///
/// @param before the schema before the statement
record Descendants(DdlContext ddl, Schema before, Ddl.Alter alter) {
  void alter(Table table) {
    List<Table> below = parentsFirst(before.catalog().partitions().descendants(table));
    below.forEach(ddl.editor()::lock);
    alter.changes().forEach(change -> prepare(table, below, change));
    new AlterTable(ddl, table.id())
        .apply(
            alter.changes().stream()
                .map(change -> alter.only() && !below.isEmpty() ? withheld(table, change) : change)
                .toList());
    new InheritedConstraints(ddl, table.id()).requireComplete(SqlState.INVALID_TABLE_DEFINITION);
    for (Table child : below) {
      InheritedConstraints constraints = new InheritedConstraints(ddl, child.id());
      if (!alter.only()) {
        repeat(table, child);
      }
      constraints.settleOrphans(alter.only());
      if (!alter.only()) {
        constraints.addMissing(false);
      }
      constraints.requireComplete(SqlState.INVALID_TABLE_DEFINITION);
    }
  }

  /// A new `NOT NULL` of a parent alone has `NO INHERIT`.
  private Ddl.Change withheld(Table table, Ddl.Change change) {
    return change instanceof Ddl.SetNotNull set
            && set.notNull()
            && !new TableDraft(ddl, table).column(set.column()).rejectsNull()
        ? new Ddl.AddConstraint(
            new Ddl.NotNull(null, set.column(), new Ddl.Checking(null, false, false, null, true)))
        : change;
  }

  private static List<Table> parentsFirst(List<Table> tables) {
    Map<Integer, Table> waiting = new LinkedHashMap<>();
    tables.forEach(table -> waiting.put(table.id(), table));
    List<Table> ordered = new ArrayList<>();
    while (!waiting.isEmpty()) {
      for (Table table : List.copyOf(waiting.values())) {
        if (table.ancestry().parents().stream().noneMatch(waiting::containsKey)) {
          ordered.add(table);
          waiting.remove(table.id());
        }
      }
    }
    return ordered;
  }

  private void prepare(Table table, List<Table> below, Ddl.Change change) {
    if (change instanceof Ddl.AddColumn add
        && !below.isEmpty()
        && (add.column().generator() instanceof Ddl.Identity
            || add.column().generator() instanceof Ddl.AutoIncrement)) {
      throw new TableDraft(ddl, table)
          .invalid("has child tables, so it cannot gain an identity column");
    }
    if (change instanceof Ddl.DropColumn drop && alter.only()) {
      // The column becomes a child's own, even if another parent has it.
      for (Table child : below) {
        if (child.ancestry().parents().contains(table.id())
            && table.columnIndex(drop.column().text()) >= 0) {
          TableDraft draft = new TableDraft(ddl, ddl.schema().table(child.id()));
          draft.declare(Ancestry.part(draft.column(drop.column())));
          draft.save();
        }
      }
    } else if (change instanceof Ddl.DropColumn drop) {
      for (Table child : below) {
        new PartitionColumns(ddl)
            .release(
                child,
                drop.column(),
                c -> c.sequenceId() != 0 && comesOnlyFrom(table, child, c.name()));
      }
    }
  }

  private void repeat(Table table, Table child) {
    List<Ddl.Change> repeated = new ArrayList<>();
    List<Name> added = new ArrayList<>();
    Table altered = ddl.schema().table(table.id());
    for (Ddl.Change change : alter.changes()) {
      if (change instanceof Ddl.AddColumn add) {
        Name name = add.column().name();
        if (child.columnIndex(name.text()) < 0
            || (isDropped(name) && comesOnlyFrom(table, child, name.text()))) {
          repeated.add(
              new Ddl.AddColumn(
                  new PartitionColumns(ddl).shared(altered, add.column()),
                  List.of(),
                  add.ifNotExists()));
          added.add(name);
        } else if (!add.ifNotExists() || table.columnIndex(name.text()) < 0) {
          new Parents(new TableDraft(ddl, child)).merge(name, ddl.type(add.column().type()));
        }
      } else if (appliesTo(table, child, change)) {
        repeated.add(
            change instanceof Ddl.DropConstraint drop
                ? new Ddl.DropConstraint(drop.name(), true, false)
                : change);
      }
    }
    new AlterTable(ddl, child.id()).apply(repeated);
    for (Name name : added) {
      Column column = new TableDraft(ddl, ddl.schema().table(child.id())).column(name);
      new InheritedConstraints(ddl, child.id()).markInherited(Ancestry.part(column));
    }
  }

  private boolean isDropped(Name column) {
    return alter.changes().stream()
        .anyMatch(
            change ->
                change instanceof Ddl.DropColumn drop
                    && drop.column().text().equals(column.text()));
  }

  private boolean appliesTo(Table table, Table child, Ddl.Change change) {
    return switch (change) {
      case Ddl.RenameColumn _, Ddl.SetType _, Ddl.SetDefault _, Ddl.SetExpression _ -> true;
      case Ddl.DropColumn drop -> comesOnlyFrom(table, child, drop.column().text());
      case Ddl.DropConstraint drop ->
          comesOnlyFrom(table, child, each -> passedCheck(each, drop.name()), new HashSet<>());
      case Ddl.RenameConstraint rename ->
          passedCheck(table, rename.name()) != null
              || table.columns().stream()
                  .filter(table.ancestry()::passesNotNull)
                  .anyMatch(
                      c ->
                          rename.name().text().equals(table.notNullName(c))
                              && rename
                                  .name()
                                  .text()
                                  .equals(
                                      child.notNullName(
                                          child.columns().get(child.columnIndex(c.name())))));
      default -> false;
    };
  }

  private static @Nullable String passedCheck(Table table, Name name) {
    Check check = Inheritance.check(table, name.text());
    return check != null && table.ancestry().passes(check) ? Ancestry.part(check) : null;
  }

  private boolean comesOnlyFrom(Table origin, Table child, String column) {
    return comesOnlyFrom(
        origin,
        child,
        each ->
            each.columnIndex(column) < 0
                ? null
                : Ancestry.part(each.columns().get(each.columnIndex(column))),
        new HashSet<>());
  }

  /// Returns whether a table has a part, and would not without `origin`.
  ///
  /// @param part returns its key in a table, or null
  private boolean comesOnlyFrom(
      Table origin, Table table, Function<Table, @Nullable String> part, Set<Integer> visited) {
    String key = part.apply(table);
    return table.id() == origin.id()
        || !visited.add(table.id())
        || (key != null
            && table.ancestry().inherited().contains(key)
            && table.ancestry().parents().stream()
                .map(id -> before.table(id))
                .allMatch(
                    parent ->
                        part.apply(parent) == null
                            || comesOnlyFrom(origin, parent, part, visited)));
  }
}
