package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.ShardListener;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.net.TimeLimits;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.Quota;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.writepath.Committer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running node: a server whose data is replicated.
///
/// @threads safe
/// @lifetime close it once [#isRunning] returns false, or to stop it
public final class ClusterNode implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());
  private static final int TICK_MILLIS = 200;

  final Discovery discovery;
  final Replicas replicas;
  private final NodeDirectory directory;
  private final ServerConfig config;
  private final Deque<Runnable> closers;
  private final Network network;
  private final Peers peers;
  private final Status status;
  private final ShardService sharding;
  private final BackupService backups;
  private final ClusterService service;
  private final Environment environment;
  private final KeyRotation keys;

  /// Addresses at which to look for members, besides the last known ones.
  private final List<Address> seeds;

  private final ServerHolder holder = new ServerHolder();
  private final Map<Replica, Membership> memberships = new ConcurrentHashMap<>();
  private final Map<Integer, Long> sizes = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private volatile NodeFile settings;
  private volatile boolean stopping;

  private ClusterNode(
      NodeDirectory directory,
      ServerConfig config,
      Tuning tuning,
      Environment environment,
      List<Address> seeds,
      Deque<Runnable> closers) {
    this.seeds = seeds;
    this.directory = directory;
    this.closers = closers;
    this.settings = directory.settings();
    directory.makePrivate();
    this.config = config.with("port", Integer.toString(settings.address().port()));
    Disk disk = Disk.of(environment.fileSystem(), storeOptions(config), directory.keys());
    Identity identity = new Identity(directory.clusterId(), directory::saveClusterId);
    ClusterKey key = ClusterKey.read(directory.keyFile());
    network =
        new Network(key, identity, new TimeLimits(tuning.electionTimeout()), environment.route());
    closers.push(network::close);
    RaftStore raft = new RaftStore(disk, directory.raft(), this::halt);
    closers.push(raft::close);
    this.environment = environment;
    replicas =
        new Replicas(
            directory, disk, raft, network, tuning, settings.member(nodeId(raft)), Events::new);
    closers.push(replicas::close);
    peers = new Peers(replicas, network);
    status = new Status(replicas, peers, new Formation(replicas.first(), identity));
    Membership membership = membership(replicas.first());
    sharding =
        new ShardService(
            status,
            membership,
            tuning.replaceAfter(),
            network,
            holder,
            environment.onStep(),
            disk,
            directory);
    discovery = new Discovery(network, identity, settings.peerAddress(), seeds);
    keys = new KeyRotation(directory, key, network, status, sharding.site);
    backups = new BackupService(status, sharding, network, config, disk, directory, raft);
    service =
        new ClusterService(
            status,
            sharding,
            backups,
            environment.committer().apply(replicas.first().committer()),
            network,
            membership,
            keys);
  }

  private Membership membership(Replica replica) {
    return memberships.computeIfAbsent(replica, _ -> new Membership(replica, peers));
  }

  /// Starts a node. If its files are corrupt, it sets them aside and rejoins as a new member. The
  /// node's own port replaces the one in `config`.
  public static ClusterNode start(NodeDirectory directory, ServerConfig config, Tuning tuning) {
    return start(directory, config, tuning, Environment.REAL);
  }

  /// As [#start(NodeDirectory, ServerConfig, Tuning)], and also looks for members at `seeds`.
  public static ClusterNode start(
      NodeDirectory directory, ServerConfig config, Tuning tuning, List<Address> seeds) {
    return start(directory, config, tuning, Environment.REAL, seeds);
  }

  static ClusterNode start(
      NodeDirectory directory, ServerConfig config, Tuning tuning, Environment environment) {
    return start(directory, config, tuning, environment, List.of());
  }

  private static ClusterNode start(
      NodeDirectory directory,
      ServerConfig config,
      Tuning tuning,
      Environment environment,
      List<Address> seeds) {
    if (Files.exists(ShardBuilder.ready(directory, NodeDirectory.FIRST_SHARD))) {
      throw new UsageException(
          "'varve cluster recover --shard 0' was interrupted on this node; run it again");
    }
    try {
      return open(directory, config, tuning, environment, seeds);
    } catch (CorruptionException e) {
      if (directory.settings().peers().isEmpty()) {
        throw e;
      }
      Path kept = directory.discardState();
      LOG.log(
          System.Logger.Level.WARNING,
          "Rebuilding this node from its peers, since %s is corrupt (expected %s, found %s). The old files are in %s"
              .formatted(e.file(), e.expected(), e.found(), kept));
      return open(directory, config, tuning, environment, seeds);
    }
  }

  private static ClusterNode open(
      NodeDirectory directory,
      ServerConfig config,
      Tuning tuning,
      Environment environment,
      List<Address> seeds) {
    Deque<Runnable> closers = new ArrayDeque<>();
    try {
      ClusterNode node = new ClusterNode(directory, config, tuning, environment, seeds, closers);
      node.run();
      return node;
    } catch (RuntimeException | Error e) {
      closers.forEach(Runnable::run);
      throw e;
    }
  }

  /// Leaves more heap outside the budget than a standalone server does, for entries in transit.
  static StoreOptions storeOptions(ServerConfig config) {
    StoreOptions defaults =
        StoreOptions.defaults()
            .withMemory(ByteSize.ofBytes(Runtime.getRuntime().maxMemory() / 8 * 3));
    StoreOptions options =
        config.storeOptions(Quota.withSmallLog(defaults, config.storeOptions(defaults).disk()));
    if (options.durability() != Durability.GROUP
        || config.number(Setting.RESET_DEFAULT_USER) == 1) {
      throw new UsageException("store.durability and reset-default-user do not apply to a cluster");
    }
    return options;
  }

  private int nodeId(RaftStore raft) {
    if (Files.exists(directory.corruptionMarker()) && !settings.peers().isEmpty()) {
      throw new CorruptionException(
          directory.state(), 0, "valid files", "corruption in the last run");
    }
    if (raft.nodeId() == 0
        && (settings.peers().isEmpty()
            || Files.exists(directory.shard(NodeDirectory.FIRST_SHARD)))) {
      throw new CorruptionException(directory.raft(), 0, "the node's log and votes", "none");
    }
    return raft.nodeId() == 0 ? raft.assignNodeId() : raft.nodeId();
  }

  private void run() {
    network.handle(
        Peers.REPORT, request -> CompletableFuture.completedFuture(peers.answer(request)));
    network.handle(ShardService.REQUEST, sharding::handle);
    network.handle(Jobs.SERVICE, backups.jobs::answer);
    network.listen(
        new InetSocketAddress(config.bindAddress(), settings.peerPort()), service::answer);
    try {
      replicas.start(status.formation().and(sharding.site));
    } catch (CorruptionException e) {
      // JRaft hides the cause, and a full disk or a busy port is no reason to rebuild.
      throw failure.get() instanceof RuntimeException cause ? cause : e;
    }
    closers.push(sharding.site::close);
    sharding.site.start();
    repeat("varve-cluster", this::tick);
    repeat("varve-controller", this::control);
    closers.push(sharding.mover::close);
    repeat("varve-backups", backups::tick);
    repeat("varve-restore", backups::restore);
    closers.push(backups::close);
  }

  private void repeat(String thread, Runnable task) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name(thread).factory());
    closers.push(timer::close);
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (StoreClosedException e) {
            LOG.log(System.Logger.Level.DEBUG, "A store is being replaced", e);
          } catch (OutOfMemoryError _) {
            // The heap is usually full only briefly, and the next tick repeats the work.
          } catch (RuntimeException | Error e) {
            halt(e);
          }
        };
    var _ = timer.scheduleWithFixedDelay(guarded, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    rememberPeers();
    replicas.refresh();
    status.formation().tick(replicas.voters(0).size());
    memberships.keySet().retainAll(replicas.all());
    var _ = exchangeReports();
    service.checkCorruption();
    sharding.mover.tick();
    ShardStore first = replicas.first().data();
    replicas.forEachOpen(replica -> {
      membership(replica).tick(first.layout(), first.members());
      List<Boolean> current =
          peers.recent().stream()
              .flatMap(report -> report.group(replica.shard()).stream())
              .map(group -> group.fresh())
              .toList();
      replica.tick(
          replica.leads() && current.contains(false),
          Collections.frequency(current, true),
          peers.recent().stream()
              .filter(report -> report.group(replica.shard()).isPresent())
              .map(Report::quota)
              .toList());
    });
  }

  /// Synchronized, so that no earlier report follows the one that announces a stop.
  private CompletableFuture<?> exchangeReports() {
    synchronized (peers) {
      return peers.exchange(
          new Report(
              replicas.first().self(),
              peers.followedAddress(),
              replicas.all().stream().map(this::report).toList(),
              replicas.space.isLow(),
              stopping,
              Report.RELEASE,
              keys.key().trustedIds(),
              replicas.space.quota(),
              sharding.waits()),
          Stream.concat(settings.peers().stream(), seeds.stream()).toList());
    }
  }

  /// A stopping node reports its replicas as stale, so that no release hands it a shard.
  private Report.Group report(Replica replica) {
    VarveServer server = holder.server();
    int shard = replica.shard();
    Report.Lead lead =
        replica.leads()
            ? new Report.Lead(
                replicas.voters(shard),
                membership(replica).gone(),
                sizes.getOrDefault(shard, 0L),
                server == null ? null : server.partitions().summary(shard))
            : null;
    return new Report.Group(
        shard,
        replica.self().id(),
        replica.isFresh() && !stopping,
        replica.raftTerm(),
        replica.data().applied(),
        replica.snapshotBytes(),
        replica.snapshotReceived(),
        lead);
  }

  /// Does the periodic work that may block.
  private void control() {
    replicas.follow(sharding.controller.layout());
    sharding.controller.tick();
    replicas.all().stream()
        .filter(Replica::leads)
        .forEach(replica -> sizes.put(replica.shard(), replica.data().slotBytes(replica.shard())));
  }

  /// Keeps the node file current, so that the node finds its cluster after losing its data.
  private void rememberPeers() {
    List<Member> members = peers.members();
    Member self = replicas.first().self();
    if (members.stream().noneMatch(member -> member.id() == self.id())) {
      return;
    }
    NodeFile current =
        settings.withPeers(
            members.stream()
                .filter(member -> member.id() != self.id())
                .map(Member::peerAddress)
                .toList(),
            members.stream()
                .anyMatch(
                    member -> member.id() == self.id() && member.goal() == Member.Goal.LEARNER));
    if (!current.equals(settings)) {
      directory.save(current);
      settings = current;
    }
  }

  private void halt(Throwable cause) {
    network.mute();
    if (failure.compareAndSet(null, cause) && cause instanceof CorruptionException) {
      Disk.access(
          directory.state(), () -> Files.writeString(directory.corruptionMarker(), cause + "\n"));
    }
  }

  /// Connects a replica's current store to the server.
  private final class Events implements ShardListener {
    private final int shard;

    Events(int shard) {
      this.shard = shard;
    }

    @Override
    public void opened(Store store, Committer committer) {
      if (shard == 0) {
        holder.start(() -> VarveServer.start(store, config, service));
      } else {
        holder.attach(shard, store, environment.committer().apply(committer));
      }
    }

    @Override
    public void drain() {
      VarveServer current = holder.server();
      if (current != null) {
        Waits.until(Duration.ofSeconds(2), current.partitions().whenSettled(shard)::isDone);
      }
    }

    @Override
    public void closing() {
      if (shard == 0) {
        holder.stop();
      } else {
        holder.detach(shard);
      }
    }

    @Override
    public void published(List<byte[]> messages) {
      service.deliver(messages);
    }

    @Override
    public void failed(Throwable cause) {
      halt(cause);
    }
  }

  /// Returns the state of all replicas as this node knows it.
  public List<ReplicaStatus> replicas() {
    return status.all();
  }

  /// Returns the slot map, the load and the migrations as this node knows them.
  public LayoutStatus layout() {
    return sharding.layout();
  }

  /// Returns the port of the workbench, unless HTTP is off or the store is being replaced.
  public OptionalInt httpPort() {
    VarveServer current = holder.server();
    return current == null ? OptionalInt.empty() : current.httpPort();
  }

  /// Returns the port of the PostgreSQL protocol, unless it is off or the store is being replaced.
  public OptionalInt pgPort() {
    VarveServer current = holder.server();
    return current == null ? OptionalInt.empty() : current.pgPort();
  }

  /// Returns false after a failure, a client's `SHUTDOWN`, or removal from the cluster.
  public boolean isRunning() {
    VarveServer current = holder.server();
    try {
      if (current != null && current.hasFailed()) {
        halt(new IllegalStateException(current.failure().orElse("the server has failed")));
      }
    } catch (StoreClosedException e) {
      return true; // A snapshot is replacing the store.
    }
    boolean shutDown = current != null && !current.isRunning() && current == holder.server();
    return !shutDown && failure.get() == null && !isRemoved();
  }

  /// Returns whether the cluster has removed this node.
  public boolean isRemoved() {
    return peers.isRemoved();
  }

  /// Returns the error that stopped the node, if any.
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure.get());
  }

  /// Hands over every shard that this node leads, and stops.
  @Override
  public synchronized void close() {
    sharding.mover.stop();
    if (failure.get() == null && !stopping) {
      stopping = true;
      try {
        Waits.until(Duration.ofSeconds(1), exchangeReports()::isDone);
        Departure.handOver(replicas, this::membership);
      } catch (RuntimeException e) {
        LOG.log(System.Logger.Level.WARNING, "Stopping without a handover: " + e);
      }
    }
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  /// See [VarveServer#reload].
  public void reload() {
    Optional.ofNullable(holder.server()).ifPresent(VarveServer::reload);
  }
}
