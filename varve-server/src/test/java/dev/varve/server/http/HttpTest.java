package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.compat.Programs;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Sends raw HTTP requests to a server.
class HttpTest {
  private static final String HOST = "Host: localhost";
  private static final String JSON = "Content-Type: application/json";
  private static final Path ALERTS = Path.of("../docs/operations/alerts.yml");
  private static final Path DASHBOARD = Path.of("../docs/operations/grafana-dashboard.json");

  @AutoClose private TestServer varve;

  private Socket connect() throws IOException {
    Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), varve.server.httpPort().orElseThrow());
    socket.setSoTimeout(90_000);
    return socket;
  }

  private static byte[] request(String line, String body, String... headers) {
    return (line
            + " HTTP/1.1\r\nContent-Length: "
            + body.length()
            + "\r\n"
            + String.join("\r\n", headers)
            + "\r\n\r\n"
            + body)
        .getBytes(UTF_8);
  }

  /// Asserts the status and returns the body.
  private static String exchange(Socket socket, int status, byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    var in = new DataInputStream(socket.getInputStream());
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) in.readByte());
    }
    int length =
        Integer.parseInt(head.toString().replaceAll("(?si).*content-length: (\\d+).*", "$1"));
    String body = new String(in.readNBytes(length), UTF_8);
    assertEquals("HTTP/1.1 " + status, head.substring(0, 12), body);
    return body;
  }

  private String expect(int status, byte[] request) throws IOException {
    try (Socket socket = connect()) {
      return exchange(socket, status, request);
    }
  }

  private static byte[] get(String path, String... headers) {
    return request("GET " + path, "", headers);
  }

  private static byte[] command(String line, String... headers) {
    return request("POST /api/commands", "{\"lines\":[\"" + line + "\"]}", headers);
  }

  private static String basic(String credentials) {
    return "Authorization: Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  @Test
  void other_origins_and_host_names_are_rejected() throws IOException {
    varve = new TestServer("http-hosts=db.example");
    expect(403, command("incr n", JSON, "Host: other.example", "Origin: http://other.example"));
    expect(403, command("incr n", JSON, HOST, "Origin: http://localhost:1"));
    expect(403, command("incr n", JSON, HOST, "Origin: null"));
    expect(403, command("incr n", JSON));
    expect(415, command("incr n", HOST, "Content-Type: text/plain"));
    expect(405, get("/api/commands", HOST));
    expect(403, get("/metrics", "Host: 127.0.0.1.example"));
    expect(200, get("/readyz", "Host: other.example"));
    expect(200, get("/", "Host: [::1]:9090"));
    assertEquals(
        "[{\"integer\":\"1\"}]",
        expect(200, command("incr n", JSON, "Host: db.example", "Origin: https://db.example")));
  }

  @Test
  void a_preferred_port_that_is_taken_gives_way_to_a_free_one() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      varve = new TestServer("http-port=auto:" + taken.getLocalPort());
      expect(200, get("/livez", HOST));
    }
  }

  @Test
  @Tag("slow")
  void users_and_the_login_limit_apply() throws IOException {
    varve = new TestServer("password=se:cret", "login-attempts=2");
    expect(200, get("/livez", HOST));
    expect(401, command("ping", HOST, JSON));
    expect(
        200,
        command("acl setuser metrics on >m +varve|stats", HOST, JSON, basic("default:se:cret")));
    expect(200, command("acl setuser app on >a +get ~*", HOST, JSON, basic("default:se:cret")));
    assertTrue(expect(200, command("get k", HOST, JSON, basic("metrics:m"))).contains("NOPERM"));
    try (Socket shared = connect()) {
      exchange(shared, 200, get("/metrics", HOST, basic("metrics:m")));
      exchange(shared, 401, get("/metrics", HOST));
      exchange(shared, 403, get("/api/status", HOST, basic("app:a")));
    }
    for (String credentials : List.of("metrics", "metrics:wrong", "metrics:wrong", "metrics:m")) {
      expect(401, get("/metrics", HOST, basic(credentials)));
    }
  }

  @Test
  @Tag("slow")
  void bad_requests_and_large_replies_are_bounded() throws IOException {
    varve = new TestServer();
    expect(404, get("/../http/index.html", HOST));
    expect(404, get("/Routes.class", HOST));
    expect(400, command("get 'unclosed", HOST, JSON));
    expect(400, request("POST /api/commands", "[".repeat(5000), HOST, JSON));
    expect(400, request("POST /api/commands", "", HOST, JSON));
    expect(413, "POST / HTTP/1.1\r\nContent-Length: 99999999\r\n\r\n".getBytes(UTF_8));
    String post = "POST /api/sql HTTP/1.1\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n";
    String token = ApiClient.anonymous(varve).logIn().authorization();
    expect(413, post.formatted("Bearer guessed", (64 << 10) + 1).getBytes(UTF_8));
    expect(413, post.formatted(token, (1 << 20) + 1).getBytes(UTF_8));
    varve.connect().call("set k " + "x".repeat(100_000));
    String reply = expect(200, command("mget" + " k".repeat(20), HOST, JSON));
    assertTrue(reply.length() < 400_000 && reply.contains("\"omitted\":16"));
  }

  @Test
  void disconnecting_cancels_a_blocked_command() throws IOException {
    varve = new TestServer();
    try (Socket socket = connect()) {
      socket.getOutputStream().write(command("blpop jobs 0", HOST, JSON));
      TestServer.await(() -> varve.service().stats().blockedClients.get() == 1);
    }
    TestServer.await(() -> varve.service().stats().blockedClients.get() == 0);
    varve.connect().call("rpush jobs kept");
    assertEquals("[\"kept\"]", expect(200, command("lpop jobs", HOST, JSON)));
  }

  @Test
  void port_can_be_off_and_a_busy_one_is_reported() {
    varve = new TestServer("http-port=off");
    assertTrue(varve.server.httpPort().isEmpty());
    assertThrows(UsageException.class, () -> new TestServer("http-port=" + varve.server.port()));
  }

  @Test
  void health_checks_report_a_failed_store() throws IOException {
    FaultFileSystem files = new FaultFileSystem(new MemoryFileSystem());
    varve =
        new TestServer(
            Varve.open(files, Path.of("/store"), StoreOptions.defaults(), ProgressListener.NONE));
    Keyspace plain = varve.store.keyspace("plain");
    assertEquals("ok\n", expect(200, get("/readyz", HOST)));
    files.with(FaultRule.when(FaultRule.changes()).then(new Fault.Refused(Fault.Errno.EIO)));
    assertThrows(RuntimeException.class, () -> plain.put(new byte[1], new byte[1]));
    files.heal();
    assertTrue(expect(503, get("/livez", HOST)).contains("the store has failed"));
    assertTrue(expect(503, get("/readyz", HOST)).contains("the store has failed"));
    assertThrows(StoreFailedException.class, varve::close);
  }

  @Test
  void a_store_without_memory_is_not_ready_until_some_is_freed() throws IOException {
    varve =
        new TestServer(
            Varve.open(
                new MemoryFileSystem(),
                Path.of("/store"),
                StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(4)),
                ProgressListener.NONE));
    Keyspace plain = varve.store.keyspace("plain", KeyspaceOptions.of(EngineKind.HASH));
    assertThrows(LimitException.class, () -> plain.put(new byte[1], new byte[5 << 20]));
    expect(200, get("/readyz", HOST));
    assertThrows(
        LimitException.class,
        () ->
            IntStream.range(0, 100)
                .forEach(i -> plain.put(new byte[] {(byte) i}, new byte[100_000])));
    assertTrue(expect(503, get("/readyz", HOST)).contains("memory"));
    expect(200, get("/livez", HOST));
    plain.deleteRange(KeyRange.all());
    expect(200, get("/readyz", HOST));
  }

  private String scrapeAllEngines() throws IOException {
    varve = new TestServer();
    for (EngineKind engine : EngineKind.values()) {
      varve
          .store
          .keyspace("a\"b" + engine, KeyspaceOptions.of(engine))
          .put(new byte[1], new byte[1]);
    }
    TestClient client = varve.connect();
    client.call("set a 1", "set b 2");
    varve.store.flush();
    return expect(200, get("/metrics", HOST));
  }

  @Test
  @Tag("slow")
  void dashboard_and_alerts_use_only_live_metrics() throws IOException {
    String metrics = scrapeAllEngines();
    assertTrue(metrics.contains("varve_commands_total{command=\"set\"} 2.0"));
    assertTrue(metrics.contains("varve_keys{db=\"0\"} 2.0"));
    assertTrue(
        metrics.contains("varve_keyspace_entries{engine=\"BTREE\",keyspace=\"a\\\"bBTREE\"} 1.0"));
    Set<String> live =
        metrics.lines().map(line -> line.split("[{ ]", 2)[0]).collect(Collectors.toSet());
    Pattern.compile("(varve|jvm)_\\w+")
        .matcher(Files.readString(ALERTS) + Files.readString(DASHBOARD))
        .results()
        // These exist only with what they describe; RunbookTest and the cluster's tests find them.
        .filter(
            name ->
                !name.group()
                    .matches(
                        "varve_(role|slot|subscription|device|cluster|site|maintenance_(age|interval))_.*"))
        .forEach(name -> assertTrue(live.contains(name.group()), name.group()));
  }

  @Test
  @Tag("acceptance")
  void promtool_accepts_metrics_alerts_and_dashboard_queries(@TempDir Path directory)
      throws Exception {
    assertEquals("", Programs.run(scrapeAllEngines(), "promtool", "check", "metrics"));
    StringBuilder rules = new StringBuilder(Files.readString(ALERTS));
    for (JsonNode query : new ObjectMapper().readTree(DASHBOARD.toFile()).findValues("expr")) {
      rules.append(
          "      - {record: q"
              + rules.length()
              + ", expr: "
              + query.toString().replace("$__rate_interval", "1m")
              + "}\n");
    }
    Programs.run(
        "",
        "promtool",
        "check",
        "rules",
        Files.writeString(directory.resolve("rules.yml"), rules).toString());
  }
}
