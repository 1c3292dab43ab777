package dev.varve.sql.session;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Map;
import java.util.stream.Stream;

/// Rejects, under `varve.strict`, the options and changes that PostgreSQL's storage does not allow
/// for a table.
record StrictTables(Schema schema) {
  void check(Statement statement) {
    switch (statement) {
      case Ddl.CreateTable create when create.partitionBy() != null ->
          requireNoStorage(create.options());
      case Ddl.Alter alter -> {
        Table table = schema.findTable(alter.name());
        if (table != null && table.isPartitioned()) {
          alter.changes().forEach(change -> checkPartitioned(change, alter.only()));
        }
      }
      case Ddl.OfCatalog(CatalogCommand.SetLogged set) -> checkLogged(set);
      case Statement.Copy copy
          when copy.in()
              && copy.table() != null
              && copy.options().getOrDefault("freeze", "off").matches("(?i)true|on|1|") ->
          requireNew(requireNonNull(copy.table()));
      default -> {}
    }
  }

  private static void checkPartitioned(Ddl.Change change, boolean only) {
    if (change instanceof Ddl.SetOptions set) {
      requireNoStorage(set.options());
    } else if (only && change instanceof Ddl.AddConstraint(Ddl.ForeignKey _)) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "cannot use ONLY for foreign key on partitioned table");
    }
  }

  private static void requireNoStorage(Map<String, String> options) {
    if (options.keySet().stream()
        .anyMatch(name -> name.matches("fillfactor|parallel_workers|(auto)?vacuum_.*"))) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "cannot specify storage parameters for a partitioned table");
    }
  }

  /// A logged table cannot refer to an unlogged one.
  private void checkLogged(CatalogCommand.SetLogged set) {
    Table table = schema.findTable(set.name());
    if (table == null) {
      return;
    }
    Stream<Integer> others =
        set.logged()
            ? table.foreignKeys().stream().map(key -> key.parentId())
            : schema.referencesTo(table).stream().map(reference -> reference.child().id());
    if (others.anyMatch(
        id ->
            id != table.id()
                && schema.entry(id).flags().contains(Entry.Flag.UNLOGGED) == set.logged())) {
      throw new SqlException(
          SqlState.INVALID_TABLE_DEFINITION,
          "could not change table "
              + Names.quote(table.name())
              + " because a logged table would reference an unlogged one");
    }
  }

  private void requireNew(Name name) {
    Table table = schema.findTable(name);
    Entry committed = table == null ? null : schema.catalog().base().find(table.id());
    if (table != null
        && committed != null
        && ((Table) committed.definition()).space().equals(table.space())) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "cannot perform COPY FREEZE because the table was not created or truncated in the current"
              + " transaction");
    }
  }
}
