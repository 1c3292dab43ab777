package dev.varve.server.pg;

import dev.varve.kv.UsageException;
import dev.varve.server.auth.Tls;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.forward.Tunnels;
import dev.varve.server.login.Clients;
import dev.varve.server.service.Service;
import dev.varve.server.socket.SocketListener;
import dev.varve.server.socket.UnixSocket;
import dev.varve.server.sql.SqlService;
import dev.varve.sql.monitor.PeriodicTask;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.FatalException;
import dev.varve.sql.wire.MessageWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Accepts PostgreSQL connections. Statements block on locks and reads, so each connection has a
/// thread of its own.
public final class PgListener implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(PgListener.class.getName());
  private static final int BACKLOG = 1024;
  private static final int STANDARD_PORT = 5432;
  private static final int CHECK_MILLIS = 250;

  /// Connections beyond `max-sql-clients`, for logins in progress and cancel requests.
  private static final int SPARE_CONNECTIONS = 128;

  private final Service service;
  private final Clients clients;

  private @Nullable ServerSocket listener;
  private @Nullable Thread acceptor;
  private @Nullable SocketListener unixSocket;
  private final Map<Socket, PgConnection> connections = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(
          Thread.ofPlatform().name("varve-pg-", 0).stackSize(SqlService.STACK_BYTES).factory());
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-pg-timer").factory());

  /// Binds the configured address and socket, or throws [UsageException].
  public PgListener(Service service, Clients clients) {
    this.service = service;
    this.clients = clients;
    ServerConfig config = service.config();

    try {
      if (!config.text(Setting.PG_PORT).equals("off")) {
        listen(config);
      }
      Path directory = config.path(Setting.PG_SOCKET_DIR);
      if (directory != null) {
        listenIn(directory, (int) config.number(Setting.SOCKET_MODE));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    service.sql().serve(Tunnels.Kind.POSTGRESQL, this::resume);
    service
        .vitals()
        .watch(
            "varve-pg-timer",
            timer.scheduleWithFixedDelay(
                new PeriodicTask(this::checkTimeouts),
                CHECK_MILLIS,
                CHECK_MILLIS,
                TimeUnit.MILLISECONDS));
  }

  private void listen(ServerConfig config) {
    ServerSocket bound;
    try {
      bound = new ServerSocket((int) config.number(Setting.PG_PORT), BACKLOG, config.bindAddress());
    } catch (IOException e) {
      throw new UsageException(
          "cannot listen on %s:%s: %s; set pg-port to another port or to 'off'"
              .formatted(config.text(Setting.BIND), config.text(Setting.PG_PORT), e.getMessage()));
    }
    Thread thread = Thread.ofPlatform().name("varve-pg").start(() -> acceptAll(bound));
    service.vitals().watch("varve-pg", () -> !thread.isAlive() && !bound.isClosed());
    listener = bound;
    acceptor = thread;
  }

  /// Clients derive the socket's name from the port that they are given.
  private void listenIn(Path directory, int mode) {
    int port = port().orElse(STANDARD_PORT);
    unixSocket =
        new SocketListener(
            directory.resolve(".s.PGSQL." + port),
            mode,
            port,
            (channel, address) -> start(new UnixSocket(channel, address), null));
    service.vitals().watch("varve-socket", unixSocket::hasCrashed);
  }

  /// Returns the TCP port, unless it is off.
  public OptionalInt port() {
    return listener == null ? OptionalInt.empty() : OptionalInt.of(listener.getLocalPort());
  }

  /// Returns the path of the Unix socket, if there is one.
  public Optional<Path> socket() {
    return Optional.ofNullable(unixSocket).map(SocketListener::file);
  }

  private void acceptAll(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        start(listener.accept(), service.admin().tls());
      } catch (IOException | OutOfMemoryError e) {
        if (!listener.isClosed()) {
          LOG.log(System.Logger.Level.WARNING, "Cannot accept a PostgreSQL connection: " + e);
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
        }
      }
    }
  }

  private void start(Socket socket, @Nullable Tls tls) throws IOException {
    try {
      if (connections.size()
          >= Math.max(service.config().number(Setting.MAX_SQL_CLIENTS), service.sql().clients())
              + SPARE_CONNECTIONS) {
        service.refused(
            socket.getRemoteSocketAddress() instanceof InetSocketAddress remote
                ? remote
                : InetSocketAddress.createUnresolved("another node", 0),
            "max-sql-clients");
        new MessageWriter(socket.getOutputStream())
            .fatal(
                new FatalException(
                    SqlState.TOO_MANY_CONNECTIONS, "the server has reached max-sql-clients"));
        socket.close();
        return;
      }
      PgConnection connection = new PgConnection(service, clients, socket, tls, this::cancel);
      connections.put(socket, connection);
      threads.execute(() -> {
        try {
          connection.run();
        } finally {
          connections.remove(socket);
        }
      });
    } catch (IOException | RejectedExecutionException | OutOfMemoryError e) {
      connections.remove(socket);
      socket.close();
      throw e;
    }
  }

  private void resume(ServedTunnel tunnel) {
    try {
      start(tunnel, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void cancel(byte[] key) {
    connections.values().forEach(connection -> connection.cancel(key));
  }

  private void checkTimeouts() {
    long now = System.nanoTime();
    connections.values().forEach(connection -> connection.checkTimeouts(now, service.config()));
  }

  /// Stops accepting, cancels the running statements and waits for the connections to close.
  @Override
  public void close() {
    if (unixSocket != null) {
      unixSocket.close();
    }
    try {
      if (listener != null && acceptor != null) {
        listener.close();
        acceptor.join();
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "Cannot close the PostgreSQL port", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    connections.values().forEach(PgConnection::stop);
    threads.close();
    timer.close();
  }
}
