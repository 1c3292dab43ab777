package dev.varve.server.redis.session;

import dev.varve.kv.BackupReport;
import dev.varve.kv.Store;
import dev.varve.server.auth.Users;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.cluster.Topology;
import dev.varve.server.config.EvictionPolicy;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Accesses;
import dev.varve.server.datatype.Databases;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.login.Clients;
import dev.varve.server.login.CommandSession;
import dev.varve.server.login.Identity;
import dev.varve.server.login.ListedClient;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.redis.tables.RedisTables;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.service.Service;
import dev.varve.server.sql.SqlService;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.Shard;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Everything that Redis sessions share. The clients of other protocols are listed among them.
///
/// @threads the public methods are safe unless they say otherwise; the public fields are for
///   commands, on the shard's thread
public final class RedisService implements Clients, AutoCloseable {
  private static final long ACCESSES_BYTES_MAX = 128 << 20;

  public final Service server;
  public final Shard shard;
  public final Tuning tuning;
  final Databases databases;
  public final Users users;
  public final SqlService sql;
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
  public final ExecutorService readWorkers =
      Executors.newFixedThreadPool(
          Math.max(4, Runtime.getRuntime().availableProcessors()),
          Thread.ofPlatform().name("varve-reader-", 0).factory());

  /// They mostly wait for the disk, so there are more of them than cores.
  final ExecutorService fetchWorkers =
      Executors.newFixedThreadPool(
          Math.clamp(4L * Runtime.getRuntime().availableProcessors(), 16, 64),
          Thread.ofPlatform().name("varve-fetch-", 0).factory());

  private final Housekeeping housekeeping;
  private final AtomicLong sessionIds = new AtomicLong();

  /// Opens the Redis data. No thread runs until [#start].
  public RedisService(Service server, CommandTable commands, Committer committer) {
    this.server = server;
    this.commands = commands;
    shard = server.shard;
    tuning = server.tuning;
    users = server.users;
    sql = server.sql();
    Store store = server.store();
    Cluster cluster = server.cluster();
    long clientBytes = server.config().number(Setting.MAX_CLIENT_BUFFER);
    scripting = new Scripting(this);
    if (cluster == null) {
      partitions = null;
      routing = null;
      spreading = null;
      databases =
          new Databases(
              shard.view(), new DataUpgrade(), new KeyChanges(this, shard), clientBytes / 4 * 3);
      capacity = new Capacity(this, shard, databases);
    } else {
      Partitions local = new Partitions(this, cluster, committer, clientBytes);
      partitions = local;
      routing = new Routing(this, cluster, local);
      spreading = new Spreading(this, local);
      databases = local.first.databases();
      capacity = local.capacity(local.first);
      server
          .maintenance()
          .backUpThrough(
              backup -> local.isSharded() ? backUpAllShards(local, backup) : backup.apply(store),
              cluster.backups());
    }
    following = new Following(this);
    redisTables = new RedisTables(store, this::confirmRedisData);
    housekeeping = new Housekeeping(this, store.memoryReservation());
    server.onReload(() -> shard.execute(this::configure));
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

  /// Starts the periodic work. Call it before the shard starts.
  public void start() {
    if (partitions != null) {
      server.vitals().watch("varve-heartbeat", partitions.coordinator.start());
    }
    server.vitals().watch("varve-timer", housekeeping.start());
    following.start();
  }

  /// Takes the SQL sessions that other nodes forward. Call it once SQL has started.
  public void serveForwardedSessions() {
    sql.serve(Tunnels.Kind.REDIS, new ForwardedScripts(this)::accept);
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
    server.admit(remote, spare);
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

  /// Runs a short task on the calling event loop, unless the shard is taken.
  boolean tryRunShort(Runnable task) {
    return !isRunningScript()
        && tuning.allows(Shortcut.EVENT_LOOP_EVALUATION)
        && shard.tryRun(task);
  }

  /// Commits the requests that the calling thread has run through [ClientSession#evaluate]. See
  /// [Shard#endRound].
  public void endRound(Runnable again) {
    shard.endRound(again);
  }

  @Override
  public ListedClient list(
      InetSocketAddress remote, InetSocketAddress local, Runnable stop, Runnable abort) {
    return ListedSession.ofOtherProtocol(this, remote, local, stop, abort);
  }

  @Override
  public CommandSession openCommands(InetSocketAddress remote, @Nullable Identity identity) {
    return new LocalSession(this, remote, identity);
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
    return new Topology(
        server.replicas(), partitions == null ? List.of() : partitions.sharding().slots());
  }

  String mode() {
    return routing == null ? "standalone" : "cluster";
  }

  /// Returns whether the shard may write now.
  boolean leads() {
    return routing == null || routing.cluster.leads(shard.term());
  }

  public Store store() {
    return server.store();
  }

  public ServerConfig config() {
    return server.config();
  }

  /// Applies changed settings. Call it on the shard's thread.
  public void reconfigure(ServerConfig changed) {
    server.admin().config(changed);
    configure();
  }

  private void configure() {
    ServerConfig changed = config();
    notifications.configure(changed.text(Setting.NOTIFY_KEYSPACE_EVENTS));
    accesses.use(EvictionPolicy.of(changed), System.currentTimeMillis());
    tracking.trim();
  }

  public ServerStats stats() {
    return server.stats();
  }

  public boolean isRunningScript() {
    return scripting.running != null;
  }

  /// Stops evaluating requests. Each session closes after the replies to those already evaluated.
  public void drain() {
    server.stopRequest().complete(true);
    shard.execute(() -> List.copyOf(sessions.values()).forEach(ClientSession::end));
  }

  /// Ends the sessions and the link to a followed server.
  public void disconnect() {
    drain();
    following.disconnect();
  }

  /// Stops coordinating transactions across shards.
  public void stopTransactions() {
    if (partitions != null) {
      partitions.coordinator.close();
    }
  }

  /// Stops the readers and the periodic work.
  public void stopWorkers() {
    readWorkers.close();
    fetchWorkers.close();
    housekeeping.close();
  }

  /// Releases the scripts and the shards' data, once the shard's thread has stopped.
  @Override
  public void close() {
    scripting.engine.close();
    if (partitions != null) {
      partitions.all().forEach(Partition::close);
    }
  }
}
