package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.storage.Disk;
import dev.varve.kv.StoreIoException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.client.RemoteCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Up to five nodes as processes in 256 MiB heaps. The first three start as voters.
final class ProcessCluster implements AutoCloseable {
  static final int CAPACITY = 5;
  static final String OWN_CLASSES = System.getProperty("java.class.path");

  /// Starts faster and uses less CPU time than the default JVM.
  static final String LIGHT =
      System.getProperty("varve.cluster.jvm", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

  /// Compiles as the launcher does, for benchmarks.
  static final String TUNED =
      System.getProperty(
          "varve.cluster.jvm",
          "-XX:+UseSerialGC -XX:FreqInlineSize=120 -XX:InlineSmallCode=800"
              + " -XX:-UseDynamicNumberOfCompilerThreads -Dio.netty.leakDetection.level=disabled");

  final List<Integer> members = new CopyOnWriteArrayList<>(List.of(0, 1, 2));

  /// What a node runs at its next start.
  String classPath;

  private final Path root;
  private final String jvmFlags;
  private final List<Integer> pgPorts;
  private final @Nullable Bug bug;
  private final List<NodeFile> settings = new ArrayList<>();
  private final List<LinkProxy> links = new ArrayList<>();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

  /// @param bug null for nodes on default settings, without proxies or simulated disks
  ProcessCluster(Path root, String jvmFlags, @Nullable Bug bug) throws IOException {
    this(root, jvmFlags, bug, List.of());
  }

  /// @param pgPorts for each node that serves the PostgreSQL protocol
  ProcessCluster(Path root, String jvmFlags, @Nullable Bug bug, List<Integer> pgPorts)
      throws IOException {
    this(root, jvmFlags, bug, pgPorts, OWN_CLASSES);
  }

  ProcessCluster(
      Path root, String jvmFlags, @Nullable Bug bug, List<Integer> pgPorts, String classPath)
      throws IOException {
    this.classPath = classPath;
    this.pgPorts = pgPorts;
    this.root = root;
    this.jvmFlags = jvmFlags;
    this.bug = bug;
    NodeMain.configureLogs();
    for (int node = 0; node < CAPACITY; node++) {
      settings.add(node == 0 ? found() : Nodes.create(path(node), path(0), false));
    }
    for (int link = 0; bug != null && link < CAPACITY * CAPACITY; link++) {
      links.add(new LinkProxy(settings.get(link % CAPACITY).peerPort()));
    }
    members.forEach(this::start);
  }

  /// Creates the first node in a directory.
  static final class Founder {
    private Founder() {}

    public static void main(String[] arguments) {
      var _ = Nodes.create(Path.of(arguments[0]), null, false);
    }
  }

  /// A cluster starts with the version of the code that founds it.
  private NodeFile found() {
    if (classPath.equals(OWN_CLASSES)) {
      return Nodes.create(path(0), null, false);
    }
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        List.of(
            java,
            "-cp",
            classPath + File.pathSeparator + OWN_CLASSES,
            Founder.class.getName(),
            path(0).toString());
    assertEquals(0, spawn(command, log(0)).onExit().join().exitValue(), "see " + log(0));
    return new NodeDirectory(path(0)).settings();
  }

  Path path(int node) {
    return root.resolve("node-" + node);
  }

  int port(int node) {
    return settings.get(node).address().port();
  }

  String address(int node) {
    return settings.get(node).address().toString();
  }

  ProcessHandle process(int node) {
    return processes.get(node).toHandle();
  }

  LinkProxy link(int from, int to) {
    return links.get(from * CAPACITY + to);
  }

  void heal() {
    links.forEach(LinkProxy::heal);
  }

  void start(int node) {
    start(node, path(node), log(node));
  }

  private void start(int node, Path directory, Path log) {
    Map<Integer, Integer> routes = new HashMap<>();
    for (int peer = 0; bug != null && peer < CAPACITY; peer++) {
      routes.put(settings.get(peer).peerPort(), link(node, peer).port());
    }
    String flags = jvmFlags + (node < pgPorts.size() ? " -Dpg.port=" + pgPorts.get(node) : "");
    List<String> command = command(directory, flags, routes, bug);
    command.set(command.indexOf("-cp") + 1, classPath);
    processes.put(node, spawn(command, log));
  }

  /// Runs a new cluster with the same key at the peer address of a stopped node, until that node is
  /// killed. Returns its client port.
  int startForeign(int node) {
    Path directory = root.resolve("foreign");
    Disk.delete(directory);
    Address clients = new Address(Nodes.HOST, Nodes.freePort());
    new NodeDirectory(directory)
        .init(
            new NodeFile(clients, settings.get(node).peerPort(), false, List.of()),
            ClusterKey.read(new NodeDirectory(path(node)).keyFile()));
    start(node, directory, root.resolve("foreign.log"));
    return clients.port();
  }

  /// Returns the command that runs a node. `routes` maps peer ports to their proxies.
  static List<String> command(
      Path node, String jvmFlags, Map<Integer, Integer> routes, @Nullable Bug bug) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.util.logging.SimpleFormatter.format=%1$tT.%1$tL %4$s %5$s%6$s%n"));
    command.addAll(List.of(jvmFlags.split(" ", -1)));
    routes.forEach((peer, proxy) -> command.add("-Droute." + peer + "=" + proxy));
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            NodeMain.class.getName(),
            node.toString()));
    if (bug != null) {
      command.add(bug.name());
    }
    return command;
  }

  Path log(int node) {
    return root.resolve("node-" + node + ".log");
  }

  static Process spawn(List<String> command, Path log) {
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts an empty node that joins the current members.
  void add(int node) {
    NodeDirectory directory = new NodeDirectory(path(node));
    Disk.delete(directory.state());
    directory.save(
        new NodeFile(
            settings.get(node).address(),
            settings.get(node).peerPort(),
            false,
            members.stream().map(each -> settings.get(each).peerAddress()).toList()));
    members.add(node);
    start(node);
  }

  void signal(int node, String name) {
    spawn(List.of("sh", "-c", "kill -" + name + " " + processes.get(node).pid()), log(node))
        .onExit()
        .join();
  }

  void kill(List<Integer> nodes) {
    nodes.forEach(node -> processes.get(node).destroyForcibly());
    nodes.forEach(this::awaitExit);
  }

  void terminate(int node) {
    signal(node, "TERM");
    awaitExit(node);
  }

  void awaitExit(int node) {
    Nodes.await(() -> "node " + node + " does not exit", () -> !processes.get(node).isAlive());
  }

  List<ReplicaStatus> view(int node) {
    assertTrue(processes.get(node).isAlive(), () -> "a node exited; see " + log(node));
    try (RemoteCluster remote = new RemoteCluster(Nodes.connect(port(node)), null, "")) {
      return remote.replicas();
    } catch (UncheckedIOException | StoreIoException e) {
      return List.of();
    }
  }

  /// Runs `CLUSTER REBALANCE` with these options and waits for the result.
  void rebalance(String options) {
    String plan =
        Nodes.call(port(awaitHealthy()), ("CLUSTER REBALANCE " + options).strip().split(" ", -1));
    assertTrue(plan.startsWith("[") || plan.contains("are migrating"), plan);
    awaitBalanced();
  }

  /// Waits until every shard has its replicas and no slot is moving, and returns the layout.
  LayoutStatus awaitBalanced() {
    AtomicReference<LayoutStatus> layout = new AtomicReference<>();
    Nodes.await(
        () -> "not balanced: " + layout + view(members.getFirst()),
        () -> {
          try (RemoteCluster leader =
              new RemoteCluster(Nodes.connect(port(awaitHealthy())), null, "")) {
            return !layout.updateAndGet(_ -> leader.layout()).balancing();
          } catch (UncheckedIOException | StoreIoException e) {
            return false;
          }
        });
    return layout.get();
  }

  /// Asks for the slots around a key to move to one of the shards 1 to 3.
  void moveSlotOf(String key, Random random) {
    int slot = Slots.of(key.getBytes(UTF_8));
    Nodes.call(
        port(members.getFirst()),
        "CLUSTER",
        "MIGRATE",
        "" + Math.max(0, slot - 50),
        "" + slot,
        "" + random.nextInt(1, 4));
  }

  /// Returns the file that halts the first node to reach a protocol step, which deletes it.
  Path crashRequest(String step) {
    return root.resolve("crash-" + step);
  }

  List<Integer> exited() {
    return members.stream().filter(node -> !processes.get(node).isAlive()).toList();
  }

  /// Waits until the leader sees every member online and voting, and returns the leader.
  int awaitHealthy() {
    AtomicInteger leader = new AtomicInteger();
    Nodes.await(
        () -> "not healthy: " + members.stream().map(this::view).toList(),
        () ->
            members.stream()
                    .anyMatch(node -> {
                      leader.set(node);
                      List<ReplicaStatus> view = view(node);
                      return Nodes.isHealthy(view, members.size())
                          && view.stream()
                              .anyMatch(
                                  each -> each.shard() == 0 && each.self() && each.isLeader());
                    })
                && members.stream().allMatch(node -> Nodes.isHealthy(view(node), members.size())));
    return leader.get();
  }

  @Override
  public void close() throws IOException {
    kill(List.copyOf(processes.keySet()));
    for (LinkProxy link : links) {
      link.close();
    }
  }
}
