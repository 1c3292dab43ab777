package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.auth.User;
import dev.varve.server.config.Setting;
import dev.varve.server.http.influx.ArrivalTimes;
import dev.varve.server.http.influx.LineProtocol;
import dev.varve.server.http.influx.SetupQuery;
import dev.varve.server.login.Identity;
import dev.varve.server.service.Service;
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
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import tools.jackson.databind.json.JsonMapper;

/// The write endpoints of InfluxDB 1, 2 and 3, and what their clients call first.
final class WriteApi {
  static final Set<String> PATHS = Set.of("/write", "/api/v2/write", "/api/v3/write_lp", "/query");

  /// The release of InfluxDB that has both older APIs. Clients check for it.
  private static final String VERSION = "1.8.10";

  /// The retention policy to which InfluxDB sends a write that names none.
  private static final String DEFAULT_POLICY = "autogen";

  private static final int BODY_BYTES_MAX = 32 << 20;
  private static final long TABLE_BYTES_MIN = 1 << 20;
  private static final int FORM_BYTES_MAX = 8192;

  /// Bodies are outside the memory budget. This many are unpacked at a time, and the bodies that
  /// have been received can take as much as this many of the largest.
  private static final int BODIES = 4;

  private final Service service;
  private final Tokens tokens;
  private final int bodyLimit;
  private final AtomicLong received = new AtomicLong();
  private final Semaphore running = new Semaphore(BODIES, true);

  WriteApi(Service service, Tokens tokens) {
    this.tokens = tokens;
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
          ? ForwardedRequests.forward(service, peer, plain)
          : handleForwarded(peer, plain);
    } catch (Rejection e) {
      return failure(e);
    }
  }

  /// Answers `/ping` and `/health`, which need no login.
  static Response probe(Request request, List<String> problems) {
    Map<String, Object> report =
        Map.of(
            "name",
            "varve",
            "status",
            problems.isEmpty() ? "pass" : "fail",
            "message",
            problems.isEmpty() ? "ready for writes" : String.join("; ", problems),
            "checks",
            List.of(),
            "version",
            VERSION);
    boolean brief =
        request.path().equals("/ping")
            && problems.isEmpty()
            && !parameter(request, "verbose").equals("true");
    return new Response(
        brief ? 204 : problems.isEmpty() ? 200 : 503,
        "application/json",
        brief ? new byte[0] : JsonMapper.shared().writeValueAsBytes(report),
        Map.of("X-Influxdb-Version", VERSION, "X-Influxdb-Build", "Varve"));
  }

  private Response query(Peer peer, Request request) {
    Identity user = peer.identifyOnce(request);
    SetupQuery query = SetupQuery.parse(parameter(request, "q"));
    if (query == null) {
      throw new Rejection(
          400, "only CREATE DATABASE name and SHOW DATABASES are supported here; query with SQL");
    }
    Map<String, Object> result = new LinkedHashMap<>(Map.of("statement_id", 0));
    try {
      String name = query.database();
      if (name == null) {
        result.put(
            "series",
            List.of(
                Map.of(
                    "name",
                    "databases",
                    "columns",
                    List.of("name"),
                    "values",
                    run(peer, user, SeriesClient::databases).stream().map(List::of).toList())));
      } else {
        var _ =
            run(
                peer,
                user,
                client -> {
                  client.create(name);
                  return true;
                });
      }
    } catch (SqlException e) {
      throw new Rejection(
          e.code().equals("42501") ? 403 : e.code().matches("(22|42|54).*") ? 400 : 503,
          e.reason());
    }
    return Response.json(Map.of("results", List.of(result)));
  }

  /// Serves a request that [#handle] has forwarded from another node.
  Response handleForwarded(Peer peer, Request request) {
    try {
      return request.path().equals("/query") ? query(peer, request) : write(peer, request);
    } catch (Rejection e) {
      return failure(e);
    }
  }

  /// Moves the credentials to a Basic header and all else to the query, which is what a follower
  /// passes to the leader.
  private Request normalize(Request request) {
    boolean third = request.path().startsWith("/api/v3/");
    HttpHeaders headers = new DefaultHttpHeaders().set("Authorization", authorization(request));
    if (request.path().equals("/query")) {
      // A page of another site can make a browser send a GET without an Origin header.
      if (request.header("Sec-Fetch-Site").endsWith("-site")) {
        throw new Rejection(403, "requests from other origins are not allowed");
      }
      String form =
          request.query()
              + "&"
              + new String(
                  request.body(), 0, Math.min(request.body().length, FORM_BYTES_MAX), UTF_8);
      return new Request(
          "POST",
          "/query",
          "q=" + URLEncoder.encode(parameter(form, "q"), UTF_8),
          headers,
          new byte[0]);
    }
    // A bucket is named `database/policy`.
    String[] bucket =
        parameter(request, request.path().equals("/api/v2/write") ? "bucket" : "db").split("/", 2);
    String policy =
        Stream.of(bucket.length > 1 ? bucket[1] : "", parameter(request, "rp"))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("/"));
    String precision = parameter(request, "precision");
    String query =
        "db=%s&rp=%s&precision=%s&encoding=%s&whole=%s"
            .formatted(
                URLEncoder.encode(bucket[0], UTF_8),
                URLEncoder.encode(policy.equals(DEFAULT_POLICY) ? "" : policy, UTF_8),
                URLEncoder.encode(third && precision.isEmpty() ? "auto" : precision, UTF_8),
                URLEncoder.encode(request.header("Content-Encoding"), UTF_8),
                third && parameter(request, "accept_partial").equalsIgnoreCase("false"));
    return new Request(request.method(), "/write", query, headers, request.body());
  }

  private String authorization(Request request) {
    String header = request.header("Authorization").strip();
    String[] parts = header.split(" +", 2);
    String scheme = parts[0].toLowerCase(Locale.ROOT);
    String password = parameter(request, "p");
    if (scheme.equals("bearer") && tokens.find(header) != null) {
      return header;
    } else if (parts.length == 1 || !Set.of("basic", "bearer", "token").contains(scheme)) {
      // Clients without a token send the scheme alone.
      String user = parameter(request, "u");
      header =
          password.isEmpty() ? "" : basic((user.isEmpty() ? User.DEFAULT : user) + ":" + password);
    } else if (!scheme.equals("basic")) {
      header = basic(parts[1].contains(":") ? parts[1] : User.DEFAULT + ":" + parts[1]);
    }
    // Writers of version 1 send the first two if they are given no login.
    boolean isNoLogin =
        header.isEmpty()
            || header.equals(basic(":"))
            || (header.equals(basic("root:root"))
                && Peer.join(Identity.find(service, "root")).isEmpty());
    return isNoLogin || hasNoLogins() ? "" : header;
  }

  /// InfluxDB without authentication ignores any credentials.
  private boolean hasNoLogins() {
    User only = service.users.cached(User.DEFAULT);
    return only != null && only.isOpen() && service.users.cachedNames().size() == 1;
  }

  private static String basic(String credentials) {
    return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  private static String parameter(Request request, String name) {
    return parameter(request.query(), name);
  }

  private static String parameter(String query, String name) {
    try {
      return new QueryStringDecoder(query, false)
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
      LineProtocol lines = new LineProtocol(unpack(request), unitNanos, ArrivalTimes.reserve(1));
      boolean whole = parameter(request, "whole").equals("true");
      long valid = whole ? StreamSupport.stream(lines.spliterator(), false).count() : 0;
      SeriesWriter.Outcome outcome =
          lines.invalid() > 0
              ? new SeriesWriter.Outcome(0, valid, null)
              : store(peer, user, request, whole, lines);
      long dropped = lines.invalid() + outcome.rejected();
      service.stats().writtenLines.add(outcome.written());
      service.stats().droppedLines.add(dropped);
      if (dropped > 0) {
        throw new Rejection(
            400,
            "%s: %s; written=%d dropped=%d"
                .formatted(
                    whole ? "nothing is written" : "partial write",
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
      Peer peer, Identity user, Request request, boolean whole, LineProtocol lines) {
    String database = parameter(request, "db");
    String policy = parameter(request, "rp");
    long setting = service.config().number(Setting.WRITE_MAX_SIZE);
    long maxSize = setting == 0 ? 0 : Math.max(TABLE_BYTES_MIN, setting);
    return run(
        peer,
        user,
        client ->
            client.write(
                database.isEmpty() ? Parser.DATABASE : database, policy, maxSize, whole, lines));
  }

  private <T> T run(Peer peer, Identity user, Function<SeriesClient, T> work) {
    BrowserClient<SeriesClient> client =
        new BrowserClient<>(
            service,
            user,
            peer,
            "influx",
            principal -> new SeriesClient(service.sql(), principal),
            SeriesClient::abort,
            SeriesClient::close);
    try {
      return peer.onSqlWorker(client::close, () -> work.apply(client.get()));
    } finally {
      client.close();
    }
  }

  private byte[] unpack(Request request) {
    String encoding = parameter(request, "encoding");
    if (encoding.matches("(?i)br|compress|deflate|lz4|snappy|zlib|zstd")) {
      throw new Rejection(415, "the content encoding must be gzip or identity");
    } else if (!encoding.matches("(?i)(x-)?gzip")) {
      return request.body(); // InfluxDB 1 ignores other values, such as the name of a charset.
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
