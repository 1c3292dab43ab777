package dev.varve.sql.session;

import dev.varve.Varve;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Isolation;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ddl.OnlineIndexes;
import dev.varve.sql.ddl.Owners;
import dev.varve.sql.ddl.TemporaryObjects;
import dev.varve.sql.exec.Fragments;
import dev.varve.sql.exec.RollUpWriter;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.routine.RoutineRunner;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.IndexKind;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncFlag;
import dev.varve.sql.storage.remote.Deputy;
import dev.varve.sql.storage.remote.ShardCoordinator;
import dev.varve.sql.storage.series.RollUps;
import dev.varve.sql.storage.shard.RowMover;
import dev.varve.sql.storage.shard.ShardHost;
import dev.varve.sql.storage.shard.ShardRepair;
import dev.varve.sql.storage.shard.ShardVerifier;
import dev.varve.sql.storage.verify.TableVerifier;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.Zone;
import dev.varve.sql.upgrade.HomeZone;
import dev.varve.sql.upgrade.Upgrade;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A handle to the tables of a store. All handles to one store share locks, functions and index
/// kinds.
///
/// @threads safe
/// @lifetime until [#close]
public final class Database implements AutoCloseable {
  private static final IdentityHashMap<Store, Shared> OPEN = new IdentityHashMap<>();

  private static final class Shared {
    final FunctionRegistry functions = new FunctionRegistry();
    final Programs programs = new Programs(functions);
    final SqlStore tables;
    final TemporaryObjects temporary;
    final Upgrade upgrade;
    int handles;

    Shared(Storage storage) {
      Upgrade.convertRecords(storage);
      upgrade = new Upgrade(storage, functions);
      tables =
          new SqlStore(
              storage,
              upgrade,
              schema -> (sql, columns) -> RowExpression.compile(schema, sql, columns, functions));
      Features.install(tables, storage);
      tables.systemSources(() -> SystemSources.create(functions));
      ServiceLoader.load(Extension.class, Extension.class.getClassLoader())
          .forEach(extension -> extension.install(tables, functions));
      functions.addPlugins();
      RollUps.of(tables).writeWith((context, state) -> new RollUpWriter(context, functions, state));
      tables.serveShardsWith(new Fragments(functions)::serve);
      tables.runRoutinesWith(() -> new RoutineRunner(functions, null));
      temporary = new TemporaryObjects(tables, functions);
      tables.activities().reload(DatabaseSettings.ofSystem(tables.schema().catalog()));
      tables.prepared.recover();
      try {
        if (!tables.isReadOnly()) {
          new OnlineIndexes(tables, functions, new Interrupts()).dropUnfinished();
        }
      } catch (UsageException | DiskFullException _) {
        // The store cannot be written now. Queries ignore these indexes; a later open drops them.
      }

      // In a cluster the steps may need data shards, which wait for this database to open.
      if (storage.isLocal()) {
        upgrade.runSteps(tables);
      }
      tables.maintain();
    }
  }

  private final Store store;
  private final boolean ownsStore;
  private final Shared shared;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private boolean closed;

  private Database(Storage storage, boolean ownsStore) {
    store = storage.store();
    this.ownsStore = ownsStore;
    synchronized (OPEN) {
      shared = OPEN.computeIfAbsent(store, _ -> new Shared(storage));
      shared.handles++;
    }
  }

  /// Opens or creates a store with the default options.
  public static Database open(Path directory) {
    return owning(Varve.open(directory));
  }

  /// Creates a database that is lost when it closes.
  public static Database inMemory() {
    return owning(Varve.inMemory());
  }

  /// Runs SQL on a store, and closes the store with the database.
  public static Database owning(Store store) {
    return own(new Owned(store, false));
  }

  private record Owned(Store store, boolean isClone) implements Storage {}

  private static Database own(Owned storage) {
    try {
      return new Database(storage, true);
    } catch (RuntimeException e) {
      storage.store.close();
      throw e;
    }
  }

  /// Runs SQL on the application's store, which stays open when the database closes.
  public static Database on(Store store) {
    return through(() -> store);
  }

  /// Like [#on], with another commit path. The store's first handle decides the path.
  public static Database through(Storage storage) {
    return new Database(storage, false);
  }

  /// Opens a database in memory on a [clone][Store#openClone] of the store. Close it before this
  /// one. Functions, index kinds and file restrictions that were set through Java are not copied.
  public Database openClone() {
    shared.tables.settleSequences();
    return own(new Owned(store.openClone(), true));
  }

  /// Returns the store, for keyspaces, backups and statistics.
  public Store store() {
    return store;
  }

  /// Turns `varve.strict` on for later sessions, if the database has neither objects nor settings.
  public synchronized void makeStrictIfNew() {
    if (shared.tables.schema().catalog().entries().stream()
            .allMatch(entry -> entry.id() == Namespace.PUBLIC.id())
        && !shared.tables.isReadOnly()) {
      try (Session session = session()) {
        session.execute("ALTER DATABASE " + Parser.DATABASE + " SET varve.strict = on").close();
      }
    }
  }

  /// Returns the registry of scalar functions.
  public FunctionRegistry functions() {
    return shared.functions;
  }

  /// Lets `read_csv` and `read_parquet` read only below a directory, or nothing if it is null. This
  /// applies to all handles of the store.
  public void restrictFiles(@Nullable Path directory) {
    shared.functions.files().restrict(directory);
  }

  /// Makes an index kind available until the store's last handle closes.
  public void register(IndexKind kind) {
    shared.tables.register(kind);
  }

  /// Opens a session of the administrator `default` on the main database, in auto-commit mode.
  public Session session() {
    return session(new Settings());
  }

  /// Like [#session()], and takes over a client's settings.
  public Session session(Settings settings) {
    return open(settings, Parser.DATABASE, localLogin().application(), new Activity(settings));
  }

  /// Opens a session for a user that has logged in, with the settings of its role. Throws if the
  /// user may not connect. An error does not abort a transaction; the caller decides that.
  public Session session(Settings settings, String database, Caller user, Activity activity) {
    shared.upgrade.runSteps(shared.tables);
    Session session = open(settings, database, user, activity);
    session.abortOnError(false);
    return session;
  }

  /// Returns the user that a connection in process runs as, or throws. An empty name is `default`.
  /// The first unknown name that a store meets becomes that of an administrator.
  ///
  /// @param database is created for an administrator if it is missing and the main one is empty
  public Caller logIn(String user, String database) {
    Caller caller = localLogin().as(user);
    Catalog catalog = shared.tables.schema().catalog();
    if (!DatabaseSettings.exists(catalog, database)
        && !shared.tables.isReadOnly()
        && Rights.isSuperuser(catalog, caller.accounts(), caller.user())
        && DatabaseSettings.isMainEmpty(catalog)) {
      createIfMissing(database);
    }
    return caller;
  }

  private LocalLogin localLogin() {
    return new LocalLogin(shared.tables, shared.functions);
  }

  /// Creates a database with this name, unless there is one.
  public synchronized void createIfMissing(String name) {
    if (!DatabaseSettings.exists(shared.tables.schema().catalog(), name)) {
      try (Session session = session()) {
        session.execute("CREATE DATABASE " + Names.quote(name)).close();
      }
    }
  }

  /// Returns the coordinator of the distributed tables, or null unless this leads a cluster.
  public @Nullable ShardCoordinator coordinator() {
    return shared.tables.findFeature(ShardCoordinator.class);
  }

  /// Returns what coordinates transactions on a follower, or null on other nodes.
  public @Nullable Deputy deputy() {
    return shared.tables.findFeature(Deputy.class);
  }

  /// Returns what moves rows to the shards of their slots, or null unless this leads a cluster.
  public @Nullable RowMover mover() {
    return shared.tables.findFeature(RowMover.class);
  }

  /// Resolves the intents that a data shard's earlier leader has left. It must precede opening the
  /// shard's database, and waits for the coordinator.
  public static void recoverShard(Storage storage) {
    Upgrade.convertCommits(storage);
    ShardHost.recover(storage);
  }

  /// Counts the indexes of one kind in a store whose tables need not be open.
  public static long countIndexes(Store store, String kind) {
    Upgrade upgrade = new Upgrade(() -> store, new FunctionRegistry());
    return CatalogRecords.of(store).stream()
        .map(records ->
            upgrade.catalog(records, new AtomicInteger(records.readLastId())::incrementAndGet))
        .flatMap(catalog -> new Schema(catalog, SearchPath.PUBLIC).tablesOfAllDatabases().stream())
        .flatMap(table -> table.indexes().stream())
        .filter(index -> index.kind().equals(kind))
        .count();
  }

  /// Starts to serve a coordinator as a data shard. The caller closes the result first.
  public ShardHost hostShard() {
    return new ShardHost(shared.tables, Failures::translate);
  }

  SqlStore tables() {
    return shared.tables;
  }

  ShardRepair repair() {
    return new ShardRepair(shared.tables);
  }

  /// Returns the channels of `LISTEN` and `NOTIFY`.
  public Channels channels() {
    return shared.tables.channels();
  }

  /// Returns the role that has an entry with this name, or null.
  public @Nullable Role findRole(String name) {
    return Role.stored(shared.tables.schema().catalog(), name);
  }

  private synchronized Session open(
      Settings settings, String name, Caller user, Activity activity) {
    if (closed) {
      throw new SqlException(SqlState.CONNECTION_DOES_NOT_EXIST, "the database is closed");
    }
    Admission admission = new Admission(shared.tables);
    Entry database = admission.select(name, user);
    admission.requireBelowLimit(user);
    admission.requireAllowed(settings, user);
    Zone former = user.accounts().isInProcess() ? Zone.ofJvm() : Zone.UTC;
    admission.configure(settings, database, name, user, HomeZone.of(shared.tables, former));
    Session session =
        new Session(
            shared.tables,
            store,
            shared.functions,
            shared.programs,
            settings,
            activity,
            this::release);
    session.caller(user);
    session.interrupts.enterDatabase(database.id());
    sessions.add(session);
    shared.tables.activities().add(session.interrupts);
    return session;
  }

  private void release(Session session) { // Until it is removed, closing the database waits for it.
    shared.temporary.release(session.interrupts);
    ChangeLog.of(shared.tables).slots.ended(session.activity());
    sessions.remove(session);
    shared.tables.activities().remove(session.interrupts);
  }

  /// Returns the table that [#outbox] would open with these arguments, and changes nothing.
  public Table checkOutbox(String table, String filter) {
    return SyncFlag.check(shared.tables, table, filter);
  }

  /// Starts to note a table's changes for sync, and returns their reader; see [Outbox#open].
  public Outbox outbox(String table, String filter) {
    return Outbox.open(shared.tables, table, filter);
  }

  /// Stops noting a table's changes for sync.
  public void stopOutbox(String table) {
    SyncFlag.stop(shared.tables, table);
  }

  /// Compares all indexes and foreign keys with their rows. Writers are not blocked.
  public TableVerifier.Report verify() {
    return verify(TableVerifier::verify);
  }

  /// Like [#verify()], and on a cluster's coordinator also checks the rows on the data shards.
  public TableVerifier.Report verifyAllShards() {
    return verify(ShardVerifier::verify);
  }

  private TableVerifier.Report verify(Function<StatementContext, TableVerifier.Report> check) {
    try (SqlTransaction transaction =
        shared.tables.begin(Isolation.SNAPSHOT, true, new Interrupts())) {
      return transaction.run(0, check);
    }
  }

  /// Leaves a user's name without privileges or objects, so that a server can reuse it. They pass
  /// to the name `USER (deleted N)`. If there are any, this waits for other changes of them. It
  /// throws if `CREATE ROLE` has taken the name.
  public void retire(String user) {

    try (SqlTransaction transaction =
        shared.tables.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      transaction.run(
          0,
          context -> {
            Owners.retire(context, shared.functions, user);
            return true;
          });
      transaction.commit();
    }
  }

  /// Closes this handle's sessions, which rolls back their transactions.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    sessions.forEach(Session::cancel);
    sessions.forEach(Session::close);
    synchronized (OPEN) {
      if (--shared.handles == 0) {
        OPEN.remove(store);
        shared.tables.close();
      }
    }
    if (ownsStore) {
      store.close();
    }
  }
}
