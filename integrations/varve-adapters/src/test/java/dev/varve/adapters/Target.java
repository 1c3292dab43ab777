package dev.varve.adapters;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/// The ways in which a tool reaches Varve.
enum Target {
  EMBEDDED,
  /// A plain URL, since jOOQ and Spring Batch are on the class path.
  EMBEDDED_AS_POSTGRESQL,
  PORT;

  /// An empty database, and what keeps it open.
  record Open(String url, List<AutoCloseable> resources) implements AutoCloseable {
    DataSource source() {
      return new DriverManagerDataSource(url);
    }

    Connection connect() throws SQLException {
      return DriverManager.getConnection(url);
    }

    void execute(String sql) {
      new JdbcTemplate(source()).execute(sql);
    }

    /// Returns the only column of each row.
    List<String> query(String sql) {
      return new JdbcTemplate(source()).queryForList(sql, String.class);
    }

    @Override
    public void close() {
      for (AutoCloseable resource : resources) {
        try {
          resource.close();
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }

  Open open() throws SQLException {
    if (this != PORT) {
      String url =
          "jdbc:varve:mem:" + UUID.randomUUID() + (this == EMBEDDED ? "?product=varve" : "");
      return new Open(url, List.of(DriverManager.getConnection(url)));
    }
    Store store = Varve.inMemory();
    VarveServer server =
        VarveServer.start(
            store,
            ServerConfig.defaults()
                .with("port", "0")
                .with("http-port", "off")
                .with("pg-port", "0"));
    return new Open(
        "jdbc:postgresql://127.0.0.1:" + server.pgPort().orElseThrow() + "/varve?user=default",
        List.of(server, store));
  }
}
