package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps a change of columns from breaking the entries that use them.
record Dependents(DdlContext ddl) {
  /// Applies a change to a table. The dependents of a column that it drops are dropped too or are
  /// an error, and those of a column whose type it changes are an error.
  void alter(Table table, boolean cascade, Runnable change) {
    Schema earlier = ddl.schema();
    Entry before = earlier.entry(table.id());
    change.run();
    if (table.immediatePrimaryKey() != null
        && ddl.schema().table(table.id()).immediatePrimaryKey() == null) {
      new Drops(ddl, cascade)
          .dependentsOf(
              "the primary key of " + ddl.describe(before), List.of(), groupingByKey(table));
    }
    List<Column> after = ddl.schema().table(table.id()).columns();
    Map<Integer, Column> bySlot = new HashMap<>();
    after.forEach(column -> bySlot.put(column.slot(), column));
    for (Column column : table.columns()) {
      Column now = bySlot.get(column.slot());
      if (now == null) {
        new Drops(ddl, cascade)
            .dependentsOf(
                describe(before, column.name()),
                users(before, column, Dependency::owned),
                users(before, column, dependency -> !dependency.owned()));
        dropField(earlier, before, column.name(), cascade);
      } else if (!now.type().equals(column.type())) {
        requireUnused(before, column, SqlState.FEATURE_NOT_SUPPORTED, "change the type of");
      }
    }
  }

  /// Drops the routines and triggers that select a dropped field from a row, or fails. The catalog
  /// records no dependency for such a use.
  void dropField(Schema before, Entry type, String field, boolean cascade) {
    List<Entry> readers = new TypeChanges(ddl).readersOfDropped(before, type.id(), field);
    if (!readers.isEmpty()) {
      new Drops(ddl, cascade).dependentsOf(describe(type, field), List.of(), readers);
    }
  }

  /// Returns the views whose `GROUP BY` relied on a primary key that is gone.
  private List<Entry> groupingByKey(Table table) {
    List<Entry> views = new ArrayList<>();
    for (int id : ddl.schema().catalog().dependents(table.id()).keySet()) {
      try {
        Entry entry = ddl.schema().entry(id);
        if (entry.query() != null) {
          var _ = new Binder(ddl.schema(), ddl.functions(), List.of()).width(entry);
        }
      } catch (SqlException e) {
        if (e.state() == SqlState.GROUPING_ERROR) {
          views.add(ddl.schema().entry(id));
        }
      }
    }
    return views;
  }

  /// Checks that the columns of a view that others use keep their types.
  void requireCompatible(Entry view, List<Column> after) {
    for (Column column : view.definition().columns()) {
      Column now = inSlot(after, column.slot());
      if (now == null || !now.type().equals(column.type())) {
        requireUnused(
            view,
            column,
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            now == null ? "remove" : "change the type of");
      }
    }
  }

  private void requireUnused(Entry owner, Column column, SqlState state, String action) {
    List<Entry> users = users(owner, column, dependency -> !dependency.owned());
    if (!users.isEmpty()) {
      throw new SqlException(
          state,
          "cannot %s %s, because %s depends on it; drop that first"
              .formatted(action, describe(owner, column.name()), ddl.describe(users.getFirst())));
    }
  }

  private String describe(Entry owner, String column) {
    return "column " + Names.quote(column) + " of " + ddl.describe(owner);
  }

  private static @Nullable Column inSlot(List<Column> columns, int slot) {
    return columns.stream().filter(column -> column.slot() == slot).findAny().orElse(null);
  }

  private List<Entry> users(Entry owner, Column column, Predicate<Dependency> wanted) {
    List<Entry> users = new ArrayList<>();
    ddl.schema()
        .catalog()
        .dependents(owner.id())
        .forEach((id, dependencies) -> {
          if (dependencies.stream().anyMatch(d -> d.slot() == column.slot() && wanted.test(d))) {
            users.add(ddl.schema().entry(id));
          }
        });
    return users;
  }

  /// Finds out where the inexact views on a relation name it, and which of its columns they use.
  void refine(int id) {
    for (int dependent : ddl.schema().catalog().dependents(id).keySet()) {
      new Views(ddl).makeExact(ddl.schema().entry(dependent));
    }
  }
}
