package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encrypts a node, grows it to a sharded cluster, rotates the key, and looks for a marker.
@Tag("acceptance")
final class EncryptedClusterTest {
  private static final Logger LOG = Logger.getLogger("dev.varve");
  private static final String MARKER = "topsecretmarker";
  private static final Tuning TUNING =
      new Tuning(Duration.ofSeconds(1), Duration.ofSeconds(2), ByteSize.ofMebibytes(64));

  @TempDir Path root;

  private final List<ClusterNode> running = new ArrayList<>();

  private Path path(int node) {
    return root.resolve("node-" + node);
  }

  private void start(int node, @Nullable KeyProvider keys) {
    ServerConfig config =
        ServerConfig.defaults()
            .with("http-port", "off")
            .with("store.memory", "16MiB")
            .with("store.segment", "1MiB")
            .with("backup-dir", root.resolve("backups").toString());
    running.add(ClusterNode.start(new NodeDirectory(path(node), keys), config, TUNING));
  }

  @AfterEach
  void stopAll() {
    running.parallelStream().forEach(ClusterNode::close);
    running.clear();
  }

  private String call(int node, String command) {
    int port = new NodeDirectory(path(node)).settings().address().port();
    return Nodes.call(port, command.replace("@", MARKER).split(" ", -1));
  }

  private void awaitReply(int node, String command, String start) {
    Nodes.await(() -> call(node, command), () -> call(node, command).startsWith(start));
  }

  private void awaitHealthy() {
    Nodes.await(
        () -> running.stream().map(node -> node.failure() + " " + node.replicas()).toList() + "",
        () ->
            running.stream()
                .allMatch(n -> !n.layout().balancing() && Nodes.isHealthy(n.replicas(), 3)));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private List<Path> filesWithMarker() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : files()) {
      if (Files.readString(file, ISO_8859_1).contains(MARKER)) {
        found.add(file);
      }
    }
    return found;
  }

  @Test
  void no_file_of_any_node_has_the_marker_or_needs_the_old_key() throws IOException {
    NodeMain.configureLogs();
    LOG.setLevel(Level.SEVERE);
    KeyFile keys = KeyFile.create(root.resolve("key"));
    NodeDirectory first = new NodeDirectory(path(0), keys);
    Nodes.create(path(0), null, false);
    start(0, null);
    assertEquals("OK", call(0, "SET @before @"));
    assertThrows(
        UsageException.class, () -> first.encryption().encrypt(false, ProgressListener.NONE));
    stopAll();
    assertFalse(filesWithMarker().isEmpty());
    assertThrows(EncryptionKeyException.class, () -> start(0, keys));
    assertTrue(first.encryption().encrypt(false, ProgressListener.NONE));
    assertEquals(List.of(), filesWithMarker());
    assertThrows(EncryptionKeyException.class, () -> start(0, null));

    start(0, keys);
    for (int node = 1; node < 3; node++) {
      Nodes.create(path(node), path(0), false);
      start(node, keys);
    }
    awaitHealthy();
    Nodes.await(
        () -> "a plan",
        () -> call(0, "CLUSTER REBALANCE SHARDS 2").matches("(?s)\\[.*|.*are migrating.*"));
    Nodes.await(() -> "two shards", () -> running.getFirst().layout().slots().size() >= 2);
    awaitHealthy();
    for (int i = 0; i < 20; i++) {
      assertEquals("OK", call(0, "SET @" + i + " @"));
    }
    awaitReply(0, "VARVE BACKUP nightly", "{");

    EncryptionKey next = keys.addKey();
    for (int turn = 0; turn < 6; turn++) {
      awaitReply(turn % 3, "VARVE ROTATEKEY", next.id());
    }
    stopAll();
    assertEquals(List.of(), filesWithMarker());
    List<Path> catalogs = files().stream().filter(file -> file.endsWith("CATALOG")).toList();
    assertTrue(catalogs.size() >= 15, catalogs::toString);
    for (Path catalog : catalogs) {
      assertFalse(Varve.builder(catalog.getParent()).key(next).rotateKey(), catalog::toString);
    }

    for (int node = 0; node < 3; node++) {
      start(node, next);
    }
    assertEquals(MARKER, call(1, "GET @before"));
    assertEquals(MARKER, call(2, "GET @19"));
  }
}
