package dev.varve.lifetime.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.postgresql.PGConnection;

/// A pgJDBC connection that is opened when needed, and again after [#close].
public final class Sql implements AutoCloseable {
  private final String url;
  private Connection connection;

  Sql(String hosts) {
    url =
        "jdbc:postgresql://"
            + hosts
            + "/varve?user=default&targetServerType=primary&hostRecheckSeconds=0&socketTimeout=1200";
  }

  private Connection connection() throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(url);
    }
    return connection;
  }

  /// Returns the first column of a query's rows, or the number of changed rows.
  public List<String> run(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection().prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      if (!statement.execute()) {
        return List.of(String.valueOf(statement.getUpdateCount()));
      }
      List<String> column = new ArrayList<>();
      for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
        column.add(rows.getString(1));
      }
      return column;
    } catch (SQLException e) {
      throw new SQLException(
          e.getSQLState() + " " + e.getMessage() + " in " + sql, e.getSQLState(), e);
    }
  }

  public long number(String sql, Object... parameters) throws SQLException {
    List<String> column = run(sql, parameters);
    assertEquals(1, column.size(), () -> "rows of " + sql + Arrays.toString(parameters));
    return Long.parseLong(column.getFirst());
  }

  public void expect(long expected, String sql, Object... parameters) throws SQLException {
    assertEquals(expected, number(sql, parameters), () -> sql + Arrays.toString(parameters));
  }

  public void copy(String target, String rows) throws SQLException, IOException {
    connection()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY " + target + " FROM STDIN", new StringReader(rows));
  }

  @Override
  public void close() {
    try (Connection _ = connection) {
      connection = null;
    } catch (SQLException _) {
      // The server is gone.
    }
  }
}
