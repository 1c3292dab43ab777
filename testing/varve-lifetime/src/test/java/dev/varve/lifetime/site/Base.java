package dev.varve.lifetime.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/// A server, or the nodes of a cluster.
public final class Base implements AutoCloseable {
  /// A process with its ports.
  public record Node(Daemon daemon, int port, int sqlPort, int peerPort) {}

  public static final String BACKUPS = "s3://test/base";

  public final List<Node> nodes = new ArrayList<>();
  public final boolean clustered;
  private final Site site;
  private final String settings;

  public Base(Site site, List<Daemon> daemons, boolean clustered, String settings) {
    this.site = site;
    this.clustered = clustered;
    this.settings = settings;
    daemons.forEach(each -> nodes.add(new Node(each, site.port(), site.port(), site.port())));
  }

  /// Starts to serve the first node's store.
  public void open() throws Exception {
    Node first = nodes.getFirst();
    start(first, clustered ? "cluster init --nodes " + nodes.size() : "serve");
    for (Node node : nodes.subList(1, nodes.size())) {
      Path key = first.daemon.store.resolve("cluster/cluster.key");
      Site.await("the cluster's key", () -> Files.exists(key));
      start(
          node,
          "cluster join 127.0.0.1:%d --key %s"
              .formatted(first.peerPort, site.directory.relativize(key)));
    }
    awaitReady();
  }

  /// Starts to serve a backup, on one node.
  public void restore(String name) throws Exception {
    if (clustered) {
      start(
          nodes.getFirst(),
          "cluster restore %s --nodes 1 --replicas 1 --backup-dir %s".formatted(name, BACKUPS));
      awaitReady();
    } else {
      site.command(nodes.getFirst().daemon.store, "restore " + BACKUPS + "/" + name);
      open();
    }
  }

  /// Kills a node and starts it with a bound on its disk space, or with none for 0.
  public void restart(Node node, long diskBytes) throws Exception {
    node.daemon.kill();
    start(node, (clustered ? "cluster start" : "serve") + " --set store.disk=" + diskBytes);
    awaitReady();
  }

  /// The nodes share cores, so they get a longer election timeout.
  private void start(Node node, String command) throws IOException {
    node.daemon.start(
        "%s --port %d --pg-port %d --http-port off%s %s"
            .formatted(
                command,
                node.port,
                node.sqlPort,
                clustered ? " --election-timeout 3000 --peer-port " + node.peerPort : "",
                settings)
            .strip());
  }

  private void awaitReady() throws InterruptedException {
    Site.await(
        "a server's start",
        () -> {
          for (Node node : nodes) {
            node.daemon.requireRunning();
            try (Jedis redis = new Jedis("127.0.0.1", node.port)) {
              if (clustered && !redis.clusterInfo().contains("cluster_state:ok")) {
                return false;
              }
            }
          }
          try (Sql sql = sql()) {
            return sql.number("SELECT 1") == 1;
          }
        });
  }

  /// Runs a `varve` command against the server, or the leader.
  public String command(String arguments) throws Exception {
    try (Sql sql = sql()) {
      long leader = sql.number("SELECT inet_server_port()");
      Node node = nodes.stream().filter(each -> each.sqlPort == leader).findAny().orElseThrow();
      return site.command(null, "--server 127.0.0.1:" + node.port + " " + arguments);
    }
  }

  public String sqlHosts() {
    return nodes.stream().map(node -> "127.0.0.1:" + node.sqlPort).collect(Collectors.joining(","));
  }

  public Sql sql() {
    return new Sql(sqlHosts());
  }

  /// Returns a client that never sends a command twice.
  public UnifiedJedis redis() {
    JedisClientConfig config =
        DefaultJedisClientConfig.builder().socketTimeoutMillis(60_000).build();
    Set<HostAndPort> all =
        nodes.stream()
            .map(node -> new HostAndPort("127.0.0.1", node.port))
            .collect(Collectors.toSet());
    return clustered
        ? RedisClusterClient.builder().nodes(all).maxAttempts(1).clientConfig(config).build()
        : RedisClient.builder().hostAndPort(all.iterator().next()).clientConfig(config).build();
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.daemon.close());
  }
}
