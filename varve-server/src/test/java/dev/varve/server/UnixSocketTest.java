package dev.varve.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.socket.UnixSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Both protocols on Unix sockets. The class is public so that the driver can load its factory.
@DisabledOnOs(OS.WINDOWS)
public final class UnixSocketTest {
  @TempDir Path directory;

  /// Connects the PostgreSQL driver to the socket in the property `path`.
  public static final class Factory extends SocketFactory {
    private final Path path;

    public Factory(Properties properties) {
      path = Path.of(properties.getProperty("path"));
    }

    @Override
    public Socket createSocket() throws IOException {
      return UnixSocket.open(path);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress from, int at) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress from, int at)
        throws IOException {
      return createSocket();
    }
  }

  private Path redis() {
    return directory.resolve("r.sock");
  }

  private TestServer serve(String... more) {
    return new TestServer(
        Stream.concat(
                Stream.of("socket=" + redis(), "pg-socket-dir=" + directory, "http-port=off"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private static String call(RespClient client, String line) {
    return TestClient.show(client.call(line.split(" ", -1)));
  }

  private static Connection sql(TestServer server, String password) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", "default");
    properties.setProperty("password", password);
    properties.setProperty("socketFactory", Factory.class.getName());
    properties.setProperty("path", server.server.pgSocket().orElseThrow().toString());
    return DriverManager.getConnection("jdbc:postgresql://127.0.0.1/varve", properties);
  }

  private static String value(Connection connection, String query) throws SQLException {
    try (ResultSet rows = connection.createStatement().executeQuery(query)) {
      assertTrue(rows.next());
      return rows.getString(1);
    }
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private void rejects(String message, String... settings) {
    String actual = assertThrows(UsageException.class, () -> serve(settings).close()).getMessage();
    assertTrue(actual.contains(message), actual);
  }

  @Test
  @Tag("slow")
  void both_protocols_work_without_tcp() throws Exception {
    try (TestServer server = serve("port=off");
        RespClient client = RespClient.connect(redis());
        Connection sql = sql(server, "")) {
      assertEquals(0, server.server.port());
      assertEquals(List.of(".s.PGSQL.5432", "r.sock"), files());
      assertEquals("rw-------", mode(redis()));
      String large = "x".repeat(1 << 20);
      call(client, "SET k " + large);
      assertTrue(call(client, "GET k").contains(large));
      assertEquals(large, value(sql, "SELECT '" + large + "'"));

      String clients = call(client, "CLIENT LIST");
      assertTrue(clients.contains("addr=" + redis() + ":0 "), clients);
      assertTrue(clients.contains(".s.PGSQL.5432:0 ") && clients.contains("flags=U"), clients);
      assertEquals(
          "(,-1,,)",
          value(
              sql,
              "SELECT (client_addr, client_port, inet_client_addr(), inet_server_port())::text"
                  + " FROM pg_stat_activity WHERE pid = pg_backend_pid()"));
      call(client, "CLIENT KILL " + server.server.pgSocket().orElseThrow() + ":0");
      assertThrows(SQLException.class, () -> value(sql, "SELECT pg_sleep(60)"));
    }
    assertEquals(List.of(), files());
  }

  @Test
  void the_postgres_socket_is_named_after_the_port() throws Exception {
    try (TestServer server = serve("pg-port=0", "socket-mode=660")) {
      Path file = directory.resolve(".s.PGSQL." + server.server.pgPort().orElseThrow());
      assertEquals("rw-rw----", mode(file));
      assertEquals("rw-rw----", mode(redis()));
    }
  }

  @Test
  @Tag("slow")
  void logins_are_required_and_limited() throws Exception {
    try (TestServer server = serve("password=secret", "login-attempts=2");
        RespClient client = RespClient.connect(redis());
        Connection sql = sql(server, "secret")) {
      assertEquals("1", value(sql, "SELECT 1"));
      assertTrue(call(client, "GET k").contains("NOAUTH"));
      assertTrue(call(client, "AUTH wrong").contains("WRONGPASS"));
      assertEquals("28P01", assertThrows(SQLException.class, () -> sql(server, "x")).getSQLState());
      assertFalse(call(client, "AUTH secret").contains("OK"));
      assertTrue(server.connect().call("AUTH secret").contains("OK"));
    }
  }

  @Test
  void socket_clients_count_towards_max_clients() throws Exception {
    try (TestServer server = serve("max-clients=1", "reserved-clients=0");
        RespClient first = RespClient.connect(redis())) {
      assertTrue(call(first, "PING").contains("PONG"));
      try (RespClient second = RespClient.connect(redis())) {
        assertTrue(TestClient.show(second.read()).contains("max number of clients"));
      }
      assertEquals("53300", assertThrows(SQLException.class, () -> sql(server, "")).getSQLState());
    }
  }

  @Test
  void a_client_that_ends_its_output_still_gets_replies() throws Exception {
    try (TestServer _ = serve();
        Socket socket = UnixSocket.open(redis());
        RespClient idle = RespClient.connect(redis()).timeout(Duration.ofMillis(20))) {
      socket.getOutputStream().write("INCR n\r\nINCR n\r\n".getBytes(ISO_8859_1));
      socket.shutdownOutput();
      assertEquals(":1\r\n:2\r\n", new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
      assertInstanceOf(
          SocketTimeoutException.class,
          assertThrows(UncheckedIOException.class, idle::read).getCause());
    }
  }

  @Test
  void only_a_stale_socket_is_replaced() throws Exception {
    Files.writeString(redis(), "data");
    rejects("is not a socket");
    assertEquals("data", Files.readString(redis()));
    Files.delete(redis());

    // Closing leaves the file behind, as a kill does.
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(redis()))
        .close();
    try (TestServer _ = serve()) {
      rejects("another server is using it");
      rejects("another server is using it", "socket=" + directory.resolve("other"));
      assertEquals(List.of(".s.PGSQL.5432", "r.sock"), files());
      try (RespClient client = RespClient.connect(redis())) {
        assertTrue(call(client, "PING").contains("PONG"));
      }
    }
  }

  @Test
  void bad_settings_are_rejected() {
    rejects("longer than 96 bytes", "socket=" + directory.resolve("x".repeat(100)));
    rejects("socket-mode must be", "socket-mode=rw");
    rejects("socket-mode must be", "socket-mode=1000");
    rejects("has a socket", "port=off", "socket=", "pg-socket-dir=");
  }

  @Test
  void the_postgresql_socket_can_be_the_only_listener() throws IOException {
    try (var _ = serve("port=off", "socket=")) {
      assertEquals(List.of(".s.PGSQL.5432"), files());
    }
  }
}
