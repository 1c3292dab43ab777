package dev.varve.sql.session;

import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.SubscriptionProgress;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.time.Zone;
import dev.varve.sql.upgrade.HomeZone;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session in which a subscription changes its tables. It belongs to no handle of the database.
///
/// @lifetime until [#close], which must come before that of the tables
public final class SubscriberSession implements AutoCloseable {
  public final Session session;
  private final Subscription subscription;

  /// Opens a session that takes only its time zone from the database's settings.
  public SubscriberSession(SqlStore store, FunctionRegistry functions, Subscription subscription) {
    this.subscription = subscription;
    Entry database = DatabaseSettings.entry(store.schema().catalog(), subscription.database());
    Settings settings = new Settings();
    String zone = SettingTable.TIME_ZONE.name();
    DatabaseSettings stored = DatabaseSettings.of(database);
    Zone home = HomeZone.peek(store);
    settings.start(zone, stored.values().getOrDefault(zone, home.name()));
    settings.start("application_name", subscription.name());
    settings.start("session_replication_role", "replica");
    settings.start("search_path", "pg_catalog");
    settings.start("row_security", "off");
    settings.start("lock_timeout", "0");
    session =
        new Session(
            store,
            store.storage.store(),
            functions,
            new Programs(functions),
            settings,
            new Activity(settings),
            ended -> store.activities().remove(ended.interrupts));
    session.abortOnError(false);
    session.interrupts.enterDatabase(database.id());
    store.activities().add(session.interrupts);
  }

  /// Starts a transaction, unless one is open. The publisher's statements arrive row by row, so
  /// deferrable constraints hold only at the end.
  public void begin() {
    synchronized (session) {
      if (!session.inTransaction()) {
        session.begin();
        session.execute("SET CONSTRAINTS ALL DEFERRED").close();
        session.transactions.require().purpose(SqlTransaction.Purpose.REPLICATE);
      }
    }
  }

  /// Runs one statement.
  public <T> T run(Function<StatementContext, T> statement) {
    synchronized (session) {
      return session.guarded("", new Cancellation(0), () -> session.run(statement));
    }
  }

  /// Reads the subscription's progress.
  public <T> T read(Function<SubscriptionProgress, T> reader) {
    return run(context -> reader.apply(new SubscriptionProgress(context, subscription)));
  }

  /// Commits the open transaction, if any, together with its progress. It is durable on return,
  /// whatever the store's level is.
  public void commit(Consumer<SubscriptionProgress> writer) {
    var _ =
        read(progress -> {
          writer.accept(progress);
          return true;
        });
    session.commit();
    ChangeLog.of(session.store).sync();
  }

  /// Returns the role that changes a table, or null for the administrators. By default that is its
  /// owner, whose triggers and defaults must not run with more privileges.
  public @Nullable String writer(Table table) {
    return session
        .schema()
        .entry(subscription.is(Subscription.Option.RUN_AS_OWNER) ? subscription.id() : table.id())
        .grants()
        .owner();
  }

  /// Runs statements as a table's [#writer].
  public <T> T change(Table table, Supplier<T> statements) {
    synchronized (session) {
      return session.interrupts.identity(session.store).asOwner(writer(table), statements);
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
