package dev.varve.cli.server;

import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.logging.FileHandler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of a server that a program starts for itself, and that stops after its last client.
final class LocalMode implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LocalMode.class.getName());
  private static final Duration FIRST_CLIENT = Duration.ofSeconds(60);
  private static final int LOG_BYTES = 256 << 10;

  @Option(
      names = "--local",
      description =
          "Serve only on a private PostgreSQL socket, and stop when the last client has left or"
              + " none comes for a minute.")
  private boolean enabled;

  @Option(
      names = "--linger",
      paramLabel = "SECONDS",
      description = "With --local, wait this long for another client. Default: 0.")
  private int lingerSeconds;

  private @Nullable Path sockets;
  private @Nullable FileHandler log;
  private boolean used;
  private long accepted;
  private long usedAt;

  /// Returns how long the server outlives its last client, or null if it is not local.
  @Nullable Duration linger() {
    return enabled ? Duration.ofSeconds(lingerSeconds) : null;
  }

  /// Returns the settings that the user's override.
  ServerConfig defaults() {
    if (lingerSeconds < 0 || (lingerSeconds > 0 && !enabled)) {
      throw new UsageException("--linger needs --local, and cannot be negative");
    }
    if (!enabled) {
      return ServerConfig.defaults();
    }
    try {
      // The store's own path may be too long for a socket, or on a file system without sockets.
      sockets = Files.createTempDirectory("varve");
      return ServerConfig.defaults()
          .with("port", "off")
          .with("http-port", "off")
          .with("pg-socket-dir", sockets.toString());
    } catch (IOException e) {
      throw new UsageException("cannot create a directory for the socket: " + e);
    }
  }

  /// Starts the wait for a client, and a log file, since the server's output is not read.
  void start(Path store) {
    usedAt = System.nanoTime();
    if (enabled) {
      try {
        log =
            new FileHandler(
                store.resolve("run/server.log").toString().replace("%", "%%"), LOG_BYTES, 1, true);
        log.setFormatter(new SimpleFormatter());
        Logger.getLogger("").addHandler(log);
      } catch (IOException e) {
        LOG.log(System.Logger.Level.WARNING, "Cannot open the log file: " + e);
      }
    }
  }

  /// Returns whether the server must stop now. It then accepts no more clients.
  boolean isOver(VarveServer server) {
    long now = System.nanoTime();
    if (server.hasClients() || server.acceptedClients() != accepted) {
      accepted = server.acceptedClients();
      used = true;
      usedAt = now;
    }
    Duration wait = used ? Duration.ofSeconds(lingerSeconds) : FIRST_CLIENT;
    return enabled && now - usedAt >= wait.toNanos() && server.retireIfUnused();
  }

  @Override
  public void close() {
    if (log != null) {
      Logger.getLogger("").removeHandler(log);
      log.close();
    }
    if (sockets != null) {
      var _ = sockets.toFile().delete();
    }
  }
}
