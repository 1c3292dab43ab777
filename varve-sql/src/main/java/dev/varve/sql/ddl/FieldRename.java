package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.plan.bind.Binder;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Follows a renamed column or attribute into the routines and triggers that select it from a row.
record FieldRename(DdlContext ddl, String from, String to) {
  /// @param readers the ids of the entries that may have rows of the type
  static void follow(DdlContext ddl, Entry before, Entry after, Supplier<List<Integer>> readers) {
    Map<Integer, String> names =
        before.definition().columns().stream()
            .collect(Collectors.toMap(Column::slot, Column::name, (first, _) -> first));
    for (Column column : after.definition().columns()) {
      String old = names.getOrDefault(column.slot(), column.name());
      if (!old.equals(column.name())) {
        readers.get().forEach(new FieldRename(ddl, old, column.name())::rewrite);
      }
    }
  }

  private void rewrite(int id) {
    Entry entry = ddl.schema().entry(id);
    Definition changed = RoutineTexts.replace(ddl.schema(), entry.definition(), this::renamed);
    if (!changed.equals(entry.definition())) {
      ddl.put(entry.with(changed));
    }
  }

  /// Renames the field wherever binding fails, since other types may have fields of its name. A
  /// text that fails for another reason stays as it is.
  private StoredQuery renamed(RoutineTexts.Text text) {
    String sql = text.query().sql();
    if (!Identifiers.names(sql).contains(from)) {
      return text.query();
    }
    while (true) {
      try {
        StoredQuery bound = text.resolve(new Binder(ddl.schema(), ddl.functions(), List.of()), sql);
        return sql.equals(text.query().sql()) ? text.query() : bound;
      } catch (SqlException e) {
        ddl.statement().checkCancelled();
        String next = Identifiers.renameField(sql, e.position(), from, to);
        if (e.state() != SqlState.UNDEFINED_COLUMN || next.equals(sql)) {
          return text.query();
        }
        sql = next;
      }
    }
  }
}
