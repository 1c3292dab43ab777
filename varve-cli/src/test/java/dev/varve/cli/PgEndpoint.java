package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/// The database `varve` of a server on loopback, which is Varve or PostgreSQL.
record PgEndpoint(int port) {
  /// What a program has returned and printed.
  record Output(int code, String out, String err) {
    /// Returns the output, and fails on an error or a warning.
    String clean() {
      assertEquals("0", code + err);
      return out;
    }
  }

  static VarveServer serve(Store store, int port) {
    return VarveServer.start(
        store,
        ServerConfig.defaults()
            .with("port", "0")
            .with("http-port", "off")
            .with("pg-port", "" + port));
  }

  static PgEndpoint of(VarveServer server) {
    return new PgEndpoint(server.pgPort().orElseThrow());
  }

  String address() {
    return "host=127.0.0.1 user=default dbname=varve port=" + port;
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/varve?user=default&preferQueryMode=simple");
  }

  /// Runs statements on a new connection, and returns the rows of the last.
  List<String> run(String... statements) throws SQLException {
    try (Connection connection = connect()) {
      List<String> rows = List.of();
      for (String sql : statements) {
        rows = rows(connection, sql);
      }
      return rows;
    }
  }

  /// Returns the sorted rows, or else the number of changed ones.
  static List<String> rows(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      if (!statement.execute(sql)) {
        return List.of("ok " + statement.getUpdateCount());
      }
      List<String> rows = new ArrayList<>();
      for (ResultSet result = statement.getResultSet(); result.next(); ) {
        StringJoiner row = new StringJoiner("|");
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(result.getString(i));
        }
        rows.add(row.toString());
      }
      Collections.sort(rows);
      return rows;
    }
  }

  /// Runs one of PostgreSQL's programs on this database.
  Output program(Path scratch, Path program, String input, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--dbname=" + address()));
    command.addAll(List.of(arguments));
    Path out = scratch.resolve("out");
    Path err = scratch.resolve("err");
    Process process =
        new ProcessBuilder(command)
            .redirectInput(Files.writeString(scratch.resolve("in"), input).toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), command::toString);
      return new Output(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
    }
  }
}
