package dev.varve.server.service;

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
import dev.varve.server.command.Texts;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.flow.Buffers;
import dev.varve.server.maintenance.Maintenance;
import dev.varve.server.reply.CommandException;
import dev.varve.server.sql.SqlService;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.Shard;
import dev.varve.server.writepath.Vitals;
import dev.varve.sql.monitor.Incident;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// The store, settings, users, limits and SQL service that the clients of all protocols share.
///
/// @threads safe; [#users] is for the shard's thread, as it describes
public final class Service implements AutoCloseable {
  /// The write path of a standalone server, or of a node's shard 0. It stores the users.
  public final Shard shard;

  public final Tuning tuning;
  public final Users users;
  public final Logins logins;
  public final AuditLog audit;
  public final Buffers buffers;
  public final ExecutorService passwordWorker =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("varve-login").factory());

  private final Store store;
  private final @Nullable Cluster cluster;
  private final SqlService sql;
  private final Vitals vitals = new Vitals();
  private final Maintenance maintenance;
  private final ServerStats stats;
  private final Administration admin;
  private final Object admission = new Object();
  private boolean retired;
  private final CompletableFuture<Boolean> stopRequest = new CompletableFuture<>();
  private volatile Runnable reloadListener = () -> {};
  private @Nullable MemoryReservation heapMargin;

  /// Opens the users of a cluster's node, or of a standalone server if `cluster` is null. No thread
  /// runs until [#start].
  public Service(
      Store store,
      ServerConfig config,
      ServerStats stats,
      Committer committer,
      @Nullable Cluster cluster,
      Tuning tuning) {
    this.store = store;
    this.stats = stats;
    this.cluster = cluster;
    this.tuning = tuning;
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
    admin = new Administration(config, maintenance, () -> reloadListener.run());
    audit = new AuditLog(config);
    sql = new SqlService(store, admin, stats, cluster);
    buffers = new Buffers(clientBytes, config.number(Setting.MAX_TOTAL_BUFFER));
    shard = new Shard(store, committer, store.options().memory().bytes() / 12, clientBytes, tuning);
    users = new Users(shard.view(), config);
    logins = new Logins(config, System::nanoTime);
  }

  /// Starts the write path, the scheduled jobs and SQL.
  public void start() {
    heapMargin = HeapMargin.reserve(store, Runtime.getRuntime().maxMemory());
    vitals.watch("varve-shard", shard::hasCrashed);
    shard.start();
    maintenance.start();
    sql.start(vitals);
  }

  /// Sets what runs after a reload has changed the settings. It must not block.
  public void onReload(Runnable listener) {
    reloadListener = listener;
  }

  /// If no client is connected, rejects all later ones and returns true.
  public boolean retireIfUnused() {
    synchronized (admission) {
      retired |= stats.connectedClients.get() == 0;
      return retired;
    }
  }

  /// Counts a new client.
  ///
  /// @param spare by how many clients `max-clients` may be exceeded
  /// @throws CommandException if the limit is reached
  public void admit(InetSocketAddress remote, long spare) {
    if (!countClient(spare)) {
      stats.connectedClients.decrementAndGet();
      refused(remote, "max-clients");
      throw CommandException.error("max number of clients reached");
    }
    stats.acceptedConnections.increment();
  }

  private boolean countClient(long spare) {
    synchronized (admission) {
      return stats.connectedClients.incrementAndGet()
              <= config().number(Setting.MAX_CLIENTS) + spare
          && !retired;
    }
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

  /// Returns the replicas of the cluster; none for a standalone server.
  public List<ReplicaStatus> replicas() {
    return cluster == null ? List.of() : cluster.replicas();
  }

  /// Returns the slot map, load and migrations of the cluster, or null for a standalone server.
  public @Nullable LayoutStatus layout() {
    return cluster == null ? null : cluster.sharding().layout();
  }

  /// Returns the cluster, or null for a standalone server.
  public @Nullable Cluster cluster() {
    return cluster;
  }

  /// Returns the last known state of replication between sites, without blocking.
  public SiteStatus lastSiteStatus() {
    return cluster == null ? SiteStatus.STANDALONE : cluster.sites().lastStatus();
  }

  public Administration admin() {
    return admin;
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
    if (cluster != null && !cluster.isFresh()) {
      return List.of("the node has no leader or is catching up");
    }
    if (cluster == null ? store.isShortOfMemory() : cluster.isShortOfMemory()) {
      return List.of(
          "the memory budget is used up; delete data, use LSM, or raise -Xmx and 'store.memory'");
    }
    // A node reports its own lack of space. The rejection may have been for another node's.
    boolean full = cluster == null && shard.lastRejection() instanceof DiskFullException;
    return full ? List.of("the disk is full") : List.of();
  }

  /// Returns whether this is a cluster's node whose own bound is its only limit of disk space.
  public boolean isBoundByQuota() {
    return cluster != null && cluster.isBoundByQuota();
  }

  /// Returns a future that completes on `SHUTDOWN`, or when the server begins to close.
  public CompletableFuture<Boolean> stopRequest() {
    return stopRequest;
  }

  public Store store() {
    return store;
  }

  public ServerConfig config() {
    return admin.config();
  }

  public ServerStats stats() {
    return stats;
  }

  /// Ends backups, verification and password checks.
  public void stopWorkers() {
    maintenance.close();
    passwordWorker.close();
  }

  /// Releases what is left once SQL, the workers and the shard have stopped. The store stays open.
  @Override
  public void close() {
    if (heapMargin != null) {
      heapMargin.close();
    }
    audit.close();
  }
}
