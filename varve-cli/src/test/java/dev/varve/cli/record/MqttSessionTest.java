package dev.varve.cli.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MqttSessionTest {
  private static String name(Path directory) {
    try (Store store = Varve.open(directory)) {
      return new MqttSession(store, directory, List.of("r/#")).open();
    }
  }

  @Test
  void a_moved_store_keeps_its_session_and_copies_get_their_own(@TempDir Path root)
      throws IOException {
    String original = name(root.resolve("a"));
    Path moved = Files.move(root.resolve("a"), root.resolve("moved"));
    assertEquals(original, name(moved));
    Path copy = Files.createDirectory(root.resolve("copy"));
    try (var files = Files.newDirectoryStream(moved)) {
      for (Path file : files) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    assertNotEquals(original, name(copy));
    assertEquals(name(copy), name(copy));
    try (Store store = Varve.open(Files.move(moved, root.resolve("b")))) {
      store.checkpoint(moved);
    }
    assertNotEquals(original, name(moved));
  }
}
