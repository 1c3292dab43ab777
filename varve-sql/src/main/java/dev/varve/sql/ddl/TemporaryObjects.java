package dev.varve.sql.ddl;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Ends the life of temporary objects: at a commit, when their session closes, and when a database
/// opens with those of an earlier process or leader.
///
/// They are ordinary entries in a schema that only their session sees, so they are stored, spilled
/// and encrypted as any others are.
///
/// @threads safe
public final class TemporaryObjects {
  private final SqlStore store;
  private final FunctionRegistry functions;

  /// The temporary schemas without a session that have yet to be dropped.
  private final Set<Integer> abandoned = ConcurrentHashMap.newKeySet();

  /// Drops the temporary schemas in a store that has no session yet.
  public TemporaryObjects(SqlStore store, FunctionRegistry functions) {
    this.store = store;
    this.functions = functions;
    for (Entry entry : store.schema().catalog().entries()) {
      if (entry.definition() instanceof Namespace namespace && namespace.isTemporary()) {
        abandoned.add(entry.id());
      }
    }
    dropAbandoned();
  }

  /// Drops the objects of a session that has closed.
  public void release(Interrupts session) {
    int id = session.schema(store.schema().catalog()).path().temporary();
    if (store.schema().catalog().find(id) != null) {
      abandoned.add(id);
      dropAbandoned();
    }
  }

  private void dropAbandoned() {
    for (int id : List.copyOf(abandoned)) {
      if (store.isReadOnly() || !abandoned.remove(id)) {
        continue;
      }
      try (SqlTransaction transaction =
          store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
        transaction.run(0, context -> drop(editing(context, functions), id));
        transaction.commit();
      } catch (RuntimeException e) {
        // No session sees the objects. The next release or open tries again.
        abandoned.add(id);
        System.getLogger(getClass().getName())
            .log(Level.DEBUG, "temporary objects were not dropped", e);
        return;
      }
    }
  }

  /// Drops a temporary schema, and returns whether it existed.
  static boolean drop(DdlContext ddl, int id) {
    Entry namespace = ddl.schema().catalog().find(id);
    if (namespace != null) {
      new Drops(ddl, true).silently().drop(List.of(namespace));
    }
    return namespace != null;
  }

  /// Runs the `ON COMMIT` actions as a transaction's last statement.
  public static void beforeCommit(SqlTransaction transaction, FunctionRegistry functions) {
    if (!transaction.isEnded()
        && transaction.hasChanges()
        && transaction.schema().path().temporary() != 0
        && members(transaction.schema()).stream().anyMatch(entry -> !entry.flags().isEmpty())) {
      transaction.run(0, context -> onCommit(editing(context, functions)));
    }
  }

  private static boolean onCommit(DdlContext ddl) {
    new Drops(ddl, true).silently().drop(flagged(ddl, Entry.Flag.DROP_ON_COMMIT));
    List<Entry> emptied = flagged(ddl, Entry.Flag.DELETE_ROWS_ON_COMMIT);
    for (Entry entry : emptied) {
      Table table = ddl.schema().table(entry.id());
      for (Schema.Reference reference : ddl.schema().referencesTo(table)) {
        if (emptied.stream().noneMatch(other -> other.id() == reference.child().id())) {
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "table %s refers to %s, so it needs ON COMMIT DELETE ROWS too"
                  .formatted(Names.quote(reference.child().name()), Names.quote(table.name())));
        }
      }
      if (ddl.statement().rowCount(table) > 0) {
        new TableDraft(ddl, ddl.editor().lock(table)).saveEmpty(table.space().engine());
      }
    }
    return true;
  }

  private static List<Entry> flagged(DdlContext ddl, Entry.Flag flag) {
    return members(ddl.schema()).stream().filter(entry -> entry.flags().contains(flag)).toList();
  }

  private static List<Entry> members(Schema schema) {
    return schema.catalog().dependents(schema.path().temporary()).keySet().stream()
        .map(schema::entry)
        .toList();
  }

  private static DdlContext editing(StatementContext context, FunctionRegistry functions) {
    return new DdlContext(context, SchemaEditor.forTemporaryObjects(context), functions);
  }
}
