package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the libraries besides the driver as named modules. It is skipped if the build made no jars.
final class ModulePathTest {
  private static final String OWN = "varve-(core|sql|zstd|lua|server|sync|mcap|junit)-.*";

  private static final String LIBRARIES =
      "(jts|netty|micrometer|HdrHistogram|prometheus|arrow|flatbuffers|config|codemirror|uplot"
          + "|jackson|postgresql|lz4|sqlite|commons-(compress|codec|io|lang3)|protobuf"
          + "|junit-jupiter-api|junit-platform-commons|opentest4j|apiguardian|jspecify)-.*";

  private static final String PROGRAM =
      """
      import dev.varve.server.VarveServer;
      import dev.varve.server.config.ServerConfig;
      import dev.varve.sql.session.Database;

      void main() throws Exception {
        var config = ServerConfig.defaults().with("port", "0").with("http-port", "0").with("pg-port", "0");
        try (var device = Database.inMemory();
            var base = Database.inMemory();
            var server = VarveServer.start(base.store(), config);
            var redis = new Socket("127.0.0.1", server.port())) {
          device.session().execute("CREATE TABLE t AS SELECT 7 AS n").close();
          String url = "postgresql://default@127.0.0.1:" + server.pgPort().getAsInt() + "/varve";
          try (var sync = dev.varve.sync.Sync.to(url).as("d").table("t").open(device)) {
            sync.once();
          }
          for (String path : List.of("/", "/metrics", "/lib/uplot/dist/uPlot.min.css")) {
            URI.create("http://127.0.0.1:" + server.httpPort().getAsInt() + path).toURL().openStream().close();
          }
          redis.getOutputStream().write("EVAL return(42) 0\\r\\n".getBytes());
          IO.println(base.session().execute("SELECT n FROM t").toList() + new String(redis.getInputStream().readNBytes(3)));
        }
      }
      """;

  @TempDir Path directory;

  private static Path[] jars(String pattern) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .map(Path::of)
        .filter(jar -> String.valueOf(jar.getFileName()).matches(pattern))
        .toArray(Path[]::new);
  }

  private static String modulePath() {
    assumeTrue(jars(OWN).length > 0, "the jars are built by mvn package");
    return Stream.of(jars(OWN + "|" + LIBRARIES))
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  @Test
  void a_server_runs_scripts_serves_pages_and_receives_rows() throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-p",
                modulePath(),
                "--add-modules=dev.varve.junit,dev.varve.sync,dev.varve.mcap",
                Files.writeString(directory.resolve("Main.java"), PROGRAM).toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES));
      assertTrue(Files.readString(output).contains("[[7]]:42"), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
    for (ModuleReference module : ModuleFinder.of(jars(OWN)).findAll()) {
      assertFalse(module.descriptor().isAutomatic(), module::toString);
    }
  }
}
