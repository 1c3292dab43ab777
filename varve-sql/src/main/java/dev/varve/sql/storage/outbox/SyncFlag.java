package dev.varve.sql.storage.outbox;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.security.SecureRandom;
import java.util.function.Function;

/// Sets and clears the flag that makes a table's writers note their changes in its [Outbox].
public final class SyncFlag {
  private SyncFlag() {}

  /// Stops noting a table's changes, and forgets what has been sent.
  public static void stop(SqlStore store, String name) {
    int id =
        define(
            store,
            context -> {
              Entry entry = entry(context, name);
              SyncedTable synced = SyncedTable.find(store, entry.id());
              if (synced != null && synced.hasReader.get()) {
                throw inUse(name);
              }
              if (synced != null) {
                flag(context, entry, false);
              }
              return entry.id();
            });
    Outboxes.of(store).tables.remove(id);
  }

  static SqlException inUse(String name) {
    return new SqlException(SqlState.OBJECT_IN_USE, "table " + name + " is being synced already");
  }

  private static <T> T define(SqlStore store, Function<StatementContext, T> body) {
    return define(store, new Interrupts(), body);
  }

  private static <T> T define(
      SqlStore store, Interrupts session, Function<StatementContext, T> body) {
    try (SqlTransaction transaction = store.begin(Isolation.READ_COMMITTED, false, session)) {
      T result = transaction.run(0, body);
      transaction.commit();
      return result;
    }
  }

  private static Entry entry(StatementContext context, String name) {
    Schema schema = context.schema();
    Entry entry = schema.relation(schema.typedName(name));
    if (entry.kind() != EntryKind.TABLE) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, Names.quote(name) + " is not a table");
    }
    if (((Table) entry.definition()).isPartitioned()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          Names.quote(name) + " is a partitioned table; sync its partitions instead");
    }
    if (schema.catalog().partitions().hasChildren((Table) entry.definition())) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          Names.quote(name) + " cannot be synced, because other tables inherit from it");
    }
    return entry;
  }

  private static void flag(StatementContext context, Entry entry, boolean on) {
    SchemaEditor editor = new SchemaEditor(context);
    editor.lock((Table) entry.definition());
    editor.set(editor.schema().with(entry.with(Entry.Flag.SYNCED, on)));
  }

  /// Checks the arguments of [Outbox#open] without setting the flag, and returns the table.
  public static Table check(SqlStore store, String name, String filter) {
    return define(store, context -> check(context, entry(context, name), filter));
  }

  private static Table check(StatementContext context, Entry entry, String filter) {
    Table table = (Table) entry.definition();
    if (!filter.isEmpty()) {
      var _ = Parser.parseExpression(filter);
    }
    var _ = OutboxRead.compile(context, table, filter);
    return table;
  }

  /// Checks the filter, sets the flag if necessary, and returns the table's id.
  static int start(SqlStore store, Interrupts session, String name, String filter) {
    return define(store, session, context -> start(context, name, filter));
  }

  private static int start(StatementContext context, String name, String filter) {
    Entry entry = entry(context, name);
    Table table = check(context, entry, filter);
    if (!entry.flags().contains(Entry.Flag.SYNCED)) {
      flag(context, entry, true);
      SqlTransaction transaction = context.transaction();
      Outboxes.of(transaction.store()).tables.remove(entry.id());
      OutboxState state = new OutboxState();
      state.origin = new SecureRandom().nextLong();
      state.completeAt = System.currentTimeMillis();
      state.copyFrom = table.series() == null ? new byte[0] : null;
      SpaceState space = transaction.store().open(SyncedTable.space(entry.id()));
      byte[] key = Keys.start(space.space).writeByte(SyncedTable.STATE).toByteArray();
      transaction.write(
          space.lock(transaction.writes(space), key, WriteSet.WRITE), state.encode(), 0);
    }
    return entry.id();
  }
}
