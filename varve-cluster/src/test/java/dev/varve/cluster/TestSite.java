package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.storage.Disk;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import tools.jackson.databind.json.JsonMapper;

/// A cluster in the test's own process, which reaches all other nodes through a [SlowLink].
final class TestSite implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("dev.varve");

  volatile boolean diskLow;
  private final Path root;
  private final SlowLink link;
  private final Tuning tuning;
  private final Set<Address> own = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turn = new AtomicInteger();
  private final List<Integer> ports = new ArrayList<>();
  private final Map<Integer, ClusterNode> running = new ConcurrentSkipListMap<>();

  /// Starts a cluster whose logs are truncated after `logKib`.
  TestSite(Path root, SlowLink link, ClusterKey key, int nodes, int logKib) {
    this.root = root;
    this.link = link;
    tuning =
        new Tuning(Duration.ofSeconds(1), Duration.ofSeconds(2), ByteSize.ofBytes(logKib * 1024L));
    NodeMain.configureLogs();
    LOG.setLevel(Level.parse(System.getProperty("varve.raft.log", "SEVERE")));
    directory(0)
        .init(
            new NodeFile(
                new Address(Nodes.HOST, Nodes.freePort()), Nodes.freePort(), false, List.of()),
            key);
    for (int node = 0; node < nodes; node++) {
      NodeFile settings =
          node == 0
              ? directory(0).settings()
              : Nodes.create(root.resolve("node-" + node), root.resolve("node-0"), false);
      own.add(settings.peerAddress());
      ports.add(settings.address().port());
    }
    startAll();
  }

  private NodeDirectory directory(int node) {
    return new NodeDirectory(root.resolve("node-" + node));
  }

  String peer() {
    return directory(0).settings().peerAddress().toString();
  }

  ClusterNode node(int node) {
    return running.get(node);
  }

  /// Returns the client port of each node in turn.
  int port() {
    return ports.get(turn.getAndIncrement() % ports.size());
  }

  void start(int node) {
    ServerConfig config =
        ServerConfig.defaults()
            .with("http-port", "0")
            .with("password-iterations", "1")
            .with("store.memory", "32MiB")
            .with("store.segment", "1MiB");
    Environment environment =
        new Environment(
            new ForwardingFileSystem(OsFileSystem.INSTANCE) {
              @Override
              public long usableSpace(Path path) throws IOException {
                return diskLow ? 1 << 20 : super.usableSpace(path);
              }
            },
            peer -> own.contains(peer) ? peer : link.to(peer),
            same -> same,
            _ -> {});
    running.put(node, ClusterNode.start(directory(node), config, tuning, environment));
  }

  void startAll() {
    for (int node = 0; node < ports.size(); node++) {
      start(node);
    }
    awaitHealthy();
  }

  void awaitHealthy() {
    Nodes.await(
        () ->
            running.values().stream()
                .map(each -> each.failure() + " " + each.replicas())
                .toList()
                .toString(),
        () ->
            running.values().stream()
                .map(node -> node.replicas().stream().filter(each -> each.shard() == 0).toList())
                .allMatch(view -> Nodes.isHealthy(view, ports.size())));
  }

  /// Stops and starts the node that leads a shard, or the first if none does.
  void restartLeader(int shard) {
    int leader =
        running.values().iterator().next().replicas().stream()
            .filter(each -> each.shard() == shard && each.isLeader())
            .map(ReplicaStatus::port)
            .map(ports::indexOf)
            .findFirst()
            .orElse(0);
    running.remove(leader).close();
    start(leader);
    awaitHealthy();
  }

  /// Writes until the first shard's log has lost all earlier entries, which takes two snapshots.
  void truncateLog() {
    Path snapshots = directory(0).shard(0).resolve("snapshots");
    Set<Path> seen = new HashSet<>();
    Nodes.await(
        seen::toString,
        () -> {
          call("SET filler " + "x".repeat(20_000));
          Disk.list(snapshots).stream()
              .filter(each -> each.toString().matches(".*_\\d+"))
              .forEach(seen::add);
          return seen.size() > 5;
        });
    call("DEL filler");
  }

  String call(String command) {
    return Nodes.call(port(), command.split(" ", -1));
  }

  String call(String... words) {
    return Nodes.call(port(), words);
  }

  SiteStatus site(String command) {
    String reply = call("SITE " + command);
    assertTrue(reply.startsWith("{"), reply);
    return JsonMapper.shared().readValue(reply.getBytes(UTF_8), SiteStatus.class);
  }

  SiteStatus await(Predicate<SiteStatus> condition) {
    AtomicReference<SiteStatus> last = new AtomicReference<>();
    Nodes.await(
        () -> last + " " + running.values().stream().map(ClusterNode::failure).toList(),
        () -> condition.test(last.updateAndGet(_ -> site("STATUS"))));
    return last.get();
  }

  SiteStatus awaitRole(String role) {
    return await(status -> status.role().equals(role));
  }

  /// Waits until this standby shows every write acknowledged so far.
  void catchUp() {
    long now = System.currentTimeMillis();
    await(status -> status.role().equals("standby") && status.standby().asOf() > now);
  }

  @Override
  public void close() {
    List<ClusterNode> nodes = List.copyOf(running.values());
    running.clear();
    nodes.parallelStream().forEach(ClusterNode::close);
  }
}
