package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replicates with the PostgreSQL that `pg_config` names, in both directions.
@NullMarked
@Tag("acceptance")
final class PostgresReplicationTest {
  /// PostgreSQL refuses to run as root.
  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private static final String ROWS =
      "SELECT count(*) || ' ' || coalesce(md5(string_agg(t::text, '' ORDER BY id)), '') FROM t";

  private static String program(Path directory, String... words) throws IOException {
    List<String> command =
        new ArrayList<>(ROOT ? List.of("runuser", "-u", "nobody", "--") : List.of());
    command.addAll(List.of(words));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertEquals(0, process.onExit().join().exitValue(), Files.readString(output));
    return Files.readString(output).strip();
  }

  private static String run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : "";
    }
  }

  private static Connection connect(int port, String database) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/" + database, "default", "hush");
  }

  private static void subscribe(Connection subscriber, String name, int port) throws SQLException {
    run(
        subscriber,
        "CREATE SUBSCRIPTION %s CONNECTION 'postgresql://default:hush@127.0.0.1:%s/postgres' PUBLICATION p"
            .formatted(name, port));
  }

  private static void awaitSame(Connection source, Connection target) throws SQLException {
    long start = System.nanoTime();
    while (!run(source, ROWS).equals(run(target, ROWS))
        && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(120)) {
      LockSupport.parkNanos(50_000_000);
    }
    assertEquals(run(source, ROWS), run(target, ROWS));
  }

  @Test
  void changes_pass_from_postgresql_through_varve_to_postgresql(@TempDir Path directory)
      throws Exception {
    if (ROOT) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("nobody"));
    }
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String bin = program(directory, "pg_config", "--bindir");
    Files.writeString(directory.resolve("password"), "hush");
    program(
        directory,
        bin + "/initdb",
        "-Ddata",
        "-Udefault",
        "-Ascram-sha-256",
        "--pwfile=password",
        "-EUTF8",
        "--locale=C",
        "-N");
    program(
        directory,
        bin + "/pg_ctl",
        "-Ddata",
        "-llog",
        "-o",
        "-F -c wal_level=logical -h 127.0.0.1 -k '' -p " + port,
        "start");
    ServerConfig config =
        ServerConfig.defaults().with("port", "0").with("http-port", "off").with("pg-port", "0");
    try (Store store = Varve.inMemory();
        VarveServer server = VarveServer.start(store, config);
        Connection first = connect(port, "postgres")) {
      run(first, "CREATE DATABASE last");
      relay(first, port, server.pgPort().orElseThrow());
    } finally {
      program(directory, bin + "/pg_ctl", "-Ddata", "-mimmediate", "stop");
    }
  }

  private static void relay(Connection first, int port, int varvePort) throws SQLException {
    try (Connection varve = connect(varvePort, "varve");
        Connection last = connect(port, "last")) {
      for (Connection each : List.of(first, varve, last)) {
        run(
            each,
            "CREATE TABLE t (id int PRIMARY KEY, body text, j jsonb, at timestamptz DEFAULT"
                + " now())");
        run(each, "CREATE PUBLICATION p FOR TABLE t");
      }
      // PostgreSQL does not send this large value again with an update.
      run(
          first,
          "INSERT INTO t SELECT 0, string_agg(md5(g::text), 'é') FROM generate_series(1, 999) g");
      subscribe(varve, "inward", port);
      awaitSame(first, varve);
      subscribe(last, "outward", varvePort);
      for (String sql :
          List.of(
              "INSERT INTO t SELECT generate_series(1, 500)",
              "UPDATE t SET id = -id, j = '[1.0]'",
              "DELETE FROM t WHERE id < -9",
              "TRUNCATE t")) {
        run(first, sql);
        awaitSame(first, last);
      }
      run(last, "DROP SUBSCRIPTION outward");
      run(varve, "DROP SUBSCRIPTION inward");
      assertEquals("", run(first, "TABLE pg_replication_slots"));
    }
  }
}
