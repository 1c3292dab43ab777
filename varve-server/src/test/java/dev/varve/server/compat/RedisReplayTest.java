package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Threshold;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays the Redis scripts and random commands under each [Configuration]. See
/// `docs/internals/harnesses.md`.
@Tag("slow")
class RedisReplayTest {
  private static final long SEED = Samples.seed();
  private static final String STRUCTURES = "structures.redis";
  private static final int PIPELINE_COMMANDS = 25;

  @TempDir private Path backups;

  static List<Configuration> configurations() {
    String chosen = System.getProperty("varve.configuration", ".*");
    return Stream.of(Configuration.values()).filter(each -> each.name().matches(chosen)).toList();
  }

  static List<Arguments> scripts() throws IOException {
    return share(RedisScriptsTest.chosenNames().toList(), 4);
  }

  static List<Arguments> sections() {
    return share(CommandGenerator.sections(), 2);
  }

  /// Returns a seeded choice among the pairs of a configuration and a name, or all in a soak run.
  private static List<Arguments> share(List<String> names, int count) {
    List<Arguments> pairs = new ArrayList<>();
    for (Configuration configuration : configurations()) {
      names.forEach(name -> pairs.add(Arguments.of(configuration, name)));
    }
    Collections.shuffle(pairs, new Random(SEED));
    return pairs.stream().limit(Samples.size(count, pairs.size())).toList();
  }

  @Test
  void every_threshold_and_shortcut_is_reached_in_a_configuration() {
    Set<Enum<?>> missing = new HashSet<>(List.of(Threshold.values()));
    missing.addAll(List.of(Shortcut.values()));
    Stream.of(Configuration.values()).map(Configuration::paths).forEach(missing::removeAll);
    // No Redis command reaches it, so `PgMessagesTest` turns it off.
    assertEquals(Set.of(Shortcut.REUSED_DESCRIPTION), missing);
  }

  @ParameterizedTest
  @MethodSource("configurations")
  void configuration_reaches_its_paths(Configuration configuration) throws IOException {
    try (ConfiguredServer server = new ConfiguredServer(configuration, backups)) {
      ScriptPlayer.check(RedisScriptsTest.read(STRUCTURES), server);
      server.assertReachedPaths();
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void replies_match_the_script(Configuration configuration, String name) throws IOException {
    try (ConfiguredServer server = new ConfiguredServer(configuration, backups)) {
      ScriptPlayer.check(RedisScriptsTest.read(name), server);
    }
  }

  @ParameterizedTest
  @MethodSource("sections")
  void random_commands_get_the_standard_replies(Configuration configuration, String section)
      throws IOException {
    CommandGenerator generator =
        new CommandGenerator(
            section, new Random(SEED + 31L * configuration.name().hashCode()).nextLong());
    try (TestServer standard = new TestServer("http-port=off");
        RespClient reference = RespClient.connect(ScratchServer.HOST, standard.server.port());
        ConfiguredServer server = new ConfiguredServer(configuration, backups)) {
      for (int round = 0; round < Samples.size(8, 60); round++) {
        List<String[]> commands =
            Stream.generate(generator::next).limit(PIPELINE_COMMANDS).toList();
        List<String> expected = DifferentialTest.play(reference, commands);
        try (RespClient client = RespClient.connect(ScratchServer.HOST, server.port())) {
          List<String> actual = DifferentialTest.play(client, commands);
          for (int i = 0; i < commands.size(); i++) {
            assertEquals(
                expected.get(i),
                actual.get(i),
                "%s, %s, seed %d, round %d: %.200s"
                    .formatted(configuration, section, SEED, round, List.of(commands.get(i))));
          }
        }
        server.afterWrite();
      }
    }
  }
}
