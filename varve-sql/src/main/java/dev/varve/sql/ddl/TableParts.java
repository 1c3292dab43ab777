package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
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
    for (Column column : table.columns()) {
      if (doomed.contains(column.sequenceId())) {
        String where = "column " + Names.quote(column.name()) + " of " + ddl.describe(entry);
        if (column.isIdentity()) {
          throw new SqlException(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop the sequence of " + where + "; use DROP IDENTITY");
        }
        parts.add("the default of " + where);
      }
    }
    return parts;
  }

  void drop() {
    TableDraft draft = new TableDraft(ddl, ddl.editor().lock(ddl.schema().table(tableId)));
    draft.foreignKeys.removeIf(key -> doomed.contains(key.parentId()));
    draft.columns.replaceAll(
        c -> doomed.contains(c.sequenceId()) ? c.withDefault(null).withSequence(0, false) : c);
    draft.save();
  }
}
