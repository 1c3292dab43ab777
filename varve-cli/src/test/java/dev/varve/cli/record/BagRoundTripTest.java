package dev.varve.cli.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.varve.cli.FreePorts;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.testing.OutsideData;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Plays a real bag through Foxglove's server, and reads the base's export with Foxglove's reader.
@Tag("acceptance")
@Timeout(300)
final class BagRoundTripTest {
  private static final int ROUNDS = 4;

  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private Process foxglove(String action, Path file, int port) throws Exception {
    Path script = Path.of(getClass().getResource("foxglove.js").toURI());
    processes.add(
        new ProcessBuilder("node", script.toString(), action, file.toString(), "" + port)
            .redirectError(Redirect.INHERIT)
            .start());
    return processes.getLast();
  }

  private List<String> messages(Path file) throws Exception {
    Process reader = foxglove("list", file, 0);
    List<String> lines = reader.inputReader().lines().sorted().toList();
    assertEquals(0, reader.waitFor());
    return lines;
  }

  private Process serve(String store, int port, String options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("@src/dist/conf/small.args", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(Main.class.getName(), "-d", directory.resolve(store).toString()));
    command.addAll(
        List.of(("serve --http-port off --port " + port + " " + options).split(" ", -1)));
    Process server =
        new ProcessBuilder(command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT)
            .start();
    processes.add(server);
    await(port, "SELECT 1");
    return server;
  }

  private static void await(int port, String query) throws InterruptedException {
    while (!Ran.varve("--server", "127.0.0.1:" + port, "sql", "--csv", query)
        .lines()
        .contains("1")) {
      Thread.sleep(50);
    }
  }

  private static String has(int rows) {
    return "SELECT 1 WHERE (SELECT count(*) FROM scan) + (SELECT count(*) FROM odom) >= " + rows;
  }

  @Test
  void a_bag_comes_back_from_the_base_after_kills_during_sync() throws Exception {
    Path bag = OutsideData.path("data/intel-lab/intel-300s-zstd.mcap");
    List<String> original = messages(bag);
    int bridgePort = FreePorts.next();
    int robotPort = FreePorts.next();
    int basePort = FreePorts.next();
    int pgPort = FreePorts.next();
    Process bridge = foxglove("play", bag, bridgePort);
    String recording =
        "--record ws://127.0.0.1:%d --record-topic # --sync-to postgresql://default@127.0.0.1:%d --sync-as r1 --sync-table * --sync-interval-ms 50 --sync-bandwidth 40KiB"
            .formatted(bridgePort, pgPort);
    Process base = serve("base", basePort, "--pg-port " + pgPort);
    Process robot = serve("robot", robotPort, recording);
    int sent = 0;
    for (int round = 1; round <= ROUNDS; round++) {
      int total = original.size() * round / ROUNDS;
      bridge.outputWriter().append(total - sent + "\n").flush();
      // A bridge never sends a message again, so the robot must have them before it is killed.
      await(robotPort, has(total));
      await(basePort, has(sent + 1));
      sent = total;
      if (round % 2 == 0) {
        base.destroyForcibly().waitFor();
        base = serve("base", basePort, "--pg-port " + pgPort);
      } else {
        robot.destroyForcibly().waitFor();
        robot = serve("robot", robotPort, recording);
      }
    }
    await(basePort, has(sent));
    for (int port : List.of(basePort, robotPort)) {
      Path clip = directory.resolve(port + ".mcap");
      Ran ran = Ran.varve("--server", "127.0.0.1:" + port, "export", clip.toString());
      assertEquals(0, ran.code(), ran::toString);
      assertIterableEquals(original, messages(clip));
    }
  }
}
