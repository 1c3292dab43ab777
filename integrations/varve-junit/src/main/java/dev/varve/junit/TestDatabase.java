package dev.varve.junit;

import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.jdbc.DatabaseUrl;
import dev.varve.sql.session.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// A test's own tables and Redis data. The first call for a port or its URL starts a server on free
/// ports of 127.0.0.1, with the user `default` and no password.
///
/// @threads safe
/// @lifetime until the test ends, which closes all its connections
public final class TestDatabase {
  private final Database database;
  private final DatabaseUrl url;

  private @Nullable VarveServer server;
  private boolean closed;

  TestDatabase(Database database) {

    this.database = database;
    url = new DatabaseUrl(database);
  }

  /// Returns a URL that needs no port. Its connections are those of pgJDBC.
  public String jdbcUrl() {
    return url.throughPgJdbc();
  }

  /// Returns a source of connections to [#jdbcUrl].
  public DataSource dataSource() {
    return new UrlDataSource(this::jdbcUrl);
  }

  /// Runs statements, separated by semicolons, and commits them together.
  public void execute(String sql) throws SQLException {
    try (Connection connection = dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /// Returns the port of the PostgreSQL protocol.
  public int postgresPort() {
    return server().pgPort().orElseThrow();
  }

  /// Returns a URL for the PostgreSQL JDBC driver.
  public String postgresUrl() {
    return "jdbc:postgresql://127.0.0.1:" + postgresPort() + "/varve?user=default";
  }

  /// Returns the port of the Redis protocol.
  public int redisPort() {
    return server().port();
  }

  /// Returns a URL for Redis clients.
  public String redisUrl() {
    return "redis://127.0.0.1:" + redisPort();
  }

  /// Returns the database, for its store and for registering functions.
  public Database database() {
    return database;
  }

  private synchronized VarveServer server() {
    if (closed) {
      throw new IllegalStateException("the test of this database has ended");
    }
    if (server == null) {
      ServerConfig config =
          ServerConfig.defaults().with("port", "0").with("pg-port", "0").with("http-port", "off");
      server = VarveServer.start(database.store(), config);
    }
    return server;
  }

  TestDatabase openClone() {
    return new TestDatabase(database.openClone());
  }

  synchronized void stopServer() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  synchronized void close() {
    closed = true;
    try (database;
        url) {
      stopServer();
    }
  }
}
