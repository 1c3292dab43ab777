package dev.varve.server.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.server.admin.Administration;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Following;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.forward.Tunnel;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.reply.CommandException;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.writepath.NotCommittedException;
import dev.varve.server.writepath.Vitals;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.session.Database;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.remote.Deputy;
import dev.varve.sql.storage.shard.RowMover;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens a server's tables for its clients.
///
/// A [Database] caches the schema, counters and search indexes, and deletes expired rows. In a
/// cluster each term as the leader therefore gets a new one. In between, the node opens a read-only
/// one that follows the log, and forwards the sessions that need more.
///
/// @threads safe
public final class SqlService implements AutoCloseable {
  /// The stack of a thread that runs SQL.
  public static final long STACK_BYTES = Host.STACK_BYTES;

  private static final System.Logger LOG = System.getLogger(SqlService.class.getName());
  private static final int CHECK_MILLIS = 200;
  static final int CATCH_UP_MILLIS = 5000;
  private static final int LOGIN_CATCH_UP_MILLIS = 1000;

  /// An open database. On the leader it has `replication`, and on a follower `copy`.
  record Tables(
      Database database, @Nullable ReplicatedStorage replication, @Nullable FollowerStorage copy) {
    boolean isCurrent() {
      return copy != null ? copy.isCurrent() : replication == null || replication.isCurrent();
    }
  }

  /// The size of all open uploads, and its limit.
  final AtomicLong uploadedBytes = new AtomicLong();

  final long uploadBytesMax;
  volatile FileTransfer.Copier copier =
      (_, _, _, _, _) -> {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "this server runs no COPY");
      };

  private final Store store;
  private final @Nullable Cluster cluster;
  private final @Nullable LogTap log;
  private final @Nullable Tunnels tunnels;
  final Administration admin;
  final ClientLimit limit;
  private final @Nullable Path files;
  private final long rowBytesMax;

  private final ExecutorService workers =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().name("varve-sql-", 0).stackSize(STACK_BYTES).factory());
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-sql-leader").factory());

  /// Opening or closing the tables can occupy the other timer for long.
  private final ScheduledExecutorService tunnelTimer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-sql-tunnels").factory());

  private final @Nullable ShardedTables sharded;
  private volatile @Nullable Tables tables;
  private String lastFailure = "";
  private boolean closed;

  /// Creates the service. `cluster` is null on a standalone server.
  public SqlService(
      Store store, Administration admin, ServerStats stats, @Nullable Cluster cluster) {
    ServerConfig config = admin.config();
    this.admin = admin;
    this.store = store;
    this.cluster = cluster;
    Following following = cluster == null ? null : cluster.following();
    log = following == null ? null : new LogTap(following);
    tunnels = following == null ? null : new Tunnels(following, this::isLeader);
    sharded = cluster == null ? null : new ShardedTables(this, store, cluster.sharding());
    UploadFiles.deleteAbandoned();
    uploadBytesMax = config.number(Setting.MAX_UPLOAD);
    files = config.path(Setting.SQL_FILES_DIR);
    limit = new ClientLimit(admin, stats);
    rowBytesMax = config.number(Setting.MAX_CLIENT_BUFFER) / 4 * 3;
  }

  /// Creates the empty file of an upload.
  Path createUploadFile() throws IOException {
    return store.keyId().isPresent() ? new SpillPath(store) : UploadFiles.create();
  }

  /// Returns a cluster node's part in the distributed tables.
  public ShardedTables sharded() {
    return requireNonNull(sharded);
  }

  /// Returns the mover of rows if this node leads and has opened the tables, or null.
  @Nullable RowMover openMover() {
    Tables open = tables;
    return open != null && open.isCurrent() ? open.database().mover() : null;
  }

  /// Sets how `SQL COPY` runs. The formats belong to the PostgreSQL protocol, a higher layer.
  public void copier(FileTransfer.Copier value) {
    copier = value;
  }

  /// Opens existing tables, so that time series expire even if no client connects.
  public void start(Vitals vitals) {
    if (cluster == null) {
      refresh();
    } else {
      sharded().start(vitals);
      vitals.watch(
          "varve-sql-leader",
          timer.scheduleWithFixedDelay(
              new PeriodicTask(this::refresh), 0, CHECK_MILLIS, TimeUnit.MILLISECONDS));
    }
    if (tunnels != null) {
      vitals.watch(
          "varve-sql-tunnels",
          tunnelTimer.scheduleWithFixedDelay(
              new PeriodicTask(this::keepAlive), 0, Tunnels.TICK_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  private void keepAlive() {
    requireNonNull(tunnels).tick();
    Optional.ofNullable(tables).map(open -> open.database().deputy()).ifPresent(Deputy::keepAlive);
  }

  private synchronized void refresh() {
    try {
      closeStale();
      if (tables == null
          && !closed
          && isLeader()
          && (!namedDatabase().isEmpty() || store.layers().contains(Storage.LAYER))) {
        var _ = tables();
      }
      if (tables != null && tables.copy() != null) {
        tables.copy().closeDropped();
        admin.follow();
      }
    } catch (RuntimeException e) {
      if (isLeader() && !lastFailure.equals(e.toString())) {
        lastFailure = e.toString();
        LOG.log(System.Logger.Level.WARNING, "Cannot open the SQL tables", e);
      }
    }
  }

  private String namedDatabase() {
    return admin.config().text(Setting.DATABASE);
  }

  private void closeStale() {
    Tables old = tables;
    if (old != null && (closed || !old.isCurrent())) {
      tables = null;
      admin.detach();
      try {
        old.database().close();
      } finally {
        if (old.replication() != null) {
          old.replication().resign();
        }
        if (old.copy() != null) {
          old.copy().end();
        }
      }
    }
  }

  /// Returns the open tables, or throws if this node does not lead.
  synchronized Tables tables() {
    closeStale();
    if (closed) {
      throw new SqlException(SqlState.ADMIN_SHUTDOWN, "the server is stopping");
    }
    if (tables == null) {
      ReplicatedStorage replication =
          cluster == null ? null : new ReplicatedStorage(sharded(), 0, store, cluster.committer());
      if (replication != null && !replication.isCurrent()) {
        throw notLeader();
      }
      tables =
          new Tables(
              replication == null ? Database.on(store) : Database.through(replication),
              replication,
              null);
      tables.database().restrictFiles(files);
      admin.attach(tables.database());
      if (!namedDatabase().isEmpty()) {
        tables.database().createIfMissing(namedDatabase());
      }
    }
    if (tables.copy() != null) {
      throw notLeader();
    }
    return tables;
  }

  /// Returns the open tables, which are a read-only copy unless this node leads.
  synchronized Tables tablesOrCopy() {
    closeStale();
    if (tables == null && isLeader()) {
      try {
        return tables();
      } catch (SqlException e) {
        if (isLeader()) {
          throw e;
        }
      }
    }
    if (tables == null && !closed && cluster != null && log != null) {
      FollowerStorage copy = new FollowerStorage(store, cluster, log);
      copy.requireReadable();
      tables = new Tables(Database.through(copy), null, copy);
      tables.database().restrictFiles(files);
      admin.attach(tables.database());
    }
    return tables != null ? tables : tables();
  }

  /// Waits until a follower's copy is as new as a session asks for, or throws.
  void catchUp(boolean stale) {
    if (!(stale && requireNonNull(cluster).isFresh())
        && !requireNonNull(log).catchUp(CATCH_UP_MILLIS)) {
      throw new SqlException(
          SqlState.CANNOT_CONNECT_NOW,
          "this node cannot confirm that its copy is current: it reaches no leader or is catching"
              + " up");
    }
  }

  /// Lets a follower see the users, roles and databases that were just created, if it has a leader.
  public void catchUpForLogin() {
    if (log != null && !isLeader() && log.hasLeader()) {
      var _ = log.catchUp(LOGIN_CATCH_UP_MILLIS);
    }
  }

  /// Returns whether some node of this cluster can write, unlike in a standby site.
  boolean hasWritableLeader() {
    return cluster != null && cluster.sharding().writeRefusal() == null;
  }

  /// Returns whether sessions that need the leader move there from this node.
  public boolean forwards() {
    return cluster != null && !isLeader() && hasWritableLeader();
  }

  /// Opens a tunnel to the leader; see [Tunnels#open].
  public @Nullable Tunnel forward(Tunnels.Kind kind, byte[] opening) {
    return tunnels == null ? null : tunnels.open(kind, opening);
  }

  /// Sets what serves the sessions that other nodes forward; see [Tunnels#serve].
  public void serve(Tunnels.Kind kind, Consumer<ServedTunnel> handler) {
    if (tunnels != null) {
      tunnels.serve(kind, handler);
    }
  }

  SqlException notLeader() {
    String refusal = cluster == null ? null : cluster.sharding().writeRefusal();
    if (refusal != null) {
      return new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION, "this cluster only reads now: " + refusal);
    }
    String leader = cluster == null ? null : cluster.remoteLeader();
    return new SqlException(
        SqlState.READ_ONLY_SQL_TRANSACTION,
        "only the leader runs this statement, and "
            + (leader == null ? "this node knows no leader" : "the leader is the node " + leader));
  }

  /// Returns whether this server can write now.
  public boolean isLeader() {
    return cluster == null || ReplicatedStorage.mayRun(cluster, cluster.committer().term());
  }

  /// Opens a client's session, or throws if there are `max-sql-clients` already.
  public SqlClient connect(Principal principal) {
    return connect(principal, false);
  }

  /// @param console whether it is the session of the workbench or the command `SQL`
  SqlClient connect(Principal principal, boolean console) {
    // A session keeps its id when it moves, so a follower's must differ from all of the leader's.
    return admit(
        principal,
        console,
        isLeader()
            ? 0
            : ThreadLocalRandom.current().nextInt(Activity.FIRST_CHOSEN_PID, Integer.MAX_VALUE));
  }

  /// Opens a session that has moved here from another node.
  public SqlClient resume(Principal principal, SessionState state) {
    SqlClient client = admit(principal, true, state.pid());
    try {
      client.resume(state);
      return client;
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private SqlClient admit(Principal principal, boolean console, int pid) {
    return new SqlClient(
        this, principal, pid, limit.admit(principal.name(), isAdministrator(principal), console));
  }

  /// Returns whether a user may take a reserved connection.
  public boolean isAdministrator(Principal principal) {
    Role role = principal.roleId() == 0 ? null : findRole(principal.name());
    return role != null
        ? role.is(Role.Attribute.SUPERUSER)
        : principal.role() == Principal.Role.ADMINISTRATOR;
  }

  /// Returns the role that has an entry with this name, or null. A node that does not lead reads
  /// its copy of the catalog.
  public @Nullable Role findRole(String name) {
    Tables open;
    synchronized (this) {
      open = tables != null && tables.isCurrent() ? tables : null;
    }
    return open != null ? open.database().findRole(name) : SqlStore.readRole(store, name);
  }

  /// Prepares a name for a new user; see [Database#retire]. Blocks.
  public void retire(String user) {
    if (!store.layers().contains(Storage.LAYER)) {
      return;
    }
    String refusal = cluster == null ? null : cluster.sharding().writeRefusal();
    if (refusal != null) {
      throw new CommandException(refusal);
    }
    try {
      tables().database().retire(user);
    } catch (SqlException e) {
      if (e.state() == SqlState.DUPLICATE_OBJECT) {
        throw CommandException.error(e.reason());
      }
      throw new NotCommittedException("cannot reset the user's SQL privileges: " + e.reason());
    }
  }

  /// Returns the number of sessions.
  public int clients() {
    return limit.count();
  }

  /// Returns the size of the largest row that a client can be sent.
  public long rowBytesMax() {
    return rowBytesMax;
  }

  /// Returns threads on which statements may block.
  public Executor workers() {
    return workers;
  }

  /// Cancels all statements and rolls back all transactions.
  @Override
  public void close() {
    timer.close();
    tunnelTimer.close();
    if (tunnels != null) {
      tunnels.close();
    }
    synchronized (this) {
      closed = true;
      closeStale();
    }
    if (sharded != null) {
      sharded.close();
    }
    workers.close();
  }
}
