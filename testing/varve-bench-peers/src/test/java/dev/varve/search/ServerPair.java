package dev.varve.search;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.util.IOUtils;

/// A Varve server and a PostgreSQL server on their default settings, in a temporary directory or in
/// the one that the property `directory` names, which is kept. The variable `VARVE` names the
/// launcher and `PG_BIN` PostgreSQL's programs. Under root, PostgreSQL runs as the user postgres.
final class ServerPair implements AutoCloseable {
  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private static final String KEPT = System.getProperty("directory", "");

  private final Path directory =
      KEPT.isEmpty()
          ? Files.createTempDirectory("varve-bench")
          : Files.createDirectories(Path.of(KEPT));
  private Process varve;
  private boolean postgresStarted;

  ServerPair() throws IOException {}

  Connection startVarve() throws Exception {
    int port = freePort();
    List<String> command = new ArrayList<>(List.of(System.getenv("VARVE")));
    if (Boolean.getBoolean("small")) {
      command.add("--small");
    }
    command.addAll(
        List.of(("-q -d varve serve --port 0 --http-port off --pg-port " + port).split(" ")));
    varve = new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start();
    while (true) {
      try {
        return connect(port);
      } catch (SQLException e) {
        if (!varve.isAlive()) {
          throw e;
        }
        Thread.sleep(100);
      }
    }
  }

  /// Prints the Varve server's current and greatest resident memory, if Linux reports them.
  void printResidentMemory() throws IOException {
    Path status = varve == null ? null : Path.of("/proc/" + varve.pid() + "/status");
    if (status != null && Files.exists(status)) {
      Files.readAllLines(status).stream()
          .filter(line -> line.matches("(VmHWM|VmRSS|RssAnon|RssFile):.*"))
          .forEach(System.out::println);
    }
  }

  Connection startPostgres() throws Exception {
    int port = freePort();
    if (ROOT) {
      run(List.of("chown", "postgres", "."));
    }
    if (!Files.exists(directory.resolve("postgres"))) {
      postgres("initdb", "-N", "-A", "trust", "-U", "default", "postgres");
    }
    String options = "-h 127.0.0.1 -k '' -p " + port;
    postgres("pg_ctl", "-w", "-D", "postgres", "-l", "postgres/log", "start", "-o", options);
    postgresStarted = true;
    return connect(port);
  }

  private static Connection connect(int port) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=default");
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private void postgres(String program, String... arguments) throws IOException {
    String bin = System.getenv("PG_BIN");
    List<String> command =
        new ArrayList<>(ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of());
    command.add((bin == null ? run(List.of("pg_config", "--bindir")) : bin) + "/" + program);
    command.addAll(List.of(arguments));
    run(command);
  }

  private String run(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed: " + output);
    }
    return output.strip();
  }

  @Override
  public void close() throws IOException {
    if (varve != null) {
      varve.destroy();
      varve.onExit().join();
    }
    if (postgresStarted) {
      postgres("pg_ctl", "-D", "postgres", "-m", KEPT.isEmpty() ? "immediate" : "fast", "stop");
    }
    if (KEPT.isEmpty()) {
      IOUtils.rm(directory);
    }
  }
}
