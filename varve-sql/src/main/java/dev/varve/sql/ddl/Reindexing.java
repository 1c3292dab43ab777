package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlState;
import java.util.function.Predicate;

/// `REINDEX`. Each index is built in a new space, so readers keep the old one until the commit. An
/// index that holds the rows has nothing to be rebuilt from.
record Reindexing(DdlContext ddl) {
  void execute(CatalogCommand.Reindex command) {
    Name name = command.name();
    Targets targets = new Targets(ddl);
    Entry entry = command.wholeTable() ? targets.relation(name) : targets.tableOfIndex(name);
    if (!(entry.definition() instanceof Table table)) {
      throw DdlContext.error(SqlState.WRONG_OBJECT_TYPE, "relation", name, "is not a table");
    }
    Predicate<Index> rebuilt =
        index ->
            index.ready()
                && !index.holdsRows()
                && (command.wholeTable() || index.name().equals(name.text()));
    TableDraft draft = new TableDraft(ddl, ddl.editor().lock(table));
    draft.indexes.replaceAll(
        index -> rebuilt.test(index) ? index.withSpace(draft.indexSpace(index.kind())) : index);
    Table saved = draft.save();
    saved.indexes().stream().filter(rebuilt).forEach(index -> ddl.editor().fill(saved, index));
  }
}
