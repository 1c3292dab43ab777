package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import dev.varve.server.VarveServer;
import dev.varve.server.compat.Programs;
import dev.varve.server.config.ConfigSource;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reloads of settings and certificates, and logins by certificate.
final class ReloadTest {
  @TempDir Path directory;

  private static Connection connect(VarveServer server, String options) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + server.pgPort().orElseThrow()
            + "/varve?user=default&sslResponseTimeout=90000&"
            + options);
  }

  @Test
  void a_reload_applies_all_changes_or_none_and_alter_system_wins() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("varve.conf"), "lock_timeout = 1s\nmax-sql-clients = 11");
    ServerConfig config = ConfigSource.load(() -> TestServer.config("pg-port=0").withFile(file));
    String both = "SELECT current_setting('lock_timeout'), current_setting('max_connections')";
    try (Store store = Varve.inMemory();
        CapturedLog log = new CapturedLog()) {
      try (VarveServer server = VarveServer.start(store, config);
          Connection sql = connect(server, "");
          TestClient redis = new TestClient(server.port())) {
        redis.call("config set max-clients 77");
        Files.writeString(file, "lock_timeout = 2s\nmax-sql-clients = many");
        assertFalse(server.reload());
        assertEquals("55000", state(sql, "SELECT pg_reload_conf()"));
        assertTrue(log.has("[reload_failed]", "max-sql-clients"));
        assertEquals("1s,11", run(sql, both));
        Files.writeString(file, "max_connections = 12\nlogin-attempts = 3\nstatement_timeout = 1h");
        assertTrue(server.reload());
        assertEquals("1h", run(sql, "SHOW statement_timeout"));
        assertEquals("10s,12", run(sql, both));
        assertTrue(log.has("a restart is needed for login-attempts"));
        redis.expectPart("config get max-clients", "77");
        assertEquals(
            List.of("22023", "55P02", "55P02"),
            Stream.of("max_connections = 0", "masterauth = x", "port = 1")
                .map(each -> state(sql, "ALTER SYSTEM SET " + each))
                .toList());
        run(sql, "ALTER SYSTEM SET max_connections = 13");
        run(sql, "ALTER SYSTEM SET lock_timeout = '3s'");
        assertEquals("10s,12", run(sql, both));
      }
      try (VarveServer server = VarveServer.start(store, config);
          Connection sql = connect(server, "")) {
        assertEquals("3s,13", run(sql, both));
        run(sql, "ALTER SYSTEM RESET ALL");
        run(sql, "SELECT pg_reload_conf()");
        assertEquals("10s,12", run(sql, both));
      }
    }
  }

  @Test
  void a_user_cannot_lift_a_limit_or_stop_the_log() throws SQLException {
    try (TestServer server = new TestServer("pg-port=0", "log_statement=ddl");
        Connection admin = Jdbc.connect(server)) {
      run(admin, "CREATE ROLE app LOGIN; ALTER ROLE app SET temp_file_limit = '1MB'");
      try (Connection app = Jdbc.connect(server, "user=app")) {
        for (String sql :
            List.of(
                "SET temp_file_limit = -1",
                "SET log_statement = none",
                "ALTER ROLE app RESET temp_file_limit",
                "ALTER SYSTEM RESET ALL",
                "SELECT pg_reload_conf()",
                "SELECT pg_stat_reset()")) {
          assertEquals("42501", state(app, sql), sql);
        }
        run(app, "ALTER ROLE app RESET ALL");
      }
      try (Connection app = Jdbc.connect(server, "user=app")) {
        run(app, "RESET temp_file_limit; RESET ALL");
        assertEquals("1MB", run(app, "SHOW temp_file_limit"));
      }
      assertEquals(
          "42501",
          assertThrows(
                  SQLException.class,
                  () -> Jdbc.connect(server, "user=app", "options=-c%20temp_file_limit=-1"))
              .getSQLState());
    }
  }

  private Path pem(String name) {
    return directory.resolve(name + ".pem");
  }

  private Path key(String name) {
    return pem(name + "-key");
  }

  private void issue(String name, String subject, boolean signed) throws Exception {
    Programs.run(
        "",
        ("openssl req -x509 -newkey rsa:2048 -nodes -days 2 -addext subjectAltName=IP:127.0.0.1"
                + " -subj /CN="
                + subject
                + " -out "
                + pem(name)
                + " -keyout "
                + key(name)
                + (signed ? " -CA " + pem("ca") + " -CAkey " + key("ca") : ""))
            .split(" ", -1));
  }

  /// Returns the users that the PostgreSQL and the Redis port see.
  private String logIn(TestServer server, String trusted, String certificate, String user) {
    String seen;
    try (Connection sql =
        connect(
            server.server,
            "sslmode=verify-full&user="
                + user
                + "&sslrootcert="
                + pem(trusted)
                + "&sslcert="
                + pem(certificate)
                + "&sslkey="
                + key(certificate))) {
      seen = run(sql, "SELECT current_user");
    } catch (SQLException _) {
      seen = "-";
    }
    try (RespClient redis =
        RespClient.connectTls(
            "127.0.0.1", server.server.port(), pem(trusted), pem(certificate), key(certificate))) {
      return seen + " " + TestClient.show(redis.call("ACL", "WHOAMI")).replaceAll("^-.*", "-");
    } catch (UncheckedIOException _) {
      return seen + " -";
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("acceptance")
  void certificates_log_in_and_are_renewed(boolean required) throws Exception {
    for (String name : List.of("ca", "server", "renewed")) {
      issue(name, name, false);
    }
    for (String name : List.of("default", "robot", "role")) {
      issue(name, name, true);
    }
    issue("forged", "default", false);
    Files.copy(pem("server"), pem("old"));
    try (TestServer server =
            new TestServer(
                "pg-port=0",
                "password=secret",
                "tls-cert=" + pem("server"),
                "tls-key=" + key("server"),
                "tls-client-ca=" + pem("ca"),
                "tls-auth-clients=" + required);
        RespClient admin =
            RespClient.connectTls(
                "127.0.0.1", server.server.port(), pem("old"), pem("default"), key("default"))) {
      assertEquals("- -", logIn(server, "old", "robot", "robot"));
      admin.call("ACL", "SETUSER", "robot", "on", "+sql", "+acl|whoami");
      admin.call("SQL", "RUN", "CREATE ROLE role LOGIN");
      assertEquals("robot robot", logIn(server, "old", "robot", "robot"));
      assertEquals("role -", logIn(server, "old", "role", "role"));
      assertEquals("- robot", logIn(server, "old", "robot", "default"));
      assertEquals("- -", logIn(server, "old", "forged", "default"));
      assertEquals(
          required ? "- -" : "default -",
          logIn(server, "old", "forged", "default&password=secret"));
      Files.write(pem("server"), Files.readAllBytes(pem("renewed")));
      assertFalse(server.server.reload());
      assertEquals("robot robot", logIn(server, "old", "robot", "robot"));
      Files.write(key("server"), Files.readAllBytes(key("renewed")));
      TestServer.await(() -> logIn(server, "renewed", "robot", "robot").equals("robot robot"));
      assertEquals("- -", logIn(server, "old", "robot", "robot"));
      admin.call("ACL", "SETUSER", "robot", "off");
      assertEquals("- -", logIn(server, "renewed", "robot", "robot"));
    }
  }
}
