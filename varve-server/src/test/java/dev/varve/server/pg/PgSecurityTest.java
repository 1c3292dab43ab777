package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class PgSecurityTest {
  @TempDir Path directory;

  private static String refusal(TestServer server, String... options) {
    return assertThrows(SQLException.class, () -> connect(server, options).close()).getSQLState();
  }

  private static String whoAmI(TestServer server, String user, String password)
      throws SQLException {
    try (Connection connection =
        connect(
            server,
            "user=" + URLEncoder.encode(user, UTF_8),
            "password=" + URLEncoder.encode(password, UTF_8))) {
      return run(connection, "SELECT current_user");
    }
  }

  private static boolean fails(Callable<?> action) {
    try {
      action.call();
      return false;
    } catch (Exception e) {
      return true;
    }
  }

  @Test
  @Tag("slow")
  void scram_accepts_each_current_password_and_limits_failures() throws SQLException {
    try (TestServer server =
        new TestServer(
            "pg-port=0", "password=secret", "scram-iterations=4096", "login-attempts=3")) {
      TestClient admin = server.connect();
      admin.call(
          "auth secret",
          "acl setuser jörg on >one >ﬁx\u00a0ü +sql",
          "acl setuser off off >one +sql");
      assertEquals("default", whoAmI(server, "default", "secret"));
      assertEquals("jörg", whoAmI(server, "jörg", "one"));
      assertEquals("jörg", whoAmI(server, "jörg", "ﬁx\u00a0ü"));
      admin.expect("acl setuser jörg <one", "OK");
      assertEquals("28P01", refusal(server, "user=j%C3%B6rg", "password=one"));
      assertEquals("28P01", refusal(server, "user=off", "password=one"));
      assertEquals("28P01", refusal(server, "user=nobody", "password=one"));
      for (int i = 0; i < 3; i++) {
        assertEquals("28P01", refusal(server, "password=wrong"));
      }
      assertTrue(
          assertThrows(SQLException.class, () -> whoAmI(server, "default", "secret"))
              .getMessage()
              .contains("too many failed logins"));
      assertEquals(7, server.service().stats().failedLogins.sum());
    }
  }

  @Test
  @Tag("slow")
  void acl_rules_and_grants_decide_and_the_audit_log_records_it() throws Exception {
    Path audit = directory.resolve("audit");
    try (TestServer server = new TestServer("pg-port=0", "audit-file=" + audit);
        Connection admin = connect(server)) {
      TestClient redis = server.connect();
      redis.expect("acl setuser ann on >hidden1 +@read +@write ~*", "OK");
      run(admin, "CREATE TABLE t AS SELECT 'hidden2' s");
      run(admin, "DO 'BEGIN CREATE TABLE inside (n int); END'");
      assertEquals("42704", state(admin, "GRANT SELECT ON t TO nobody"));
      try (Connection ann =
          connect(server, "user=ann", "password=hidden1", "assumeMinServerVersion=15")) {
        assertEquals("42501", state(ann, "SELECT 1"));
        redis.expect("acl setuser ann +sql", "OK");
        assertEquals("42501", state(ann, "SELECT * FROM t"));
        assertEquals("42501", state(ann, "COPY t TO STDOUT"));
        assertEquals("42501", state(ann, "COPY t FROM STDIN"));
        run(admin, "GRANT SELECT ON t TO ann");
        assertEquals("hidden2", run(ann, "SELECT * FROM t"));
        TestClient other = server.connect();
        other.expect("auth ann hidden1", "OK");
        other.expect("sql run 'SELECT * FROM t'", "[[[s, TEXT]], [[hidden2]], 0, 0, 0]");
        other.expectPart("sql run 'DROP TABLE t'", "-SQLERR 42501");
        redis.expectPart("client list", "user=ann redir=-1 resp=2 lib-name=postgresql");
        redis.expect("acl deluser ann", "1");
        assertTrue(fails(() -> run(ann, "SELECT * FROM t")));
      }
    }
    String log = Files.readString(audit);
    for (String expected :
        List.of(
            "\"postgresql\"",
            "CREATE TABLE t\"",
            "CREATE TABLE inside",
            "GRANT SELECT ON t TO ann",
            "lacks SELECT")) {
      assertTrue(log.contains(expected), log);
    }
    assertFalse(log.contains("hidden"), log);
  }

  @Test
  @Tag("slow")
  void a_new_user_gets_nothing_from_deleted_users_of_the_same_name() throws SQLException {
    try (TestServer server = new TestServer("pg-port=0");
        Connection admin = connect(server)) {
      TestClient redis = server.connect();
      String[] login = {"user=j%C3%B6rg", "password=x"};
      run(admin, "CREATE TABLE t AS SELECT 1 n");
      for (String view : List.of("first", "second")) {
        redis.expect("acl setuser jörg on >x +sql", "OK");
        run(admin, "GRANT SELECT ON t TO jörg; GRANT CREATE ON SCHEMA public TO jörg");
        redis.expect("acl setuser jörg +get", "OK");
        try (Connection owner = connect(server, login)) {
          run(owner, "CREATE VIEW %1$s AS SELECT n FROM t".formatted(view));
          run(owner, "GRANT SELECT ON %1$s TO PUBLIC".formatted(view));
        }
        redis.expect("acl deluser jörg", "1");
      }

      redis.expect("acl setuser jörg on >x +sql", "OK");

      try (Connection successor = connect(server, login)) {
        assertEquals("42501", state(successor, "SELECT * FROM t"));
        assertEquals("42501", state(successor, "CREATE TABLE u (n INT)"));
        assertEquals("42501", state(successor, "DROP VIEW second"));
        assertEquals("1", run(successor, "SELECT * FROM first"));
        run(admin, "REVOKE ALL ON t FROM \"jörg (deleted 1)\"");
        assertEquals("42501", state(successor, "SELECT * FROM first"));
        assertEquals("1", run(successor, "SELECT * FROM second"));
      }
    }
  }

  @Test
  @Tag("slow")
  void tls_is_required_and_scram_is_bound_to_it() throws Exception {
    createCertificate();
    try (TestServer server =
        new TestServer(
            "pg-port=0",
            "password=secret",
            "tls-cert=" + directory.resolve("cert.pem"),
            "tls-key=" + directory.resolve("key.pem"))) {
      assertEquals("28000", refusal(server, "password=secret", "sslmode=disable"));
      for (String binding : List.of("require", "disable")) {
        try (Connection connection =
            connect(
                server,
                "password=secret",
                "sslmode=verify-full",
                "channelBinding=" + binding,
                "sslrootcert=" + directory.resolve("cert.pem"))) {
          assertEquals(300_000, run(connection, "SELECT repeat('x', 300000)").length());
        }
      }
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
    String pem = "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n";
    Files.writeString(
        directory.resolve("cert.pem"),
        String.format(
            pem,
            "CERTIFICATE",
            Base64.getMimeEncoder().encodeToString(keys.getCertificate("a").getEncoded())));
    Files.writeString(
        directory.resolve("key.pem"),
        String.format(
            pem,
            "PRIVATE KEY",
            Base64.getMimeEncoder()
                .encodeToString(keys.getKey("a", "unused".toCharArray()).getEncoded())));
  }

  @Test
  void connections_count_toward_both_limits_and_the_statistics() throws Exception {
    try (TestServer server =
        new TestServer(
            "pg-port=0",
            "max-clients=3",
            "reserved-clients=0",
            "max-sql-clients=1",
            "slowlog-log-slower-than=0")) {
      TestClient redis = server.connect();
      try (Connection first = connect(server)) {
        run(first, "SELECT 42");
        assertEquals("53300", refusal(server));
        redis.expectPart("sql run 'SELECT 1'", "max-sql-clients");
        redis.expectPart("slowlog get 128", "SELECT 42");
        redis.expectPart("info commandstats", "cmdstat_sql|run");
        redis.expect("config set max-clients 2", "OK");
        assertTrue(
            assertThrows(SQLException.class, () -> connect(server))
                .getMessage()
                .contains("max-clients"));
      }
      TestServer.await(() -> !fails(() -> whoAmI(server, "default", "")));
      TestServer.await(() -> server.service().stats().connectedClients.get() == 1);
    }
  }

  @Test
  @Tag("slow")
  void a_transaction_ends_with_its_connection_or_its_idle_timeout() throws Exception {
    try (TestServer server = new TestServer("pg-port=0");
        Connection idle = connect(server);
        Connection waiter = connect(server)) {
      run(waiter, "CREATE TABLE t AS SELECT 1 n; SET lock_timeout = 0");
      TestClient redis = server.connect();
      redis.expect("sql run 'BEGIN; UPDATE t SET n = 100'", "[[], [], 1, 0, 1]");
      redis.close();
      run(waiter, "UPDATE t SET n = n + 1");
      run(idle, "BEGIN; UPDATE t SET n = 100");
      run(idle, "SET idle_in_transaction_session_timeout = '300ms'");
      assertEquals("3", run(waiter, "UPDATE t SET n = n + 1 RETURNING n"));
      assertTrue(fails(() -> run(idle, "COMMIT")));
    }
  }
}
