package dev.varve.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the JVM options that `launcher.sh` chooses.
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
  private static final String SETUP =
      """
      set -u
      conf=src/dist/conf jar=none classpath=none plugins=none flags=
      . src/dist/lib/launcher.sh
      """;

  @TempDir Path base;

  @ParameterizedTest
  @CsvSource({
    "serve, VARVE_OPTS, -Xmx64m",
    "serve, VARVE_OPTS, -XX:MinHeapFreeRatio=50",
    "cluster, VARVE_OPTS, -Xminf0.5",
    "serve, _JAVA_OPTIONS, -Xmx64m",
    "serve, _JAVA_OPTIONS, -XX:+UseSerialGC",
    "--small serve, VARVE_OPTS, -XX:+UseSerialGC",
    "--small sql, VARVE_OPTS, -XX:TieredStopAtLevel=4"
  })
  @Tag("slow")
  void jvm_starts_with_the_users_option(String command, String variable, String option)
      throws Exception {
    run(
        "find_subcommand " + command + "; VARVE_OPTS=\"${VARVE_OPTS:-} -version\"; launch exec",
        Map.of("VARVE_AOT", "off", variable, option));
  }

  @Test
  void nodes_of_a_local_cluster_get_the_launchers_tuning() {
    List<String> tuning =
        List.of(
            "-XX:+UseG1GC", "-Xms160m", "-Dio.netty.leakDetection.level=disabled", "-Xlog:disable");
    List<String> own = new ArrayList<>(tuning);
    own.add("-Dvarve.terminals=1");
    assertEquals(tuning, LocalCluster.jvmOptions(own, ""));
  }

  @Test
  void nodes_of_a_small_local_cluster_get_the_small_options_before_the_users() throws Exception {
    List<String> small =
        Files.readAllLines(Path.of("src/dist/conf/small.args")).stream()
            .filter(line -> line.matches("-[XD].*"))
            .toList();
    List<String> own = new ArrayList<>(small);
    own.addAll(List.of("-Dvarve.terminals=1", "-Xmx200m"));
    List<String> expected = new ArrayList<>(small);
    expected.add("-Xmx200m");
    assertEquals(expected, LocalCluster.jvmOptions(own, " -Xmx200m"));
  }

  @Test
  void server_on_a_small_machine_keeps_the_default_heap_limit_and_does_not_train()
      throws Exception {
    String options =
        run("memory_below() { [ $1 -gt 256 ]; }; find_subcommand serve; launch echo", Map.of());
    assertTrue(options.contains("-XX:+UseG1GC"), options);
    assertFalse(options.contains("-Xms"), options);
    assertFalse(Files.exists(base.resolve("cache")));
  }

  @Test
  void only_a_node_with_the_default_heap_gets_a_small_young_generation() throws Exception {
    String script = "memory_below() { false; }; find_subcommand %s; launch echo";
    String limit = "-XX:MaxNewSize=96m";
    assertTrue(run(script.formatted("cluster"), Map.of("VARVE_AOT", "off")).contains(limit));
    assertFalse(run(script.formatted("serve"), Map.of("VARVE_AOT", "off")).contains(limit));
    for (String option : List.of("-Xmx64m", "-XX:NewSize=200m", "-XX:NewRatio=1")) {
      assertFalse(
          run(script.formatted("cluster"), Map.of("VARVE_AOT", "off", "VARVE_OPTS", option))
              .contains(limit));
    }
  }

  @Test
  void unusable_varve_java_is_reported_and_another_jdk_is_used() throws Exception {
    String home = System.getProperty("java.home");
    Map<String, String> environment = Map.of("VARVE_JAVA", base.toString(), "JAVA_HOME", home);
    String ignored = "varve: ignoring VARVE_JAVA: " + base;
    assertEquals(
        ignored + " is not a JDK's home directory\n" + home + "\n", run("echo $jdk", environment));
    Path java = Files.createFile(Files.createDirectory(base.resolve("bin")).resolve("java"));
    assertTrue(java.toFile().setExecutable(true));
    Files.writeString(base.resolve("release"), "JAVA_VERSION=\"21.0.4\"\n");
    assertEquals(
        ignored + " is Java 21.0.4, and Varve needs 25 or newer\n" + home + "\n",
        run("echo $jdk", environment));
  }

  @ParameterizedTest
  @CsvSource({
    "load, false, sql",
    "sql, false, sql",
    "sql, true, aot",
    "--small sql, false, aot",
    "get, false, aot"
  })
  void commands_on_tables_have_their_own_cache_unless_memory_is_short(
      String command, boolean isShort, String cache) throws Exception {
    String script =
        """
        jar=$base/jar; mkdir "$base/cache"; touch -t 200001010000 "$jar"
        touch "$base/cache/sql.aot" "$base/cache/aot.aot"
        memory_below() { %s; }; find_subcommand %s; launch echo
        """
            .formatted(isShort, command);
    String options = run(script, Map.of("VARVE_AOT", "installed"));
    assertTrue(options.contains("-XX:AOTCache=" + base + "/cache/" + cache + ".aot "), options);
  }

  private String run(String script, Map<String, String> environment) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", SETUP + script);
    builder.environment().keySet().removeIf(name -> name.matches("VARVE_.*|.*JAVA.*_OPTIONS"));
    builder.environment().put("VARVE_JAVA", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    builder.environment().put("base", base.toString());
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
