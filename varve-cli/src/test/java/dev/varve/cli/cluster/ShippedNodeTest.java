package dev.varve.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.FreePorts;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the shipped unit and StatefulSet, as a cluster of one node.
@Tag("acceptance")
final class ShippedNodeTest {
  private static final Path SHARE = Path.of("src/dist/share");

  @TempDir Path root;

  private static List<String> matches(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
  }

  @Test
  void the_unit_founds_a_cluster_and_the_stateful_set_runs_it_at_another_address()
      throws IOException {
    String key = root.resolve("cluster.key").toString();
    assertEquals(ExitCode.DONE, Ran.varve("cluster", "new-key", key).code());
    assertEquals(ExitCode.USAGE, Ran.varve("cluster", "new-key", key).code());
    Files.writeString(
        root.resolve("cluster.conf"),
        Files.readString(SHARE.resolve("cluster.conf")).replaceAll("/var/\\w+/varve-cluster/", ""));
    String unit = Files.readString(SHARE.resolve("varve-cluster.service"));
    String manifest = Files.readString(SHARE.resolve("kubernetes.yaml"));
    List<String> probes = matches(manifest, "httpGet: \\{path: (\\S+),");
    String data = root.resolve("data").toString();

    String first =
        run(
            List.of(matches(unit, "ExecStart=\\S+ (.*)").getFirst().split(" ", -1)).stream()
                .map(word ->
                    word.replace(
                        "${PEERS}", matches(unit, "(?m)^Environment=PEERS=(.*)").getFirst()))
                .map(word ->
                    word.replace("%d", root.toString())
                        .replace("/var/lib/varve-cluster/data", data))
                .toList(),
            probes);
    String second =
        run(
            matches(matches(manifest, "(?s)args:(.*?)env:").getFirst(), "- (\\S+)").stream()
                .map(word -> word.replaceAll("[^=]+\\.svc", "localhost"))
                .map(
                    word -> word.replace("/etc/varve/cluster.key", key).replace("/data/node", data))
                .filter(word -> !word.startsWith("--backup-dir"))
                .toList(),
            probes);
    assertTrue(second.contains(" localhost:"), second);
    String ids = "(cluster \\S+, version 5, key \\w{8})";
    assertEquals(matches(first, ids).getFirst(), matches(second, ids).getFirst());
  }

  /// Runs a node on free ports until the probes pass, and returns its status.
  private String run(List<String> command, List<String> probes) throws IOException {
    List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    List<String> line = new ArrayList<>(command);
    line.addAll(
        List.of(
            "--port=" + ports.get(0),
            "--peer-port=" + ports.get(1),
            "--http-port=" + ports.get(2),
            "--backup-dir=" + root.resolve("backups"),
            "--set=store.disk=1GiB",
            "--set=audit-file=" + root.resolve("audit.jsonl")));
    Interruption interruption = new Interruption();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Streams streams =
        new Streams(
            InputStream.nullInputStream(), output, output, false, false, false, 80, Map.of());
    CompletableFuture<Integer> exit =
        CompletableFuture.supplyAsync(
            () -> Main.run(line, streams, interruption), Thread.ofPlatform()::start);
    String[] status = {"-d", root.resolve("data").toString(), "cluster", "status"};
    try {
      assertTrue(
          Waits.until(
              Duration.ofMinutes(3),
              () ->
                  exit.isDone()
                      || (probes.stream().allMatch(path -> passes(ports.get(2), path))
                          && Ran.varve(status).text().contains(", key "))));
      assertFalse(exit.isDone(), () -> output.toString(UTF_8));
      Ran doctor = Ran.varve("-d", root.resolve("data").toString(), "doctor");
      assertTrue(doctor.text().contains("cannot lose a node"), doctor::toString);
      return Ran.varve(status).text();
    } finally {
      interruption.ask();
      exit.join();
    }
  }

  private static boolean passes(int port, String path) {
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return body.read() >= 0;
    } catch (IOException e) {
      return false;
    }
  }
}
