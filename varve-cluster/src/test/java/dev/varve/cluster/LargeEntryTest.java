package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.Codecs;
import dev.varve.kv.LimitException;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The store limits a commit by the size of the heap, so this runs in a process with a small one.
@Timeout(300)
final class LargeEntryTest {
  private static final String TREE = "varve:layer:sql:btree";
  private static final int ENTRIES = 40_000;

  @Test
  void an_entry_that_changes_more_leaves_than_fit_the_heap_is_applied(@TempDir Path root)
      throws IOException {
    Path log = root.resolve("log");
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx48m",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            LargeEntryTest.class.getName(),
            root.resolve("shard").toString());
    int code = ProcessCluster.spawn(command, log).onExit().join().exitValue();
    assertEquals(0, code, Files.readString(log));
  }

  private static List<Change> puts(LongStream keys) {
    return keys.<Change>mapToObj(
            key -> new Change.Put(TREE, Codecs.LONG.encode(key), new byte[500]))
        .toList();
  }

  static void main(String[] arguments) {
    StoreOptions options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(12));
    try (ShardStore data =
        new ShardStore(Disk.of(OsFileSystem.INSTANCE, options), Path.of(arguments[0]))) {
      for (long first = 0; first < ENTRIES; first += 500) {
        data.apply(1, puts(LongStream.range(first, first + 500).map(key -> 2 * key)));
      }
      List<Change> scattered = puts(LongStream.range(0, ENTRIES / 20).map(key -> 40 * key + 1));
      assertThrows(LimitException.class, () -> data.apply(2, scattered));
      data.applyInPieces(2, scattered);
      assertEquals(2, data.storedIndex());
      assertEquals(
          ENTRIES + scattered.size(), data.store().layerKeyspaces("sql").get("btree").count());
    }
  }
}
