package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.auth.User;
import dev.varve.server.config.Setting;
import dev.varve.server.influx.LineProtocol;
import dev.varve.server.session.Identity;
import dev.varve.server.session.Service;
import dev.varve.server.sql.SeriesClient;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.json.JsonMapper;

/// The write endpoints of InfluxDB 1 and 2.
final class WriteApi {
  static final Set<String> PATHS = Set.of("/write", "/api/v2/write");

  private static final int BODY_BYTES_MAX = 32 << 20;
  private static final long TABLE_BYTES_MIN = 1 << 20;

  /// Bodies are outside the memory budget. This many are unpacked at a time, and the bodies that
  /// have been received can take as much as this many of the largest.
  private static final int BODIES = 4;

  private final Service service;
  private final int bodyLimit;
  private final AtomicLong received = new AtomicLong();
  private final Semaphore running = new Semaphore(BODIES, true);

  WriteApi(Service service) {
    this.service = service;
    bodyLimit = (int) Math.min(BODY_BYTES_MAX, service.config().number(Setting.MAX_REQUEST));
  }

  /// Returns the most bytes of a body, both packed and unpacked.
  int bodyLimit() {
    return bodyLimit;
  }

  /// Accounts for received bytes, or releases them if the number is negative. Returns false if the
  /// bodies now take too much memory.
  boolean hold(long bytes) {
    return received.addAndGet(bytes) <= (long) BODIES * bodyLimit;
  }

  Response handle(Peer peer, Request request) {
    try {
      Request plain = normalize(request);
      return service.sql().forwards()
          ? new ForwardedRequests(service).forward(peer, plain)
          : write(peer, plain);
    } catch (Rejection e) {
      return failure(e);
    }
  }

  /// Serves a request that [#handle] has forwarded from another node.
  Response handleForwarded(Peer peer, Request request) {
    try {
      return write(peer, request);
    } catch (Rejection e) {
      return failure(e);
    }
  }

  /// Moves the credentials to a Basic header and all else to the query, which is what a follower
  /// passes to the leader.
  private static Request normalize(Request request) {
    String authorization = request.header("Authorization");
    String password = parameter(request, "p");
    if (authorization.regionMatches(true, 0, "Token ", 0, 6)) {
      String token = authorization.substring(6);
      authorization = basic(token.contains(":") ? token : User.DEFAULT + ":" + token);
    } else if (authorization.isEmpty() && !password.isEmpty()) {
      String user = parameter(request, "u");
      authorization = basic((user.isEmpty() ? User.DEFAULT : user) + ":" + password);
    }
    HttpHeaders headers = new DefaultHttpHeaders().set("Authorization", authorization);
    String database = parameter(request, request.path().equals("/write") ? "db" : "bucket");
    String query =
        "db=%s&precision=%s&encoding=%s"
            .formatted(
                URLEncoder.encode(database.split("/", -1)[0], UTF_8),
                URLEncoder.encode(parameter(request, "precision"), UTF_8),
                URLEncoder.encode(request.header("Content-Encoding"), UTF_8));
    return new Request(request.method(), "/write", query, headers, request.body());
  }

  private static String basic(String credentials) {
    return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  private static String parameter(Request request, String name) {
    try {
      return new QueryStringDecoder(request.query(), false)
          .parameters()
          .getOrDefault(name, List.of(""))
          .getFirst();
    } catch (IllegalArgumentException _) {
      throw new Rejection(400, "the query string is malformed");
    }
  }

  private Response write(Peer peer, Request request) {
    Identity user = peer.identifyOnce(request);
    long unitNanos = LineProtocol.unitNanos(parameter(request, "precision"));
    if (unitNanos == 0) {
      throw new Rejection(400, "precision must be ns, us, ms, s, m or h");
    }
    running.acquireUninterruptibly();
    try {
      LineProtocol lines = new LineProtocol(unpack(request), unitNanos, Instant.now());
      SeriesWriter.Outcome outcome = store(peer, user, parameter(request, "db"), lines);
      long dropped = lines.invalid() + outcome.rejected();
      service.stats().writtenLines.add(outcome.written());
      service.stats().droppedLines.add(dropped);
      if (dropped > 0) {
        throw new Rejection(
            400,
            "partial write: %s; written=%d dropped=%d"
                .formatted(
                    Objects.requireNonNullElse(lines.reason(), outcome.reason()),
                    outcome.written(),
                    dropped));
      }
      return new Response(204, "text/plain", new byte[0]);
    } catch (SqlException e) {
      throw new Rejection(e.code().equals("42501") ? 403 : 503, e.reason());
    } finally {
      running.release();
    }
  }

  private SeriesWriter.Outcome store(
      Peer peer, Identity user, String database, LineProtocol lines) {
    long setting = service.config().number(Setting.WRITE_MAX_SIZE);
    long maxSize = setting == 0 ? 0 : Math.max(TABLE_BYTES_MIN, setting);
    BrowserClient<SeriesClient> client =
        new BrowserClient<>(
            service,
            user,
            peer.remote(),
            "influx",
            principal -> new SeriesClient(service.sql(), principal),
            SeriesClient::abort,
            SeriesClient::close);
    try {
      return peer.onSqlWorker(
          client::close,
          () ->
              client.get().write(database.isEmpty() ? Parser.DATABASE : database, maxSize, lines));
    } finally {
      client.close();
    }
  }

  private byte[] unpack(Request request) {
    String encoding = parameter(request, "encoding");
    if (encoding.isEmpty() || encoding.equalsIgnoreCase("identity")) {
      return request.body();
    } else if (!encoding.equalsIgnoreCase("gzip")) {
      throw new Rejection(415, "the content encoding must be gzip or identity");
    }
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(request.body()))) {
      byte[] text = in.readNBytes(bodyLimit);
      if (in.read() >= 0) {
        throw new Rejection(
            413, "the unpacked body exceeds " + bodyLimit + " bytes; send smaller batches");
      }
      return text;
    } catch (IOException _) {
      throw new Rejection(400, "the body is not valid gzip");
    }
  }

  /// Clients of InfluxDB 1 read `error`, and those of version 2 `code` and `message`.
  private static Response failure(Rejection rejection) {
    String message = String.valueOf(rejection.getMessage());
    String code =
        switch (rejection.status) {
          case 400 -> "invalid";
          case 401 -> "unauthorized";
          case 403 -> "forbidden";
          case 413 -> "request too large";
          case 415 -> "unsupported media type";
          default -> "unavailable";
        };
    Map<String, String> body = Map.of("code", code, "message", message, "error", message);
    return new Response(
        rejection.status, "application/json", JsonMapper.shared().writeValueAsBytes(body));
  }
}
