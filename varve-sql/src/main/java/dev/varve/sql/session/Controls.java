package dev.varve.sql.session;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.QueryText;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.ddl.TableText;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.PreparedTransactions;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.txn.Signals;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes the statements about a session and its transaction, `SHOW` and `DESCRIBE`.
record Controls(Session session) {
  /// A table's name in a row of `information_schema`, with its schema unless that is the current
  /// one.
  private static final String SHOWN_NAME =
      "CASE table_schema WHEN current_schema() THEN table_name ELSE table_schema || '.' ||"
          + " table_name END";

  /// Unlike `information_schema`, `SHOW` lists the tables and views of all users, and no system
  /// table.
  private static final String RELATIONS =
      """
      (SELECT nspname::text AS table_schema, relname::text AS table_name,
         CASE WHEN relkind = 'v' THEN 'VIEW' WHEN relpersistence = 't' THEN 'LOCAL TEMPORARY'
           ELSE 'BASE TABLE' END AS type,
           pg_catalog._pg_table_engine(c.oid) AS engine
       FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
       WHERE relkind IN ('r', 'p', 'v') AND c.oid >= 16384) relations\
      """;

  SqlResult execute(Statement.Control control) {
    Transactions transactions = session.transactions;
    switch (control) {
      case Statement.Begin begin -> begin(begin);
      case Statement.Commit commit when transactions.hasFailed() -> {
        warn(SqlState.IN_FAILED_SQL_TRANSACTION, Transactions.ROLLED_BACK);
        end(transactions::rollback, commit.chain());
      }
      case Statement.PrepareTransaction _ when transactions.hasFailed() -> {
        warn(SqlState.IN_FAILED_SQL_TRANSACTION, Transactions.ROLLED_BACK);
        transactions.rollback();
      }
      case Statement.Commit commit -> end(transactions::commit, commit.chain());
      case Statement.Rollback(Name savepoint, _) when savepoint != null ->
          transactions.rollbackTo(savepoint.text());
      case Statement.Rollback rollback -> end(transactions::rollback, rollback.chain());
      case Statement.PrepareTransaction(String name) ->
          end(() -> transactions.prepare(name), false);
      case Statement.FinishPrepared finish -> finish(finish);
      case Statement.Savepoint savepoint -> transactions.savepoint(savepoint.name().text());
      case Statement.Release release -> transactions.release(release.name().text());
      case Statement.SetTransaction set when set.session() -> settings().execute(set);
      case Statement.SetTransaction set -> set(set, "SET TRANSACTION");
      case Statement.SetSnapshot set -> transactions.require().importSnapshot(set.id());
      case Statement.SetOption set when namesAbsentOwner(set) -> restoreOwner(set);
      case Statement.SetOption set -> set(set, set.local() ? "SET LOCAL" : null);
      case Statement.SetConstraints set -> setConstraints(set);
      case Statement.Reset reset -> set(reset, null);
      case Statement.Copy _ ->
          throw new SqlException(
                  SqlState.FEATURE_NOT_SUPPORTED,
                  "COPY needs a connection through the PostgreSQL protocol")
              .withHint("An embedded program can load a stream with Session.copyFrom.");
      case Statement.Prepare prepare -> session.commands.named.prepare(prepare, session::plan);
      case Statement.Deallocate deallocate -> session.commands.named.deallocate(deallocate.name());
      case Statement.CloseCursor close -> session.cursors.close(close.cursor());
      case Statement.Discard discard -> discard(discard.what());
      case Statement.Use use -> use(use.database().text());
      case Statement.Listen listen ->
          signal(signals -> signals.listen(listen.channel().text(), true));
      case Statement.Unlisten(Name channel) -> unlisten(channel == null ? null : channel.text());
      case Statement.Notify notify ->
          signal(signals -> signals.send(notify.channel().text(), notify.payload()));
      case Statement.LockTable lock ->
          new TableLocking(session, transactions.require(), lock).execute();
      case Statement.Do block -> {
        return session.routines.run(block);
      }
      case Statement.Declare _, Statement.Execute _, Statement.Call _ ->
          throw new IllegalArgumentException("the session runs these itself");
      case Statement.Fetch fetch -> {
        return session.cursors.fetch(fetch);
      }
      case Statement.Show show -> {
        return show(show);
      }
    }
    return FixedResult.count(0);
  }

  /// Throws if the session has lost its role or its database, or the command names another
  /// database.
  static void verify(Session session, Command command) {
    if (worksForAnyRole(command.statement())) {
      return;
    }
    session.interrupts.identity(session.store).verify();
    int id = session.interrupts.activity().database();
    if (id != DatabaseSettings.ID || command.database != null) {
      String own = DatabaseSettings.entry(session.store.schema().catalog(), id).name();
      if (command.database != null && !command.database.text().equals(own)) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                Names.quote(command.database.text())
                    + " is not this database, which is called "
                    + own)
            .at(command.database.position());
      }
    }
  }

  private static boolean worksForAnyRole(Statement statement) {
    return statement instanceof Statement.SetOption
        || statement instanceof Statement.Reset
        || statement instanceof Statement.Discard
        || statement instanceof Statement.Use
        || statement instanceof Statement.Rollback
        || statement instanceof Statement.Commit;
  }

  private SettingStatements settings() {
    return new SettingStatements(session.settings());
  }

  /// Starts afresh in another database.
  private void use(String name) {
    if (session.transactions.open() != null) {
      throw new SqlException(SqlState.ACTIVE_SQL_TRANSACTION, "USE cannot run in a transaction");
    }
    Admission admission = new Admission(session.store);
    Caller user = session.interrupts.identity(session.store).login();
    Entry database = admission.select(name, user);
    boolean autoCommit = session.autoCommit();
    session.autoCommit(true);
    try {
      discard("all");
    } finally {
      session.autoCommit(autoCommit);
    }
    session.settings().disinherit();
    admission.configure(session.settings(), database, name, user, session.settings().home());
    session.interrupts.enterDatabase(database.id());
  }

  /// A dump can choose the owner of each object with `SET SESSION AUTHORIZATION`.
  private boolean namesAbsentOwner(Statement.SetOption set) {
    return set.name().text().equals(SettingTable.SESSION_AUTHORIZATION.name())
        && set.values() != null
        && session.settings().restoresDump()
        && session.interrupts.identity(session.store).rights().find(set.values().getFirst())
            == null;
  }

  private void restoreOwner(Statement.SetOption set) {
    String role = requireNonNull(set.values()).getFirst();
    set(new Statement.Reset(set.name()), null);
    session.execute("CREATE ROLE " + Names.quote(role)).close();
    session.interrupts.notices().add(Notice.ofRestoredRole(role));
    set(set, null);
  }

  private void signal(Consumer<Signals> action) {
    session.transactions.run(
        0,
        context -> {
          action.accept(context.session().signals());
          return true;
        });
  }

  private void unlisten(@Nullable String channel) {
    if (session.transactions.open() != null
        || session.store.channels().hasListened(session.interrupts.activity())) {
      signal(signals -> signals.listen(channel, false));
    }
  }

  private void begin(Statement.Begin begin) {
    Transactions transactions = session.transactions;
    if (transactions.open() != null && !transactions.implicit) {
      warn(SqlState.ACTIVE_SQL_TRANSACTION, "there is already a transaction in progress");
    }
    transactions.begin();
    settings().apply(begin.modes());
    transactions.implicit = false;
  }

  private void end(Runnable end, boolean chain) {
    Transactions transactions = session.transactions;
    if (chain) {
      transactions.chain(end);
      return;
    }
    if (transactions.current() == null || transactions.implicit) {
      warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
    }
    end.run();
  }

  private void finish(Statement.FinishPrepared finish) {
    SqlTransaction open = session.transactions.open();
    if (open != null && (open.isStarted() || !session.transactions.implicit)) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION,
          (finish.commit() ? "COMMIT" : "ROLLBACK") + " PREPARED cannot run in a transaction");
    }
    session.store.prepared.finish(finish.name(), finish.commit(), this::requireMayFinish);
  }

  private void requireMayFinish(PreparedTransactions.Header prepared) {
    Caller caller = session.interrupts.caller();
    if (!caller.isAdministrator() && !caller.user().equals(prepared.owner())) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: only its owner or an administrator may finish a prepared"
              + " transaction");
    }
    if (prepared.database() != session.activity().database()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "prepared transaction belongs to another database");
    }
  }

  /// @param local the statement's name if it lasts only for a transaction
  private void set(Statement statement, @Nullable String local) {
    if (session.transactions.current() == null && local != null) {
      warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, local + " has no effect outside a transaction");
    }
    settings().execute(statement);
  }

  private void setConstraints(Statement.SetConstraints set) {
    if (session.transactions.current() == null) {
      warn(
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "SET CONSTRAINTS has no effect outside a transaction");
    }
    session.transactions.run(
        0,
        context -> {
          context.transaction().deferred().set(context, set.names(), set.deferred());
          return true;
        });
  }

  /// Plans are never stale, so `DISCARD PLANS` has nothing to do.
  private void discard(String what) {
    if (what.equals("all") || what.equals("sequences")) {
      session.interrupts.discardSequences();
    }
    if (!what.equals("all")) {
      return;
    }
    SqlTransaction open = session.transactions.open();
    if (open != null && (open.isStarted() || !session.transactions.implicit)) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION, "DISCARD ALL cannot run in a transaction");
    }
    unlisten(null);
    session.cursors.close(null);
    session.commands.named.deallocate(null);
    session.store.advisoryLocks(session.interrupts).unlockAll();
    session.settings().resetAll();
    session.settings().resetUser();
    if (session.schema().findNamespace(Namespace.TEMPORARY) != null) {
      session.execute("DISCARD TEMP").close();
    }
  }

  private void warn(SqlState state, String message) {
    session.interrupts.notices().add(Notice.warning(state, message));
  }

  private SqlResult show(Statement.Show show) {
    String subject = show.subject().text();
    return switch (subject) {
      case "tables" ->
          session.execute(
              "SELECT %s AS name, type, engine FROM %s ORDER BY 1"
                  .formatted(SHOWN_NAME, RELATIONS));
      case "views" -> views();
      case "index", "indexes" ->
          session.execute(
              "SELECT "
                  + SHOWN_NAME
                  + " AS table_name, index_name, index_kind, column_names, is_unique, is_ready FROM"
                  + " information_schema.indexes WHERE table_name = coalesce(?, table_name) AND"
                  + " table_schema = coalesce(?, table_schema) ORDER BY 1, row_number() OVER ()",
              show.table() == null ? null : table(show).name(),
              show.table() == null
                  ? null
                  : session.schema().namespace(session.schema().relation(show.table())).name());
      case "columns" -> describe(show);
      case "create table" ->
          single(
              "statement",
              TableText.of(
                  session.schema(), table(show), Pins.committed(session.store, table(show).id())));
      default -> {
        SqlResult setting = settings().execute(show);
        yield setting != null ? setting : single(subject, session.settings().show(subject));
      }
    };
  }

  private SqlResult views() {
    Schema schema = session.schema();
    List<Object[]> rows = new ArrayList<>();
    for (Entry entry : schema.entries()) {
      if (entry.definition() instanceof View view) {
        String prefix = schema.isOnPath(entry) ? "" : schema.namespace(entry).name() + ".";
        rows.add(new Object[] {prefix + view.name(), QueryText.of(schema, view.query())});
      }
    }
    rows.sort(Comparator.comparing(row -> (String) row[0]));
    return SqlResult.of(header("name", "definition"), rows);
  }

  private SqlResult describe(Statement.Show show) {
    View view = show.table() == null ? null : session.schema().findView(show.table());
    List<Column> columns = view != null ? view.columns() : table(show).columns();
    Index primary = view != null ? null : table(show).declaredPrimaryKey();
    List<Object[]> rows = new ArrayList<>();
    for (Column c : columns) {
      String key = primary != null && primary.columns().contains(rows.size()) ? "PRIMARY" : null;
      rows.add(
          new Object[] {
            c.name(),
            c.type().toString(),
            c.notNull() ? "NO" : "YES",
            key,
            c.autoIncrement() ? "AUTO_INCREMENT" : c.defaultSql()
          });
    }
    return SqlResult.of(header("name", "type", "nullable", "key", "default"), rows);
  }

  private Table table(Statement.Show show) {
    Name name = show.table();
    if (name == null) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "expected FROM and a table name")
          .at(show.subject().position());
    }
    return session.schema().table(name);
  }

  private static SqlResult single(String column, String value) {
    return SqlResult.of(header(column), Collections.singletonList(new Object[] {value}));
  }

  private static List<ResultColumn> header(String... names) {
    return Arrays.stream(names)
        .map(name -> new ResultColumn(name, SqlType.TEXT, "", true))
        .toList();
  }
}
