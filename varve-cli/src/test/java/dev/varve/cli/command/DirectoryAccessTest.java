package dev.varve.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Store;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryAccessTest {
  @Test
  @Tag("slow")
  void a_long_recovery_shows_its_progress_and_outlasts_a_signal(@TempDir Path directory) {
    KeyProvider keys = KeyFile.create(directory.resolve("key"));
    Path copy = directory.resolve("copy");
    try (Store store = Varve.builder(directory.resolve("store")).key(keys).open()) {
      for (byte key = 0; key < 6; key++) {
        store.keyspace("k").put(new byte[] {key}, new byte[1 << 20]);
      }
      store.checkpoint(copy);
    }
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Interruption interruption = new Interruption();
    Streams terminal =
        new Streams(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            err,
            false,
            false,
            true,
            80,
            Map.of());
    KeyProvider slowKeys =
        () -> {
          interruption.ask();
          outwaitSilentMeter();
          return keys.currentKey();
        };
    DirectoryAccess access =
        new DirectoryAccess(new Console(terminal, interruption), copy, slowKeys);
    try (StoreAccess.Lease lease = access.existingOrNew()) {
      assertEquals(6, lease.store().keyspace("k").count());
    }
    String shown = err.toString(StandardCharsets.UTF_8);
    assertTrue(shown.contains("replay log"), shown);
  }

  private static void outwaitSilentMeter() {
    try {
      Thread.sleep(Duration.ofMillis(600));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
