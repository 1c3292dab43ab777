package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.changes.ChangeRecorder;
import dev.varve.sql.storage.write.Triggers;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs `TRUNCATE`, which gives each table new, empty spaces.
record Truncation(DdlContext ddl) {
  void run(Ddl.Truncate statement) {
    List<Table> tables =
        new ArrayList<>(statement.tables().stream().map(ddl::lock).distinct().toList());
    for (Name name : statement.only()) {
      if (ddl.schema().table(name).isPartitioned()) {
        throw DdlContext.error(
            SqlState.WRONG_OBJECT_TYPE, "partitioned table", name, "cannot be truncated with ONLY");
      }
    }
    List.copyOf(tables).forEach(table -> addPartitions(table, tables));
    statement.tables().stream()
        .filter(name -> !statement.only().contains(name))
        .flatMap(name -> ddl.schema().descendants(ddl.schema().table(name)).stream())
        .forEach(table -> addPartitions(table, tables));
    for (int i = 0; i < tables.size(); i++) {
      for (Schema.Reference reference : ddl.schema().referencesToRows(tables.get(i))) {
        if (!tables.contains(reference.child())) {
          tables.add(cascade(statement, reference.child(), tables.get(i)));
          addPartitions(reference.child(), tables);
        }
      }
    }
    fire(tables, RoutineCommand.Timing.BEFORE);
    ChangeRecorder.truncated(
        ddl.statement(), tables, statement.cascade(), statement.restartIdentity());
    for (Table table : tables) {
      TableDraft draft = new TableDraft(ddl, ddl.schema().table(table.id()));
      draft.saveEmpty(table.space().engine(), statement.restartIdentity());
      if (statement.restartIdentity()) {
        new IdentityColumns(draft).restartAll();
      }
    }
    fire(tables, RoutineCommand.Timing.AFTER);
  }

  private void addPartitions(Table table, List<Table> tables) {
    ddl.schema().catalog().partitions().tree(table).stream()
        .filter(each -> !tables.contains(each))
        .forEach(each -> tables.add(ddl.editor().lock(each)));
  }

  private void fire(List<Table> tables, RoutineCommand.Timing timing) {
    for (Table table : tables) {
      Optional.ofNullable(Triggers.of(ddl.statement(), table.id()))
          .ifPresent(triggers -> triggers.fireForStatement(timing, RoutineCommand.Event.TRUNCATE));
    }
  }

  private Table cascade(Ddl.Truncate statement, Table child, Table parent) {
    if (!statement.cascade()) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot truncate a table referenced in a foreign key constraint")
          .withDetail(
              "Table "
                  + Names.quote(child.name())
                  + " references "
                  + Names.quote(parent.name())
                  + ".")
          .withHint("Truncate both in one statement, or use CASCADE.");
    }
    Name name =
        new Name(
            ddl.schema().schemaName(child), child.name(), statement.tables().getFirst().position());
    Privileges.check(ddl.statement(), new Ddl.Truncate(List.of(name), List.of(), false, false));
    ddl.statement().notice(Notice.of("truncate cascades to table " + Names.quote(child.name())));
    return ddl.lock(name);
  }
}
