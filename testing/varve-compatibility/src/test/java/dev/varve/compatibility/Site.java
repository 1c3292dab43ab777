package dev.varve.compatibility;

import dev.varve.cluster.ClusterNode;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.Refounding;
import dev.varve.cluster.SteppedNodes;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.VarveException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RemoteCluster;
import dev.varve.server.redis.client.RespClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The nodes of one cluster, running in this process.
final class Site implements Deployment, AutoCloseable {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

  private final List<Path> directories;
  private final List<ClusterNode> nodes = new ArrayList<>();

  /// Receives each step of a transaction or migration, on the thread that runs it.
  volatile Consumer<String> onStep = _ -> {};

  /// Starts a node in each subdirectory.
  Site(Path root, ByteSize snapshotAfter) throws Exception {
    this(root, snapshotAfter, config(root));
  }

  Site(Path root, ByteSize snapshotAfter, ServerConfig settings) throws Exception {
    this(root, snapshotAfter, settings, OsFileSystem.INSTANCE);
  }

  Site(Path root, ByteSize snapshotAfter, ServerConfig settings, FileSystem files)
      throws Exception {
    directories = Release.list(root);
    ServerConfig config = settings.with("bind", host());
    Tuning tuning = new Tuning(ELECTION_TIMEOUT, Duration.ofSeconds(10), snapshotAfter);
    try {
      for (Path directory : directories) {
        nodes.add(
            SteppedNodes.start(
                new NodeDirectory(directory), config, tuning, files, step -> onStep.accept(step)));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Starts a new cluster of one node from the backups of an unpacked fixture.
  static Site restore(Path fixture, Refounding.Source source) throws Exception {
    Path root = fixture.resolve("restored/primary");
    FixtureHost.address();
    new Refounding(new NodeDirectory(root.resolve("node-1")))
        .restore(Writer.node(1, List.of()), ClusterKey.generate(), 1, config(root), source);
    return new Site(root, Tuning.DEFAULTS.snapshotAfter());
  }

  /// Returns the settings of a site's nodes. All copies of a cluster share one backup directory.
  static ServerConfig config(Path root) {
    return Deployment.config()
        .with("backup-dir", root.getParent().resolveSibling(Writer.BACKUPS).toString())
        .with("store.memory", "64MiB")
        .with("store.segment", "64KiB");
  }

  @Override
  public String host() {
    try {
      return FixtureHost.address().getHostAddress();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public List<Integer> ports() {
    return directories.stream()
        .map(directory -> new NodeDirectory(directory).settings().address().port())
        .toList();
  }

  @Override
  public List<Integer> pgPorts() {
    return nodes.stream().flatMap(node -> node.pgPort().stream().boxed()).toList();
  }

  /// Sends an administrative request to one node after another, until one accepts it.
  void admin(Consumer<RemoteCluster> request) throws Exception {
    Waits.untilNo(() -> {
      List<Exception> refusals = new ArrayList<>();
      for (int port : ports()) {
        RespClient client = RespClient.connect(host(), port).timeout(Waits.LIMIT);
        try (RemoteCluster admin = new RemoteCluster(client, "default", PASSWORD)) {
          request.accept(admin);
          return null;
        } catch (VarveException e) {
          refusals.add(e);
        }
      }
      return refusals;
    });
  }

  /// Waits until every node sees a leader of each shard, current replicas and no pending change.
  void awaitHealthy(int shards) throws Exception {
    Waits.untilNo(() -> {
      for (ClusterNode node : nodes) {
        if (node.failure().isPresent()) {
          throw new AssertionError("a node has stopped", node.failure().get());
        }
        List<ReplicaStatus> replicas = node.replicas();
        LayoutStatus layout = node.layout();
        if (replicas.size() != shards * nodes.size()
            || replicas.stream().filter(ReplicaStatus::isLeader).count() != shards
            || !replicas.stream().allMatch(Site::isCurrentVoter)
            || node.pgPort().isEmpty()
            || layout.balancing()
            || !layout.migrations().isEmpty()) {
          return replicas + " " + layout;
        }
      }
      return null;
    });
  }

  private static boolean isCurrentVoter(ReplicaStatus replica) {
    return replica.isOnline() && !replica.role().equals("learner");
  }

  int shardOf(int slot) {
    return nodes.getFirst().layout().slots().stream()
        .filter(range -> range.first() <= slot && slot <= range.last())
        .findFirst()
        .orElseThrow()
        .shard();
  }

  /// Returns the slot map, and the identity of each node and replica.
  List<String> topology() {
    List<String> lines = new ArrayList<>();
    LayoutStatus layout = nodes.getFirst().layout();
    for (LayoutStatus.Range range : layout.slots()) {
      lines.add("slots %d-%d in shard %d".formatted(range.first(), range.last(), range.shard()));
    }
    for (LayoutStatus.Node node : layout.nodes()) {
      lines.add("node %s at %s in zone %s".formatted(node.id(), node.address(), node.zone()));
    }
    for (ReplicaStatus replica : nodes.getFirst().replicas()) {
      lines.add("shard %d on %s".formatted(replica.shard(), replica.id()));
    }
    return lines.stream().sorted().toList();
  }

  void awaitStatus(Predicate<SiteStatus> condition) throws Exception {
    AtomicReference<SiteStatus> status = new AtomicReference<>();
    Waits.untilNo(() -> {
      admin(admin -> status.set(admin.sites().status()));
      return condition.test(status.get()) ? null : status;
    });
  }

  /// Waits until this standby has every write that its primary has acknowledged.
  void catchUp() throws Exception {
    long now = System.currentTimeMillis();
    awaitStatus(status -> status.role().equals("standby") && status.standby().asOf() > now);
  }

  @Override
  public void close() {
    nodes.stream().map(node -> Thread.ofPlatform().start(node::close)).toList().forEach(Site::join);
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
