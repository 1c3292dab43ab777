package dev.varve.sql.ddl;

import dev.varve.kv.EraseReport;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.Slot;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.storage.statistics.TableStatistics;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// `VACUUM FULL`, which removes deleted values from the files while the tables are in use. It runs
/// transactions of its own, and holds no snapshot while the store replaces its files.
public record VacuumFull(SqlStore store, FunctionRegistry functions, Interrupts session) {
  /// Erases what was deleted from the statement's tables, and warns of whatever still holds it.
  public void run(Ddl.Analyze statement) {
    if (!store.storage.isLocal()) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "VACUUM FULL cannot erase deleted values in a cluster, whose nodes and logs keep"
                  + " them")
          .withHint("Use plain VACUUM if you need no erasure.");
    }
    List<Table> tables = transact(context -> tables(context, statement));
    tables.forEach(table -> purge(table.id()));
    if (!tables.isEmpty() || (statement.tables().isEmpty() && transact(VacuumFull::ownsDatabase))) {
      erase();
      warnOfSlotsAndSync(tables);
    } else if (statement.tables().isEmpty()) {
      warn("VACUUM FULL has erased nothing, because you may maintain no table");
    }
  }

  private static boolean ownsDatabase(StatementContext context) {
    return context.rights().allows(context.schema().database(), Privilege.OWNER);
  }

  /// Returns the statement's tables with their children and partitions.
  private List<Table> tables(StatementContext context, Ddl.Analyze statement) {
    Privileges.check(context, statement);
    Schema schema = context.schema();
    return new DdlExecutor(context, functions)
        .maintained(statement).stream()
            .filter(table -> !table.isVirtual())
            .flatMap(table -> Stream.concat(Stream.of(table), schema.descendants(table).stream()))
            .flatMap(table -> schema.catalog().partitions().tree(table).stream())
            .distinct()
            .toList();
  }

  /// Leaves no deleted value of a table in any live entry of the store.
  private void purge(int id) {
    transact(context -> rewrite(new DdlContext(context, new SchemaEditor(context), functions), id));
    Table table = store.schema().findTable(id);
    if (table == null || table.isPartitioned()) {
      return;
    }
    table.spaces().forEach(space -> store.staged.applyPending(space, session));
    transact(context -> TableStatistics.renew(context, table));
    for (Index index : table.indexes()) {
      if (index.ready() && store.derivedKind(index.kind()) != null) {
        var _ = store.derived(table, index).optimize(session::check);
      } else if (index.isSearch()) {
        warn(
            "index "
                + Names.quote(index.name())
                + " keeps deleted values, because it is being built or dev.varve:varve-search is"
                + " missing");
      }
    }
  }

  /// A column segment keeps its deleted rows, and a stored row its dropped columns.
  private boolean rewrite(DdlContext ddl, int id) {
    Table table = ddl.schema().findTable(id);
    if (table == null
        || table.isPartitioned()
        || !(table.space().columnar() || table.slots() > table.columns().size())) {
      return false;
    }
    if (table.bound() == null && !Parents.isInFamily(ddl.schema(), table)) {
      ddl.editor().admitWriters(table);
    }
    TableDraft draft = new TableDraft(ddl, ddl.editor().lockDefinition(table));
    Privileges.maintain(ddl, ddl.schema().entry(id), () -> draft.rewrite(draft.space.engine()));
    ddl.editor().excludeWriters();
    return true;
  }

  /// All tables share their keyspaces, and a value may have passed through any of them.
  private void erase() {
    Store files = store.storage.store();
    EraseReport report =
        files.erase(
            files.layerKeyspaces(Storage.LAYER).values(),
            _ -> {
              session.check();
              return true;
            });
    if (report.readers()) {
      warn("open transactions keep the old files, which are deleted when the last of them ends");
    }
    if (!report.files().isEmpty()) {
      held(
          "the old files " + String.join(", ", report.files()) + ", which are in use,",
          "let the backup or the other program finish");
    }
    report.snapshots().forEach(name -> held("the snapshot " + Names.quote(name), "drop it"));
    report
        .consumers()
        .forEach(name ->
            held(
                "the log, for the backup or consumer " + Names.quote(name) + ",",
                "let it catch up or forget it"));
    if (report.log() && report.consumers().isEmpty()) {
      held("the log", "close its change feeds or turn off history-bytes and history-age");
    }
  }

  private void warnOfSlotsAndSync(List<Table> tables) {
    ChangeLog log = ChangeLog.of(store);
    for (Slot slot : log.slots.all()) {
      if (slot.retains() && slot.confirmed() < log.position()) {
        held("the replication slot " + Names.quote(slot.name), "let it catch up or drop it");
      }
    }
    store
        .prepared
        .list()
        .forEach(each -> held("the prepared transaction " + Names.quote(each.name()), "finish it"));
    for (Table table : tables) {
      Entry entry = store.schema().catalog().find(table.id());
      if (entry != null && entry.flags().contains(Entry.Flag.SYNCED)) {
        warn(
            "sync keeps the keys of the deleted rows of "
                + Names.quote(table.name())
                + ", and the base has its own copy");
      }
    }
  }

  private void held(String holder, String remedy) {
    warn(holder + " may still hold deleted values; " + remedy + ", and run VACUUM FULL again");
  }

  private void warn(String message) {
    session.notices().add(Notice.warning(SqlState.WARNING, message));
  }

  private <T> T transact(Function<StatementContext, T> body) {
    return new OnlineIndexes(store, functions, session).transact(body);
  }
}
