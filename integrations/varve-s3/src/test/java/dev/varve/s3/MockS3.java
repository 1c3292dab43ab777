package dev.varve.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/// The bucket `test` in memory, on loopback. A test's rule gives it the habits of other services.
public final class MockS3 implements AutoCloseable {
  /// A request before its body is read.
  public record Request(String method, String key, Map<String, String> query, HttpExchange http) {
    public String header(String name) {
      return http.getRequestHeaders().getFirst(name);
    }
  }

  /// A reply with a text, such as an error.
  public record Reply(int status, String text) {
    public static Reply error(int status, String code) {
      return new Reply(status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }
  }

  /// Returns a reply, or null to serve the request.
  public interface Rule {
    Reply apply(Request request) throws IOException, InterruptedException;
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Stored(byte[] bytes, String tag, String write) {}

  public volatile Rule rule = _ -> null;
  public final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  /// The keys that cannot be read, and the class under which they are listed.
  public final Map<String, String> cold = new ConcurrentHashMap<>();

  volatile boolean ignoresConditions;
  volatile boolean ignoresRanges;

  private final NavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();
  private final Map<String, NavigableMap<Integer, byte[]>> uploads = new HashMap<>();
  private final Map<String, String> writes = new HashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  public MockS3() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/test", this::serve);
    server.start();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  public Set<String> keys() {
    return new TreeSet<>(objects.keySet());
  }

  public synchronized void put(String key, byte[] bytes) {
    objects.put(key, new Stored(bytes, "\"" + UUID.randomUUID() + '"', ""));
  }

  private void serve(HttpExchange http) throws IOException {
    Map<String, String> query = new HashMap<>();
    for (String pair : Objects.toString(http.getRequestURI().getRawQuery(), "").split("&", 0)) {
      String[] parts = (pair + "=").split("=", 3);
      query.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
    }
    String key = http.getRequestURI().getPath().replaceFirst("/test/?", "");
    Request request = new Request(http.getRequestMethod(), key, query, http);
    requests.add(request);
    if ("close".equals(request.header("Connection"))) {
      http.getResponseHeaders().set("Connection", "close");
    }
    try (http) {
      Reply reply = rule.apply(request);
      byte[] body = http.getRequestBody().readAllBytes();
      reply = reply != null ? reply : answer(request, body);
      if (reply != null) {
        send(request, reply.status, reply.text.getBytes(UTF_8));
      }
    } catch (InterruptedException _) {
      // The mock is closing.
    }
  }

  private static void send(Request request, int status, byte[] body) throws IOException {
    boolean isHead = request.method.equals("HEAD");
    request.http.getResponseHeaders().set("Content-Length", "" + body.length);
    request.http.sendResponseHeaders(status, isHead || body.length == 0 ? -1 : body.length);
    if (!isHead && body.length > 0) {
      request.http.getResponseBody().write(body);
    }
  }

  private Reply answer(Request request, byte[] body) throws IOException {
    if (request.query.containsKey("list-type")) {
      return list(request.query.getOrDefault("prefix", ""));
    } else if (!request.method.equals("GET") && !request.method.equals("HEAD")) {
      return change(request, body);
    } else if (request.query.containsKey("uploads")) {
      return new Reply(200, "<ListMultipartUploadsResult/>");
    }
    Stored object = objects.get(request.key);
    if (object == null) {
      return Reply.error(404, "NoSuchKey");
    } else if (cold.containsKey(request.key) && request.method.equals("GET")) {
      return Reply.error(403, "InvalidObjectState");
    }
    request.http.getResponseHeaders().set("ETag", object.tag);
    request.http.getResponseHeaders().set("x-amz-meta-varve-write", object.write);
    if (request.header("Range") == null || ignoresRanges) {
      send(request, 200, object.bytes);
    } else {
      String[] ends = request.header("Range").split("[=-]", -1);
      int end = Math.min(object.bytes.length, Integer.parseInt(ends[2]) + 1);
      send(request, 206, Arrays.copyOfRange(object.bytes, Integer.parseInt(ends[1]), end));
    }
    return null;
  }

  private Reply list(String prefix) {
    Set<String> entries = new TreeSet<>();
    objects
        .subMap(prefix, prefix + Character.MAX_VALUE)
        .forEach((key, object) -> {
          int slash = key.indexOf('/', prefix.length());
          entries.add(
              slash >= 0
                  ? "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>"
                      .formatted(key.substring(0, slash + 1))
                  : ("<Contents><Key>%s</Key><Size>%d</Size><ETag>%s</ETag><StorageClass>%s</StorageClass>"
                         + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>")
                      .formatted(
                          key,
                          object.bytes.length,
                          object.tag,
                          cold.getOrDefault(key, "STANDARD")));
        });
    return new Reply(
        200,
        "<ListBucketResult><IsTruncated>false</IsTruncated>"
            + String.join("", entries)
            + "</ListBucketResult>");
  }

  private synchronized Reply change(Request request, byte[] body) {
    String write = Objects.toString(request.header("x-amz-meta-varve-write"), "");
    String upload = request.query.get("uploadId");
    if (request.query.containsKey("delete")) {
      Pattern.compile("<Key>(.*?)</Key>")
          .matcher(new String(body, UTF_8))
          .results()
          .forEach(key -> objects.remove(key.group(1)));
      return new Reply(200, "<DeleteResult/>");
    } else if (request.query.containsKey("uploads")) {
      String id = UUID.randomUUID().toString();
      uploads.put(id, new TreeMap<>());
      writes.put(id, write);
      return new Reply(
          200,
          "<InitiateMultipartUploadResult><UploadId>"
              + id
              + "</UploadId></InitiateMultipartUploadResult>");
    } else if (upload == null) {
      return store(request, body, write);
    } else if (!uploads.containsKey(upload)) {
      return Reply.error(404, "NoSuchUpload");
    } else if (request.method.equals("DELETE")) {
      uploads.remove(upload);
      return new Reply(204, "");
    } else if (request.method.equals("PUT")) {
      uploads.get(upload).put(Integer.valueOf(request.query.get("partNumber")), body);
      request.http.getResponseHeaders().set("ETag", "\"part\"");
      return new Reply(200, "");
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    uploads.remove(upload).values().forEach(whole::writeBytes);
    return store(request, whole.toByteArray(), writes.get(upload));
  }

  private Reply store(Request request, byte[] bytes, String write) {
    Stored old = objects.get(request.key);
    String wanted = request.header("If-Match");
    if (!ignoresConditions
        && (wanted != null
            ? old == null || !Conditions.isSame(wanted, old.tag)
            : old != null && request.header("If-None-Match") != null)) {
      return Reply.error(412, "PreconditionFailed");
    }
    String tag = "\"" + UUID.randomUUID() + '"';
    objects.put(request.key, new Stored(bytes, tag, write));
    cold.remove(request.key);
    request.http.getResponseHeaders().set("ETag", tag);
    return new Reply(
        200,
        request.method.equals("PUT")
            ? ""
            : "<CompleteMultipartUploadResult><ETag>"
                + tag
                + "</ETag></CompleteMultipartUploadResult>");
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
