package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.TestServer;
import dev.varve.server.command.Command;
import dev.varve.server.compat.RedisScript.Step;
import dev.varve.server.redis.admin.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the Redis scripts on Varve. With `-Dvarve.record=true` it first records their replies from
/// Valkey, or those of `redis8*` from Redis 8. See `docs/internals/scripts.md`.
class RedisScriptsTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/dev/varve/server/scripts");
  private static final Path DIFFERENCES = Path.of("../docs/reference/redis-compatibility.md");

  private static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  static Stream<String> chosenNames() throws IOException {
    return names().stream().filter(name -> name.startsWith(System.getProperty("varve.script", "")));
  }

  static RedisScript read(String name) throws IOException {
    return RedisScript.parse(name, Files.readAllLines(SCRIPTS.resolve(name)));
  }

  @ParameterizedTest
  @MethodSource("chosenNames")
  void replies_match_the_script(String name, @TempDir Path directory) throws Exception {
    if (Boolean.getBoolean("varve.record")) {
      try (ReferenceRedis reference =
          name.startsWith("redis8")
              ? ReferenceRedis.start(
                  directory, System.getProperty("varve.redis8", "redis-server"), "8")
              : ReferenceRedis.start(directory, "valkey-server", "9")) {
        reference.client().close();
        List<String> lines = ScriptPlayer.record(read(name), reference.port());
        Files.writeString(SCRIPTS.resolve(name), String.join("\n", lines) + "\n");
      }
    }
    try (TestServer varve = new TestServer("http-port=off", "backup-dir=" + directory)) {
      ScriptPlayer.check(read(name), varve.server.port());
    }
  }

  @Test
  void every_command_is_in_a_script() throws IOException {
    List<String> all = Commands.builtIn().commands().stream().map(Command::name).toList();
    Set<String> missing = new TreeSet<>(all);
    for (String name : names()) {
      for (Step step : read(name).steps().toList()) {
        // A call that is only queued, or is rejected for its length, does not reach the command.
        if (!String.valueOf(step.replyOfVarve()).matches("\\+QUEUED|-ERR wrong number of arg.*")) {
          String[] words = step.command().toLowerCase(Locale.ROOT).split(" ", 3);
          String subcommand = words.length == 1 ? "" : words[0] + "|" + words[1];
          missing.remove(all.contains(subcommand) ? subcommand : words[0]);
        }
      }
    }
    assertEquals(Set.of(), missing, "add these commands to a script in " + SCRIPTS);
  }

  @Test
  void every_difference_is_real_and_in_the_manual() throws IOException {
    String manual = Files.readString(DIFFERENCES).replaceAll("\\s+", " ").replace("`", "");
    List<String> unlisted = new ArrayList<>();
    for (String name : names()) {
      RedisScript script = read(name);
      for (Step step : script.steps().filter(each -> each.difference() != null).toList()) {
        assertNotEquals(step.reply(), step.difference().reply(), script.place(step));
        if (!manual.contains(step.difference().phrase())) {
          unlisted.add(script.place(step) + ": " + step.difference().phrase());
        }
      }
    }
    assertTrue(unlisted.isEmpty(), DIFFERENCES + " lacks\n" + String.join("\n", unlisted));
  }
}
