package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.connect;
import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PgRolesTest {
  @TempDir Path directory;

  private static String login(TestServer server, String user, String password) {
    try (Connection connection = connect(server, "user=" + user, "password=" + password)) {
      return run(connection, "SELECT current_user");
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  @Test
  @Tag("slow")
  void a_role_logs_in_to_sql_only_and_its_password_is_in_no_log() throws Exception {
    Path audit = directory.resolve("audit");
    try (TestServer server =
            new TestServer("pg-port=0", "audit-file=" + audit, "slowlog-log-slower-than=0");
        Connection admin = connect(server)) {
      TestClient redis = server.connect();
      run(
          admin,
          "CREATE USER app SUPERUSER PASSWORD 'hidden1'; CREATE ROLE team PASSWORD 'hidden1'");
      run(admin, "BEGIN; CREATE USER undone PASSWORD 'hidden1'; ROLLBACK");
      assertEquals("app", login(server, "app", "hidden1"));
      assertEquals("28P01", login(server, "app", "wrong"));
      assertEquals("28000", login(server, "team", "hidden1"));
      assertEquals("28000", login(server, "undone", "hidden1"));
      redis.expectPart("auth app hidden1", "-WRONGPASS");
      redis.expectPart("acl setuser app on nopass +@all", "the SQL role \"app\" has this name");

      redis.expectPart("sql run \"ALTER USER app PASSWORD 'hidden2'\"", "[");
      assertEquals("28P01", login(server, "app", "hidden1"));
      assertEquals("app", login(server, "app", "hidden2"));
      run(admin, "ALTER USER app VALID UNTIL '2001-01-01'");
      assertEquals("28P01", login(server, "app", "hidden2"));
      assertFalse(redis.call("slowlog get 100").contains("hidden"));
    }
    String log = Files.readString(audit);
    assertTrue(log.contains("CREATE USER app SUPERUSER") && !log.contains("hidden"), log);
  }

  @Test
  void a_login_follows_the_roles_settings_limits_and_end() throws Exception {
    try (TestServer server = new TestServer("pg-port=0");
        Connection admin = connect(server)) {
      run(admin, "CREATE USER app CONNECTION LIMIT 1; CREATE ROLE team; CREATE USER other");
      run(admin, "ALTER DATABASE varve SET app.x = 'database'; ALTER USER app SET app.x = 'role'");
      try (Connection app = connect(server, "user=app")) {
        assertEquals("role", run(app, "SHOW app.x"));
        assertEquals("53300", login(server, "app", ""));
        run(admin, "DROP USER app; CREATE USER app SUPERUSER");
        assertEquals("57P01", state(app, "SELECT 1"));
      }
      for (String option :
          List.of(
              "role%3Dteam", "session_authorization%3Dapp", "session_replication_role%3Dreplica")) {
        SQLException refusal =
            assertThrows(
                SQLException.class,
                () ->
                    connect(
                            server,
                            "user=other",
                            "options=-c%20" + option,
                            "assumeMinServerVersion=15")
                        .close());
        assertEquals("42501", refusal.getSQLState());
      }
      run(admin, "REVOKE CONNECT ON DATABASE varve FROM PUBLIC");
      assertEquals("42501", login(server, "other", ""));
    }
  }

  @Test
  void an_account_joins_roles_and_a_new_one_of_its_name_starts_without_them() throws Exception {
    try (TestServer server = new TestServer("pg-port=0");
        Connection admin = connect(server)) {
      TestClient redis = server.connect();
      redis.expect("acl setuser ann on nopass +sql", "OK");
      run(
          admin,
          "CREATE ROLE team; CREATE TABLE t (n int); GRANT ALL ON t TO team; GRANT team TO ann");
      assertEquals("42710", state(admin, "CREATE ROLE ann"));
      assertEquals("0A000", state(admin, "ALTER ROLE ann SUPERUSER"));
      try (Connection ann = connect(server, "user=ann")) {
        assertEquals("0", run(ann, "SELECT count(*) FROM t"));
      }
      redis.expect("acl deluser ann", "1");
      redis.expect("acl setuser ann on nopass +sql", "OK");
      try (Connection ann = connect(server, "user=ann")) {
        assertEquals("42501", state(ann, "SELECT count(*) FROM t"));
      }
    }
  }
}
