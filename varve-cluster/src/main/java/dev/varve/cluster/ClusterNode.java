package dev.varve.cluster;

import com.alipay.sofa.jraft.conf.Configuration;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.ShardListener;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Member;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A running node: a server whose data is replicated.
///
/// @threads safe
/// @lifetime close it once [#isRunning] returns false, or to stop it
public final class ClusterNode implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());
  private static final int TICK_MILLIS = 200;

  /// Lets commands that were held during a handover receive their redirection.
  private static final Duration REDIRECT_TIME = Duration.ofMillis(500);

  private final NodeDirectory directory;
  private final ServerConfig config;
  private final Deque<Runnable> closers;
  private final Network network;
  private final Replica replica;
  private final Peers peers;
  private final Membership membership;
  private final ClusterService service;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile @Nullable VarveServer server;
  private NodeFile settings;

  private ClusterNode(
      NodeDirectory directory,
      ServerConfig config,
      Tuning tuning,
      Environment environment,
      Deque<Runnable> closers) {
    this.directory = directory;
    this.closers = closers;
    this.settings = directory.settings();
    this.config = config.with("port", Integer.toString(settings.address().port()));
    Disk disk = Disk.of(environment.fileSystem(), storeOptions(config));
    network = new Network(ClusterKey.read(directory.keyFile()), environment.route());
    closers.push(network::close);
    RaftStore raft = new RaftStore(disk, directory.raft(), this::halt);
    closers.push(raft::close);
    int shard = NodeDirectory.FIRST_SHARD;
    replica =
        new Replica(
            shard,
            settings.member(nodeId(raft)),
            tuning,
            disk,
            directory.shard(shard),
            raft,
            new Events());
    closers.push(replica::close);
    peers = new Peers(replica, network);
    membership = new Membership(replica, peers);
    service =
        new ClusterService(
            replica,
            environment.committer().apply(replica.committer()),
            network,
            peers,
            membership);
  }

  /// Starts a node. If its files are corrupt, it sets them aside and rejoins as a new member. The
  /// node's own port replaces the one in `config`.
  public static ClusterNode start(NodeDirectory directory, ServerConfig config, Tuning tuning) {
    return start(directory, config, tuning, Environment.REAL);
  }

  static ClusterNode start(
      NodeDirectory directory, ServerConfig config, Tuning tuning, Environment environment) {
    try {
      return open(directory, config, tuning, environment);
    } catch (CorruptionException e) {
      if (directory.settings().peers().isEmpty()) {
        throw e;
      }
      Path kept = directory.discardState();
      LOG.log(
          System.Logger.Level.WARNING,
          "Rebuilding this node from its peers, since %s is corrupt (expected %s, found %s). The old files are in %s"
              .formatted(e.file(), e.expected(), e.found(), kept));
      return open(directory, config, tuning, environment);
    }
  }

  private static ClusterNode open(
      NodeDirectory directory, ServerConfig config, Tuning tuning, Environment environment) {
    Deque<Runnable> closers = new ArrayDeque<>();
    try {
      ClusterNode node = new ClusterNode(directory, config, tuning, environment, closers);
      node.run();
      return node;
    } catch (RuntimeException | Error e) {
      closers.forEach(Runnable::run);
      throw e;
    }
  }

  /// Leaves more heap outside the budget than a standalone server does, for entries in transit.
  private static StoreOptions storeOptions(ServerConfig config) {
    StoreOptions options =
        config.storeOptions(
            StoreOptions.defaults()
                .withMemory(ByteSize.ofBytes(Runtime.getRuntime().maxMemory() / 8 * 3)));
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
    network.listen(
        new InetSocketAddress(config.bindAddress(), settings.peerPort()), service::answer);
    try {
      replica.start(network);
    } catch (CorruptionException e) {
      // JRaft hides the cause, and a full disk or a busy port is no reason to rebuild.
      throw failure.get() instanceof RuntimeException cause ? cause : e;
    }
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("varve-cluster").factory());
    closers.push(timer::close);
    var _ = timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    try {
      rememberPeers();
      peers.exchange(settings.peers());
      membership.tick();
      service.checkCorruption();
      replica.tick(replica.leads() && peers.recent().stream().anyMatch(report -> !report.fresh()));
    } catch (RuntimeException | Error e) {
      halt(e);
    }
  }

  /// Keeps the node file current, so that the node finds its cluster after losing its data.
  private void rememberPeers() {
    List<Member> members = peers.members();
    Member self = replica.self();
    if (members.stream().noneMatch(member -> member.id() == self.id())) {
      return;
    }
    NodeFile current =
        new NodeFile(
            self.address(),
            self.peerPort(),
            members.contains(self.with(Member.Goal.LEARNER)),
            members.stream()
                .filter(member -> member.id() != self.id())
                .map(Member::peerAddress)
                .toList());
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

  /// Runs a server on the replica's current store.
  private final class Events implements ShardListener {
    @Override
    public void opened(Store store) {
      server = VarveServer.start(store, config, service);
    }

    @Override
    public void drain() {
      VarveServer current = server;
      if (current != null) {
        Waits.until(Duration.ofSeconds(2), current.whenSettled()::isDone);
      }
    }

    @Override
    public void closing() {
      VarveServer current = server;
      server = null;
      if (current != null) {
        current.close();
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
    return peers.statuses();
  }

  /// Returns the port of the admin page, unless HTTP is off or the store is being replaced.
  public OptionalInt httpPort() {
    VarveServer current = server;
    return current == null ? OptionalInt.empty() : current.httpPort();
  }

  /// Returns the port of the PostgreSQL protocol, unless it is off or the store is being replaced.
  public OptionalInt pgPort() {
    VarveServer current = server;
    return current == null ? OptionalInt.empty() : current.pgPort();
  }

  /// Returns false after a failure, a client's `SHUTDOWN`, or removal from the cluster.
  public boolean isRunning() {
    VarveServer current = server;
    try {
      if (current != null && current.hasFailed()) {
        halt(new IllegalStateException("the store has failed; check the disk"));
      }
    } catch (StoreClosedException e) {
      return true; // A snapshot is replacing the store.
    }
    boolean shutDown = current != null && !current.isRunning() && current == server;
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

  /// Hands over leadership and stops.
  @Override
  public synchronized void close() {
    if (replica.leads() && failure.get() == null) {
      Configuration configuration = replica.configuration();
      peers.members().stream()
          .filter(
              member ->
                  member.id() != replica.self().id()
                      && configuration.contains(member.peerId())
                      && peers.isOnline(member))
          .findFirst()
          .filter(successor -> replica.handOver(successor.peerId()))
          .ifPresent(_ -> Waits.pause(REDIRECT_TIME));
    }
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }
}
