package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.session.Service;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Maps requests to responses. Runs on worker threads and may block.
final class Routes {
  private static final System.Logger LOG = System.getLogger(Routes.class.getName());
  private static final Pattern ASSET = Pattern.compile("/([a-z]+\\.(html|css|js|svg))");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private final Service service;
  private final Health health;
  private final Set<String> hostNames = new HashSet<>();
  private final boolean loopback;

  Routes(Service service) {
    this.service = service;
    health = new Health(service);
    ServerConfig config = service.config();
    loopback = config.bindAddress().isLoopbackAddress();
    String names = "localhost," + config.text(Setting.BIND) + "," + config.text(Setting.HTTP_HOSTS);
    Collections.addAll(hostNames, names.toLowerCase(Locale.ROOT).split("[,\\s]+", 0));
  }

  Peer newPeer(InetSocketAddress remote) {
    return new Peer(service, remote);
  }

  Response handle(Peer peer, Request request) {
    try {
      return route(peer, request);
    } catch (Rejection e) {
      return Response.text(e.status, String.valueOf(e.getMessage()));
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "an HTTP request failed", e);
      return Response.text(500, "internal error; see the server's log");
    }
  }

  private Response route(Peer peer, Request request) throws IOException {
    String path = request.path();
    List<String> methods = path.equals("/api/commands") ? List.of("POST") : List.of("GET", "HEAD");
    if (!methods.contains(request.method())) {
      throw new Rejection(405, "use " + methods.getFirst());
    }
    if (path.equals("/livez") || path.equals("/readyz")) {
      List<String> reasons =
          path.equals("/livez") ? health.notLiveReasons() : health.notReadyReasons();
      return reasons.isEmpty()
          ? Response.text(200, "ok")
          : Response.text(503, String.join("\n", reasons));
    }
    // Off loopback a password protects the metrics, so scrapers may use any host name.
    if (loopback || !path.equals("/metrics")) {
      checkHost(request);
    }
    checkOrigin(request);
    return switch (path) {
      case "/metrics" -> {
        peer.requireStatistics(request);
        yield new Response(
            200, "text/plain; version=0.0.4", Metrics.scrape(service, health).getBytes(UTF_8));
      }
      case "/api/status" -> {
        peer.requireStatistics(request);
        yield AdminApi.status(service, health);
      }
      case "/api/commands" -> AdminApi.commands(peer, request);
      default -> asset(path.equals("/") ? "/index.html" : path);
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

  private static Response asset(String path) throws IOException {
    Matcher name = ASSET.matcher(path);
    try (InputStream in = name.matches() ? Routes.class.getResourceAsStream(name.group(1)) : null) {
      if (in == null) {
        throw new Rejection(404, "not found; try /, /metrics, /livez or /readyz");
      }
      return new Response(200, requireNonNull(TYPES.get(name.group(2))), in.readAllBytes());
    }
  }
}
