package dev.varve.compatibility;

import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/// One user's connection through the PostgreSQL protocol, to the node that runs SQL.
final class SqlClient implements AutoCloseable {
  /// The states of a statement that had no effect, because the node is not the leader.
  private static final Set<String> NOT_LEADER = Set.of("25006", "57P01", "57P03", "08001");

  /// Reads one value of a result's current row.
  interface Cell {
    String read(ResultSet rows, int column) throws SQLException;
  }

  private final Deployment deployment;
  private final String user;
  private final String password;
  private Connection connection;
  private String database = "varve";
  private int node;

  SqlClient(Deployment deployment, String user, String password) {
    this.deployment = deployment;
    this.user = user;
    this.password = password;
  }

  /// Returns a line for each row, or the update count.
  static List<String> execute(Connection connection, String sql, Cell cell) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return List.of(statement.getUpdateCount() + " changed");
      }
      List<String> lines = new ArrayList<>();
      try (ResultSet rows = statement.getResultSet()) {
        while (rows.next()) {
          StringJoiner line = new StringJoiner("|");
          for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
            line.add(cell.read(rows, column));
          }
          lines.add(line.toString());
        }
      }
      return lines.isEmpty() ? List.of("no rows") : lines;
    }
  }

  /// Runs statements, each of which ends its line with `;`, in an embedded session in UTC. Returns
  /// the result of the last.
  static List<String> run(Database database, String statements) throws SQLException {
    List<String> last = List.of();
    try (Connection connection = new VarveDataSource(database).getConnection()) {
      for (String sql : ("SET TIME ZONE 'UTC';\n" + statements).split(";\n", -1)) {
        last = execute(connection, sql, ResultSet::getString);
      }
    }
    return last;
  }

  List<String> execute(String sql, Cell cell) throws Exception {
    List<String> lines = new ArrayList<>();
    Waits.untilNo(
        () -> {
          try {
            lines.addAll(execute(connection(), sql, cell));
            return null;
          } catch (SQLException e) {
            if (!NOT_LEADER.contains(e.getSQLState())) {
              throw e;
            }
            close();
            node++;
            return e;
          }
        });
    return lines;
  }

  List<String> use(String name) throws SQLException {
    close();
    database = name;
    return List.of();
  }

  private Connection connection() throws SQLException {
    if (connection == null) {
      // Given several hosts, the driver would hide a rejected login.
      List<Integer> ports = deployment.pgPorts();
      String address = deployment.host() + ":" + ports.get(node % ports.size());
      connection =
          DriverManager.getConnection(
              "jdbc:postgresql://" + address + "/" + database + "?sslmode=disable", user, password);
      // The driver asks for the JVM's zone.
      execute(connection, "SET TIME ZONE 'UTC'", ResultSet::getString);
    }
    return connection;
  }

  @Override
  public void close() throws SQLException {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
