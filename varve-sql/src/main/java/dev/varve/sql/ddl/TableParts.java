package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The parts of a table that depend on entries which are being dropped.
///
/// @param doomed the ids of those entries
record TableParts(DdlContext ddl, int tableId, Set<Integer> doomed) {
  List<String> describe() {
    Entry entry = ddl.schema().entry(tableId);
    Table table = (Table) entry.definition();
    List<String> parts = new ArrayList<>();
    for (ForeignKey key : table.foreignKeys()) {
      if (doomed.contains(key.parentId())) {
        parts.add("foreign key " + Names.quote(key.name()) + " of " + ddl.describe(entry));
      }
    }
    return parts;
  }

  void drop() {
    TableDraft draft = new TableDraft(ddl, ddl.editor().lock(ddl.schema().table(tableId)));
    draft.foreignKeys.removeIf(key -> doomed.contains(key.parentId()));
    draft.save();
  }
}
