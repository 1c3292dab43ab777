package dev.varve.cli.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports RDB files on the command line. The server's `RdbTest` checks their contents.
final class RedisImportTest {
  @TempDir Path temporary;

  private String path(String name) {
    return temporary.resolve(name).toString();
  }

  /// Returns a file without a checksum that holds one string.
  private static byte[] file(char key) {
    return ("REDIS0009\0\1" + key + "\1v\377" + "\0".repeat(8)).getBytes(ISO_8859_1);
  }

  private static void assertRuns(int code, String text, String... arguments) {
    Ran ran = Ran.varve(arguments);
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.toString().contains(text), ran.toString());
  }

  @Test
  void imports_a_file_or_the_files_of_a_cluster() throws IOException {
    Path nodes = Files.createDirectory(temporary.resolve("nodes"));
    Files.write(nodes.resolve("1.rdb"), file('a'));
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(nodes.resolve("2.rdb.gz")))) {
      out.write(file('b'));
    }
    assertRuns(0, "imported 1 Redis key", "import", path("nodes/1.rdb"), path("one"));
    assertRuns(2, "already has Redis data", "import", path("nodes/2.rdb.gz"), path("one"));
    assertRuns(2, "do not apply", "import", "--overwrite", path("nodes/2.rdb.gz"), path("one"));
    Files.write(nodes.resolve("3.rdb"), Arrays.copyOf(file('c'), 12));
    assertRuns(2, "3.rdb: the RDB data is cut off", "import", path("nodes"), path("all"));
    Files.delete(nodes.resolve("3.rdb"));
    assertRuns(0, "\"keys\":2", "--json", "import", path("nodes"), path("all"));
  }
}
