package dev.varve.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.auth.AuditLog;
import dev.varve.server.auth.Logins;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.login.CommandSession;
import dev.varve.server.redis.admin.Commands;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.LocalCommitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Tests logins, ACL rules, the audit log and TLS.
@Timeout(180)
final class SecurityTest {
  @TempDir Path directory;

  @Test
  @Tag("slow")
  void nothing_runs_before_a_login_and_a_login_may_be_pipelined() {
    try (TestServer server = new TestServer("password=secret")) {
      TestClient client = server.connect();
      for (Command<?> command : Commands.all().commands()) {
        String name = command.name().replace('|', ' ');
        if (!Set.of("auth", "hello", "quit", "reset").contains(name)) {
          client.expectPart(
              name
                  + " 1"
                      .repeat(Math.max(0, Math.abs(command.arity()) - name.split(" ", -1).length)),
              "NOAUTH");
        }
      }
      client.expectPart("HELLO 3", "-NOAUTH");
      assertEquals("OK", client.call("AUTH secret", "SET k " + "v".repeat(20_000)));
      assertTrue(client.call("RESET", "GET k").startsWith("-NOAUTH"));
    }
  }

  @Test
  void rules_cover_commands_keys_and_channels() {
    try (TestServer server = new TestServer()) {
      TestClient client = server.connect();
      client.expect(
          "ACL SETUSER u on >p ~a* %R~r* %W~w* &news.* +@all -@dangerous +config|get +sort -del"
              + " (+del ~t*)",
          "OK");
      client.expectPart("ACL SETUSER u (+ping (+select (+del )", "Syntax error");
      client.expect("AUTH u p", "OK");
      for (String allowed :
          List.of(
              "MSET a 1 w 2",
              "GET r",
              "COPY r w",
              "DEL t",
              "CONFIG GET port",
              "PUBLISH news.a m",
              "KV.CREATE a")) {
        assertFalse(client.call(allowed).startsWith("-"), allowed);
      }
      for (String denied :
          List.of(
              "MSET a 1 r 2",
              "GET w",
              "SET w v GET",
              "COPY w a",
              "DEL a",
              "GET t",
              "FLUSHALL",
              "CONFIG SET port 1",
              "PUBLISH x m",
              "PSUBSCRIBE news.a*",
              "KV.GET b k",
              "SORT a STORE r",
              "VARVE CHANGES 0")) {
        client.expectPart(denied, "-NOPERM");
      }
      client.expectPart("SORT a2 GET t*", "ACL");
      server.connect().expectPart("ACL LOG 1", "varve|changes");
    }
  }

  @Test
  void changed_rules_apply_to_queued_blocked_and_subscribed_clients() {
    try (TestServer server = new TestServer()) {
      TestClient admin = server.connect();
      admin.call("ACL SETUSER u on >p ~* &* +@all");
      TestClient queued = server.connect();
      TestClient blocked = server.connect();
      TestClient subscribed = server.connect();
      queued.call("AUTH u p", "MULTI", "SET k v");
      subscribed.call("AUTH u p", "SUBSCRIBE c");
      assertEquals("OK", blocked.send("AUTH u p", "BLPOP q 0").read());
      TestServer.await(() -> server.service().stats().blockedClients.get() == 1);
      admin.call("ACL SETUSER u resetkeys resetchannels", "LPUSH q x");
      queued.expectPart("EXEC", "NOPERM");
      assertTrue(blocked.read().startsWith("-NOPERM"));
      subscribed.expectClosed();
      admin.expect("ACL DELUSER u nobody", "1");
      queued.expectClosed();
    }
  }

  @Test
  @Tag("slow")
  void users_survive_a_restart_and_no_file_holds_a_secret() throws IOException {
    String audit = "audit-file=" + directory.resolve("audit/log");
    String rules;
    try (TestServer server =
        new TestServer(Varve.open(directory), audit, "slowlog-log-slower-than=0")) {
      TestClient client = server.connect();
      client.call(
          "ACL SETUSER u on >hunter1 >hunter2 <hunter1 +get ~a* (+set %W~b*)",
          "CONFIG SET requirepass hunter3", "AUTH hunter2 u", "ACL SETUSER u +set bogus");
      rules = client.call("ACL LIST");
      assertFalse(
          (rules
                  + client.call("SLOWLOG GET -1")
                  + client.call("ACL LOG")
                  + client.call("CONFIG GET *"))
              .contains("hunter"));
    }
    try (TestServer server = new TestServer(Varve.open(directory), audit)) {
      TestClient client = server.connect();
      assertEquals(rules, client.call("AUTH hunter3", "ACL LIST"));
      client.expectPart("KV.GET varve:layer:redis:users u", "must not start");
      client.expectPart("VARVE CHANGES 0 KEYSPACE varve:layer:redis:users", "must not start");
      client.expectPart("AUTH u hunter1", "-WRONGPASS");
      client.expect("AUTH u hunter2", "OK");
      client.expectPart("SET a hunter", "-NOPERM");
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertFalse(Files.readString(file, ISO_8859_1).contains("hunter"), file::toString);
      }
    }
    assertEquals(
        Set.of("admin ok", "admin error", "login ok", "login rejected", "denied key"),
        Files.readAllLines(directory.resolve("audit/log")).stream()
            .map(JsonMapper.shared()::readTree)
            .map(line -> line.get("event").asString() + " " + line.get("outcome").asString())
            .collect(Collectors.toSet()));
    try (TestServer server = new TestServer(Varve.open(directory), "reset-default-user=true")) {
      server.connect().expect("ACL USERS", "[default, u]");
    }
  }

  @Test
  void digest_rules_of_redis_are_imported_and_salted() {
    String digestOfAbc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    try (TestServer server = new TestServer()) {
      TestClient client = server.connect();
      assertFalse(
          client.call("ACL SETUSER u on #" + digestOfAbc, "ACL GETUSER u").contains(digestOfAbc));
      client.expect("AUTH u abc", "OK");
    }
  }

  @Test
  void failed_logins_are_limited_for_a_minute() {
    AtomicLong clock = new AtomicLong();
    Logins logins = new Logins(TestServer.config("login-attempts=1"), clock::get);
    Function<String, String> attempt =
        name -> logins.attempt(InetAddress.getLoopbackAddress(), name, null, new byte[0]).name();
    assertEquals(
        "REJECTED LIMITED REJECTED REJECTED REJECTED REJECTED LIMITED",
        Stream.of("a", "a", "b", "c", "d", "e", "f").map(attempt).collect(Collectors.joining(" ")));
    clock.set(TimeUnit.MINUTES.toNanos(1));
    assertEquals("REJECTED", attempt.apply("a"));
    try (TestServer server = new TestServer("password=p", "login-attempts=2")) {
      assertTrue(
          server
              .connect()
              .call("AUTH p", "AUTH x", "HELLO 2 AUTH default y", "AUTH p")
              .contains("too many failed logins"));
    }
  }

  /// A service opens no socket, so nothing is ever bound to these addresses.
  @Test
  void exposed_server_needs_a_password_for_every_user() {
    try (Store store = Varve.inMemory()) {
      assertThrows(
          UsageException.class,
          () ->
              Services.open(
                  store,
                  TestServer.config("bind=0.0.0.0"),
                  new LocalCommitter(store),
                  null,
                  Tuning.STANDARD));
      try (Services services =
              Services.open(
                  store,
                  TestServer.config("bind=0.0.0.0", "password=p"),
                  new LocalCommitter(store),
                  null,
                  Tuning.STANDARD);
          CommandSession session =
              services
                  .redis()
                  .openCommands(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), null)) {
        services.start();
        assertEquals(Reply.OK, session.login("default", "p").join());
        assertTrue(
            TestClient.show(session.execute(Args.of("ACL", "SETUSER", "u", "on", "nopass")).join())
                .contains("needs a password"));
      }
    }
  }

  @Test
  @Tag("slow")
  void audit_log_rotates() throws IOException {
    try (AuditLog log =
        new AuditLog(
            TestServer.config(
                "audit-file=" + directory.resolve("log"),
                "audit-file-size=1KiB",
                "audit-files=3"))) {
      IntStream.range(0, 100).forEach(i -> log.record("login", "line\n\"" + i, "", "", "ok"));
    }
    assertEquals(Set.of("log", "log.1", "log.2"), Set.of(directory.toFile().list()));
    assertEquals(
        "line\n\"99",
        JsonMapper.shared()
            .readTree(Files.readAllLines(directory.resolve("log")).getLast())
            .get("user")
            .asString());
  }

  @Test
  @Tag("slow")
  void tls_needs_version_1_3_and_a_trusted_matching_certificate() throws Exception {
    createCertificate();
    Path certificate = directory.resolve("cert.pem");
    try (TestServer server =
        new TestServer("tls-cert=" + certificate, "tls-key=" + directory.resolve("key.pem"))) {
      int port = server.server.port();
      try (RespClient client = RespClient.connectTls("127.0.0.1", port, certificate, null, null)) {
        assertEquals(300_000, TestClient.show(client.call("ECHO", "x".repeat(300_000))).length());
        assertEquals(Reply.OK, client.call("QUIT"));
      }
      for (RespClient refused :
          List.of(
              RespClient.connect("127.0.0.1", port),
              RespClient.connectTls("127.0.0.1", port, null, null, null),
              RespClient.connectTls("localhost", port, certificate, null, null))) {
        try (refused) {
          assertThrows(UncheckedIOException.class, () -> refused.call("PING"));
        }
      }
      try (SSLSocket old =
          (SSLSocket)
              SSLSocketFactory.getDefault().createSocket(InetAddress.getLoopbackAddress(), port)) {
        old.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertTrue(
            assertThrows(SSLException.class, old::startHandshake)
                .getMessage()
                .contains("protocol_version"));
      }
      TestServer.await(() -> server.service().stats().connectedClients.get() == 0);
    }
  }

  private void createCertificate() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "-genkeypair -keyalg EC -alias a -dname CN=test -ext san=ip:127.0.0.1 -keystore keys -storepass unused"
                    .split(" ", -1)));
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    assertEquals(0, new ProcessBuilder(command).directory(directory.toFile()).start().waitFor());
    KeyStore keys =
        KeyStore.getInstance(directory.resolve("keys").toFile(), "unused".toCharArray());
    writePem("cert.pem", "CERTIFICATE", keys.getCertificate("a").getEncoded());
    writePem("key.pem", "PRIVATE KEY", keys.getKey("a", "unused".toCharArray()).getEncoded());
  }

  @Test
  @Tag("slow")
  void replicaof_checks_the_certificate_of_its_source() throws Exception {
    createCertificate();
    String trusted = "tls-ca-cert-file=" + directory.resolve("cert.pem");
    try (TestServer source =
        new TestServer(
            "http-port=off",
            "tls-cert=" + directory.resolve("cert.pem"),
            "tls-key=" + directory.resolve("key.pem"))) {
      // Varve cannot be followed, so its answer to the first command shows that TLS works.
      expectLinkError(trusted, "127.0.0.1 " + source.server.port(), "it answers");
      expectLinkError(trusted, "localhost " + source.server.port(), "the TLS handshake failed");
      expectLinkError(
          "tls-ca-cert-file=", "127.0.0.1 " + source.server.port(), "the TLS handshake failed");
      expectLinkError(
          "tls-ca-cert-file=" + directory.resolve("key.pem"),
          "127.0.0.1 " + source.server.port(),
          "TLS needs PEM");
    }
  }

  private static void expectLinkError(String setting, String source, String error) {
    try (TestServer follower = new TestServer("http-port=off", "tls-replication=true", setting)) {
      TestClient client = follower.connect();
      client.expect("REPLICAOF " + source, "OK");
      TestServer.await(() -> client.call("INFO").contains("master_link_error:" + error));
    }
  }

  private void writePem(String name, String label, byte[] content) throws IOException {
    Files.writeString(
        directory.resolve(name),
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content), label));
  }
}
