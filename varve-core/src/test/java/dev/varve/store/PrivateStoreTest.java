package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
final class PrivateStoreTest {
  @TempDir private Path root;

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.skip(1).toList();
    }
  }

  private void assertPrivate() throws IOException {
    for (Path file : files()) {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
      assertEquals("------", mode.substring(3), file::toString);
    }
  }

  @Test
  void a_store_and_its_checkpoint_are_for_their_owner() throws IOException {
    try (Store store = Varve.open(root.resolve("store"))) {
      store.keyspace("k").put(new byte[] {1}, new byte[] {2});
      store.checkpoint(root.resolve("copy"));
    }
    assertPrivate();
  }

  @Test
  void opening_tightens_an_existing_store() throws IOException {
    Varve.open(root.resolve("store")).close();
    for (Path file : files()) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Varve.open(root.resolve("store")).close();
    assertPrivate();
  }
}
