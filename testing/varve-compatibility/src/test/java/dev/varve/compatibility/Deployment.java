package dev.varve.compatibility;

import dev.varve.server.config.ServerConfig;
import java.util.List;

/// A running server or cluster on which scripts run.
interface Deployment {
  /// The password that the scripts give the default user.
  String PASSWORD = "fixture-admin";

  /// Returns settings with cheap password hashes and free ports.
  static ServerConfig config() {
    return ServerConfig.defaults()
        .with("port", "0")
        .with("pg-port", "0")
        .with("http-port", "off")
        .with("password-iterations", "10")
        .with("scram-iterations", "10")
        .with("login-attempts", "1000");
  }

  String host();

  /// Returns each node's port for the Redis protocol.
  List<Integer> ports();

  /// Returns each node's port for the PostgreSQL protocol.
  List<Integer> pgPorts();
}
