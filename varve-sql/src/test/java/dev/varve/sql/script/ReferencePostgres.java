package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// A PostgreSQL 18 server from the `PATH`, on a loopback port.
public final class ReferencePostgres implements AutoCloseable {
  /// PostgreSQL refuses to run as root.
  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private final Path directory;
  private final int port;
  private int restores;

  /// Starts a server in an empty directory.
  public ReferencePostgres(Path directory) throws IOException {
    this.directory = directory;
    if (ROOT) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("nobody"));
    }
    String version = run("pg_ctl", "--version");
    assertTrue(
        version.contains(") 18."),
        "needs PostgreSQL 18 in VARVE_PG_BIN or on the PATH, found " + version);
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    run("initdb", "-D", "data", "-U", "default", "-A", "trust", "-E", "UTF8", "--locale=C", "-N");
    start();
  }

  /// Starts the server again after [#close], which kills it.
  public void start() throws IOException {
    run(
        "pg_ctl",
        "-D",
        "data",
        "-l",
        "log",
        "-o",
        "-F -c timezone=UTC -c wal_level=logical -c max_prepared_transactions=9 -h 127.0.0.1 -k ''"
            + " -c wal_retrieve_retry_interval=200 -p "
            + port,
        "start");
  }

  /// Returns the URL of an empty database, which has the name of Varve's only catalog.
  public String emptyDatabase() throws SQLException {
    try (Connection admin = DriverManager.getConnection(url("postgres"));
        Statement statement = admin.createStatement()) {
      statement.execute("DROP DATABASE IF EXISTS varve WITH (FORCE)");
      statement.execute("CREATE DATABASE varve");
    }
    return url("varve");
  }

  /// Takes a base backup, which has no replication slots.
  public void backUp() throws IOException {
    run(
        "pg_basebackup",
        "-Dbackup" + (restores + 1),
        "-Ncfast",
        "-h127.0.0.1",
        "-Udefault",
        "-p" + port);
  }

  /// Kills the server, and starts it on the last backup.
  public void restore() throws IOException {
    close();
    restores++;
    Files.move(directory.resolve("data"), directory.resolve("lost" + restores));
    Files.move(directory.resolve("backup" + restores), directory.resolve("data"));
    start();
  }

  public int port() {
    return port;
  }

  private String url(String database) {
    return "jdbc:postgresql://127.0.0.1:%d/%s?user=default".formatted(port, database);
  }

  private String run(String program, String... words) throws IOException {
    List<String> command =
        new ArrayList<>(ROOT ? List.of("runuser", "-u", "nobody", "--") : List.of());
    command.add(Path.of(System.getenv().getOrDefault("VARVE_PG_BIN", ""), program).toString());
    command.addAll(List.of(words));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertEquals(0, process.onExit().join().exitValue(), Files.readString(output));
    return Files.readString(output);
  }

  @Override
  public void close() throws IOException {
    run("pg_ctl", "-D", "data", "-m", "immediate", "stop");
  }
}
