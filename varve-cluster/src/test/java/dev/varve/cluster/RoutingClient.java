package dev.varve.cluster;

import dev.varve.server.redis.client.RespClient;
import java.util.HashMap;
import java.util.Map;

/// A client that keeps a connection to each node and follows `MOVED`.
final class RoutingClient implements AutoCloseable {
  private final Map<Integer, RespClient> connections = new HashMap<>();
  private final int seed;

  RoutingClient(int seed) {
    this.seed = seed;
  }

  RespClient at(int port) {
    return connections.computeIfAbsent(port, Nodes::connect);
  }

  /// Sends the commands to one node, again while the last has no effect, and returns its reply.
  String call(String... commands) {
    long deadline = System.nanoTime() + Nodes.PATIENCE.toNanos();
    String reply = "";
    do {
      RespClient client = at(Nodes.movedTo(reply, seed));
      for (String command : commands) {
        reply = Nodes.text(client.call(command.split(" ", -1)));
      }
    } while (Nodes.hadNoEffect(reply) && System.nanoTime() < deadline);
    return reply;
  }

  @Override
  public void close() {
    connections.values().forEach(RespClient::close);
  }
}
