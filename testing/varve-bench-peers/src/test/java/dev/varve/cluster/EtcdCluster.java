package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three etcd processes on default settings, with TLS between them.
final class EtcdCluster implements AutoCloseable {
  private final List<Integer> ports = Stream.generate(Nodes::freePort).limit(3).toList();
  private final List<Process> processes = new ArrayList<>();

  EtcdCluster(Path root) {
    List<String> peers =
        ports.stream().map(_ -> "https://" + Nodes.HOST + ":" + Nodes.freePort()).toList();
    String members =
        IntStream.range(0, 3)
            .mapToObj(node -> "etcd-" + node + "=" + peers.get(node))
            .collect(Collectors.joining(","));
    for (int node = 0; node < 3; node++) {
      String name = "etcd-" + node;
      processes.add(
          ProcessCluster.spawn(
              List.of(
                  "etcd",
                  "--name=" + name,
                  "--data-dir=" + root.resolve(name),
                  "--peer-auto-tls",
                  "--initial-cluster=" + members,
                  "--listen-peer-urls=" + peers.get(node),
                  "--initial-advertise-peer-urls=" + peers.get(node),
                  "--listen-client-urls=" + url(ports.get(node)),
                  "--advertise-client-urls=" + url(ports.get(node))),
              root.resolve(name + ".log")));
    }
  }

  private static String url(int port) {
    return "http://" + Nodes.HOST + ":" + port;
  }

  int leaderPort() {
    Nodes.await(() -> "etcd has no leader", () -> ports.stream().anyMatch(EtcdCluster::leads));
    return ports.stream().filter(EtcdCluster::leads).findFirst().orElseThrow();
  }

  private static boolean leads(int port) {
    try (InputStream metrics = URI.create(url(port) + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), UTF_8).contains("\netcd_server_is_leader 1");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
