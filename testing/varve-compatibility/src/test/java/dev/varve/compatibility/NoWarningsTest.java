package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.mcap.McapExport;
import dev.varve.mcap.McapImport;
import dev.varve.mcap.file.ChunkCompression;
import dev.varve.mcap.file.McapWriter;
import dev.varve.parquet.ParquetExport;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With all modules on its class path and no JVM option, an application that keeps the defaults
/// uses neither native code nor `sun.misc.Unsafe`, so the JVM prints no warning.
@Tag("slow")
final class NoWarningsTest {
  @Test
  void defaults_print_no_warning(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES));
      assertEquals(List.of("[[60]]", "1"), Files.readAllLines(output));
    } finally {
      process.destroyForcibly();
    }
  }

  /// Stores a recording, and exports and reads Parquet and MCAP.
  static final class Application {
    private Application() {}

    static void main() throws IOException {
      try (Database database = Database.open(Path.of("store"));
          Database copy = Database.inMemory();
          Session session = database.session()) {
        try (OutputStream out = Files.newOutputStream(Path.of("a.parquet"))) {
          ParquetExport.query(database, out, "SELECT crypt('a', gen_salt('bf')) AS hash");
        }
        IO.println(session.execute("SELECT length(hash) FROM read_parquet('a.parquet')").toList());

        try (OutputStream out = Files.newOutputStream(Path.of("a.mcap"))) {
          McapWriter writer = new McapWriter(out, "", ChunkCompression.LZ4);
          writer.message(writer.channel(0, "t", "json", Map.of()), 1, 2, 3, "{}".getBytes(UTF_8));
          writer.finish();
        }
        McapImport.run(database, Path.of("a.mcap"), _ -> true);
        database.store().flush();
        try (OutputStream out = Files.newOutputStream(Path.of("b.mcap"))) {
          McapExport.run(database, McapExport.Selection.ALL, out, _ -> true);
        }
        IO.println(McapImport.run(copy, Path.of("b.mcap"), _ -> true).messages());
      }
    }
  }
}
