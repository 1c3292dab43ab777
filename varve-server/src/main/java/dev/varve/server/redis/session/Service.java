package dev.varve.server.redis.session;

import dev.varve.kv.BackupReport;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.admin.Administration;
import dev.varve.server.auth.AuditLog;
import dev.varve.server.auth.Logins;
import dev.varve.server.auth.Users;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.cluster.Topology;
import dev.varve.server.command.Texts;
import dev.varve.server.config.EvictionPolicy;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Accesses;
import dev.varve.server.datatype.Databases;
import dev.varve.server.flow.Buffers;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.tables.RedisTables;
import dev.varve.server.reply.CommandException;
import dev.varve.server.sql.SqlService;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.Shard;
import dev.varve.server.writepath.Vitals;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Everything that sessions share. Listeners open sessions here.
///
/// @threads the public methods are safe unless they say otherwise; the public fields are for
///   commands, on the shard's thread
public final class Service implements AutoCloseable {
  private static final long ACCESSES_BYTES_MAX = 128 << 20;

  public final Shard shard;
  public final Tuning tuning;
  final Databases databases;
  public final Users users;
  final Logins logins;
  final AuditLog audit;
  public final SqlService sql;
  final Buffers buffers;
  public final Scripting scripting;
  public final Following following;
  final RedisTables redisTables;
  public final @Nullable Partitions partitions;
  final @Nullable Routing routing;
  final @Nullable Spreading spreading;
  final Accesses accesses =
      new Accesses(Math.min(ACCESSES_BYTES_MAX, Runtime.getRuntime().maxMemory() / 64));
  final Lookups lookups = new Lookups(accesses);

  /// The commands that the shards' own evaluators have run.
  long shardCommands;

  /// The capacity of the only shard, or of shard 0.
  final Capacity capacity;

  final Notifications notifications = new Notifications(this);
  final Tracking tracking = new Tracking(this);
  final Monitors monitors = new Monitors();
  final LatencyMonitor latency = new LatencyMonitor(this);
  final Disconnections disconnections = new Disconnections();
  public final CommandTable commands;
  final Dispatcher dispatcher = new Dispatcher(this, lookups);
  final ReadTallies readTallies = new ReadTallies(this);
  final Lookahead lookahead = new Lookahead(this);
  final MultiExec multiExec = new MultiExec();
  final Blocking blocking = new Blocking(this);
  public final PubSub pubSub = new PubSub();
  public final SlowLog slowLog = new SlowLog();
  public final DenialLog denials = new DenialLog();
  public final Info info = new Info(this);
  public final Map<Long, ClientSession> sessions = new LinkedHashMap<>();
  public final ExecutorService passwordWorker =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("varve-login").factory());
  public final ExecutorService readWorkers =
      Executors.newFixedThreadPool(
          Math.max(4, Runtime.getRuntime().availableProcessors()),
          Thread.ofPlatform().name("varve-reader-", 0).factory());

  /// They mostly wait for the disk, so there are more of them than cores.
  final ExecutorService fetchWorkers =
      Executors.newFixedThreadPool(
          Math.clamp(4L * Runtime.getRuntime().availableProcessors(), 16, 64),
          Thread.ofPlatform().name("varve-fetch-", 0).factory());

  private final Vitals vitals = new Vitals();
  private final Store store;
  private final MemoryReservation heapMargin;
  private final Maintenance maintenance;
  private final Housekeeping housekeeping;
  private final ServerStats stats;
  private final Object admission = new Object();
  private boolean retired;
  private final AtomicLong sessionIds = new AtomicLong();
  private final CompletableFuture<Boolean> stopRequest = new CompletableFuture<>();
  private final Administration admin;

  /// Opens the tables of a cluster's node, or of a standalone server if `cluster` is null. No
  /// thread runs until [#start].
  public Service(
      Store store,
      ServerConfig config,
      CommandTable commands,
      Committer committer,
      @Nullable Cluster cluster,
      Tuning tuning) {
    this.tuning = tuning;
    this.commands = commands;
    stats = new ServerStats(commands.entries().stream().map(CommandTable.Entry::stats).toList());
    this.store = store;

    long clientBytes = config.number(Setting.MAX_CLIENT_BUFFER);
    if (config.number(Setting.MAX_REQUEST) > clientBytes
        || clientBytes > config.number(Setting.MAX_TOTAL_BUFFER)) {
      throw new UsageException(
          "max-request (%s) must not exceed max-client-buffer (%s), nor that max-total-buffer (%s)"
              .formatted(
                  config.text(Setting.MAX_REQUEST),
                  config.text(Setting.MAX_CLIENT_BUFFER),
                  config.text(Setting.MAX_TOTAL_BUFFER)));
    }
    maintenance = new Maintenance(store, config);
    admin = new Administration(config, maintenance, this::configureSoon);
    audit = new AuditLog(config);
    sql = new SqlService(store, admin, stats, cluster);
    buffers = new Buffers(clientBytes, config.number(Setting.MAX_TOTAL_BUFFER));
    shard = new Shard(store, committer, store.options().memory().bytes() / 12, clientBytes, tuning);
    users = new Users(shard.view(), config);
    logins = new Logins(config, System::nanoTime);
    scripting = new Scripting(this);
    if (cluster == null) {
      partitions = null;
      routing = null;
      spreading = null;
      databases = new Databases(shard.view(), new KeyChanges(this, shard), clientBytes / 4 * 3);
      capacity = new Capacity(this, shard, databases);
    } else {
      Partitions local = new Partitions(this, cluster, committer, clientBytes);
      partitions = local;
      routing = new Routing(this, cluster, local);
      spreading = new Spreading(this, local);
      databases = local.first.databases();
      capacity = local.capacity(local.first);
      maintenance.backUpThrough(
          backup -> local.isSharded() ? backUpAllShards(local, backup) : backup.apply(store),
          cluster.backups());
    }
    following = new Following(this);
    redisTables = new RedisTables(store, this::confirmRedisData);
    housekeeping = new Housekeeping(this, store.memoryReservation());
    heapMargin = HeapMargin.reserve(store, Runtime.getRuntime().maxMemory());
    configure();
  }

  /// A replica applies only committed entries, so only a standalone server has to wait.
  private void confirmRedisData() {
    if (partitions == null) {
      shard.whenAppliedIsDurable().join();
    } else if (partitions.isSharded()) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "SQL cannot read the Redis data of several shards");
    }
  }

  private static BackupReport backUpAllShards(
      Partitions local, Function<Store, BackupReport> backup) {
    return local
        .sharding()
        .withCopyOfFirstShard(copy -> {
          local.whole().copyTo(copy);
          return backup.apply(copy);
        });
  }

  public void start() {
    if (partitions != null) {
      vitals.watch("varve-heartbeat", partitions.coordinator.start());
    }
    vitals.watch("varve-timer", housekeeping.start());
    vitals.watch("varve-shard", shard::hasCrashed);
    following.start();
    shard.start();
    maintenance.start();
    sql.start(vitals);
    sql.serve(Tunnels.Kind.REDIS, new ForwardedScripts(this)::accept);
  }

  /// If no client is connected, rejects all later ones and returns true.
  public boolean retireIfUnused() {
    synchronized (admission) {
      retired |= stats.connectedClients.get() == 0;
      return retired;
    }
  }

  private boolean countClient(long spare) {
    synchronized (admission) {
      return stats.connectedClients.incrementAndGet()
              <= config().number(Setting.MAX_CLIENTS) + spare
          && !retired;
    }
  }

  /// Opens a session.
  ///
  /// @throws CommandException if there are `max-clients` already
  public ClientSession open(
      Transport transport, InetSocketAddress remote, InetSocketAddress local) {
    return open(transport, remote, local, 0);
  }

  private ClientSession open(
      Transport transport, InetSocketAddress remote, InetSocketAddress local, long spare) {
    if (!countClient(spare)) {
      stats.connectedClients.decrementAndGet();
      refused(remote, "max-clients");
      throw CommandException.error("max number of clients reached");
    }
    stats.acceptedConnections.increment();
    ClientSession session =
        new ClientSession(this, sessionIds.incrementAndGet(), transport, remote, local);
    scripting.busy.arriving.add(session);
    shard.execute(scripting.busy::admit);
    return session;
  }

  /// Opens a session of the PostgreSQL or HTTP port, each of which has `reserved-clients` more.
  ClientSession openWithReserve(
      Transport transport, InetSocketAddress remote, InetSocketAddress local) {
    return open(transport, remote, local, 2 * config().number(Setting.RESERVED_CLIENTS));
  }

  /// Counts and logs a connection over a limit.
  public void refused(InetSocketAddress remote, String limit) {
    stats.rejectedConnections.increment();
    admin
        .incidents()
        .report(
            Incident.CONNECTION_REFUSED,
            () -> Texts.address(remote) + ": " + limit + " is reached");
  }

  /// Runs a short task on the calling event loop, unless the shard is taken.
  boolean tryRunShort(Runnable task) {
    return !isRunningScript()
        && tuning.allows(Shortcut.EVENT_LOOP_EVALUATION)
        && shard.tryRun(task);
  }

  /// Commits the requests that the calling thread has run through [ClientSession#evaluate].
  public void endRound() {
    shard.endRound();
  }

  /// Opens a session for a client of another protocol, as [#open] does.
  public LocalSession openLocal(InetSocketAddress remote) {
    return new LocalSession(this, remote, null);
  }

  /// Opens such a session for a user who has logged in before.
  public LocalSession openLocal(InetSocketAddress remote, Identity identity) {
    return new LocalSession(this, remote, identity);
  }

  /// Returns the replicas of the cluster; none for a standalone server.
  public List<ReplicaStatus> replicas() {
    return routing == null ? List.of() : routing.cluster.replicas();
  }

  /// Returns the slot map, load and migrations of the cluster, or null for a standalone server.
  public @Nullable LayoutStatus layout() {
    return partitions == null ? null : partitions.sharding().layout();
  }

  /// Returns the cluster, or null for a standalone server.
  public @Nullable Cluster cluster() {
    return routing == null ? null : routing.cluster;
  }

  /// Returns the last known state of replication between sites, without blocking.
  public SiteStatus lastSiteStatus() {
    return routing == null ? SiteStatus.STANDALONE : routing.cluster.sites().lastStatus();
  }

  /// Returns this node's shards, or null for a standalone server.
  public @Nullable Partitions partitions() {
    return partitions;
  }

  /// Returns the databases whose keys this node counts as its own. Call it on the shard's thread.
  public List<Databases> ownDatabases() {
    List<Databases> own =
        partitions == null || !partitions.isSharded()
            ? List.of(databases)
            : partitions.led().stream().map(Partition::databases).toList();
    own.forEach(each -> each.begin(System.currentTimeMillis()));
    return own;
  }

  public Topology topology() {
    return new Topology(replicas(), partitions == null ? List.of() : partitions.sharding().slots());
  }

  String mode() {
    return routing == null ? "standalone" : "cluster";
  }

  /// Returns whether the shard may write now.
  boolean leads() {
    return routing == null || routing.cluster.leads(shard.term());
  }

  public Store store() {
    return store;
  }

  public ServerConfig config() {
    return admin.config();
  }

  public Administration admin() {
    return admin;
  }

  /// Applies changed settings. Call it on the shard's thread.
  public void reconfigure(ServerConfig changed) {
    admin.config(changed);
    configure();
  }

  private void configureSoon() {
    shard.execute(this::configure);
  }

  private void configure() {
    ServerConfig changed = config();
    notifications.configure(changed.text(Setting.NOTIFY_KEYSPACE_EVENTS));
    accesses.use(EvictionPolicy.of(changed), System.currentTimeMillis());
    tracking.trim();
  }

  public ServerStats stats() {
    return stats;
  }

  public boolean isRunningScript() {
    return scripting.running != null;
  }

  public SqlService sql() {
    return sql;
  }

  public Maintenance maintenance() {
    return maintenance;
  }

  /// Returns the memory that all clients hold in requests, replies and subscriptions.
  public long bufferBytes() {
    return buffers.total();
  }

  /// Runs `reader` on the shard's thread.
  public <T> CompletableFuture<T> readDatabases(Function<Databases, T> reader) {
    return shard.call(() -> {
      databases.begin(System.currentTimeMillis());
      return reader.apply(databases);
    });
  }

  /// Returns whether only a restart can make the server usable again.
  public boolean hasFailed() {
    return failure() != null;
  }

  /// Returns why the server needs a restart, or null.
  public @Nullable String failure() {
    String loss = vitals.loss();
    return loss == null && store.hasFailed() ? "the store has failed" : loss;
  }

  /// Returns where listeners register their threads.
  public Vitals vitals() {
    return vitals;
  }

  /// Returns why the server cannot take writes; empty if it can. May wait for the store.
  public List<String> notReadyReasons() {
    if (stopRequest.isDone()) {
      return List.of("the server is stopping");
    }
    String failure = failure();
    if (failure != null) {
      return List.of(failure + "; restart the server");
    }
    if (routing != null && !routing.cluster.isFresh()) {
      return List.of("the node has no leader or is catching up");
    }
    if (routing == null ? store.isShortOfMemory() : routing.cluster.isShortOfMemory()) {
      return List.of(
          "the memory budget is used up; delete data, use LSM, or raise -Xmx and 'store.memory'");
    }
    // A node reports its own lack of space. The rejection may have been for another node's.
    boolean full = routing == null && shard.lastRejection() instanceof DiskFullException;
    return full ? List.of("the disk is full") : List.of();
  }

  /// Returns whether this is a cluster's node whose own bound is its only limit of disk space.
  public boolean isBoundByQuota() {
    return routing != null && routing.cluster.isBoundByQuota();
  }

  /// Returns a future that completes on `SHUTDOWN` or [#drain].
  public CompletableFuture<Boolean> stopRequest() {
    return stopRequest;
  }

  /// Stops evaluating requests. Each session closes after the replies to those already evaluated.
  public void drain() {
    stopRequest.complete(true);
    shard.execute(() -> List.copyOf(sessions.values()).forEach(ClientSession::end));
  }

  /// Stops all threads, after the listeners have closed. The store stays open.
  @Override
  public void close() {
    heapMargin.close();
    drain();
    following.disconnect();
    sql.close();
    if (partitions != null) {
      partitions.coordinator.close();
    }
    maintenance.close();
    passwordWorker.close();
    readWorkers.close();
    fetchWorkers.close();
    housekeeping.close();
    shard.close();
    scripting.engine.close();
    if (partitions != null) {
      partitions.all().forEach(Partition::close);
    }
    audit.close();
  }
}
