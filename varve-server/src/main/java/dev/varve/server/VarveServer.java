package dev.varve.server;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.http.HttpListener;
import dev.varve.server.pg.PgListener;
import dev.varve.server.pg.arrow.ArrowWriter;
import dev.varve.server.redis.resp.RespListener;
import dev.varve.server.redis.session.Partitions;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.service.Service;
import dev.varve.server.stats.ServerStats;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import dev.varve.sql.wire.CopyStreams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A running server on an open store. The application can keep using the store.
///
/// @threads safe
/// @lifetime until [#close] or a client's `SHUTDOWN`; close it before the store
public final class VarveServer implements AutoCloseable {
  /// Two servers on one store would overwrite each other's changes.
  private static final Set<Store> SERVED = ConcurrentHashMap.newKeySet();

  /// How long each step of closing may take once a vital thread is lost.
  private static final Duration FAILED_STEP = Duration.ofSeconds(3);

  /// What to close, most recently opened first.
  private final Deque<Runnable> closers;

  private final Service service;
  private final RedisService redis;
  private final RespListener resp;
  private final @Nullable PgListener pg;
  private final OptionalInt httpPort;

  private VarveServer(
      Store store,
      ServerConfig config,
      Committer committer,
      @Nullable Cluster cluster,
      Tuning tuning,
      Deque<Runnable> closers) {
    this.closers = closers;
    Services services = Services.open(store, config, committer, cluster, tuning);
    closers.push(services::close);
    service = services.shared();
    redis = services.redis();
    service.sql().copier(new CopyStreams(ArrowWriter.FORMAT)::run);
    services.start();
    resp = new RespListener(redis);
    closers.push(resp::close);
    boolean noPg =
        config.text(Setting.PG_PORT).equals("off") && config.path(Setting.PG_SOCKET_DIR) == null;
    // A leader serves the PostgreSQL clients of other nodes even without a port of its own.
    pg = noPg && cluster == null ? null : startPg();
    httpPort = config.text(Setting.HTTP_PORT).equals("off") ? OptionalInt.empty() : startHttp();
  }

  private PgListener startPg() {
    PgListener started = new PgListener(service, redis);
    closers.push(started::close);
    return started;
  }

  private OptionalInt startHttp() {
    HttpListener http = new HttpListener(service, redis, redis::ownDatabases);
    closers.push(http::close);
    return OptionalInt.of(http.port());
  }

  /// Starts a standalone server and returns once it accepts connections.
  ///
  /// @throws UsageException if the configuration is invalid or unsafe, or a port is in use
  public static VarveServer start(Store store, ServerConfig config) {
    return start(store, config, new LocalCommitter(store));
  }

  /// Starts a server whose writes go through `committer`.
  public static VarveServer start(Store store, ServerConfig config, Committer committer) {
    return start(store, config, committer, null, Tuning.STANDARD);
  }

  /// Starts the server of a cluster's node.
  public static VarveServer start(Store store, ServerConfig config, Cluster cluster) {
    return start(store, config, cluster.committer(), cluster, Tuning.STANDARD);
  }

  static VarveServer start(
      Store store,
      ServerConfig config,
      Committer committer,
      @Nullable Cluster cluster,
      Tuning tuning) {
    if (!config.storeOptions(store.options()).equals(store.options())) {
      throw new UsageException(
          "the 'store.' settings differ from the open store's; open it with"
              + " ServerConfig.storeOptions");
    }
    if (config.text(Setting.PORT).equals("off")
        && (cluster != null
            || (config.path(Setting.SOCKET) == null
                && config.path(Setting.PG_SOCKET_DIR) == null))) {
      throw new UsageException("port can be off only for a standalone server that has a socket");
    }
    if (!SERVED.add(store)) {
      throw new UsageException("a server is already running on this store");
    }
    Deque<Runnable> closers = new ArrayDeque<>();
    closers.push(() -> SERVED.remove(store));
    try {
      VarveServer server = new VarveServer(store, config, committer, cluster, tuning, closers);
      var _ =
          server
              .service
              .stopRequest()
              .thenRun(() -> Thread.ofPlatform().name("varve-stop").start(server::close));
      return server;
    } catch (RuntimeException | Error e) {
      closers.forEach(Runnable::run);
      throw e;
    }
  }

  /// Returns the port of the Redis protocol, which is useful after setting `port` to 0. Returns 0
  /// if it is off.
  public int port() {
    return resp.port();
  }

  /// Returns the port of the workbench, metrics and health checks, unless HTTP is off.
  public OptionalInt httpPort() {
    return httpPort;
  }

  /// Returns the port of the PostgreSQL protocol, if `pg-port` is set.
  public OptionalInt pgPort() {
    return pg == null ? OptionalInt.empty() : pg.port();
  }

  /// Returns the Unix socket of the Redis protocol, if `socket` is set.
  public Optional<Path> socket() {
    return resp.socket();
  }

  /// Returns the Unix socket of the PostgreSQL protocol, if `pg-socket-dir` is set.
  public Optional<Path> pgSocket() {
    return pg == null ? Optional.empty() : pg.socket();
  }

  /// Returns the counters behind the metrics.
  public ServerStats stats() {
    return service.stats();
  }

  /// Returns the number of clients that have connected so far.
  public long acceptedClients() {
    return service.stats().acceptedConnections.sum();
  }

  /// Returns whether a client is connected.
  public boolean hasClients() {
    return service.stats().connectedClients.get() > 0;
  }

  /// If no client is connected, rejects all later ones and returns true. Closing then interrupts no
  /// client.
  public boolean retireIfUnused() {
    return service.retireIfUnused();
  }

  /// Reads the certificates again and applies `ALTER SYSTEM`, as `pg_reload_conf()` does. Returns
  /// false if something is invalid; that is logged, and nothing changes.
  public boolean reload() {
    try {
      service.admin().reload();
      return true;
    } catch (UsageException _) {
      return false;
    }
  }

  /// Returns false once the server has begun to stop.
  public boolean isRunning() {
    return !service.stopRequest().isDone();
  }

  /// Returns whether the server and its store must be closed and opened again, as after a failed
  /// sync or the loss of a vital thread.
  public boolean hasFailed() {
    return service.hasFailed();
  }

  /// Returns what happened and what to check, if the server [has failed][#hasFailed].
  public Optional<String> failure() {
    String remedy =
        service.vitals().loss() == null ? "; check the disk" : "; check the log and the heap size";
    return Optional.ofNullable(service.failure()).map(cause -> cause + remedy);
  }

  /// Returns the shards of a cluster's node.
  ///
  /// @throws NullPointerException for a standalone server
  public Partitions partitions() {
    return requireNonNull(redis.partitions());
  }

  Service service() {
    return service;
  }

  RedisService redis() {
    return redis;
  }

  /// Sends the replies to all evaluated commands and stops. The store stays open.
  @Override
  public synchronized void close() {
    while (!closers.isEmpty()) {
      Runnable step = closers.pop();
      if (service.vitals().loss() == null) {
        step.run();
      } else {
        runBriefly(step);
      }
    }
  }

  /// Abandons a step that waits for a dead thread.
  private static void runBriefly(Runnable step) {
    try {
      var _ = Thread.ofPlatform().daemon().name("varve-stop").start(step).join(FAILED_STEP);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
