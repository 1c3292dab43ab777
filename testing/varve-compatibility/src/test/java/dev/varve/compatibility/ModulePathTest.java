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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the libraries besides the driver as named modules. It is skipped if the build made no jars.
@Tag("slow")
final class ModulePathTest {
  private static final String OWN = "varve-(core|sql|zstd|lua|server|sync|mcap|junit)-.*";

  private static final String LIBRARIES =
      "(jts|zstd-jni|hash4j|netty|micrometer|HdrHistogram|prometheus|arrow|flatbuffers|config|codemirror|uplot"
          + "|jackson|postgresql|lz4-java|sqlite|commons-(compress|codec|io|lang3)|protobuf"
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

  private static final String SPRING =
      """
      import org.springframework.boot.SpringApplication;
      import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
      import org.springframework.jdbc.core.JdbcTemplate;

      @EnableAutoConfiguration
      public class Main {
        void main() {
          try (var context = SpringApplication.run(Main.class)) {
            IO.println(context.getBean(JdbcTemplate.class).queryForList("SELECT 7 AS n"));
          } catch (RuntimeException e) {
            e.printStackTrace();
          }
        }
      }
      """;

  private static final String EMBEDDINGS =
      """
      import module dev.varve.langchain4j;

      void main() {
        try (var database = dev.varve.sql.session.Database.inMemory()) {
          var store = new VarveEmbeddingStore(database, "documents", 2);
          var vector = Embedding.from(new float[] {1, 2});
          store.add(vector, TextSegment.from("a red mug"));
          IO.println(store.search(EmbeddingSearchRequest.builder().queryEmbedding(vector).build()).matches());
        }
      }
      """;

  private static final String AUTOMATIC =
      """
      import dev.varve.cluster.*;
      import dev.varve.cluster.group.Tuning;
      import dev.varve.cluster.net.Address;
      import dev.varve.parquet.*;

      void main() throws Exception {
        var directory = new NodeDirectory(Path.of("node"));
        var loopback = InetAddress.getLoopbackAddress();
        try (var a = new ServerSocket(0, 1, loopback); var b = new ServerSocket(0, 1, loopback)) {
          directory.init(new Address("127.0.0.1", a.getLocalPort()), b.getLocalPort());
        }
        var config = dev.varve.server.config.ServerConfig.defaults().with("http-port", "off");
        try (var node = ClusterNode.start(directory, config, Tuning.DEFAULTS);
            var database = dev.varve.sql.session.Database.inMemory()) {
          while (node.replicas().stream().noneMatch(each -> each.isLeader())) {
            Thread.sleep(20);
          }
          try (var out = Files.newOutputStream(Path.of("a.parquet"))) {
            ParquetExport.query(database, out, "SELECT 7 AS n");
          }
          IO.println(database.session().execute("SELECT n FROM read_parquet('a.parquet')").toList());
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

  private static String path(String pattern) {
    return Stream.of(jars(pattern))
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private void expect(String text, String program, String roots, String modules, String classes)
      throws Exception {
    assumeTrue(jars(OWN).length > 0, "the jars are built by mvn package");
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-p",
                path(modules),
                "-cp",
                path(classes),
                "--add-modules=" + roots,
                Files.writeString(directory.resolve("Main.java"), program).toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES));
      assertTrue(Files.readString(output).contains(text), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void a_server_runs_scripts_serves_pages_and_receives_rows() throws Exception {
    expect(
        "[[7]]:42",
        PROGRAM,
        "dev.varve.junit,dev.varve.sync,dev.varve.mcap",
        OWN + "|" + LIBRARIES,
        "");
    for (ModuleReference module :
        ModuleFinder.of(jars(OWN + "|varve-(search|spring|langchain4j)-.*")).findAll()) {
      assertFalse(module.descriptor().isAutomatic(), module::toString);
    }
  }

  @Test
  void spring_boot_configures_a_database() throws Exception {
    expect(
        "[{n=7}]",
        SPRING,
        "dev.varve.spring",
        "(varve-(core|sql|spring|adapters)|jts|jackson|postgresql|spring(?!.*-data-)|HikariCP|jspecify|slf4j-api|commons-logging|micrometer-(commons|observation))-.*",
        "");
  }

  @Test
  void langchain4j_finds_an_embedding() throws Exception {
    expect(
        "a red mug",
        EMBEDDINGS,
        "dev.varve.langchain4j",
        "(varve-(core|sql|search|langchain4j)|jts|jackson|lucene|langchain4j|slf4j-api)-.*",
        "");
  }

  @Test
  void automatic_modules_use_libraries_with_split_packages_on_the_class_path() throws Exception {
    expect(
        "[[7]]",
        AUTOMATIC,
        "dev.varve.cluster,dev.varve.parquet,dev.varve.server",
        "varve-(core|sql|zstd|lua|server|cluster|parquet)-.*|(?!protobuf|lz4|commons)" + LIBRARIES,
        "(jraft|protobuf|lz4-java|commons|jctools|metrics|asm|disruptor|slf4j-api|parquet|dec)-.*");
  }
}
