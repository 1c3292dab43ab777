package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.forward.ServedTunnel;
import dev.varve.server.login.Clients;
import dev.varve.server.login.Identity;
import dev.varve.server.service.Service;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/// Maps requests to responses. Runs on worker threads and may block.
///
/// The paths under `/api`, except those of InfluxDB, serve the workbench and are not a stable
/// interface.
final class Routes {
  private static final System.Logger LOG = System.getLogger(Routes.class.getName());
  private static final Pattern POSTED =
      Pattern.compile("/api/(commands|login|logout|sql|upload)(/.*)?");
  private static final Pattern SQL =
      Pattern.compile("/api/(sql(/next|/cancel|/close)?|upload(/.*)?)");
  private static final Set<String> LONG_RUNNING =
      Set.of(
          "/api/sql",
          "/api/sql/next",
          "/api/upload/preview",
          "/api/upload/load",
          "/api/upload/mcap");

  final WriteApi writes;

  private final Service service;
  private final Clients clients;
  private final Health health;
  private final History history;
  private final Tokens tokens = new Tokens(System::nanoTime);
  private final SqlApi sql;
  private final UploadApi uploads;
  private final Set<String> hostNames = new HashSet<>();
  private final boolean loopback;

  Routes(Service service, Clients clients, Health health) {
    this.service = service;
    this.clients = clients;
    this.health = health;
    history = new History(service);
    sql = new SqlApi(service);
    uploads = new UploadApi(service);
    writes = new WriteApi(service, tokens);
    ServerConfig config = service.config();
    loopback = config.bindAddress().isLoopbackAddress();
    String names = "localhost," + config.text(Setting.BIND) + "," + config.text(Setting.HTTP_HOSTS);
    Collections.addAll(hostNames, names.toLowerCase(Locale.ROOT).split("[,\\s]+", 0));
  }

  Peer newPeer(InetSocketAddress remote) {
    return new Peer(service, clients, tokens, remote, null);
  }

  /// Returns whether the request runs until it is done or cancelled, without a deadline.
  static boolean mayTakeLong(Request request) {
    return LONG_RUNNING.contains(request.path());
  }

  /// Returns whether an `Authorization` header holds a valid token. Does not block.
  boolean isSignedIn(String authorization) {
    return tokens.find(authorization) != null;
  }

  /// Takes a sample for the charts and closes what browsers have abandoned.
  void tick() {
    sql.closeIdle();
    uploads.closeIdle();
    history.sample();
  }

  /// Cancels all statements and loads.
  void close() {
    sql.close();
    uploads.close();
  }

  Response handle(Peer peer, Request request) {
    return guarded(() -> route(peer, request));
  }

  /// Answers a request that another node has forwarded.
  void serve(ServedTunnel tunnel) {
    ForwardedRequests.serve(
        service,
        clients,
        tunnel,
        tokens,
        (peer, request) -> guarded(() -> routeSql(peer, request)));
  }

  private interface Route {
    Response get() throws IOException;
  }

  private static Response guarded(Route route) {
    try {
      return route.get();
    } catch (Rejection e) {
      return Response.text(e.status, String.valueOf(e.getMessage()));
    } catch (JacksonException e) {
      return Response.text(400, "the body is not a JSON object with the expected fields");
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "an HTTP request failed", e);
      return Response.text(500, "internal error; see the server's log");
    }
  }

  private Response route(Peer peer, Request request) throws IOException {
    String path = request.path();
    boolean isWrite = WriteApi.PATHS.contains(path);
    List<String> methods =
        path.equals("/query")
            ? List.of("POST", "GET")
            : isWrite || POSTED.matcher(path).matches() ? List.of("POST") : List.of("GET", "HEAD");
    if (!methods.contains(request.method())) {
      throw new Rejection(405, "use " + methods.getFirst());
    }
    if (path.equals("/ping") || path.equals("/health")) {
      return WriteApi.probe(request, health.notReadyReasons());
    }
    if (path.equals("/livez") || path.equals("/readyz")) {
      List<String> reasons =
          path.equals("/livez") ? health.notLiveReasons() : health.notReadyReasons();
      return reasons.isEmpty()
          ? Response.text(200, "ok")
          : Response.text(503, String.join("\n", reasons));
    }
    // Off loopback a password protects metrics and writes, so their clients may use any host name.
    if (loopback || !(isWrite || path.equals("/metrics"))) {
      checkHost(request);
    }
    checkOrigin(request);
    if (isWrite) {
      return writes.handle(peer, request);
    }
    if (SQL.matcher(path).matches()) {
      return service.sql().forwards()
          ? ForwardedRequests.forward(service, peer, request)
          : routeSql(peer, request);
    }
    return switch (path) {
      case "/metrics" -> {
        peer.requireStatistics(request);
        yield new Response(
            200, "text/plain; version=0.0.4", Metrics.scrape(service, health).getBytes(UTF_8));
      }
      case "/api/status" -> {
        peer.requireStatistics(request);
        yield AdminApi.status(service, health, history);
      }
      case "/api/ready" -> Response.json(health.notReadyReasons());
      case "/api/history" -> {
        peer.requireStatistics(request);
        yield Response.json(history.samples());
      }
      case "/api/login" -> {
        request.requireType("application/json");
        Identity user = peer.identify(request);
        yield Response.json(
            Map.of(
                "token",
                tokens.issue(user, request.header("Authorization")),
                "user",
                user.name(),
                "open",
                user.isOpen()));
      }
      case "/api/logout" -> {
        tokens.revoke(request.header("Authorization"));
        yield Response.json(true);
      }
      case "/api/commands" -> AdminApi.commands(peer, request);
      default -> Assets.get(path);
    };
  }

  private Response routeSql(Peer peer, Request request) {
    return switch (request.path()) {
      case "/api/sql" -> sql.run(peer, request);
      case "/api/sql/next" -> sql.next(peer, request);
      case "/api/sql/cancel" -> sql.cancel(peer, request);
      case "/api/sql/close" -> sql.close(peer, request);
      case "/write", "/query" -> writes.handleForwarded(peer, request);
      default -> uploads.handle(peer, request);
    };
  }

  /// Stops DNS rebinding, where another site's name resolves to this server.
  private void checkHost(Request request) {
    String name = request.header("Host").replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT);
    if (!hostNames.contains(name)
        && !NetUtil.isValidIpV4Address(name)
        && !NetUtil.isValidIpV6Address(name)) {
      throw new Rejection(
          403, "unknown host name; use an IP address or add the name to http-hosts");
    }
  }

  private static void checkOrigin(Request request) {
    String origin = request.header("Origin");
    if (!origin.isEmpty()
        && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.header("Host"))) {
      throw new Rejection(403, "requests from other origins are not allowed");
    }
  }
}
