package dev.varve.cli.cluster;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.server.ServerOptions;
import dev.varve.cluster.ClusterNode;
import dev.varve.server.cluster.Addresses;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.security.Security;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a cluster's node in the foreground and prints each change of its state.
final class NodeRun {
  /// Ends the line that a node prints when it votes and is current.
  static final String VOTING = ".* (leader|follower), online";

  private final Console console;
  private final @Nullable Long parent;
  private String shown = "";
  private OptionalInt shownPort = OptionalInt.empty();
  private OptionalInt shownPgPort = OptionalInt.empty();

  /// @param parent the id of a process whose end stops the node
  NodeRun(Console console, @Nullable Long parent) {
    this.console = console;
    this.parent = parent;
  }

  /// Sets up the logs, and makes the JVM follow changes of peers' DNS records soon. It must precede
  /// the first lookup.
  static void prepareProcess() {
    ServerOptions.useOneLineLogs();
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "2");
      Security.setProperty("networkaddress.cache.negative.ttl", "2");
    }
  }

  int run(Supplier<ClusterNode> start, ServerConfig config) {
    BooleanSupplier reload = console.interruption().reloadRequests();
    try (ClusterNode node = start.get()) {
      long polls = 0;
      while (node.isRunning()
          && !console.interruption().isAsked()
          && (parent == null || polls % 10 != 0 || ProcessHandle.of(parent).isPresent())) {
        // Finding the parent and describing the node take a noticeable part of the CPU time of an
        // idle one.
        if (polls++ % 10 == 0 || !shown.endsWith("online")) {
          show(node, config);
        }
        if (reload.getAsBoolean()) {
          node.reload();
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
      if (node.failure().isPresent()) {
        console.interruption().exitSoon(ExitCode.FAILED);
        console.error(
            "the node has stopped; fix the cause and start it again: " + node.failure().get());
        return ExitCode.FAILED;
      }
      if (node.isRemoved()) {
        console.note(
            "this node was removed; to add it again, use 'cluster start --rebuild' or empty its"
                + " directory");
      }
    }
    console.note("stopped");
    console.interruption().succeed();
    return ExitCode.DONE;
  }

  private void show(ClusterNode node, ServerConfig config) {
    ReplicaStatus self =
        node.replicas().stream().filter(ReplicaStatus::self).findFirst().orElseThrow();
    String line =
        "node "
            + self.id()
            + " on "
            + self.address()
            + ": "
            + self.role()
            + ", "
            + ClusterReport.state(self);
    if (line.equals(shown)) {
      return;
    }
    shown = line;
    OptionalInt httpPort = node.httpPort();
    if (console.isJson()) {
      JsonLine json =
          new JsonLine()
              .put("id", self.id())
              .put("node", self.address())
              .put("role", self.role())
              .put("state", self.state());
      httpPort.ifPresent(port -> json.put("httpPort", port));
      node.pgPort().ifPresent(port -> json.put("pgPort", port));
      console.json(json);
    } else {
      if (httpPort.isPresent() && !httpPort.equals(shownPort)) {
        shownPort = httpPort;
        console.line(
            "admin page: "
                + (config.path(Setting.TLS_CERT) == null ? "http://" : "https://")
                + Addresses.join(self.host(), httpPort.getAsInt())
                + "/");
      }
      OptionalInt pgPort = node.pgPort();
      if (pgPort.isPresent() && !pgPort.equals(shownPgPort)) {
        shownPgPort = pgPort;
        console.line("PostgreSQL protocol: " + Addresses.join(self.host(), pgPort.getAsInt()));
      }
      console.line(line);
    }
    console.flush();
  }
}
