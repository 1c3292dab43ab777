package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.storage.Quota;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.KeyProvider;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Nodes in the test's own process.
final class TestCluster implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("dev.varve");

  /// Elects soon and takes snapshots often.
  static final Tuning QUICK =
      new Tuning(Duration.ofSeconds(1), Duration.ofSeconds(2), ByteSize.ofBytes(64 << 10));

  String memory = "16MiB";
  String disk = "0";

  /// For each node that serves the PostgreSQL protocol.
  List<Integer> pgPorts = List.of();

  /// Whether the other nodes serve it too, on any free port.
  boolean sql;

  UnaryOperator<ServerConfig> settings = same -> same;
  UnaryOperator<Address> route = same -> same;
  volatile Consumer<String> onStep = _ -> {};
  KeyProvider keys;
  private final Path root;
  private final Tuning tuning;
  private final Map<Integer, ClusterNode> running = new TreeMap<>();

  TestCluster(Path root) {
    this(root, QUICK);
  }

  TestCluster(Path root, Tuning tuning) {
    this.root = root;
    this.tuning = tuning;
    NodeMain.configureLogs();
    LOG.setLevel(Level.parse(System.getProperty("varve.raft.log", "SEVERE")));
  }

  Path path(int node) {
    return root.resolve("node-" + node);
  }

  NodeDirectory directory(int node) {
    return new NodeDirectory(path(node), keys);
  }

  int port(int node) {
    return directory(node).settings().address().port();
  }

  String address(int node) {
    return directory(node).settings().address().toString();
  }

  ClusterNode node(int node) {
    return running.get(node);
  }

  ReplicaStatus self(int node) {
    return node(node).replicas().stream().filter(ReplicaStatus::self).findFirst().orElseThrow();
  }

  /// Creates and starts a node; node 0 founds the cluster.
  void add(int node, boolean learner) {
    if (keys != null && node == 0) {
      directory(0).init(new Address(Nodes.HOST, Nodes.freePort()), Nodes.freePort());
    } else {
      Nodes.create(path(node), node == 0 ? null : path(0), learner);
    }
    start(node);
  }

  /// Returns the size of all files of a node.
  long usedBytes(int node) {
    return Quota.measure(path(node), 0).usedBytes();
  }

  Path backups(int node) {
    return root.resolve("backups-" + node);
  }

  ServerConfig config(int node) {
    ServerConfig base =
        sql ? ServerConfig.defaults().with("pg-port", "0") : ServerConfig.defaults();
    return (node < pgPorts.size() ? base.with("pg-port", "" + pgPorts.get(node)) : base)
        .with("http-port", "0")
        .with("password-iterations", "1")
        .with("store.memory", memory)
        .with("store.disk", disk)
        .with("store.segment", disk.equals("0") ? "1MiB" : "64KiB")
        .with("backup-dir", backups(node).toString());
  }

  void start(int node) {
    Environment environment =
        new Environment(
            new ShortDisk(OsFileSystem.INSTANCE, path(node)),
            route,
            same -> same,
            step -> onStep.accept(step));
    running.put(
        node,
        ClusterNode.start(directory(node), settings.apply(config(node)), tuning, environment));
  }

  void stop(int node) {
    running.remove(node).close();
  }

  /// Runs `CLUSTER REBALANCE` with these options, and waits until all nodes see the result.
  void rebalance(String options) {
    String plan = call(0, ("CLUSTER REBALANCE " + options).strip());
    assertTrue(plan.startsWith("[") || plan.contains("are migrating"), plan);
    awaitBalanced();
  }

  void awaitBalanced() {
    Nodes.await(
        () ->
            running.values().stream()
                .map(node -> node.failure() + " " + node.layout() + " " + node.replicas())
                .toList()
                .toString(),
        () ->
            running.values().stream().noneMatch(node -> node.layout().balancing())
                && running.values().stream().map(node -> node.layout().slots()).distinct().count()
                    == 1);
  }

  void awaitHealthy(int voters) {
    Nodes.await(
        () ->
            running.values().stream()
                .map(node -> node.failure() + " " + node.replicas())
                .toList()
                .toString(),
        () ->
            running.values().stream()
                .map(ClusterNode::replicas)
                .allMatch(
                    view ->
                        view.stream().filter(each -> each.shard() == 0).count() == running.size()
                            && Nodes.isHealthy(view, voters)));
  }

  String call(int node, String command) {
    return Nodes.call(port(node), command.split(" ", -1));
  }

  @Override
  public void close() {
    running.values().parallelStream().forEach(ClusterNode::close);
  }
}
