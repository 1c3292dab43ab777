package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.sql.ingest.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The line protocol over HTTP.
class WriteApiTest {
  private static final int LIMIT = 256 << 10;

  @AutoClose
  private final TestServer varve = new TestServer("max-request=256KiB", "write-max-size=2MiB");

  private final ApiClient anonymous = ApiClient.anonymous(varve);
  private final ApiClient admin = anonymous.logIn();

  private static HttpRequest.Builder post(ApiClient client, String target, String body) {
    return client.request(target).POST(BodyPublishers.ofString(body));
  }

  private static int status(HttpRequest.Builder request) {
    return ApiClient.send(request).join().statusCode();
  }

  private HttpRequest.Builder packed(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return anonymous
        .request("/api/v2/write")
        .header("Content-Encoding", "gzip")
        .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes.toByteArray())));
  }

  @Test
  @Tag("slow")
  void both_versions_write_and_a_partial_write_keeps_the_valid_lines() {
    assertEquals(
        204, status(post(anonymous, "/write?db=other&precision=s", "heat,j=a deg=1.5 60")));
    HttpResponse<String> partial =
        ApiClient.send(
                post(anonymous, "/api/v2/write?precision=ms", "heat deg=\nheat deg=2,n=3i 120000"))
            .join();
    assertEquals(400, partial.statusCode());
    assertTrue(partial.body().matches(".*line 1: field deg .*written=1 dropped=1.*"));
    assertEquals(
        "60 a 1.5, 120 2 3",
        admin.value(
            "s",
            "SELECT string_agg(concat_ws(' ', extract(epoch FROM ts)::int, j, deg, n), ', '"
                + " ORDER BY ts) FROM heat"));
    String metrics = admin.get("/metrics").body();
    assertTrue(metrics.contains("varve_lines_written_total 2"), metrics);
    assertTrue(metrics.contains("varve_lines_dropped_total 1"));
    String options = admin.value("s", "SELECT reloptions FROM pg_class WHERE relname = 'heat'");
    assertTrue(options.contains("max_size=2"), options);

    admin.sql("s", "CREATE DATABASE other");
    assertEquals(204, status(post(anonymous, "/api/v2/write?bucket=other/rp", "heat deg=9")));
    assertEquals("9", admin.value("s", "USE other; SELECT sum(deg) FROM heat"));
  }

  @Test
  @Tag("slow")
  void a_write_needs_a_login_and_privileges() {
    admin.sql("s", "CREATE TABLE m (ts TIMESTAMPTZ, f FLOAT) TIMESERIES(ts)");
    TestClient users = varve.connect();
    users.call("acl setuser w on >a:b +sql", "acl setuser r on >r +sql", "acl setuser k on >k");
    admin.sql("s", "GRANT INSERT ON m TO w, k");
    assertEquals(204, status(post(anonymous.withPassword("root:root"), "/write", "open f=1")));
    assertEquals(401, status(post(anonymous, "/write?u=other&p=root", "open f=1")));
    users.call("acl setuser default >secret");
    assertEquals(401, status(post(anonymous, "/write?u=root&p=root", "open f=1")));
    ApiClient token = new ApiClient(anonymous.port(), "Token w:a:b");
    ApiClient owner = new ApiClient(anonymous.port(), "Token secret");
    assertEquals(401, status(post(anonymous, "/write", "m f=1")));
    assertEquals(204, status(post(anonymous, "/write?u=w&p=a%3Ab", "m f=1")));
    assertEquals(401, status(post(anonymous, "/write?u=w&p=wrong", "m f=1")));
    assertEquals(403, status(post(anonymous.withPassword("r:r"), "/write", "m f=1")));
    assertEquals(403, status(post(anonymous.withPassword("k:k"), "/write", "m f=1")));
    assertEquals(204, status(post(token, "/api/v2/write", "m f=1")));
    assertEquals(403, status(post(token, "/api/v2/write", "m f=1\nm added=1")));
    assertEquals(204, status(post(owner, "/api/v2/write", "m added=1")));
    assertEquals(403, status(post(owner, "/write", "m f=1").header("Origin", "http://a.example")));
    assertEquals(204, status(post(token, "/api/v2/write", "m f=1")));
    ApiClient again = anonymous.withPassword("default:secret").logIn();
    users.call("acl setuser w resetpass >changed");
    assertEquals(401, status(post(token, "/api/v2/write", "m f=1")));
    assertEquals("4", again.value("t", "SELECT count(*) FROM m"));
  }

  @Test
  @Tag("slow")
  void malformed_and_oversized_requests_store_nothing() throws IOException {
    String full = "mm f=1i\n".repeat(LIMIT / 8);
    assertEquals(204, status(packed(full)));
    assertEquals(204, status(post(anonymous, "/write", full)));
    assertEquals(413, status(packed(full + "\n")));
    assertEquals(413, status(post(anonymous, "/write", full + "\n")));
    assertEquals(400, status(post(anonymous, "/write?precision=d", "mm f=1i")));
    assertEquals(
        400, status(post(anonymous, "/write", "mm f=1").header("Content-Encoding", "gzip")));
    assertEquals(415, status(post(anonymous, "/write", "mm f=1").header("Content-Encoding", "br")));
    assertEquals(405, anonymous.get("/write").statusCode());
    assertEquals(204, status(post(anonymous, "/write", "")));
    assertEquals(Integer.toString(LIMIT / 4), admin.value("s", "SELECT count(*) FROM mm"));
  }

  @Test
  @Timeout(120)
  void unfinished_bodies_share_an_allowance_and_release_it() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    while (status(post(anonymous, "/write", " ".repeat(LIMIT))) != 503 && sockets.size() < 20) {
      sockets.add(new Socket(InetAddress.getLoopbackAddress(), anonymous.port()));
      String head = "POST /write HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + LIMIT;
      byte[] request = (head + "\r\n\r\n" + " ".repeat(LIMIT - 1)).getBytes(UTF_8);
      sockets.getLast().getOutputStream().write(request);
    }
    assertTrue(sockets.size() > 3 && sockets.size() < 20);
    for (Socket socket : sockets) {
      socket.close();
    }
    while (status(post(anonymous, "/write", " ".repeat(LIMIT))) != 204) {
      Thread.onSpinWait();
    }
  }

  @Test
  void writers_of_each_version_set_up_and_repeat_their_batches() {
    assertTrue(anonymous.get("/ping").headers().firstValue("X-Influxdb-Version").isPresent());
    assertTrue(anonymous.get("/health").body().contains("\"pass\""));
    assertEquals(200, status(post(anonymous, "/query", "q=CREATE+DATABASE+%22a%3B%5C%22b%22")));
    assertTrue(anonymous.get("/query?q=show+databases").body().contains("[\"a;\\\"b\"]"));
    assertEquals(400, status(post(anonymous, "/query?q=DROP+DATABASE+varve", "")));
    assertEquals(
        403,
        status(
            anonymous
                .request("/query?q=CREATE+DATABASE+x")
                .header("Sec-Fetch-Site", "cross-site")));
    assertEquals(
        204,
        status(
            post(anonymous, "/api/v2/write?bucket=one&precision=s", "m,k=a v=1,w=1 1700000000")));
    // Its history is in the main database, so its later lines stay there.
    assertEquals(200, status(post(anonymous, "/query?q=CREATE+DATABASE+one", "")));
    for (String bucket : List.of("one", "two", "one")) {
      assertEquals(
          204,
          status(
              post(
                      anonymous,
                      "/api/v3/write_lp?db=" + bucket,
                      "m,k=a v=2 1700000000000\nm,k=a v=3 1700000000000000001")
                  .header("Authorization", "Bearer any")));
    }
    assertEquals(
        400, status(post(anonymous, "/api/v3/write_lp?accept_partial=false", "m v=9\nm v=")));
    assertEquals(
        "one 2 1, one 3, two 2, two 3",
        admin.value(
            "s",
            "SELECT string_agg(concat_ws(' ', _bucket, v, w), ', ' ORDER BY _bucket, v) FROM m"));
  }

  @Test
  void retention_policies_stay_apart() {
    admin.sql("s", "CREATE DATABASE plant");
    List<String> targets =
        List.of(
            "/write?db=%s",
            "/write?db=%s&rp=raw",
            "/write?db=%s&rp=hourly",
            "/api/v2/write?bucket=%s/raw",
            "/api/v2/write?bucket=%s/raw/old",
            "/api/v3/write_lp?db=%s/daily",
            "/write?db=%s&rp=autogen",
            "/api/v2/write?bucket=%s/");
    for (String database : List.of("unknown", "plant")) {
      for (int i = 0; i < targets.size(); i++) {
        String path = targets.get(i).formatted(database) + "&precision=s";
        assertEquals(204, status(post(anonymous, path, "m,k=a v=" + i + " 1700000000")), path);
      }
      assertEquals(
          "hourly 2, raw 3, raw/old 4, daily 5, 7",
          admin.value(
              "s",
              (database.equals("plant") ? "USE plant; " : "")
                  + "SELECT string_agg(concat_ws(' ', _rp, v), ', ' ORDER BY v) FROM m"));
    }
  }

  @Test
  void concurrent_requests_extend_one_table() {
    List<CompletableFuture<HttpResponse<String>>> replies =
        IntStream.range(0, 12)
            .mapToObj(i -> ApiClient.send(post(anonymous, "/write", "a f%d=1\nb f=1".formatted(i))))
            .toList();
    replies.forEach(reply -> assertEquals(204, reply.join().statusCode(), reply.join().body()));
    assertEquals("144", admin.value("s", "SELECT count(*) FROM a, b"));
  }

  @Test
  @Tag("slow")
  void a_server_without_logins_ignores_credentials() {
    for (String header : List.of("Token", "Token ", "Bearer ", "Token a:b", "Basic Og==", "X y")) {
      assertEquals(204, status(post(new ApiClient(anonymous.port(), header), "/write", "m f=1")));
    }
    assertEquals(204, status(post(anonymous, "/write?u=a&p=b", "m f=1")));
    varve.connect().call("acl setuser default >secret");
    for (String header : List.of("Token", "Token ", "Bearer ", "Token a:b", "Basic Og==", "X y")) {
      assertEquals(401, status(post(new ApiClient(anonymous.port(), header), "/write", "m f=1")));
    }
  }

  @Test
  @Tag("slow")
  void long_names_shared_keys_and_other_bytes_are_stored() {
    String name = "x".repeat(300);
    byte[] lines =
        ("m,k=a,t=\u00ff k=1,s=\"\u00fe\"," + name + "=2 1\nm,k=a,t=\u00ff k=3 1")
            .getBytes(ISO_8859_1);
    assertEquals(
        204,
        status(
            anonymous
                .request("/write")
                .header("Content-Encoding", "utf-8")
                .POST(BodyPublishers.ofByteArray(lines))));
    assertEquals(
        "a 3 ff fe 2",
        admin.value(
            "s",
            "SELECT string_agg(concat_ws(' ', k, k_double, encode(t, 'hex'), encode(s, 'hex'), "
                + Origin.LINES.name(name)
                + "), ', ') FROM m"));
    assertEquals(204, status(post(anonymous, "/write", "%sa f=1\n%<sb f=2".formatted(name))));
    assertEquals("2", admin.value("s", "SELECT sum(f) FROM " + Origin.LINES.name(name + "b")));
  }
}
