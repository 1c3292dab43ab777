package dev.varve.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.FreePorts;
import dev.varve.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kills a server and `pg_recvlogical` in turn. `VARVE_PG_BIN` names the directory of PostgreSQL's
/// programs; without it they are found on the `PATH`.
@NullMarked
@Tag("acceptance")
@Timeout(300)
final class PgRecvlogicalTest {
  private static final Pattern INSERT = Pattern.compile("INSERT: id\\[integer]:(\\d+)\n");

  @TempDir Path directory;
  private final int port = FreePorts.next();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    processes.forEach(PgRecvlogicalTest::kill);
  }

  @Test
  void a_consumer_resumes_at_its_confirmed_position_after_kills() throws Exception {
    Process server = startServer();
    run("psql", "-Xc", "CREATE TABLE t (id int PRIMARY KEY)");
    run("pg_recvlogical", "--slot=feed", "--create-slot");
    insert(1, 100);
    Process consumer = consume("confirmed", 1);
    assertEquals(ids(1, 100), received(consumer, "confirmed", 100));
    awaitSlot(consumer, "confirmed_flush_lsn >= pg_current_wal_lsn()");
    kill(consumer);
    awaitSlot(server, "NOT active");

    insert(101, 200);
    consumer = consume("unconfirmed", 0);
    assertEquals(ids(101, 200), received(consumer, "unconfirmed", 200));
    kill(consumer);
    insert(201, 300);
    kill(server);

    startServer();
    insert(301, 400);
    List<Integer> resumed = received(consume("resumed", 1), "resumed", 400);
    // A crash may also repeat the last confirmed transactions.
    assertEquals(ids(resumed.getFirst() == 1 ? 1 : 101, 400), resumed);
  }

  private Process startServer() throws Exception {
    Process server =
        start(
            "server.log",
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "-d",
                directory.resolve("data").toString(),
                "serve",
                "--port",
                Integer.toString(FreePorts.next()),
                "--pg-port",
                Integer.toString(port),
                "--set",
                "http-port=off"));
    await(server, () -> client("ready.log", "pg_isready").waitFor() == 0);
    return server;
  }

  /// Without an interval, the consumer confirms only when the server asks, which a timeout of zero
  /// rules out.
  private Process consume(String file, int confirmSeconds) throws IOException {
    return client(
        file,
        "pg_recvlogical",
        "--slot=feed",
        "--start",
        "--no-loop",
        "--file=-",
        "--fsync-interval=" + confirmSeconds,
        "--status-interval=" + confirmSeconds);
  }

  private List<Integer> received(Process consumer, String file, int last) throws Exception {
    await(consumer, () -> read(file).contains(":" + last + "\nCOMMIT"));
    return INSERT.matcher(read(file)).results().map(row -> Integer.valueOf(row.group(1))).toList();
  }

  private void insert(int first, int last) throws Exception {
    run("psql", "-Xc", "INSERT INTO t SELECT generate_series(%d, %d)".formatted(first, last));
  }

  private static List<Integer> ids(int first, int last) {
    return IntStream.rangeClosed(first, last).boxed().toList();
  }

  private void awaitSlot(Process needed, String condition) throws Exception {
    await(
        needed,
        () ->
            run("psql", "-XAtc", "SELECT " + condition + " FROM pg_replication_slots")
                .equals("t\n"));
  }

  private static void await(Process needed, Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      assertTrue(needed.isAlive(), needed::toString);
      Thread.sleep(200);
    }
  }

  private String run(String program, String... arguments) throws Exception {
    assertEquals(0, client("output", program, arguments).waitFor(), read("output"));
    return read("output");
  }

  private Process client(String output, String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getenv().getOrDefault("VARVE_PG_BIN", ""), program).toString());
    command.add(
        "--dbname=host=127.0.0.1 user=default dbname=varve options=-cwal_sender_timeout=0 port="
            + port);
    command.addAll(List.of(arguments));
    return start(output, command);
  }

  private Process start(String output, List<String> command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(output).toFile())
            .start());
    return processes.getLast();
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }
}
