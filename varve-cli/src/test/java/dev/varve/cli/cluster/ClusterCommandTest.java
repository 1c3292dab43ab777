package dev.varve.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.cluster.group.Waits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The `cluster` commands.
@Tag("slow")
final class ClusterCommandTest {
  @TempDir Path directory;

  private Ran cluster(String arguments) {
    return Ran.varve(line(arguments).toArray(String[]::new));
  }

  private List<String> line(String arguments) {
    return Stream.concat(
            Stream.of("-d", directory.toString(), "cluster"), Stream.of(arguments.split(" ", -1)))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "start, holds no cluster node",
    "status, holds no cluster node",
    "recover, --accept-data-loss",
    "local --nodes 0, from 1 to 9",
    "init --nodes 0, at least 1 node",
    "init --bind 0.0.0.0, give --host",
    "init --bind 0.0.0.0 --host localhost, VARVE_PASSWORD",
    "init --host db1, add --bind",
    "local --shards 0, at least 1",
    "migrate --slots 5, with --to",
    "init --zone a/b, letters",
    "init --port 0, from 1 to 65535",
    "init --election-timeout 5, from 100 ms",
    "run --peers 127.0.0.1:17001, no entry of --peers",
    "run --peers ::1, [IPV6]:PORT",
    "run --peers db1 --bind 0.0.0.0 --host db1, VARVE_PASSWORD",
    "failover a --shard -1, at least 0",
    "join localhost --key none, HOST:PORT"
  })
  void bad_input_is_explained_and_creates_nothing(String arguments, String message) {
    Ran ran = cluster(arguments);
    assertEquals(ExitCode.USAGE, ran.code(), ran::toString);
    assertTrue(ran.err().contains(message), ran::toString);
    assertEquals(0, directory.toFile().list().length);
  }

  @Test
  @Tag("acceptance")
  void local_runs_three_processes_until_it_is_interrupted() {
    int port = new Random().nextInt(11_000, 16_000);
    Interruption interruption = new Interruption();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            output,
            output,
            false,
            false,
            false,
            80,
            Map.of("VARVE_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1"));
    CompletableFuture<Integer> exit =
        CompletableFuture.supplyAsync(
            () ->
                Main.run(
                    line("local --shards 2 --http-port " + (port + 10) + " --port " + port),
                    streams,
                    interruption));
    try {
      Waits.until(
          Duration.ofMinutes(3),
          () -> exit.isDone() || output.toString(UTF_8).contains("cluster ready"));
      assertFalse(exit.isDone(), () -> output.toString(UTF_8));
      assertEquals(
          9,
          eventually("status --json").lines().stream()
              .filter(line -> line.contains("role"))
              .count());
      for (int node = 0; node < 3; node++) {
        String page = "http://127.0.0.1:" + (port + 10 + node) + "/";
        assertTrue(Waits.until(Duration.ofMinutes(3), () -> isServed(page)), page);
      }
      assertTrue(eventually("rebalance --shards 3 --dry-run").text().contains("to shard 3"));
      assertTrue(eventually("failover 127.0.0.1:" + (port + 2)).err().contains("handed"));
      assertTrue(eventually("verify").text().contains("all replicas match"));
    } finally {
      interruption.ask();
    }
    assertEquals(ExitCode.DONE, exit.join());
    assertEquals(ExitCode.FAILED, cluster("status").code());
  }

  private static boolean isServed(String page) {
    try (InputStream body = URI.create(page).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8).contains("Varve");
    } catch (IOException e) {
      return false;
    }
  }

  /// Retries, since an overloaded machine causes elections.
  private Ran eventually(String arguments) {
    AtomicReference<Ran> last = new AtomicReference<>();
    assertTrue(
        Waits.until(
            Duration.ofMinutes(3),
            () -> last.updateAndGet(_ -> cluster(arguments)).code() == ExitCode.DONE),
        last::toString);
    return last.get();
  }
}
