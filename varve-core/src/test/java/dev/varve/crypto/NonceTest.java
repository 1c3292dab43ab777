package dev.varve.crypto;

import static dev.varve.crypto.NonceWriter.KEY;
import static dev.varve.crypto.NonceWriter.RECORD_BYTES;
import static dev.varve.kv.ProgressListener.NONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks every key and nonce that reaches the JDK, including those of writes that a kill lost.
@Tag("slow")
final class NonceTest {
  @TempDir Path root;

  private final Set<String> used = new HashSet<>();

  @Test
  void no_key_and_nonce_repeat_across_kills_restores_and_checkpoints() throws Exception {
    writeAndKill("store");
    writeAndKill("store");
    try (Store store = Varve.builder(root.resolve("store")).key(KEY).open()) {
      store.backup(root.resolve("backups"), BackupOptions.defaults(), NONE);
      store.checkpoint(root.resolve("checkpoint"));
    }
    Varve.restore(
        root.resolve("backups"), root.resolve("restored"), new RestorePoint.Newest(), NONE);
    // All three continue from the same commit, with the same file numbers and offsets.
    for (String name : List.of("store", "checkpoint", "restored")) {
      writeAndKill(name);
      try (Store store = Varve.builder(root.resolve(name)).key(KEY).open()) {
        assertEquals(List.of(), store.verify(true, NONE).problems());
      }
    }
  }

  private void writeAndKill(String name) throws IOException, InterruptedException {
    Path record = root.resolve("record");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                NonceWriter.class.getName(),
                root.resolve(name).toString(),
                record.toString())
            .redirectErrorStream(true)
            .start();
    try {
      StringBuilder output = new StringBuilder();
      assertTrue(
          process.inputReader().lines().peek(output::append).anyMatch("ready"::equals),
          output::toString);
    } finally {
      process.destroyForcibly().waitFor();
    }
    byte[] pairs = Files.readAllBytes(record);
    assertTrue(pairs.length / RECORD_BYTES > 900, "every commit was recorded");
    for (int at = 0; at + RECORD_BYTES <= pairs.length; at += RECORD_BYTES) {
      assertTrue(used.add(HexFormat.of().formatHex(pairs, at, at + RECORD_BYTES)), "repeated");
    }
  }
}
