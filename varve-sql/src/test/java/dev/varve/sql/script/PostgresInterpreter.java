package dev.varve.sql.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Runs a SQL script on PostgreSQL.
final class PostgresInterpreter extends SqlInterpreter {
  private final String url;
  private final Connection observer;
  private final List<Connection> connections = new ArrayList<>();

  PostgresInterpreter(String url) throws SQLException {
    this.url = url + "&preferQueryMode=simple";
    observer = open();
  }

  private Connection open() throws SQLException {
    connections.add(DriverManager.getConnection(url));
    return connections.getLast();
  }

  @Override
  Client connect() throws SQLException {
    Connection connection = open();
    int pid = connection.unwrap(PGConnection.class).getBackendPID();
    Client client =
        new Client() {
          @Override
          public Outcome execute(String sql) {
            try (Statement statement = connection.createStatement()) {
              Copy copy = Copy.of(sql);
              if (copy != null) {
                long rows =
                    connection
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn(copy.sql(), copy.data());
                return new Outcome(null, null, rows, null, null);
              }
              statement.setEscapeProcessing(false);
              return statement.execute(sql)
                  ? outcome(statement.getResultSet())
                  : new Outcome(null, null, statement.getLargeUpdateCount(), null, null);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            } catch (SQLException e) {
              ServerErrorMessage m =
                  e instanceof PSQLException failure ? failure.getServerErrorMessage() : null;
              if (m == null) {
                throw new IllegalStateException(e);
              }
              return Outcome.failure(
                  e.getSQLState(),
                  m.getMessage(),
                  m.getTable(),
                  m.getColumn(),
                  m.getConstraint(),
                  m.getDetail());
            }
          }

          @Override
          public boolean isWaiting(Thread thread) throws SQLException {
            return ask("SELECT cardinality(pg_blocking_pids(" + pid + ")) > 0").equals("t");
          }
        };
    client.execute("SET TIME ZONE 'UTC'");
    return client;
  }

  private String ask(String sql) throws SQLException {
    try (Statement statement = observer.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getString(1) : "";
    }
  }

  private static Outcome outcome(ResultSet result) throws SQLException {
    ResultSetMetaData columns = result.getMetaData();
    List<String> types = new ArrayList<>();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      // The driver names the type of an auto-increment column after its declaration.
      String type =
          columns
              .getColumnTypeName(i)
              .replace("bigserial", "int8")
              .replace("smallserial", "int2")
              .replace("serial", "int4");
      types.add(columns.getColumnLabel(i) + " " + type);
    }
    List<List<String>> rows = new ArrayList<>();
    while (result.next()) {
      List<String> cells = new ArrayList<>();
      for (int i = 1; i <= types.size(); i++) {
        cells.add(result.getString(i));
      }
      rows.add(cells);
    }
    return new Outcome(types, rows, 0, null, null);
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections) {
      connection.abort(Runnable::run);
    }
  }
}
