package dev.varve.cluster;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Disk;
import dev.varve.server.cluster.Addresses;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes in the test's own process that start as `cluster run` starts them.
final class DeclaredCluster implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("dev.varve");

  /// The peer list is made of these.
  final List<NodeFile> places = new ArrayList<>();

  Path key;
  Tuning tuning = TestCluster.QUICK;
  private final Path root;
  private final Map<Integer, CompletableFuture<ClusterNode>> started = new TreeMap<>();
  private final Set<Integer> cancelled = ConcurrentHashMap.newKeySet();

  DeclaredCluster(Path root, int nodes) {
    this.root = root;
    key = root.resolve("cluster.key");
    NodeDirectory.createKey(key);
    NodeMain.configureLogs();
    LOG.setLevel(Level.parse(System.getProperty("varve.raft.log", "SEVERE")));
    for (int node = 0; node < nodes; node++) {
      places.add(place(Nodes.HOST));
    }
  }

  static NodeFile place(String host) {
    return new NodeFile(new Address(host, Nodes.freePort()), Nodes.freePort(), false, List.of());
  }

  NodeDirectory directory(int node) {
    return new NodeDirectory(root.resolve("node-" + node));
  }

  Address address(int node) {
    return places.get(node).address();
  }

  /// Begins to start nodes. The first of the list does not finish until there is a cluster.
  void start(int... nodes) {
    for (int node : nodes) {
      ServerConfig config =
          ServerConfig.defaults()
              .with("bind", address(node).host())
              .with("http-port", "0")
              .with("pg-port", "0")
              .with("password-iterations", "1")
              .with("store.memory", "32MiB")
              .with("store.segment", "1MiB");
      Bootstrap bootstrap =
          new Bootstrap(
              directory(node),
              places.get(node),
              places.stream().map(NodeFile::peerAddress).toList(),
              key);
      cancelled.remove(node);
      started.put(
          node,
          CompletableFuture.supplyAsync(
              () -> bootstrap.start(config, tuning, () -> cancelled.contains(node)),
              Thread.ofPlatform()::start));
    }
  }

  ClusterNode node(int node) {
    return started.get(node).orTimeout(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  void stop(int... nodes) {
    IntStream.of(nodes).forEach(cancelled::add);
    IntStream.of(nodes)
        .mapToObj(node ->
            started.remove(node).thenAcceptAsync(ClusterNode::close, Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
  }

  void loseDisk(int node) {
    Disk.delete(root.resolve("node-" + node));
  }

  /// Waits until every node sees exactly the listed nodes, online and voting in all their shards.
  void awaitHealthy() {
    List<ClusterNode> nodes = started.keySet().stream().map(this::node).toList();
    Set<String> listed =
        places.stream()
            .map(place -> place.member(1).address().toString())
            .collect(Collectors.toSet());
    Nodes.await(
        () ->
            nodes.stream().map(node -> node.failure() + " " + node.replicas()).toList().toString(),
        () ->
            nodes.stream()
                .allMatch(node ->
                    Nodes.isHealthy(node.replicas(), places.size())
                        && !node.layout().balancing()
                        && node.layout().nodes().stream()
                            .map(LayoutStatus.Node::address)
                            .collect(Collectors.toSet())
                            .equals(listed)));
  }

  /// Returns the node that leads a shard as `viewer` sees it, or -1.
  int leader(int shard, int viewer) {
    return node(viewer).replicas().stream()
        .filter(each -> each.shard() == shard && each.isLeader())
        .map(each -> places.stream().map(NodeFile::peerPort).toList().indexOf(each.peerPort()))
        .findFirst()
        .orElse(-1);
  }

  static String callOnce(Address node, String command) {
    try (RespClient client = RespClient.connect(node.host(), node.port()).timeout(Nodes.PATIENCE)) {
      return Nodes.text(client.call(command.split(" ", -1)));
    }
  }

  /// Runs an idempotent command, through redirections and elections.
  String call(int node, String command) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Nodes.await(
        () -> command + " returns " + reply,
        () -> {
          String last = reply.get();
          Address target =
              last.startsWith("-MOVED")
                  ? Address.parse(Addresses.fromRedis(last.split(" ", -1)[2]))
                  : address(node);
          try {
            reply.set(callOnce(target, command));
          } catch (UncheckedIOException e) {
            reply.set("-UNCERTAIN " + e);
          }
          return !Nodes.hadNoEffect(reply.get()) && !reply.get().startsWith("-UNCERTAIN");
        });
    return reply.get();
  }

  @Override
  public void close() {
    stop(started.keySet().stream().mapToInt(node -> node).toArray());
  }
}
